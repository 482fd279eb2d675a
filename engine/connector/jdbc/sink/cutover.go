package sink

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// sourcePath returns the name that the input table has in the source, if that is known, and otherwise its name in the rows.
func (s *sink) sourcePath() record.TablePath {
	if s.Derivation != nil {
		return s.Derivation.Source.Path
	}
	return s.Input.Path
}

// cutoverMarks returns for each sink the marks that a cutover from a source sets. A batch job gets the same as change data capture.
func cutoverMarks(ctx context.Context, sinks []*sink, from plugin.Source) (_ [][]ledger.Mark, err error) {
	tables := nativeSource(from)
	var connected []string
	if tables != nil {
		if connected, err = tables.DatabaseIDs(ctx); err != nil {
			return nil, err
		}
	}
	reachesOneDatabase := tables != nil && tables.Dialect().Traits().SchemaFirst
	marks := make([][]ledger.Mark, len(sinks))
	for i, s := range sinks {
		path := s.sourcePath()
		databases := connected
		if path.Database != "" && !reachesOneDatabase {
			databases = []string{path.Database}
		}
		for _, database := range databases {
			marks[i] = append(marks[i], ledger.Mark{Kind: ledger.CutOver, Target: strings.ToLower(s.key()), Origin: database + "/" + path.Table})
		}
	}
	return marks, nil
}

// RecordCutover implements plugin.Surveyor.
func (j *joined) RecordCutover(ctx context.Context, task plugin.Task, source plugin.Source) (bool, error) {
	sinks := j.surveyable()
	if sinks == nil {
		return false, nil
	}
	marks, err := cutoverMarks(ctx, sinks, source)
	if err != nil {
		return false, err
	}
	err = j.first.connected(ctx, func(conn *sql.Conn) error { return j.first.setMarks(ctx, conn, task, slices.Concat(marks...)) })
	if retry.IsPermanent(err) {
		task.Log.Warn("the cutover cannot be recorded in the target, so another machine would repeat the copy", "reason", err)
		return false, nil
	}
	return err == nil, err
}

func (s *sink) setMarks(ctx context.Context, conn *sql.Conn, task plugin.Task, marks []ledger.Mark) error {
	return dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, s.Dialect, func(ctx context.Context) error {
		return ledger.SetMarks(ctx, conn, s.Dialect, ledger.Marking{JobID: task.JobID, At: task.Now()}, marks)
	})
}

// findCutovers finds the tables that another job has cut over from the same source.
func (v *survey) findCutovers(ctx context.Context) error {
	stored, complete, err := ledger.ReadMarks(ctx, v.conn, v.first.Dialect, pathsOf(v.sinks))
	v.ReadCutovers = complete
	if err != nil || len(stored) == 0 {
		return err
	}
	marks, err := cutoverMarks(ctx, v.sinks, v.request.Source)
	if err != nil {
		return err
	}
	marked := map[int]time.Time{}
	for i := range marks {
		for _, mark := range marks[i] {
			if by, found := stored[mark]; found && by.JobID != v.request.JobID {
				marked[i] = by.At
			}
		}
	}
	if len(marked) == 0 {
		return nil
	}
	// A job that updates a table of the new database has a source with the name of the old one.
	own, err := v.readBy(ctx, v.request.Source)
	if err != nil && !retry.IsPermanent(err) {
		return err
	}
	for _, i := range own {
		delete(marked, i)
	}
	if err := v.probeRows(ctx, slices.Sorted(maps.Keys(marked))); err != nil {
		return err
	}
	for i, at := range marked {
		v.Tables[i].CutOver = at
	}
	return nil
}

// releaseCutovers ends the marks that a survey has found.
func (j *joined) releaseCutovers(ctx context.Context, task plugin.Task, source plugin.Source, found plugin.Survey) error {
	var marked []*sink
	for i, s := range j.surveyable() {
		if !found.Tables[i].CutOver.IsZero() {
			marked = append(marked, s)
		}
	}
	if marked == nil {
		return nil
	}
	marks, err := cutoverMarks(ctx, marked, source)
	if err != nil {
		return err
	}
	err = j.first.connected(ctx, func(conn *sql.Conn) error {
		return ledger.ReleaseMarks(ctx, conn, j.first.Dialect, pathsOf(marked), slices.Concat(marks...))
	})
	if retry.IsPermanent(err) {
		task.Log.Warn("the record of the earlier cutover cannot be removed, so the next start of this job will be refused", "reason", err)
		return nil
	}
	return err
}
