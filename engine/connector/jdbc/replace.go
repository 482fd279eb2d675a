package jdbc

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// How old rows are replaced (Invariant 11): until the first commit of the run, its rows go to a table of their own, the staging table.
// The commit replaces the old rows by them and drops the staging table, in one transaction, so a repeated commit finds
// nothing to do. If the run is not over, a row in the table seikan_replaced says which job has replaced a table. From then
// on its writers write to the table itself, and they stop if another job replaces it.

// markers is the name of the table with the jobs that have replaced a table and still write to it.
const markers = "seikan_replaced"

// stages reports whether the rows are staged.
func (s *sink) stages() bool {
	return s.own == nil && (s.replaces() || s.joins) && s.dataMode != customProcessing
}

func (s *sink) replaces() bool { return s.schemaMode == recreateSchema || s.dataMode == dropData }

// Companions implements plugin.Companion. Sinks that write to one table replace it once, together.
func (s *sink) Companions(sinks []plugin.Sink) {
	s.sharing, s.joins = 0, false
	for _, c := range sinks {
		if other, ok := c.(*sink); ok && other.own == nil && other.key() == s.key() && slices.Equal(other.d.place(other.c), s.d.place(s.c)) {
			s.sharing++
			s.joins = s.joins || other.replaces()
		}
	}
}

// staging returns the sink that writes to the staging table of a job.
func (s *sink) staging(job string) *sink {
	out := *s
	hash := sha256.Sum256([]byte(job + "\x00" + s.key()))
	out.target.Table = fmt.Sprintf("%s_seikan_new_%x", shortened(s.target.Table, s.d.maxName()-len("_seikan_new_")-8), hash[:4])
	out.stagedFor = s.target.String()
	return &out
}

// shortened cuts a name to a number of bytes, unless that is negative. A server would cut the end of a staging table's name,
// which tells it from the table itself.
func shortened(name string, size int) string {
	if size < 0 || len(name) <= size {
		return name
	}
	for size > 0 && !utf8.RuneStart(name[size]) {
		size--
	}
	return name[:size]
}

// lock keeps other transactions from choosing or replacing the table until this one ends. Writers share the lock.
func (s *sink) lock(ctx context.Context, conn *sql.Conn, key string, shared bool) error {
	statement := s.d.guard(key, shared)
	if statement == "" {
		return nil
	}
	return s.run(ctx, conn, statement)
}

// owner returns the job that has replaced the table and still writes to it, or "".
func (s *sink) owner(ctx context.Context, conn *sql.Conn) (string, error) {
	info, err := s.d.describe(ctx, conn, record.TablePath{Table: markers})
	if err != nil || info == nil {
		return "", err
	}
	var job string
	statement := fmt.Sprintf("SELECT job_id FROM %s WHERE target = %s AND done = ''", s.d.quote(markers), s.d.parameter(1))
	if err = conn.QueryRowContext(ctx, statement, s.key()).Scan(&job); errors.Is(err, sql.ErrNoRows) {
		return "", nil
	} else if err != nil { // another job has just dropped the table
		err = errors.Join(errRaced, failed(s.d, err, statement))
	}
	return job, err
}

// key identifies the table in its database.
func (s *sink) key() string {
	path := s.target
	if schema := s.d.defaultSchema(s.c); schema != "" && path.Schema == "" {
		path.Schema = schema
	}
	return strings.ToLower(s.d.table(path))
}

// createStaging creates the staging table if it does not exist. It returns false if there is no table to replace.
func (s *sink) createStaging(ctx context.Context, conn *sql.Conn, staging *sink) (bool, error) {
	info, err := s.d.describe(ctx, conn, staging.target)
	if err != nil || info != nil {
		return true, err
	}
	var statements []string
	if s.schemaMode == recreateSchema {
		if statements, err = staging.createTableOn(ctx, conn); err == nil { // other indexes are created with the table itself
			statements = slices.DeleteFunc(statements, func(s string) bool { return strings.HasPrefix(s, "CREATE INDEX") })
		}
	} else if info, err = s.d.describe(ctx, conn, s.target); err == nil {
		if info == nil {
			return false, nil
		}
		statements, err = s.d.like(ctx, conn, s.target, staging.target)
	}
	if err != nil {
		return false, err
	}
	err = s.run(ctx, conn, statements...)
	if err != nil || !s.d.transactionalDDL() { // another writer may have just created it, or it has ended the transaction
		return true, errors.Join(errRaced, err)
	}
	return true, nil
}

