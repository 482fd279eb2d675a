package ledger

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Ledger stores the positions of a writer in a table of the target database. Each row belongs to a run, pipeline,
// sink, input table, writer replica and split. It has the attempt that may update it, so an update by an older
// attempt matches no row.
type Ledger struct {
	d       dialect.Dialect
	name    string // not quoted
	option  string // the name that the job has given, see find
	unread  string // see Doubt
	sink    []any  // values of run_id, pipeline and sink
	replica int64
	attempt int64
	session string
	dropped bool // the table may be dropped while it is empty, see Finish
}

// ledgerRow is the position of a split in a table.
type ledgerRow struct {
	table, split string
	at           record.Position
	rows         int64 // number of rows written up to at
	committed    int64 // at.Rows in the ledger, as far as this attempt knows
	stored       bool  // the ledger has the row, and this attempt owns it
	moved        bool  // see splitPositions.moved
}

// New returns the ledger of a task in the table with the given name. It does not touch the database.
func New(d dialect.Dialect, at dialect.Endpoint, name string, task plugin.Task) *Ledger {
	l := &Ledger{d: d, name: name, option: name, replica: int64(task.Replica), attempt: task.Attempt, dropped: d.File(at) != ""}
	l.sink = []any{l.fitted(task.RunID, 60), int64(task.Pipeline), l.fitted(task.Action, 100)}
	return l
}

// tableName returns the name of an input table in the ledger.
func (l *Ledger) tableName(table string) string { return l.fitted(table, 150) }

// fitted returns a text that still differs from others, and is no longer than size if the dialect limits the ledger's key.
func (l *Ledger) fitted(text string, size int) string {
	restrictsKeys := l.d.Abilities().KeyDeclarer != nil
	limited := restrictsKeys || dialect.IsBridged(l.d)
	if !limited || len(text) <= size {
		return text
	}
	hash := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%s…%x", dialect.Shortened(text, size-20), hash[:8])
}

// splitName returns the ID of a split in the ledger.
func (l *Ledger) splitName(id string) string {
	if !dialect.IsBridged(l.d) {
		return id
	}
	return l.fitted(cmp.Or(id, "-"), 400) // Oracle would store "" as null
}

// sessionColumn returns a name that is reserved in Oracle.
func (l *Ledger) sessionColumn() string {
	if dialect.IsBridged(l.d) {
		return l.d.Quote("session")
	}
	return "session"
}

// where returns the condition for the rows of the sink, and all arguments of a statement: before, then those of the condition. more are
// further pairs of the start of a comparison and its value.
func (l *Ledger) where(before []any, more ...any) (string, []any) {
	pairs := append([]any{"run_id =", l.sink[0], "pipeline =", l.sink[1], "sink =", l.sink[2]}, more...)
	args := slices.Clone(before)
	var terms []string
	for pair := range slices.Chunk(pairs, 2) {
		args = append(args, pair[1])
		terms = append(terms, pair[0].(string)+" "+l.d.Parameter(len(args)))
	}
	return " WHERE " + strings.Join(terms, " AND "), args
}

// key returns the pairs of where that select a row.
func (l *Ledger) key(r *ledgerRow) []any {
	return []any{"table_name =", r.table, "replica =", l.replica, "split_id =", l.splitName(r.split)}
}

func (l *Ledger) exec(ctx context.Context, conn *sql.Conn, statement string, args ...any) (int64, error) {
	result, err := conn.ExecContext(ctx, statement, args...)
	if err != nil {
		return 0, dialect.Failed(l.d, err, statement)
	}
	return result.RowsAffected()
}

// own makes this attempt the owner of the selected rows and returns them by table. It fails if a newer attempt owns one.
func (l *Ledger) own(ctx context.Context, conn *sql.Conn, split string, selection []any) (map[string]*ledgerRow, error) {
	where, args := l.where([]any{l.attempt, l.session}, append(slices.Clip(selection), "attempt <=", l.attempt)...)
	update := fmt.Sprintf("UPDATE %s SET attempt = %s, %s = %s%s", l.d.Quote(l.name), l.d.Parameter(1), l.sessionColumn(), l.d.Parameter(2), where)
	if _, err := conn.ExecContext(ctx, update, args...); err != nil {
		return nil, dialect.Failed(l.d, err, update)
	}
	where, args = l.where(nil, selection...)
	statement := "SELECT table_name, position_rows, token, done, written_rows, attempt FROM " + l.d.Quote(l.name) + where
	rows, err := conn.QueryContext(ctx, statement, args...)
	if err != nil {
		return nil, dialect.Failed(l.d, err, statement)
	}
	defer rows.Close()
	found := map[string]*ledgerRow{}
	for rows.Next() {
		r := &ledgerRow{split: split, stored: true}
		var attempt int64
		switch err := rows.Scan(&r.table, &r.at.Rows, &r.at.Token, &r.at.Done, &r.rows, &attempt); {
		case err != nil:
			return nil, dialect.Failed(l.d, err, statement)
		case attempt > l.attempt:
			return nil, l.fenced(r, attempt)
		case attempt < l.attempt: // inserted since the UPDATE
			return nil, dialect.ErrRaced
		}
		r.committed = r.at.Rows
		found[r.table] = r
	}
	return found, dialect.Failed(l.d, rows.Err(), statement)
}

