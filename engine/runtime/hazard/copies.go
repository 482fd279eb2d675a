package hazard

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// startsTarget returns inputs.StartsTarget.
func startsTarget(ctx context.Context, sink *plan.SinkNode) bool {
	if !appends(ctx, sink, 0) {
		return true
	}
	t := sink.Tables[0]
	if t.CountedSink != nil || t.AppendingSink == nil { // reporting.ProbeTargets tells, or nothing does
		return false
	}
	found, err := t.AppendingSink.Appending(ctx)
	return err == nil && !found.HasRows
}

// rerunsOfCopy returns the copies whose rows the target of a copy of one table should still have. file has its defaults.
func (g *Guard) rerunsOfCopy(ctx context.Context, task plugin.Task, name string, file *job.File, pipeline int, now inputs) ([]rerun, error) {
	copies, err := g.earlierCopies(ctx, name)
	if err != nil {
		return nil, err
	}
	var runs []rerun
	for _, earlier := range copies {
		before, err := g.loadInputs(ctx, earlier.ID, pipeline)
		if err != nil {
			return nil, err
		}
		run := rerunOf(earlier)
		if earlier.Name == name {
			if run, err = g.compareCopy(ctx, earlier, file, before, now); err != nil {
				return nil, err
			}
		}
		runs = append(runs, run)
		if before.StartsTarget || len(g.emptyTargets(ctx, task, earlier.ID)) > 0 {
			break
		}
	}
	return runs, nil
}

// compareCopy compares the definitions of two copies with the same source and target.
func (g *Guard) compareCopy(ctx context.Context, earlier state.Job, file *job.File, before, now inputs) (rerun, error) {
	matched, err := g.match(ctx, earlier.ID, file)
	if err != nil || matched == nil {
		return rerunOf(earlier), err
	}
	run := matched.rerun(before, now)
	run.OtherQuery = !matched.sameTransforms || (now.Files == 0 && !matched.sameSources)
	return run, nil
}

// lastCopies returns the last run of each of the last copies into the target of a copy. The name of a copy ends with its target.
func (g *Guard) lastCopies(ctx context.Context, name string) ([]state.Job, error) {
	last, err := g.Jobs.LastRunsBySuffix(ctx, name[max(0, strings.LastIndex(name, " to ")):])
	return last[:min(len(last), comparedRuns)], err
}

// earlierCopies returns the last finished copies into the target of a copy, the newest first.
func (g *Guard) earlierCopies(ctx context.Context, name string) (copies []state.Job, _ error) {
	last, err := g.lastCopies(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, named := range last {
		runs, err := g.lastRuns(ctx, named.Name, "")
		if err != nil {
			return nil, err
		}
		copies = append(copies, runs...)
	}
	slices.SortStableFunc(copies, func(a, b state.Job) int { return cmp.Compare(b.Submitted.UnixNano(), a.Submitted.UnixNano()) })
	return copies[:min(len(copies), comparedRuns)], nil
}
