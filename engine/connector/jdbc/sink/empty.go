package sink

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
)

// A job that follows changes replaces each table at its first checkpoint, which foreign keys between the tables refuse. So the
// job empties such tables together before it reads, and writes to them without staging.

// mayEmptyFirst reports whether the job does that. A job with a checkpoint never does.
func (s *sink) mayEmptyFirst() bool {
	return s.block.emptiesLinked && s.block.captured && s.stages() && (s.block.mirror || s.changesEngine())
}

// unstagedTables is a note of the job. It has the keys of the linked tables, with true for those that are yet to be emptied.
type unstagedTables map[string]bool

func (s *sink) readUnstaged(ctx context.Context, task plugin.Task) (unstagedTables, error) {
	tables := unstagedTables{}
	if !s.block.captured || !s.stages() || task.Notes == nil {
		return tables, nil
	}
	text, err := task.Notes.Get(ctx, notekey.Unstaged(task.Pipeline, task.Action))
	if text == "" {
		return tables, err
	}
	err = json.Unmarshal([]byte(text), &tables)
	return tables, err
}

func (u unstagedTables) store(ctx context.Context, task plugin.Task) error {
	text, err := json.Marshal(u)
	if err != nil {
		return err
	}
	return task.Notes.Set(ctx, notekey.Unstaged(task.Pipeline, task.Action), string(text))
}

// BeforeSaveModes implements plugin.Surveyor. Linked tables cannot be emptied while outside rows refer to them, but a mirror then gets
// the same result by deleting the rows that its snapshot lacks.
func (j *joined) BeforeSaveModes(ctx context.Context, task plugin.Task, found plugin.Survey) error {
	isReferenced := found.References != nil
	isLinked := slices.ContainsFunc(found.Tables, func(t plugin.SurveyedTable) bool { return t.Linked })
	if !isLinked || (isReferenced && !j.first.block.mirror) {
		return nil
	}
	tables, err := j.first.readUnstaged(ctx, task)
	if err != nil {
		return err
	}
	for i, table := range found.Tables {
		if table.Linked {
			tables[j.tables[i].key()] = !isReferenced
		}
	}
	return tables.store(ctx, task)
}

// emptyLinked empties the tables that BeforeSaveModes has noted, once for a job.
func (j *joined) emptyLinked(ctx context.Context, task plugin.Task) error {
	tables, err := j.first.readUnstaged(ctx, task)
	if err != nil || !j.first.mayEmptyFirst() {
		return err
	}
	sinks := slices.DeleteFunc(slices.Clone(j.tables), func(s *sink) bool { return !tables[s.key()] })
	if len(sinks) == 0 {
		return nil
	}
	if err := emptyTogether(ctx, sinks, task.Log); err != nil {
		return advice.Errorf("delete the rows of the target: %w", err)
	}
	for _, s := range sinks {
		tables[s.key()] = false
	}
	return tables.store(ctx, task)
}

// emptyTogether deletes all rows in one transaction. It fails if a row of another table refers to one of them.
func emptyTogether(ctx context.Context, sinks []*sink, log *slog.Logger) (err error) {
	s := sinks[0]
	db, conn, err := connection.Await(ctx, s.Dialect, s.c)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, false), db.Close()) }()
	moves := dialect.Moves{Dialect: s.Dialect, Replace: true, Log: log}
	if moves.ForeignKeys, err = foreignKeys(ctx, conn, sinks); err != nil {
		return err
	}
	for i, table := range sinks {
		m, err := table.emptyMove(ctx, conn, i)
		if err != nil {
			return errors.Join(err, moves.Drop(ctx, conn))
		}
		if m != nil {
			moves.Tables = append(moves.Tables, *m)
		}
	}
	if moves.Tables == nil {
		return nil
	}
	err = dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, s.Dialect, func(ctx context.Context) error {
		return applyMoves(ctx, conn, sinks, moves)
	})
	if err != nil {
		return errors.Join(err, moves.Drop(ctx, conn))
	}
	return nil
}

// emptyMove returns the move that replaces the rows of the table by those of an empty one, or nil if it has none.
func (s *sink) emptyMove(ctx context.Context, conn *sql.Conn, index int) (*dialect.Move, error) {
	const job = "empty"
	staging := s.staging(job)
	create, exists, err := s.stagingStatements(ctx, conn, staging)
	if err != nil || !exists {
		return nil, err
	}
	if found, err := s.hasRows(ctx, conn); !found {
		return nil, err
	}
	drop := "DROP TABLE IF EXISTS " + s.Dialect.Table(staging.Path) // of a process that was killed
	if err := dialect.ExecAll(ctx, conn, s.Dialect, append([]string{drop}, create...)...); err != nil {
		return nil, err
	}
	return replacingMove(ctx, conn, s.replacement(job), index)
}
