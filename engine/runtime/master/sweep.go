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

// endWithin is how long the write that ends a job usually takes at most. The next full sweep finds a slower one.
const endWithin = 10 * time.Second

// sweep deletes the checkpoints of FINISHED and CANCELED jobs. It runs beside the control loop and finds the jobs by
// their rows, so that the next master continues where this one stopped.
func (l *leadership) sweep(ctx context.Context) error {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	var since time.Time
	for {
		began := time.Now()
		l.sweepOnce(ctx, since)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-l.jobEnded:
			since = began.Add(-endWithin)
		case <-tick.C:
			since = time.Time{}
		}
	}
}

func (l *leadership) sweepOnce(ctx context.Context, since time.Time) {
	const pageSize = 100
	retention := checkpoint.Retention{Jobs: l.jobs, Blobs: l.cluster.Blobs, Log: l.cluster.Log}
	after := ""
	for {
		ids, err := l.jobs.EndedWithCheckpoints(ctx, since, after, pageSize)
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
