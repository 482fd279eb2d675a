package hazard

import (
	"context"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
)

// An incremental job without a position reads all rows. It may have been a full copy before, or have had another name.

// addFormerJobs adds the last run of a job file, and those of other jobs with the same sources and sinks.
func (h *Reruns) addFormerJobs(ctx context.Context, run state.Job, file *job.File, pipeline int, now inputs) error {
	g := h.guard
	filters := []state.RunFilter{state.FinishedRuns, state.WritingRuns}
	candidates, err := firstCompared(g.Jobs.EachRunOfAnyJob(ctx, append(filters, state.RunsContaining(storedValues(file, run.Text)))...))
	if err != nil {
		return err
	}
	own, hasRun, err := g.Jobs.LastRun(ctx, g.Name, g.File, filters...)
	if err != nil {
		return err
	}
	if hasRun {
		candidates = append(candidates, own)
	}
	file = plan.WithDefaults(file)
	for _, candidate := range candidates {
		matched, err := g.match(ctx, candidate.ID, file)
		if err != nil {
			return err
		}
		if matched == nil || (candidate.ID != own.ID && !(matched.sameSources && matched.sameSinks)) {
			continue
		}
		before, err := g.loadInputs(ctx, candidate.ID, pipeline)
		if err != nil {
			return err
		}
		h.add(matched.rerun(before, now))
	}
	return nil
}

// addOtherWriters adds the runs of any job that have sketched the rows of the same targets.
func (h *Reruns) addOtherWriters(ctx context.Context, pipeline *plan.Pipeline) error {
	for _, at := range watchablePlaces(pipeline) {
		dataset := at.dataset(ctx)
		if dataset == "" {
			continue
		}
		hasSketch := state.RunsWithNote(at.key(), fmt.Sprintf(`"dataset":%q`, dataset))
		runs, err := firstCompared(h.guard.Jobs.EachRunOfAnyJob(ctx, state.FinishedRuns, state.WritingRuns, hasSketch))
		if err != nil {
			return err
		}
		for _, run := range runs {
			h.add(rerunOf(run))
		}
	}
	return nil
}

// add puts a run in its place in h.runs, unless it is there.
func (h *Reruns) add(run rerun) {
	if slices.ContainsFunc(h.runs, func(known rerun) bool { return known.Job == run.Job }) {
		return
	}
	h.runs = append(h.runs, run)
	slices.SortStableFunc(h.runs, func(a, b rerun) int { return b.submitted.Compare(a.submitted) })
}
