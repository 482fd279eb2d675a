package sink

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// Behind a JDBC driver, DDL may end a transaction and there are no locks by name, which replace.go needs. So a
// savemode.Switcher keeps the rows in a staging table until the end of the run, when one transaction deletes the old
// rows and copies the new ones. Repeating that transaction changes nothing.

// maxStagedName is how many bytes of a table's name fit into those of its staging table and index, with PostgreSQL's limit.
const maxStagedName = 40

// bridgedTarget is the savemode.Switchable of a sink behind a JDBC driver.
type bridgedTarget struct {
	s       *sink
	d       dialect.Bridged
	rejects bool // env.dirty lets the job continue after a rejected row
}

// chooseSwitcher lets a sink behind a JDBC driver keep the old rows until the end of a run.
func (s *sink) chooseSwitcher(job plugin.Job) {
	if d := s.Dialect.Abilities().Bridged; d != nil && s.own == nil {
		s.switcher = savemode.NewSwitcher(job, s.Input, s.modes, bridgedTarget{s, d, job.AllowsRejected})
	}
}

// SwitchKey implements plugin.SwitchingSink.
func (s *sink) SwitchKey(ctx context.Context) (target, modes string) {
	return s.switcher.SwitchKey(ctx)
}

// PreventSwitch implements plugin.SwitchingSink.
func (s *sink) PreventSwitch(obstacle plugin.Obstacle) { s.switcher.PreventSwitch(obstacle) }

// CheckRestore implements plugin.SwitchingSink.
func (s *sink) CheckRestore(ctx context.Context, task plugin.Task, prepared bool) error {
	return s.switcher.CheckRestore(ctx, task, prepared)
}

// SwitchTarget implements plugin.SwitchingSink.
func (s *sink) SwitchTarget(ctx context.Context, task plugin.Task) error {
	return s.switcher.SwitchTarget(ctx, task)
}

// DiscardStaging implements plugin.SwitchingSink. The ledger must forget the rows before the table is prepared again.
func (s *sink) DiscardStaging(ctx context.Context, task plugin.Task) (bool, error) {
	staged, err := s.switcher.DiscardStaging(ctx, task)
	if !staged || s.ledger == "" {
		return staged, err
	}
	forget := func(conn *sql.Conn) error { return s.newLedger(task).Forget(ctx, conn, s.Input.Table()) }
	remembered := s.connected(ctx, forget)
	return remembered == nil, errors.Join(err, remembered)
}

// filled returns the sink of the table that gets the rows of a run.
func (s *sink) filled(ctx context.Context, task plugin.Task) (*sink, error) {
	name, err := s.switcher.StagingName(ctx, task)
	if name == "" {
		return s, err
	}
	out := *s
	out.Path.Table = name
	out.StagedFor = s.Path.String()
	return &out, nil
}

// filled returns the sink of the tables that get the rows of a run.
func (j *joined) filled(ctx context.Context, task plugin.Task) (*joined, error) {
	if !dialect.IsBridged(j.first.Dialect) {
		return j, nil
	}
	out := &joined{first: j.first}
	for _, s := range j.tables {
		filled, err := s.filled(ctx, task)
		if err != nil {
			return nil, advice.Errorf("table %s: %w", s.tableName(), err)
		}
		out.tables = append(out.tables, filled)
	}
	return out, nil
}

// stageBridged reports whether the run loads a staging table instead of applying the save modes to a table that exists.
func (s *sink) stageBridged(ctx context.Context, conn *sql.Conn, task plugin.Task, info *dialect.TableInfo) (bool, error) {
	if !dialect.IsBridged(s.Dialect) || !s.modes.Deletes() || s.modes.Recreates() || s.own != nil {
		return false, nil
	}
	hasRows := false
	if info != nil && !s.redefined {
		if err := s.CheckFits(info); err != nil {
			return false, retry.Permanent(err)
		}
		hasRows = !s.empty(ctx, conn) // if the user may not read the table, CreateStaging says so
	}
	return s.switcher.Stage(ctx, task, hasRows)
}

// connected calls f with a new connection.
func (s *sink) connected(ctx context.Context, f func(conn *sql.Conn) error) error {
	db, conn, err := connection.Open(ctx, s.Dialect, s.c)
	if err != nil {
		return err
	}
	err = f(conn)
	return errors.Join(err, connection.Release(conn, err == nil), db.Close())
}

func (t bridgedTarget) named(name string) record.TablePath {
	path := t.s.Path
	path.Table = name
	return path
}

func (t bridgedTarget) Dataset(context.Context) plugin.Dataset {
	return t.s.c.Dataset(t.s.Dialect, t.s.Path)
}

