package master

import (
	"context"
	"runtime"
	"time"

	"seikan/db/state"
)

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
	for _, k := range l.cache.known {
		j := &k.snapshot
		jobs[j.Job.Status]++
		for id, p := range j.Pipelines {
			if id != saveModePipeline && !p.Row.Status.Ended() {
				pipelines++
			}
		}
	}
	for _, n := range l.workers.nodes {
		for _, t := range n.snapshot.Tasks {
			if !t.State.Ended() {
				tasks++
			}
		}
	}
	return []any{
		"runningJobs", jobs[state.Running] + jobs[state.DoingSavepoint],
		"pendingJobs", jobs[state.Pending] + jobs[state.Scheduled],
		"endingJobs", jobs[state.Failing] + jobs[state.Canceling],
		"waitingJobs", waiting,
		"pipelines", pipelines,
		"tasks", tasks,
		"workers", len(l.lastSnapshot.Nodes),
		"goroutines", runtime.NumGoroutine(),
	}
}
