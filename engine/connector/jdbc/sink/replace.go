package sink

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
)

// How old rows are replaced (Invariant 11): until the first commit of the run, its rows go to their own table, the staging table.
// The commit replaces the old rows by them and drops the staging table, in one transaction, so a repeated commit finds
// nothing to do. If the run is not over, a row in the table seikan_replaced says which job has replaced a table. From then
// on its writers write to the table itself, and they stop if another job replaces it.

// stages reports whether the rows are staged.
func (s *sink) stages() bool {
	return s.own == nil && (s.modes.Deletes() || s.joins) && !s.runsCustomSQL() && !s.c.Bridged
}

// TargetKey implements plugin.SharedTargetSink.
func (s *sink) TargetKey() string {
	return fmt.Sprintf("Jdbc %q %s", s.Dialect.Location(s.c.Endpoint), s.key())
}

// ShareTarget implements plugin.SharedTargetSink. Sinks that write to one table replace it once, together.
func (s *sink) ShareTarget(sinks []plugin.Sink) {
	s.warnOfSharedTarget(sinks)
	s.sharing, s.joins = 0, false
	for _, c := range sinks {
		other, ok := c.(*sink)
		switch {
		case !ok || other.own != nil:
		case !s.Dialect.SameName(other.qualified(), s.qualified()):
			s.exactKey = true
		default:
			s.sharing++
			s.joins = s.joins || other.modes.Deletes()
		}
	}
}

// staging returns the sink that writes to the staging table of a job.
func (s *sink) staging(job string) *sink {
	out := *s
	hash := sha256.Sum256([]byte(job + "\x00" + s.key()))
	out.Path.Table = fmt.Sprintf("%s_seikan_new_%x", dialect.Shortened(s.Path.Table, s.Dialect.Traits().MaxName-len("_seikan_new_")-8), hash[:4])
	out.StagedFor = s.Path.String()
	return &out
}

// replacement describes how a job replaces the rows of the table.
func (s *sink) replacement(job string) dialect.Replacement {
	return dialect.Replacement{Dialect: s.Dialect, Table: s.Path, Staging: s.staging(job).Path, Key: s.key(), Job: job, Recreate: s.modes.Recreates(), Log: s.Log}
}

// key identifies the table in its database. It is in lower case, as in the markers of earlier versions, unless another table of the job
// differs only in case and the database tells them apart.
func (s *sink) key() string {
	if s.exactKey {
		return s.qualified()
	}
	return strings.ToLower(s.qualified())
}

// qualified returns the quoted name of the table with its schema.
func (s *sink) qualified() string {
	path := s.Path
	if schema := s.Dialect.DefaultSchema(s.c.Endpoint); schema != "" && path.Schema == "" {
		path.Schema = schema
	}
	return s.Dialect.Table(path)
}

// createStaging creates the staging table if it does not exist. It returns false if there is no table to replace.
func (s *sink) createStaging(ctx context.Context, conn *sql.Conn, staging *sink) (bool, error) {
	info, err := s.Dialect.Describe(ctx, conn, staging.Path)
	if err != nil || info != nil {
		return true, err
	}
	var statements []string
	if s.modes.Recreates() {
		if statements, err = staging.CreateStatements(ctx, conn); err == nil { // other indexes are created with the table itself
			statements = slices.DeleteFunc(statements, func(s string) bool { return strings.HasPrefix(s, "CREATE INDEX") })
		}
	} else if info, err = s.Dialect.Describe(ctx, conn, s.Path); err == nil {
		if info == nil {
			return false, nil
		}
		statements, err = s.Dialect.(dialect.TableStager).Like(ctx, conn, s.Path, staging.Path)
	}
	if err != nil {
		return false, err
	}
	err = dialect.ExecAll(ctx, conn, s.Dialect, statements...)
	if err != nil || !s.Dialect.Traits().TransactionalDDL { // another writer may have just created it, or it has ended the transaction
		return true, errors.Join(dialect.ErrRaced, err)
	}
	return true, nil
}

