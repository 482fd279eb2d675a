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

// identityMarks returns a ledger.Identified mark for each sink, or nil if the database cannot tell its tables apart.
func identityMarks(ctx context.Context, conn *sql.Conn, sinks []*sink) (marks []ledger.Mark, _ error) {
	server := sinks[0].Dialect.Abilities().Server
	if server == nil {
		return nil, nil
	}
	ids, err := server.TableIDs(ctx, conn, pathsOf(sinks))
	for i, id := range ids {
		marks = append(marks, ledger.Mark{Kind: ledger.Identified, Target: strings.ToLower(sinks[i].key()), Origin: id})
	}
	return marks, err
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
	err = j.first.connected(ctx, func(conn *sql.Conn) error {
		identities, err := identityMarks(ctx, conn, sinks)
		if err != nil {
			return err
		}
		if err := j.first.setMarks(ctx, conn, task, append(slices.Concat(marks...), identities...)); err != nil {
			return err
		}
		return markFillings(ctx, conn, task, sinks) // creating the list of marks may change the stamps
	})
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
	v.takeMasks(stored)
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
	if err := v.findOtherCutovers(ctx, stored, marked); err != nil || len(marked) == 0 {
		return err
	}
	// A job that updates a table of the new database has a source with the name of the old one.
	own, err := v.readBy(ctx, v.request.Source, v.sinks[0].effect())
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
	return v.findStaleCutovers(ctx, stored)
}

// newestMarks returns when each table has last got a mark of a kind.
func newestMarks(stored map[ledger.Mark]ledger.Marking, kind ledger.MarkKind) map[string]time.Time {
	newest := map[string]time.Time{}
	for mark, by := range stored {
		if mark.Kind == kind && by.At.After(newest[mark.Target]) {
			newest[mark.Target] = by.At
		}
	}
	return newest
}

// findOtherCutovers sets SurveyedTable.OtherCutOver for the tables that are not marked as cut over from the same source.
func (v *survey) findOtherCutovers(ctx context.Context, stored map[ledger.Mark]ledger.Marking, marked map[int]time.Time) error {
	if !v.request.Mirrors {
		return nil
	}
	newest := newestMarks(stored, ledger.CutOver)
	var found []int
	for i, s := range v.sinks {
		if at := newest[strings.ToLower(s.key())]; !at.IsZero() && marked[i].IsZero() {
			v.Tables[i].OtherCutOver = at
			found = append(found, i)
		}
	}
	if found == nil {
		return nil
	}
	return v.probeRows(ctx, found)
}

// findStaleCutovers sets SurveyedTable.Stale.
func (v *survey) findStaleCutovers(ctx context.Context, stored map[ledger.Mark]ledger.Marking) error {
	identities, err := identityMarks(ctx, v.conn, v.sinks)
	if err != nil {
		return err
	}
	identified := newestMarks(stored, ledger.Identified)
	for i, mark := range identities {
		_, isSame := stored[mark]
		v.Tables[i].Stale = !isSame && !identified[mark.Target].IsZero()
	}
	if err := v.findRecreated(ctx, stored); err != nil {
		return err
	}
	from := nativeSource(v.request.Source)
	if from == nil {
		return nil
	}
	paths := make([]record.TablePath, len(v.sinks))
	for i, s := range v.sinks {
		paths[i] = s.sourcePath()
	}
	var inSource map[ledger.Mark]ledger.Marking
	err = from.WithConnection(ctx, func(conn *sql.Conn) (err error) {
		inSource, _, err = ledger.ReadMarks(ctx, conn, from.Dialect(), paths)
		return err
	})
	if err != nil && !retry.IsPermanent(err) {
		return err
	}
	cutBack := newestMarks(inSource, ledger.CutOver)
	for i, path := range paths {
		for _, key := range sourceKeys(from.Dialect(), path) {
			if at, found := cutBack[key]; found && !at.Before(v.Tables[i].CutOver) {
				v.Tables[i].Stale = true
			}
		}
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
