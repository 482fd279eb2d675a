package views

import (
	"context"
	"errors"
	"fmt"

	"seikan/engine/foundation/secret"
)

// markScrubbed is set in a file that has no passwords of earlier releases any more.
const markScrubbed = "scrubbed"

// scrubbed are the columns in which earlier releases recorded passwords, apart from config.masked.
var scrubbed = [][2]string{{"run", "name"}, {"run", "job_key"}, {"run", "error"}, {"pipeline", "error"}, {"task", "error"}, {"checkpoint", "error"},
	{"exception", "message"}, {"exception", "root_cause"}, {"exception", "fingerprint"}, {"exception", "stack"}, {"event", "message"}, {"event", "attrs_json"}}

// Scrub masks the passwords that earlier releases recorded in a history file. Create does that, too.
func Scrub(path string) error {
	w, err := open(path, "")
	if err != nil {
		return fmt.Errorf("remove passwords from the history %s: %w", path, err)
	}
	return w.Close()
}

// scrub masks the passwords of earlier releases, once for each file, and erases them from its free space.
func (w *Writer) scrub(ctx context.Context) error {
	if done, err := w.Mark(ctx, markScrubbed); done > 0 || err != nil {
		return err
	}
	rows, err := w.number(ctx, "SELECT EXISTS (SELECT 1 FROM run) + EXISTS (SELECT 1 FROM event)")
	if err != nil {
		return err
	}
	if rows > 0 {
		if err := w.write(ctx, func() error { return w.maskRows(ctx) }); err != nil {
			return err
		}
		if _, err := w.conn.ExecContext(ctx, "VACUUM; PRAGMA wal_checkpoint(TRUNCATE)"); err != nil {
			return nil // it needs space for a copy; the history works without it, and the next start tries again
		}
	}
	return w.putMark(ctx, markScrubbed, 1)
}

func (w *Writer) maskRows(ctx context.Context) error {
	run := func(query string, args ...any) error { // not exec, which would mask the old values
		_, err := w.conn.ExecContext(ctx, query, args...)
		return err
	}
	if err := run("CREATE TEMP TABLE masked (old TEXT PRIMARY KEY, new TEXT, sha256 TEXT)"); err != nil {
		return err
	}
	for _, c := range append([][2]string{{"config", "masked"}}, scrubbed...) {
		found, err := w.withPasswords(ctx, c[0], c[1])
		if err != nil {
			return err
		}
		for _, old := range found {
			text := secret.Mask(old)
			if err := run("INSERT OR IGNORE INTO temp.masked VALUES (?, ?, ?)", old, text, hashOf(text)); err != nil {
				return err
			}
		}
	}
	// Job files and jobs that differed only in a password become one. The days that have a renamed job are computed again.
	first, err := w.number(ctx, "SELECT COALESCE(min(finish_ms), 0) FROM run WHERE name IN (SELECT old FROM temp.masked)")
	if err != nil {
		return err
	}
	if first > 0 {
		w.endedRun(first)
	}
	statements := []string{
		`INSERT OR IGNORE INTO config(sha256, format, masked, created_ms) SELECT m.sha256, c.format, m.new, c.created_ms FROM config c JOIN temp.masked m ON m.old = c.masked`,
		`UPDATE run SET config = n.n FROM config c JOIN temp.masked m ON m.old = c.masked JOIN config n ON n.sha256 = m.sha256 WHERE c.n = run.config`,
		`DELETE FROM config WHERE masked IN (SELECT old FROM temp.masked)`,
		`UPDATE OR REPLACE day SET job_key = m.new, name = m.new FROM temp.masked m WHERE m.old = day.job_key`,
	}
	for _, c := range scrubbed {
		statements = append(statements, fmt.Sprintf("UPDATE %s SET %s = m.new FROM temp.masked m WHERE m.old = %[1]s.%[2]s", c[0], c[1]))
	}
	statements = append(statements, `UPDATE run SET run_no = r.run_no FROM (
			SELECT n, min(run_no) OVER (PARTITION BY job_key) - 1 + row_number() OVER (PARTITION BY job_key ORDER BY submit_ms, run_id) AS run_no
			FROM run WHERE job_key IN (SELECT new FROM temp.masked)) r WHERE r.n = run.n`,
		"DROP TABLE temp.masked")
	for _, s := range statements {
		if err := run(s); err != nil {
			return fmt.Errorf("%.60s: %w", s, err)
		}
	}
	return nil
}

// withPasswords returns the distinct values of a column that contain a password.
func (w *Writer) withPasswords(ctx context.Context, table, column string) (found []string, err error) {
	rows, err := w.conn.QueryContext(ctx, fmt.Sprintf("SELECT DISTINCT %s FROM %s WHERE %[1]s GLOB '*[=:]*'", column, table))
	if err != nil {
		return nil, err
	}
	for err == nil && rows.Next() {
		var text string
		err = rows.Scan(&text)
		if secret.Contains(text) {
			found = append(found, text)
		}
	}
	return found, errors.Join(err, rows.Err(), rows.Close())
}
