package master

import (
	"context"
	"fmt"

	"seikan/db/state"
)

// A named connection can limit how many batch runs use it at once. A run takes a place on all of its connections when it becomes RUNNING,
// or on none, and all queues have the order of submission. So no two runs can wait for each other.

// countRuns counts the runs that use each connection. Such jobs never rest, so the snapshot has all of them.
func (d *decider) countRuns() {
	for _, j := range d.Jobs {
		if j.Summary != nil && !isWaiting(j) {
			d.takePlaces(j)
		}
	}
}

func (d *decider) takePlaces(j JobSnapshot) {
	for _, name := range j.Summary.Connections {
		d.runs[name]++
	}
}

// awaitsConnection queues a job for which a connection has no place, and reports whether the job must wait. The job keeps its
// place on the other connections, or jobs that need only one of them could pass it for ever.
func (d *decider) awaitsConnection(j JobSnapshot) bool {
	if len(j.Summary.Connections) > 0 && d.RunLimits == nil { // its plan was completed during this step, and has asked for the next
		return true
	}
	for _, name := range j.Summary.Connections {
		if limit := d.RunLimits[name]; limit > 0 && d.runs[name] >= limit {
			d.takePlaces(j)
			d.queue(j, Wait{Kind: ForConnection, Connection: name, Detail: fmt.Sprintf("%s = %d", state.RunLimitOption, limit)})
			return true
		}
	}
	return false
}

// runLimits returns Snapshot.RunLimits. It reads them only if a job needs them.
func (l *leadership) runLimits(ctx context.Context) (map[string]int, error) {
	if !l.hasJobAwaitingConnections() {
		return nil, nil
	}
	return l.jobs.RunLimits(ctx)
}

func (l *leadership) hasJobAwaitingConnections() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for id := range l.agenda.due {
		k := l.cache.known[id]
		if k == nil {
			continue
		}
		j := k.snapshot
		if work := l.planner.plans[id]; work != nil && j.Summary == nil {
			j.Summary = work.summary
		}
		if j.Summary != nil && isWaiting(j) && len(j.Summary.Connections) > 0 {
			return true
		}
	}
	return false
}
