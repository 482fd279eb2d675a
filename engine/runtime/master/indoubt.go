package master

import (
	"errors"
	"time"

	"seikan/db/state"
)

// placementInDoubt is a placement whose write got no answer. It may still take effect, so its slots stay
// reserved. A later master need not know of it, because its epoch refuses the write.
type placementInDoubt struct {
	after int64 // attempt in the row at that time
	at    time.Duration
	where Placement
}

// inDoubtFor is how long a write in doubt may take to have its effect.
const inDoubtFor = time.Minute

// inDoubt are the placements in doubt of one leadership, by job and pipeline.
type inDoubt map[string]map[int]placementInDoubt

// note remembers a placement if err leaves the outcome of its write open.
func (u inDoubt) note(b Begin, err error, now time.Duration) {
	if err == nil || errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrDeposed) {
		return
	}
	if u[b.JobID] == nil {
		u[b.JobID] = map[int]placementInDoubt{}
	}
	u[b.JobID][b.Pipeline] = placementInDoubt{b.After, now, b.Placement}
}

// of returns a job's placements that are still in doubt.
func (u inDoubt) of(j JobSnapshot, now time.Duration) map[int]Placement {
	var out map[int]Placement
	for id, s := range u[j.Job.ID] {
		if j.Pipelines[id].Row.Attempt != s.after || now-s.at > inDoubtFor {
			delete(u[j.Job.ID], id)
			continue
		}
		if out == nil {
			out = map[int]Placement{}
		}
		out[id] = s.where
	}
	return out
}

// canStartAll reports whether every task of a placement could be started now.
func (d *decider) canStartAll(p Placement) bool {
	for _, at := range p {
		if !d.canStartOn(at) {
			return false
		}
	}
	return true
}

// canStartOn reports whether a node starts the tasks that it is assigned.
func (d *decider) canStartOn(at TaskLocation) bool {
	n, known := d.Nodes[at.Node]
	return known && !n.Info.Draining && !d.isLost(at.Node, at.Incarnation)
}
