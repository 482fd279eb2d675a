package master

import (
	"context"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/checkpoint"
)

// sweepEvery is how often the master looks for FINISHED and CANCELED jobs that still have checkpoints. The master that
// ended a job may have died before deleting its checkpoints, or the storage may have been offline.
const sweepEvery = time.Minute

// sweep deletes the checkpoints of FINISHED and CANCELED jobs. It runs beside the control loop and finds the jobs by
// their rows, so that the next master continues where this one stopped.
func (l *leadership) sweep(ctx context.Context) error {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for {
		l.sweepOnce(ctx)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-l.jobEnded:
		case <-tick.C:
		}
	}
}

func (l *leadership) sweepOnce(ctx context.Context) {
	const pageSize = 100
	retention := checkpoint.Retention{Jobs: l.jobs, Blobs: l.cluster.Blobs, Log: l.cluster.Log}
	after := ""
	for {
		ids, err := l.jobs.EndedWithCheckpoints(ctx, after, pageSize)
		if err != nil && ctx.Err() == nil {
			l.cluster.Log.Warn("cannot look up checkpoints of ended jobs; retrying", "error", err)
		}
		if len(ids) == 0 {
			return
		}
		for _, id := range ids {
			retention.DropAll(ctx, id, state.Finished, state.Canceled)
		}
		after = ids[len(ids)-1]
	}
}
