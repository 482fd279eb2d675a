package master

import (
	"maps"
	"slices"

	"seikan/db/state"
)

// Homeless returns the jobs on a node that would have to wait if it were drained, by ID, each with the reason. On other nodes the
// error is ErrNotMaster.
func (c *Cluster) Homeless(nodeID string) (map[string]string, error) {
	l := c.current()
	if l == nil {
		return nil, ErrNotMaster
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.lastSnapshot
	s.resting = nil
	s.Jobs = nil
	for _, id := range slices.Sorted(maps.Keys(l.cache.known)) {
		s.Jobs = append(s.Jobs, l.cache.known[id].snapshot)
	}
	return homeless(s, nodeID), nil
}

// homeless is Cluster.Homeless for a snapshot of all jobs.
func homeless(s Snapshot, nodeID string) map[string]string {
	n, known := s.Nodes[nodeID]
	if !known {
		return nil
	}
	n.Info.Draining = true
	s.Nodes = maps.Clone(s.Nodes)
	s.Nodes[nodeID] = n
	d := newDecider(s)
	out := map[string]string{}
	for _, j := range s.Jobs {
		if j.Summary == nil || j.Job.Status != state.Running {
			continue
		}
		for _, p := range j.Summary.Pipelines {
			attempt := j.Pipelines[p.ID]
			if attempt.Row.Status.Ended() || !attempt.Placement.has(nodeID) {
				continue
			}
			d.release(j, p)
			if _, reason := d.place(j, p, tasksOf(p), nil); !reason.IsZero() {
				out[j.Job.ID] = reason.String()
			}
		}
	}
	return out
}

// has reports whether a task is placed on a node.
func (p Placement) has(nodeID string) bool {
	for _, at := range p {
		if at.Node == nodeID {
			return true
		}
	}
	return false
}
