package master

import (
	"context"
	"runtime"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/checkpoint"
)

// sweepEvery is how often jobs are looked for that ended well and still have checkpoints. The master that ended
// them may have died before deleting these, or the storage may have been offline.
const sweepEvery = time.Minute

// sweep deletes the checkpoints of jobs that ended well. It runs beside the control loop and finds the jobs by
// their rows, so that the next master continues where this one stopped.
func (l *leadership) sweep(ctx context.Context) error {
	keeper := checkpoint.Retention{Jobs: l.jobs, Blobs: l.cluster.Blobs, Log: l.cluster.Log}
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for {
		for after := ""; ; {
			ids, err := l.jobs.EndedWithCheckpoints(ctx, after, 100)
			if err != nil && ctx.Err() == nil {
				l.cluster.Log.Warn("cannot look up checkpoints of ended jobs; retrying", "error", err)
			}
			if len(ids) == 0 {
				break
			}
			for _, id := range ids {
				keeper.DropAll(ctx, id, state.Finished, state.Canceled)
			}
			after = ids[len(ids)-1]
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-l.jobEnded:
		case <-tick.C:
		}
	}
}

// logStats logs the numbers of jobs, tasks and nodes at intervals. (print-execution-info-interval)
func (l *leadership) logStats(ctx context.Context) error {
	if l.cluster.LogStatsEvery <= 0 {
		return nil
	}
	tick := time.NewTicker(l.cluster.LogStatsEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
			l.cluster.Log.Info("execution", l.stats()...)
		}
	}
}

// stats are the numbers of jobs by status, pipelines, tasks and nodes.
func (l *leadership) stats() []any {
	l.mu.Lock()
	defer l.mu.Unlock()
	jobs := map[state.Status]int{}
	pipelines := 0
	tasks := 0
	waiting := len(l.waiting)
	for _, j := range l.allJobs {
		jobs[j.Job.Status]++
		for id, p := range j.Pipelines {
			if id > 0 && !p.Row.Status.Ended() {
				pipelines++
			}
		}
	}
	for _, n := range l.lastSnapshot.Nodes {
		for _, t := range n.Tasks {
			if !t.State.Ended() {
				tasks++
			}
		}
	}
	return []any{"runningJobs", jobs[state.Running] + jobs[state.DoingSavepoint], "pendingJobs", jobs[state.Pending] + jobs[state.Scheduled],
		"endingJobs", jobs[state.Failing] + jobs[state.Canceling], "waitingJobs", waiting, "pipelines", pipelines, "tasks", tasks,
		"workers", len(l.lastSnapshot.Nodes), "goroutines", runtime.NumGoroutine()}
}
