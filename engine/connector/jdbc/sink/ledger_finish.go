package sink

import (
	"context"
	"database/sql"
	"errors"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Finished implements plugin.Finisher. It deletes the ledger's rows of the job, if the user may. From a file, which people open with
// other programs, it also removes the empty ledger. With is_exactly_once = true, the rows stay, because people read them.
func (j *joined) Finished(ctx context.Context, task plugin.Task) error {
	s := j.first
	if s.ledger == "" || s.required {
		return nil
	}
	db, conn, err := connection.Open(ctx, s.Dialect, s.c)
	if err != nil {
		return err
	}
	err = dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, s.Dialect, func(ctx context.Context) error {
		return newLedger(s, task).finish(ctx, conn)
	})
	if err != nil && s.Dialect.Classify(err) == dialect.Permanent {
		err = nil // the manual names no DELETE privilege
	}
	return errors.Join(err, connection.Release(conn, err == nil), db.Close())
}

// finish deletes the rows of the sink, inside a transaction.
func (l *ledger) finish(ctx context.Context, conn *sql.Conn) error {
	info, err := l.d.Describe(ctx, conn, record.TablePath{Table: l.name})
	if err != nil || info == nil {
		return err
	}
	table := l.d.Quote(l.name)
	where, args := l.where(nil)
	_, err = l.exec(ctx, conn, "DELETE FROM "+table+where, args...)
	if err != nil || !l.dropped {
		return err
	}
	var used bool
	ask := "SELECT EXISTS (SELECT 1 FROM " + table + ")"
	if err := conn.QueryRowContext(ctx, ask).Scan(&used); err != nil || used {
		return dialect.Failed(l.d, err, ask)
	}
	_, err = l.exec(ctx, conn, "DROP TABLE "+table)
	return err
}
