package sink

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Complete implements plugin.Completer. It writes the rows that were held back, adds the constraints of the tables that the job has
// created, and advances sequences.
func (j *joined) Complete(ctx context.Context, task plugin.Task) (err error) {
	s := j.first
	if _, ok := s.Dialect.(dialect.Linker); !ok || s.own != nil {
		return nil
	}
	db, conn, err := connection.Await(ctx, s.Dialect, s.c)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, err == nil), db.Close()) }()
	if err := j.moveHeld(ctx, conn, task); err != nil {
		return err
	}
	if err := j.checkResumed(ctx, conn, task); err != nil {
		return err
	}
	var defined *definitions
	if s.constraints {
		if defined, err = s.block.definitions(ctx); err != nil {
			return err
		}
	}
	if err := j.advanceSequences(ctx, conn, task, defined); err != nil || defined == nil {
		return err
	}
	return (&completion{joined: j, conn: conn, task: task, defined: defined}).run(ctx)
}

// advanceSequences lets the application insert rows after those of the job. It fails only if a retry may help. defined may be nil.
func (j *joined) advanceSequences(ctx context.Context, conn *sql.Conn, task plugin.Task, defined *definitions) error {
	d, ok := j.first.Dialect.(dialect.SequenceAdvancer)
	if !ok {
		return nil
	}
	advances, err := d.Advances(ctx, conn, pathsOf(j.tables), func(table int, column string) (*int64, bool) {
		s := j.tables[table]
		i := slices.IndexFunc(s.Columns, func(c string) bool { return s.Dialect.SameName(c, column) })
		if i < 0 && column != "" {
			return nil, false
		}
		for _, c := range defined.of(s).Clauses {
			if c.Kind == dialect.AutoIncrement && (i < 0 || c.Column == s.Input.Columns[i].Name) {
				return c.Last, true
			}
		}
		return nil, true
	})
	if retry.IsPermanent(err) { // the rows are complete
		task.Log.Warn("cannot find the sequences of the tables, so they are not advanced and inserts may fail", "reason", err)
		return nil
	}
	for _, o := range advances {
		reason, err := refusal(ctx, conn, j.first.Dialect, o.SQL)
		if err != nil {
			return err
		}
		if reason != "" {
			task.Log.Warn("cannot advance a sequence past the copied keys, so inserts may fail; run the statement as a user with the required privilege", "statement", o.SQL, "reason", reason)
		}
	}
	return err
}

// refusal runs a statement and returns why the database refuses it, or "". The error is one that a retry may fix.
func refusal(ctx context.Context, conn *sql.Conn, d dialect.Dialect, statement string) (reason string, _ error) {
	for try := 1; ; try++ {
		_, err := conn.ExecContext(ctx, statement)
		switch kind := d.Classify(err); {
		case err == nil:
			return "", nil
		case kind == dialect.Permanent || kind == dialect.RejectedRow:
			return err.Error(), nil
		case kind != dialect.Raced || try == dialect.MaxRaces || d.TransactionalDDL():
			return "", dialect.Failed(d, err, statement)
		}
	}
}

// checkResumed fails if a table has lost rows that the ledger counts as written, as when it was emptied before the job was resumed.
func (j *joined) checkResumed(ctx context.Context, conn *sql.Conn, task plugin.Task) error {
	first, d := j.first, j.first.Dialect
	if task.Attempt <= 1 || first.dataMode != upsertData || first.block.rejects || first.block.source == nil {
		return nil
	}
	l, _, err := first.keepLedger(ctx, conn, task)
	if err != nil || l == nil {
		return err
	}
	where, args := l.where(nil)
	written := map[string]string{}
	err = dialect.Texts(ctx, conn, d, "SELECT table_name, SUM(written_rows) FROM "+d.Quote(l.name)+where+" GROUP BY table_name", args, func(row []string) {
		written[row[0]] = row[1]
	})
	if err != nil {
		return err
	}
	for _, s := range j.tables {
		var rows int64
		count := "SELECT COUNT(*) FROM " + d.Table(s.Path)
		if err := conn.QueryRowContext(ctx, count).Scan(&rows); err != nil {
			return dialect.Failed(d, err, count)
		}
		n, err := strconv.ParseInt(cmp.Or(written[l.tableName(s.Input.Table())], "0"), 10, 64)
		if err != nil {
			return retry.Permanent(fmt.Errorf("ledger table %s has an invalid number of rows for table %s: %w", l.name, s.Path, err))
		}
		if rows < n {
			return retry.Permanent(fmt.Errorf("table %s has %d rows, but the job has written %d to it; it was changed before the job was resumed, so run the job from the start", s.Path, rows, n))
		}
	}
	return nil
}
