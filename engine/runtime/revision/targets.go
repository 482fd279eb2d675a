package revision

import (
	"context"
	"fmt"
	"slices"
	"time"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// addedTables returns the tables of a sink that get the rows of tables which the old version did not read.
func (r *Revision) addedTables(p *plan.Pipeline, sink int) (tables []int) {
	for _, c := range r.steps {
		if c.Kind != change.Added {
			continue
		}
		for _, target := range p.Targets(c.Table) {
			if target.Sink == sink {
				tables = append(tables, target.Table)
			}
		}
	}
	return tables
}

// returnsToEmptyTargets reports whether all targets of an added table were prepared again, and are known to have no rows.
// prepared has the tables that the revision has prepared, by sink.
func returnsToEmptyTargets(ctx context.Context, p *plan.Pipeline, table string, prepared []map[string]time.Time) bool {
	targets := p.Targets(table)
	for _, target := range targets {
		t := p.Sinks[target.Sink].Tables[target.Table]
		counter := t.Pruner
		if _, again := prepared[target.Sink][t.Table]; !again || counter == nil {
			return false
		}
		if rows, err := counter.CountRows(ctx); err != nil || rows > 0 {
			return false
		}
	}
	return len(targets) > 0
}

// SaveModes is what PrepareTargets asks of the code that runs save modes.
type SaveModes struct {
	// CheckRestore fails if a sink cannot continue with its staging tables. done has the tables whose save modes are recorded.
	CheckRestore func(ctx context.Context, s *plan.SinkNode, task plugin.Task, done map[string]time.Time) error
	// Apply runs the save modes of some tables of a sink, and records them for the revision of task.
	Apply func(ctx context.Context, s *plan.SinkNode, tables map[int]bool, task plugin.Task) error
}

// PrepareTargets applies the save modes of a sink to its new targets, and records them as done for the old ones.
func (r *Revision) PrepareTargets(ctx context.Context, sink int, modes SaveModes) error {
	routes := slices.DeleteFunc(r.routes(r.cfg.Pipeline), func(r route) bool { return r.Sink != sink })
	added := r.addedTables(r.cfg.Pipeline, sink)
	if len(routes)+len(added) == 0 {
		return nil
	}
	s, task := r.cfg.Pipeline.Sinks[sink], r.cfg.Task
	task.Pipeline = r.cfg.Pipeline.ID
	task.Parallelism = r.cfg.Pipeline.Parallelism
	task.Action = s.Action
	task.Revision = r.id
	task.Notes = r.cfg.Jobs.Notes(task.JobID)
	task.Differences = new(report.Set)
	done, err := r.cfg.Jobs.SaveModesDone(ctx, task.JobID, s.SaveModeKey())
	if err != nil {
		return err
	}
	if err := modes.CheckRestore(ctx, s, task, done); err != nil {
		return err
	}
	doneBefore, err := r.cfg.Jobs.SaveModesDone(ctx, task.JobID, notekey.PreparedAgain(s.SaveModeKey(), r.id))
	if err != nil {
		return err
	}
	examinedBefore, err := r.cfg.Jobs.SaveModesDone(ctx, task.JobID, notekey.Examined(s.SaveModeKey(), r.id))
	if err != nil {
		return err
	}
	waiting := map[int]bool{}
	var settled, examined []string
	for _, table := range added {
		t := s.Tables[table]
		_, recorded := done[t.Table]
		_, repeated := doneBefore[t.Table]
		_, seen := examinedBefore[t.Table]
		switch {
		case repeated || seen:
		case recorded && inspectTarget(ctx, t, true).step(r.approval != nil) == prepareTarget: // dropped since an earlier version
			waiting[table] = true
		default: // SaveModes prepares the target of a table that the job has never read, and a later attempt must not repeat that
			examined = append(examined, t.Table)
		}
	}
	if len(examined) > 0 {
		if err := r.cfg.Jobs.MarkSaveMode(ctx, task.JobID, notekey.Examined(s.SaveModeKey(), r.id), examined...); err != nil {
			return err
		}
	}
	for _, route := range routes {
		t := s.Tables[route.Table]
		_, recorded := done[t.Table]
		_, repeated := doneBefore[t.Table]
		if recorded && !slices.Contains(r.steps[route.source].NewTargets, route.Is.TargetName) {
			continue
		}
		step := keepTarget
		if !repeated {
			step = inspectTarget(ctx, t, route.Continues).step(r.approval != nil)
		}
		switch step {
		case refuseTarget:
			const text = "the save modes would delete the rows of %s, which the job has not written so far: " +
				"empty it yourself, or choose save modes that keep its rows"
			return retry.Permanent(fmt.Errorf(text, route.Is.TargetName))
		case prepareTarget:
			waiting[route.Table] = true
			settled = append(settled, t.Table)
		case keepTarget:
			settled = append(settled, t.Table)
		}
	}
	if err := modes.Apply(ctx, s, waiting, task); err != nil || len(settled) == 0 {
		return err
	}
	return r.cfg.Jobs.MarkSaveMode(ctx, task.JobID, s.SaveModeKey(), settled...)
}

// targetFacts describes the target of a table that a changed job has written before, there or elsewhere.
type targetFacts struct {
	continues bool // see change.RouteSteps
	missing   bool // the save modes would create something
	replaces  bool // they delete the rows that they find
	losesRows bool // and there may be some
}

func inspectTarget(ctx context.Context, t plan.SinkTable, continues bool) targetFacts {
	facts := targetFacts{continues: continues, missing: true, replaces: replacesRows(ctx, t)}
	facts.losesRows = facts.replaces
	if reporter := t.DataReplacer; reporter != nil {
		impact := reporter.Impact(ctx)
		facts.missing = len(impact.Creates) > 0
		facts.losesRows = len(impact.Deletes) > 0
	}
	return facts
}

func replacesRows(ctx context.Context, t plan.SinkTable) bool {
	replacer := t.DataReplacer
	return replacer != nil && len(replacer.Replaces(ctx)) > 0
}

// targetStep is what the save modes do with such a target.
type targetStep int

const (
	keepTarget    targetStep = iota // nothing
	prepareTarget                   // they are applied
	refuseTarget                    // the job fails before it writes
	leaveTarget                     // they are applied unless the job has recorded them for the sink and the table
)

func (f targetFacts) step(approved bool) targetStep {
	switch {
	case f.continues && (f.losesRows || !f.missing):
		return keepTarget
	case !f.continues && !approved && (f.replaces || !f.missing): // the user may have renamed the table by hand
		return leaveTarget
	case f.losesRows:
		return refuseTarget
	}
	return prepareTarget
}

// hasForeignRows reports whether one of the new targets of a table may have rows.
func hasForeignRows(ctx context.Context, p *plan.Pipeline, t change.Table, c change.TableChange) (bool, error) {
	for k, target := range p.Targets(t.Name) {
		if !slices.Contains(c.NewTargets, t.Routes[k].TargetName) {
			continue
		}
		counter := p.Sinks[target.Sink].Tables[target.Table].Pruner
		if counter == nil {
			return true, nil
		}
		rows, err := counter.CountRows(ctx)
		if err != nil {
			return false, fmt.Errorf("count the rows of %s: %w", t.Routes[k].TargetName, err)
		}
		if rows > 0 {
			return true, nil
		}
	}
	return false, nil
}