// publish moves the staged rows to the table, inside a transaction. The first time in a run, they replace the old rows.
// more says that the job will write further rows.
func (s *sink) publish(ctx context.Context, conn *sql.Conn, task plugin.Task, more bool) error {
	job := task.JobID
	r := s.replacement(job)
	if err := r.Lock(ctx, conn, r.Key, false); err != nil {
		return err
	}
	referenced, err := s.replacingAlone(ctx, conn, task)
	if err == nil && referenced != nil {
		err = referenced.Verify(ctx, conn, dialect.ForeignKey.Acts)
	}
	if err != nil {
		return err
	}
	if d, ok := s.Dialect.(dialect.Publisher); ok {
		return d.Publish(ctx, conn, r, more)
	}
	staging := s.staging(job)
	info, err := s.Dialect.Describe(ctx, conn, staging.Path)
	if err != nil || info == nil {
		return err
	}
	owner, err := r.Owner(ctx, conn)
	if err != nil {
		return err
	}
	var create, statements []string
	if s.modes.Recreates() {
		if create, err = s.PortableCreateStatements(nil); err != nil {
			return err
		}
	}
	if owner == job { // another sink of the job has replaced the old rows since these were staged
		statements, err = s.Dialect.(dialect.TableStager).Move(ctx, conn, staging.Path, s.Path)
	} else if referenced != nil {
		err = s.Dialect.(dialect.Linker).MoveTogether(ctx, conn, *referenced)
	} else {
		statements, err = s.Dialect.(dialect.TableStager).Replace(ctx, conn, staging.Path, s.Path, create)
	}
	if err == nil {
		err = dialect.ExecAll(ctx, conn, s.Dialect, statements...)
	}
	if err != nil {
		return err
	}
	switch {
	case more && owner != job:
		return r.Mark(ctx, conn, "")
	case !more && owner != "": // another job's, which must notice that its rows are gone, or its own
		return r.Unmark(ctx, conn)
	}
	return nil
}

// finish removes the job's marker once all of its sinks that write to the table are done.
func (s *sink) finish(ctx context.Context, conn *sql.Conn, task plugin.Task) error {
	r := s.replacement(task.JobID)
	owner, err := r.Owner(ctx, conn)
	if err != nil || owner != task.JobID {
		return err
	}
	table, n := s.Dialect.Quote(dialect.Markers), 0
	if s.sharing > 1 {
		if err := r.Mark(ctx, conn, fmt.Sprintf("%d %s %s", task.Pipeline, task.Action, s.Input.Table())); err != nil {
			return err
		}
		count := fmt.Sprintf("SELECT COUNT(*) FROM %s WHERE target = %s AND done <> ''", table, s.Dialect.Parameter(1))
		if err := conn.QueryRowContext(ctx, count, s.key()).Scan(&n); err != nil {
			return dialect.Failed(s.Dialect, err, count)
		}
		if n < s.sharing {
			return nil
		}
	}
	return r.Unmark(ctx, conn)
}

// publication is the commit of a writer: its table must be published.
type publication struct {
	Last bool `json:"last,omitempty"` // the sink writes nothing more
	Keep bool `json:"keep,omitempty"` // the staged rows only stay, see linked.go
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
	last, publishes := false, false
	for _, state := range commits {
		var p publication
		if err := json.Unmarshal(state.Data, &p); err != nil || state.Version != 1 {
			return fmt.Errorf("a commit of Jdbc has version %d, but this program reads only version 1; restore with the version that saved it", state.Version)
		}
		last, publishes = last || p.Last, publishes || !p.Keep
	}
	if !publishes {
		return nil
	}
	if last {
		if err := c.replaceLinked(ctx); err != nil {
			return err
		}
	}
	return c.transaction(ctx, func(ctx context.Context, conn *sql.Conn) error {
		if err := c.s.publish(ctx, conn, c.task, !last || c.s.sharing > 1); err != nil || !last {
			return err
		}
		return c.s.finish(ctx, conn, c.task)
	})
}

func (c committer) transaction(ctx context.Context, do func(ctx context.Context, conn *sql.Conn) error) error {
	db, conn, err := connection.Await(ctx, c.s.Dialect, c.s.c)
	if err != nil {
		return err
	}
	err = dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, c.s.Dialect, func(ctx context.Context) error { return do(ctx, conn) })
	if d, ok := c.s.Dialect.(dialect.Publisher); ok && err == nil {
		err = d.Tidy(ctx, conn)
	}
	if err != nil {
		err = fmt.Errorf("replacing the rows of table %s: %w", c.s.Path, err)
	}
	return errors.Join(err, connection.Release(conn, err == nil), db.Close())
}

// Recover drops rows that were staged and are in no checkpoint. They are read again.
func (c committer) Recover(ctx context.Context, pending []plugin.State) error {
	if len(pending) > 0 || c.s.sharing > 1 { // other sinks of the job may have rows in the staging table
		return c.Commit(ctx, pending)
	}
	return c.transaction(ctx, func(ctx context.Context, conn *sql.Conn) error {
		return c.s.dropStaged(ctx, conn, c.task, c.s.staging(c.task.JobID))
	})
}

// dropStaged drops a staging table of the sink, if that exists, and the positions of the sink's rows.
func (s *sink) dropStaged(ctx context.Context, conn *sql.Conn, task plugin.Task, staging *sink) error {
	info, err := s.Dialect.Describe(ctx, conn, staging.Path)
	if err != nil || info == nil {
		return err
	}
	if s.ledger != "" {
		if err := s.newLedger(task).Forget(ctx, conn, s.Input.Table()); err != nil {
			return err
		}
	}
	return dialect.ExecAll(ctx, conn, s.Dialect, "DROP TABLE "+s.Dialect.Table(staging.Path))
}

func (c committer) Close() error { return nil }