func (s *sink) run(ctx context.Context, conn *sql.Conn, statements ...string) error {
	for _, statement := range statements {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return failed(s.d, err, statement)
		}
	}
	return nil
}

// publish moves the staged rows to the table, inside a transaction. The first time in a run, they replace the old rows.
// more says that the job will write further rows.
func (s *sink) publish(ctx context.Context, conn *sql.Conn, job string, more bool) error {
	if d, ok := s.d.(publisher); ok {
		return d.publish(ctx, conn, s, job, more)
	}
	if err := s.lock(ctx, conn, s.key(), false); err != nil {
		return err
	}
	staging := s.staging(job)
	info, err := s.d.describe(ctx, conn, staging.target)
	if err != nil || info == nil {
		return err
	}
	owner, err := s.owner(ctx, conn)
	if err != nil {
		return err
	}
	var create, statements []string
	if s.schemaMode == recreateSchema {
		if create, err = s.createTable(nil); err != nil {
			return err
		}
	}
	if owner == job { // another sink of the job has replaced the old rows since these were staged
		statements, err = s.d.move(ctx, conn, staging.target, s.target)
	} else {
		statements, err = s.d.replace(ctx, conn, staging.target, s.target, create)
	}
	if err == nil {
		err = s.run(ctx, conn, statements...)
	}
	if err != nil {
		return err
	}
	switch {
	case more && owner != job:
		return s.mark(ctx, conn, job, "")
	case !more && owner != "": // another job's, which must notice that its rows are gone, or its own
		return s.unmark(ctx, conn)
	}
	return nil
}

func createMarkers(d dialect) string {
	return "CREATE TABLE IF NOT EXISTS " + d.quote(markers) + " (target VARCHAR(500) NOT NULL, done VARCHAR(100) NOT NULL, job_id VARCHAR(100) NOT NULL, PRIMARY KEY (target, done))"
}

// moveStored implements move for databases that take every column but the generated ones.
func moveStored(ctx context.Context, conn *sql.Conn, d dialect, from, to record.TablePath) ([]string, error) {
	info, err := d.describe(ctx, conn, to)
	if err != nil {
		return nil, err
	}
	if info == nil {
		return nil, fmt.Errorf("table %s no longer exists", to)
	}
	var stored []string
	for _, c := range info.schema.Names() {
		if !slices.Contains(info.generated, c) {
			stored = append(stored, d.quote(c))
		}
	}
	columns := strings.Join(stored, ", ")
	return []string{
		fmt.Sprintf("INSERT INTO %s (%s)%s SELECT %s FROM %s", d.table(to), columns, d.overriding(), columns, d.table(from)),
		"DROP TABLE " + d.table(from),
	}, nil
}

// mark stores that a job has replaced the table or, with done, that one of its sinks has finished.
func (s *sink) mark(ctx context.Context, conn *sql.Conn, job, done string) error {
	if err := s.lock(ctx, conn, markers, false); err != nil {
		return err
	}
	table := s.d.quote(markers)
	if s.d.transactionalDDL() {
		if err := s.run(ctx, conn, createMarkers(s.d)); err != nil {
			return err
		}
	}
	remove := fmt.Sprintf("DELETE FROM %s WHERE target = %s AND (done = %s OR job_id <> %s)", table, s.d.parameter(1), s.d.parameter(2), s.d.parameter(3))
	if _, err := conn.ExecContext(ctx, remove, s.key(), done, job); err != nil {
		return failed(s.d, err, remove)
	}
	insert := fmt.Sprintf("INSERT INTO %s (target, done, job_id) VALUES (%s, %s, %s)", table, s.d.parameter(1), s.d.parameter(2), s.d.parameter(3))
	_, err := conn.ExecContext(ctx, insert, s.key(), done, job)
	return failed(s.d, err, insert)
}