func (t bridgedTarget) Describe(ctx context.Context) (exists, hasRows bool, err error) {
	err = t.s.connected(ctx, func(conn *sql.Conn) error {
		info, err := t.s.Dialect.Describe(ctx, conn, t.s.Path)
		if exists = info != nil; exists {
			hasRows, err = t.s.hasRows(ctx, conn)
		}
		return err
	})
	return exists, hasRows, err
}

func (t bridgedTarget) Obstacle(ctx context.Context, recreate bool) (obstacle plugin.Obstacle, _ error) {
	switch {
	case recreate:
		return savemode.RecreateObstacle, nil
	case t.rejects:
		const reason = "only the table itself can reject single rows by its constraints"
		return plugin.Obstacle{Reason: reason, Remedy: "remove env.dirty"}, nil
	}
	err := t.s.connected(ctx, func(conn *sql.Conn) error {
		reason, err := t.d.DeleteActs(ctx, conn, t.s.Path)
		if err != nil && conn.PingContext(ctx) != nil { // an outage is no reason to delete first
			return err
		}
		if err != nil {
			reason = fmt.Sprintf("the driver cannot tell what a DELETE would affect (%v)", err)
		}
		if reason != "" {
			obstacle = plugin.Obstacle{Reason: reason, Remedy: plugin.ReplaceByHand}
		}
		return ctx.Err()
	})
	return obstacle, err
}

func (t bridgedTarget) StagingPrefix() string {
	name := t.s.Path.Table
	if len(name) > maxStagedName {
		hash := sha256.Sum256([]byte(name))
		name = fmt.Sprintf("%s%x", dialect.Shortened(name, maxStagedName-8), hash[:4])
	}
	return name + "_seikan_new_"
}

func (t bridgedTarget) TargetName() string { return t.s.Path.String() }

func (t bridgedTarget) ListStaging(ctx context.Context) (names []string, err error) {
	err = t.s.connected(ctx, func(conn *sql.Conn) error {
		names, err = t.d.TablesBeginning(ctx, conn, t.named(t.StagingPrefix()))
		return err
	})
	return names, err
}

// CreateStaging also runs the statements of Switch on no rows, so that one which the database refuses is found before the load.
func (t bridgedTarget) CreateStaging(ctx context.Context, name string, _ bool) error {
	return t.s.connected(ctx, func(conn *sql.Conn) error {
		err := dialect.ExecAll(ctx, conn, t.s.Dialect, t.d.CreateStaging(&t.s.Target, t.named(name))...)
		if err == nil {
			err = t.replaceRows(ctx, conn, name, " WHERE 1 = 0")
		}
		if err == nil || conn.PingContext(ctx) != nil {
			return err
		}
		return savemode.Refused{
			Reason: fmt.Sprintf("the database refuses a staging table (%v)", err),
			Remedy: "let the user create tables beside it and delete its rows, or " + plugin.ReplaceByHand,
		}
	})
}

// Identify needs no real ID, because a write never creates a table.
func (t bridgedTarget) Identify(ctx context.Context, name string) (id string, err error) {
	if name == "" {
		return "the target", nil
	}
	err = t.s.connected(ctx, func(conn *sql.Conn) error {
		info, err := t.s.Dialect.Describe(ctx, conn, t.named(name))
		if info != nil {
			id = fmt.Sprintf("%x", sha256.Sum256([]byte(t.s.TargetKey())))
		}
		return err
	})
	return id, err
}

func (t bridgedTarget) Switch(ctx context.Context, name string) error {
	return t.s.connected(ctx, func(conn *sql.Conn) error {
		err := t.replaceRows(ctx, conn, name, "")
		if kind := t.s.Dialect.Classify(err); err != nil && (kind == dialect.RejectedRow || kind == dialect.Permanent) {
			return savemode.Refused{Reason: err.Error()}
		}
		return err
	})
}

// replaceRows deletes the rows that a WHERE clause selects, and copies those of a staging table, in one transaction.
func (t bridgedTarget) replaceRows(ctx context.Context, conn *sql.Conn, staging, where string) error {
	d := t.s.Dialect
	info, err := d.Describe(ctx, conn, t.s.Path)
	if err != nil {
		return err
	}
	if info == nil {
		return retry.Permanent(fmt.Errorf("table %s no longer exists", t.s.Path))
	}
	statements := []string{"DELETE FROM " + d.Table(t.s.Path) + where}
	statements = append(statements, t.d.CopyStaged(&t.s.withInfo(info).Target, t.named(staging))...)
	return dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, d, func(ctx context.Context) error {
		return dialect.ExecAll(ctx, conn, d, statements...)
	})
}

func (t bridgedTarget) DropStaging(ctx context.Context, name string) error {
	return t.s.connected(ctx, func(conn *sql.Conn) error {
		if info, err := t.s.Dialect.Describe(ctx, conn, t.named(name)); err != nil || info == nil {
			return err
		}
		return t.s.execute(ctx, conn, "DROP TABLE "+t.s.Dialect.Table(t.named(name)))
	})
}
