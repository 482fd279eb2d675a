package jdbc

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

// claimed is how the names of writers begin in the ledger's column session.
const claimed = "seikan "

// claim ends the sessions of older attempts and gives this one a name. Whatever the older ones did since their last commit is rolled
// back, and their ledger rows are taken next, so that they cannot go on. The database may forbid all of that: then this attempt waits.
func (w *ledgerWriter) claim(ctx context.Context) error {
	e, ok := w.s.Dialect.(dialect.Evictor)
	if !ok {
		return nil
	}
	older, err := w.ledger.older(ctx, w.conn)
	if err != nil {
		return err
	}
	for _, name := range older {
		if err := e.Evict(ctx, w.conn, name); err != nil {
			w.task.Log.Warn("the session of an earlier attempt cannot be ended; if it still holds locks, this attempt waits for them", "error", dialect.Failed(w.s.Dialect, err, "evict"))
			break
		}
	}
	name := claimed + rand.Text()
	if w.mark, err = e.Claim(ctx, w.conn, name); err == nil {
		w.ledger.session = name
	}
	return ctx.Err()
}

// older returns the names of the writers of older attempts.
func (l *ledger) older(ctx context.Context, conn *sql.Conn) (names []string, err error) {
	if l.attempt <= 1 {
		return nil, nil
	}
	statement := fmt.Sprintf("SELECT DISTINCT session FROM %s WHERE run_id = %s AND pipeline = %s AND sink = %s AND table_name = %s AND attempt < %s", l.d.Quote(l.name),
		l.d.Parameter(1), l.d.Parameter(2), l.d.Parameter(3), l.d.Parameter(4), l.d.Parameter(5))
	rows, err := conn.QueryContext(ctx, statement, append(append([]any{}, l.key[:4]...), l.attempt)...)
	if err != nil {
		return nil, dialect.Failed(l.d, err, statement)
	}
	defer rows.Close()
	for rows.Next() {
		var name sql.NullString
		if err := rows.Scan(&name); err != nil {
			return nil, dialect.Failed(l.d, err, statement)
		}
		if strings.HasPrefix(name.String, claimed) {
			names = append(names, name.String)
		}
	}
	return names, dialect.Failed(l.d, rows.Err(), statement)
}

// Close implements plugin.Writer.
func (w *ledgerWriter) Close() error {
	if e, ok := w.s.Dialect.(dialect.Evictor); ok && !w.failed && strings.HasPrefix(w.ledger.session, claimed) {
		w.failed = e.Unclaim(w.rollbackCtx, w.conn, w.ledger.session) != nil // then the session is closed
	}
	return w.writer.Close()
}
