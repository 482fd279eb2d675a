package master

import (
	"maps"
	"slices"
	"time"

	"seikan/db/state"
)

// logWaitAfter is how long a job waits before the log says why. Nodes that restart are back before that.
const logWaitAfter = 5 * time.Second

// waitingJob is a job that waits.
type waitingJob struct {
	since  time.Duration
	logged bool
}

// waitingLog remembers since when each job waits, and whether that was logged, so that each job is logged once.
type waitingLog map[string]waitingJob

// due returns the jobs to log now, given why each waiting job waits.
func (w waitingLog) due(reasons map[string]Wait, now time.Duration) (out []string) {
	maps.DeleteFunc(w, func(id string, _ waitingJob) bool { return reasons[id].IsZero() })
	for _, id := range slices.Sorted(maps.Keys(reasons)) {
		reason := reasons[id]
		if reason.IsZero() {
			continue
		}
		j, known := w[id]
		if !known {
			j.since = now
		}
		isUsual := reason == behindAnother || reason.Kind == ForTurn || reason.Kind == ForConnection
		if !j.logged && !isUsual && now-j.since >= logWaitAfter {
			j.logged = true
			out = append(out, id)
		}
		w[id] = j
	}
	return out
}

// stalled returns the waiting jobs that have started, and of which nothing runs any more: there are no slots for them, or
// their node is offline. Their rows say RUNNING, but people see them as PENDING. The same goes for a job that waits to be
// planned on its node, or for a free connection.
func stalled(s Snapshot, reasons map[string]Wait) map[string]string {
	out := map[string]string{}
	for _, j := range s.Jobs {
		reason := reasons[j.Job.ID]
		awaitsPlan := j.Job.Status == state.Initializing && (reason.Kind == ForNode || reason.Full)
		if !awaitsPlan && (reason.IsZero() || j.Job.Status != state.Running) {
			continue
		}
		runs := false
		for _, p := range j.Pipelines {
			runs = runs || !p.Row.Status.Ended()
		}
		if !runs {
			out[j.Job.ID] = reason.String()
		}
	}
	return out
}

// Stalled returns why jobs wait that have started, and of which nothing runs any more. On other nodes the error is
// ErrNotMaster.
func (c *Cluster) Stalled() (map[string]string, error) {
	l := c.current()
	if l == nil {
		return nil, ErrNotMaster
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return stalled(l.lastSnapshot, l.waiting), nil
}
