package master

import (
	"context"
	"errors"
	"log/slog"

	"seikan/db/state"
	"seikan/engine/plan"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
)

// BaselineCounters are the counters of the checkpoint that the job's present run was restored from. What
// exceeds them was counted by this run. nil when the run started from nothing.
func BaselineCounters(j state.Job) map[string]int64 {
	if j.RestoredFrom == "" || j.Shape == "" {
		return nil
	}
	s, err := ReadPlanSummary(j.Shape)
	if err != nil { // rates then include earlier runs, which is better than showing none
		return nil
	}
	return s.Baseline
}

// baselineFromManifests reads the baseline from the manifests, before the run writes any.
func baselineFromManifests(
	ctx context.Context, jobs *state.Jobs, blobs storage.Store, j state.Job, p *plan.Plan, log *slog.Logger,
) map[string]int64 {
	if j.RestoredFrom == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, countWithin)
	defer cancel()
	sum := map[string]int64{}
	for _, pl := range p.Pipelines {
		counters, err := checkpoint.Counters(ctx, jobs, blobs, j.ID, pl.ID)
		switch {
		case errors.Is(err, state.ErrNotFound): // this pipeline starts from the beginning
		case err != nil:
			log.Warn("cannot read the counters of the restored checkpoint; displayed rates include earlier runs",
				"job", j.ID, "error", err)
			return nil
		default:
			addCounters(sum, counters)
		}
	}
	return sum
}