// take makes this attempt the owner of a row, which it inserts or reads, inside a transaction.
func (l *Ledger) take(ctx context.Context, conn *sql.Conn, r *ledgerRow) error {
	if l.dropped {
		if _, err := l.exec(ctx, conn, l.d.LedgerDDL(l.name)); err != nil {
			return err
		}
	}
	found, err := l.own(ctx, conn, r.split, l.key(r))
	if err != nil {
		return err
	}
	for _, stored := range found {
		*r = *stored
		return nil
	}
	if err = l.insert(ctx, conn, []*ledgerRow{r}); err != nil && l.d.Classify(err) == dialect.RejectedRow { // another attempt has just inserted it
		err = errors.Join(dialect.ErrRaced, err)
	}
	r.stored = err == nil
	return err
}

// takeAll makes this attempt the owner of all rows of a split and returns them by table, inside a transaction.
func (l *Ledger) takeAll(ctx context.Context, conn *sql.Conn, split string) (map[string]*ledgerRow, error) {
	return l.own(ctx, conn, split, []any{"replica =", l.replica, "split_id =", l.splitName(split)})
}

// values returns those of position_rows, token, done, written_rows and session.
func (l *Ledger) values(r *ledgerRow) []any {
	done := int64(0)
	if r.at.Done {
		done = 1
	}
	return []any{r.at.Rows, r.at.Token, done, r.rows, l.session}
}

// ledgerRowsPerInsert keeps an INSERT below the limit of parameters of every database.
const ledgerRowsPerInsert = 200

func (l *Ledger) insert(ctx context.Context, conn *sql.Conn, rows []*ledgerRow) error {
	size := ledgerRowsPerInsert
	if dialect.IsBridged(l.d) {
		size = 1
	}
	for some := range slices.Chunk(rows, size) {
		var values valueList
		for _, r := range some {
			values.add(l.d, slices.Concat(l.sink, []any{r.table, l.replica, l.splitName(r.split), l.attempt}, l.values(r))...)
		}
		insert := "INSERT INTO " + l.d.Quote(l.name) + " (run_id, pipeline, sink, table_name, replica, split_id, attempt, position_rows, token, done, written_rows, " + l.sessionColumn() + ") VALUES "
		if _, err := conn.ExecContext(ctx, insert+values.String(), values.args...); err != nil {
			return dialect.Failed(l.d, err, insert+"…")
		}
	}
	return nil
}