// finish removes the job's marker once all of its sinks that write to the table are done.
func (s *sink) finish(ctx context.Context, conn *sql.Conn, task plugin.Task) error {
	owner, err := s.owner(ctx, conn)
	if err != nil || owner != task.JobID {
		return err
	}
	table, n := s.d.quote(markers), 0
	if s.sharing > 1 {
		if err := s.mark(ctx, conn, task.JobID, fmt.Sprintf("%d %s %s", task.Pipeline, task.Action, s.input.Table())); err != nil {
			return err
		}
		count := fmt.Sprintf("SELECT COUNT(*) FROM %s WHERE target = %s AND done <> ''", table, s.d.parameter(1))
		if err := conn.QueryRowContext(ctx, count, s.key()).Scan(&n); err != nil {
			return failed(s.d, err, count)
		}
		if n < s.sharing {
			return nil
		}
	}
	return s.unmark(ctx, conn)
}

// unmark removes all markers of the table.
func (s *sink) unmark(ctx context.Context, conn *sql.Conn) error {
	if err := s.lock(ctx, conn, markers, false); err != nil {
		return err
	}
	table, n := s.d.quote(markers), 0
	remove := fmt.Sprintf("DELETE FROM %s WHERE target = %s", table, s.d.parameter(1))
	if _, err := conn.ExecContext(ctx, remove, s.key()); err != nil {
		return failed(s.d, err, remove)
	}
	if !s.d.transactionalDDL() {
		return nil // see publisher.tidy
	}
	count := "SELECT COUNT(*) FROM " + table
	if err := conn.QueryRowContext(ctx, count).Scan(&n); err != nil || n > 0 {
		return failed(s.d, err, count)
	}
	return s.run(ctx, conn, "DROP TABLE "+table)
}

// publication is the commit of a writer: its table must be published.
type publication struct {
	Last bool `json:"last,omitempty"` // the sink writes nothing more
}

type committer struct {
	s    *sink
	task plugin.Task
}

// Committer returns nil unless old rows are replaced: each transaction is committed right after it is written.
func (s *sink) Committer(_ context.Context, task plugin.Task) (plugin.Committer, error) {
	if !s.stages() {
		return nil, nil
	}
	return committer{s, task}, nil
}

func (c committer) Commit(ctx context.Context, commits []plugin.State) error {
	if len(commits) == 0 {
		return nil
	}
	last := false
	for _, state := range commits {
		var p publication
		if err := json.Unmarshal(state.Data, &p); err != nil || state.Version != 1 {
			return fmt.Errorf("a commit of Jdbc has version %d, but this program reads only version 1; restore with the version that saved it", state.Version)
		}
		last = last || p.Last
	}
	return c.transaction(ctx, func(ctx context.Context, conn *sql.Conn) error {
		if err := c.s.publish(ctx, conn, c.task.JobID, !last || c.s.sharing > 1); err != nil || !last {
			return err
		}
		return c.s.finish(ctx, conn, c.task)
	})
}

func (c committer) transaction(ctx context.Context, do func(ctx context.Context, conn *sql.Conn) error) error {
	db, conn, err := await(ctx, c.s.d, c.s.c)
	if err != nil {
		return err
	}
	err = inTransaction(ctx, context.WithoutCancel(ctx), conn, c.s.d, func(ctx context.Context) error { return do(ctx, conn) })
	if d, ok := c.s.d.(publisher); ok && err == nil {
		err = d.tidy(ctx, conn, c.s)
	}
	if err != nil {
		err = fmt.Errorf("replacing the rows of table %s: %w", c.s.target, err)
	}
	return errors.Join(err, release(conn, err == nil), db.Close())
}

// Recover drops rows that were staged and are in no checkpoint. They are read again.
func (c committer) Recover(ctx context.Context, pending []plugin.State) error {
	if len(pending) > 0 || c.s.sharing > 1 { // other sinks of the job may have rows in the staging table
		return c.Commit(ctx, pending)
	}
	return c.transaction(ctx, func(ctx context.Context, conn *sql.Conn) error {
		staging := c.s.staging(c.task.JobID)
		info, err := c.s.d.describe(ctx, conn, staging.target)
		if err != nil || info == nil {
			return err
		}
		if c.s.ledger != "" {
			if err := newLedger(c.s, c.task).forget(ctx, conn); err != nil {
				return err
			}
		}
		return c.s.run(ctx, conn, "DROP TABLE "+c.s.d.table(staging.target))
	})
}

func (c committer) Close() error { return nil }