// store writes positions, in the same transaction as their rows. It fails with ErrFenced if another attempt has one of them.
func (l *Ledger) store(ctx context.Context, conn *sql.Conn, rows []*ledgerRow) error {
	var missing []*ledgerRow
	var checks []func() error // they come last, so that all statements share the round trip of a pipeline
	for _, r := range rows {
		if !r.stored {
			missing = append(missing, r)
			continue
		}
		result, err := l.update(ctx, conn, r)
		if err != nil {
			return err
		}
		checks = append(checks, func() error { return l.checkUpdated(ctx, conn, r, result) })
	}
	err := l.insert(ctx, conn, missing)
	if err != nil && l.d.Classify(err) == dialect.RejectedRow {
		return fmt.Errorf("%w: ledger table %s already has a position that attempt %d was to insert; its transaction is rolled back (%v)", ErrFenced, l.name, l.attempt, err)
	}
	if err != nil {
		return err
	}
	for _, check := range checks {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// update leaves a position that has gone back, because that is the only evidence of a restore to a time within this attempt.
func (l *Ledger) update(ctx context.Context, conn *sql.Conn, r *ledgerRow) (sql.Result, error) {
	where, args := l.where(l.values(r), append(l.key(r), "attempt =", l.attempt, "position_rows >=", r.committed)...)
	statement := fmt.Sprintf("UPDATE %s SET position_rows = %s, token = %s, done = %s, written_rows = %s, %s = %s%s",
		l.d.Quote(l.name), l.d.Parameter(1), l.d.Parameter(2), l.d.Parameter(3), l.d.Parameter(4), l.sessionColumn(), l.d.Parameter(5), where)
	result, err := conn.ExecContext(ctx, statement, args...)
	return result, dialect.Failed(l.d, err, statement)
}

// lock locks a row until the transaction ends. It fails with ErrFenced if another attempt has the row.
func (l *Ledger) lock(ctx context.Context, conn *sql.Conn, r *ledgerRow) error {
	where, args := l.where(nil, append(l.key(r), "attempt =", l.attempt)...)
	statement := "UPDATE " + l.d.Quote(l.name) + " SET attempt = attempt" + where
	result, err := conn.ExecContext(ctx, statement, args...)
	if err != nil {
		return dialect.Failed(l.d, err, statement)
	}
	return l.checkUpdated(ctx, conn, r, result)
}

// checkUpdated fails if update has not found the row: with ErrFenced, unless the row has an older position of this attempt.
func (l *Ledger) checkUpdated(ctx context.Context, conn *sql.Conn, r *ledgerRow, result sql.Result) error {
	if n, err := result.RowsAffected(); err != nil || n == 1 {
		return err
	}
	where, args := l.where(nil, l.key(r)...)
	statement := "SELECT attempt, position_rows FROM " + l.d.Quote(l.name) + where
	var owner, position int64
	if err := conn.QueryRowContext(ctx, statement, args...).Scan(&owner, &position); err != nil && err != sql.ErrNoRows {
		return dialect.Failed(l.d, err, statement)
	}
	if owner != l.attempt {
		return l.fenced(r, owner)
	}
	if position < r.committed {
		const text = "the target was restored or has failed over: ledger table %s has split %q up to row %d, although the job has committed row %d"
		return fmt.Errorf(text, l.name, r.split, position, r.committed)
	}
	return nil // MySQL may count only the rows that an UPDATE changes
}

// texts returns the distinct values of a column in the selected rows, without null.
func (l *Ledger) texts(ctx context.Context, conn *sql.Conn, column string, selection ...any) (map[string]bool, error) {
	where, args := l.where(nil, selection...)
	statement := "SELECT DISTINCT " + column + " FROM " + l.d.Quote(l.name) + where + " AND " + column + " IS NOT NULL"
	rows, err := conn.QueryContext(ctx, statement, args...)
	if err != nil {
		return nil, dialect.Failed(l.d, err, statement)
	}
	defer rows.Close()
	found := map[string]bool{}
	for rows.Next() {
		var text string
		if err := rows.Scan(&text); err != nil {
			return nil, dialect.Failed(l.d, err, statement)
		}
		found[text] = true
	}
	return found, dialect.Failed(l.d, rows.Err(), statement)
}

// ErrFenced means that a newer attempt of the task has taken over. Nothing was written.
var ErrFenced = errors.New("a newer attempt of this task has taken over")

func (l *Ledger) fenced(r *ledgerRow, newer int64) error {
	if newer == fencedAttempt {
		return retry.Permanent(ErrSuperseded)
	}
	return fmt.Errorf("%w: split %q of table %s is held by attempt %d in ledger table %s, this is attempt %d; its transaction is rolled back",
		ErrFenced, r.split, r.table, newer, l.name, l.attempt)
}

// OlderSessions returns the database sessions that older attempts have recorded.
func (l *Ledger) OlderSessions(ctx context.Context, conn *sql.Conn) (map[string]bool, error) {
	if l.attempt <= 1 {
		return nil, nil
	}
	return l.texts(ctx, conn, "session", "attempt <", l.attempt)
}

// SetSession sets the name that this attempt records for its database session, in place of the session's ID.
func (l *Ledger) SetSession(name string) { l.session = name }

// WrittenRows returns the number of rows that all writers of the sink have written for each input table, as the database
// prints it.
func (l *Ledger) WrittenRows(ctx context.Context, conn *sql.Conn, tables []string) ([]string, error) {
	where, args := l.where(nil)
	statement := "SELECT table_name, SUM(written_rows) FROM " + l.d.Quote(l.name) + where + " GROUP BY table_name"
	sums := map[string]string{}
	err := l.read(ctx, conn, func() error {
		return dialect.Texts(ctx, conn, l.d, statement, args, func(row []string) { sums[row[0]] = row[1] })
	})
	if err != nil {
		return nil, err
	}
	written := make([]string, len(tables))
	for i, table := range tables {
		written[i] = cmp.Or(sums[l.tableName(table)], "0")
	}
	return written, nil
}
