package master

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"seikan/engine/foundation/release"
)

// nodeCapacity is what a node offers and how much of it is taken.
type nodeCapacity struct {
	id             string
	node           *NodeSnapshot
	lost           bool
	silent         bool // the node may be lost
	volumesPending bool // it has not yet named the volumes of the paths that the job needs
	used           int  // slots
	jobs           map[string]int64
	bytes          int64 // reserved for jobs: the sum of jobs
}

// placementStep is one step of a trial placement, so that it can be undone.
type placementStep struct {
	node, slots int
	bytes       int64
}

const unavailable = "away"

// seesFiles says whether this node can read the data that a home node has at paths. The zero TaskLocation stands for
// data that every node can read.
func (r *nodeCapacity) seesFiles(home TaskLocation, paths []string) bool {
	switch {
	case home.Node == "":
		return true
	case r.id == home.Node, home.Files != "" && r.node.Info.Files == home.Files:
		_, gone := r.node.remounted(home, paths)
		return !gone
	}
	return home.Volumes != "" && r.node.volumes(paths) == home.Volumes
}

// betterThan says whether this node is a better choice than another.
func (r *nodeCapacity) betterThan(o *nodeCapacity) bool {
	switch {
	case r.silent != o.silent:
		return o.silent
	case r.volumesPending != o.volumesPending:
		return o.volumesPending
	}
	return r.used < o.used
}

// unavailable says that no task can run there: the node is lost, or is not a worker.
func (r *nodeCapacity) unavailable() bool { return r.lost || r.node.Info.Role == "master" }

// hasWorkers says whether any worker is online.
func (d *decider) hasWorkers() bool {
	return slices.ContainsFunc(d.capacities, func(r nodeCapacity) bool { return !r.unavailable() })
}

// nodeAwaitingMount returns a worker that takes no tasks until its checkpoint directory is mounted, or nil.
func (d *decider) nodeAwaitingMount() *nodeCapacity {
	i := slices.IndexFunc(d.capacities, func(r nodeCapacity) bool { return !r.unavailable() && !r.node.Info.Draining && r.node.Info.Waits != "" })
	if i < 0 {
		return nil
	}
	return &d.capacities[i]
}

// excludes says why a job cannot run here regardless of free capacity; "" if it can.
func (r *nodeCapacity) excludes(j JobSnapshot) string {
	i := &r.node.Info
	switch {
	case r.unavailable():
		return unavailable
	case i.Draining:
		return "draining"
	case i.Waits != "":
		return "waiting for its checkpoint directory"
	case !hasTags(i.Tags, j.Summary.Tags):
		return fmt.Sprintf("lacking the tags %v", j.Summary.Tags)
	case j.Summary.Replaces && !i.ReplacesAtCommit: // nodes of both kinds would keep old data, or delete new data
		return "with an older version, which cannot replace data together with newer ones"
	case j.Summary.Mirror && !i.Resyncs:
		return "with an older version, which ignores env.mirror"
	case j.Summary.VerbatimLog && !i.Resyncs:
		return "with an older version, which reads the log with other types"
	case release.Before(cmp.Or(i.Release, release.Unreported), j.Summary.OldestRelease):
		return "with a release before " + j.Summary.OldestRelease + ", whose options and defaults the run uses"
	}
	return ""
}

// rejects says why a task that needs this many slots cannot run here; "" if it can.
func (r *nodeCapacity) rejects(j JobSnapshot, slots int) string {
	if why := r.excludes(j); why != "" {
		return why
	}
	i := &r.node.Info
	switch _, has := r.jobs[j.Job.ID]; {
	case i.Slots > 0 && r.used+slots > i.Slots:
		return fmt.Sprintf("with fewer than %d free slots", slots)
	case !has && i.MemoryBytes > 0 && r.bytes+j.Summary.MemoryBytes > i.MemoryBytes:
		return fmt.Sprintf("with less than %d bytes of free memory (env memory.bytes)", j.Summary.MemoryBytes)
	}
	return ""
}

func hasTags(have, want map[string]string) bool {
	for k, v := range want {
		if have[k] != v {
			return false
		}
	}
	return true
}

// take reserves slots for a job and returns the memory that it newly reserved for it.
func (r *nodeCapacity) take(j JobSnapshot, slots int) (bytes int64) {
	r.used += slots
	if j.Summary == nil {
		return 0
	}
	if _, has := r.jobs[j.Job.ID]; has {
		return 0
	}
	if r.jobs == nil {
		r.jobs = map[string]int64{}
	}
	r.jobs[j.Job.ID] = j.Summary.MemoryBytes
	r.bytes += j.Summary.MemoryBytes
	return j.Summary.MemoryBytes
}

// undoTrial undoes the trial placement of one job.
func (d *decider) undoTrial(job string) {
	for _, t := range d.trial {
		r := &d.capacities[t.node]
		r.used -= t.slots
		if t.bytes > 0 {
			r.bytes -= t.bytes
			delete(r.jobs, job)
		}
	}
	d.trial = d.trial[:0]
}

// countUsedCapacity counts the slots and the memory taken on each node: by running attempts, by ended ones whose tasks
// may still run, by placements whose write is in doubt, and by tasks of earlier attempts that do not stop.
func (d *decider) countUsedCapacity() {
	d.capacities = make([]nodeCapacity, 0, len(d.Nodes))
	d.nodeIndex = make(map[string]int, len(d.Nodes))
	for _, id := range slices.Sorted(maps.Keys(d.Nodes)) {
		n := d.Nodes[id]
		d.nodeIndex[id] = len(d.capacities)
		d.capacities = append(d.capacities, nodeCapacity{id: id, node: &n, lost: d.isLost(id, n.Info.Incarnation), silent: n.Disconnected || d.silentFor(n) > d.Lease/2})
	}
	for _, r := range d.reserved {
		if i, known := d.nodeIndex[r.id]; known {
			d.capacities[i].used, d.capacities[i].bytes = r.used, r.bytes
		}
	}
	type attempt struct {
		job      string
		pipeline int
	}
	present := make(map[attempt]int64, 2*len(d.Jobs))
	for _, j := range d.Jobs {
		for id, p := range j.Pipelines {
			if p.Row.Status.Ended() && d.allStopped(j, id, p) {
				continue
			}
			present[attempt{j.Job.ID, id}] = p.Row.Attempt
			d.reserve(j, id, p.Placement)
		}
		for id, p := range j.InDoubt {
			p = maps.Clone(p)
			maps.DeleteFunc(p, func(_ string, at TaskLocation) bool { return !d.canStartOn(at) })
			d.reserve(j, id, p)
		}
	}
	for i := range d.capacities {
		for key, t := range d.capacities[i].node.Tasks {
			if (d.omitted == nil || !d.omitted(key.JobID)) && !t.State.Ended() && present[attempt{key.JobID, key.Pipeline}] != key.Attempt {
				d.capacities[i].used += max(1, t.Slots)
			}
		}
	}
}

// silentFor is how long ago the node last reported.
func (d *decider) silentFor(n NodeSnapshot) time.Duration { return d.Now - n.Heard }

func (d *decider) reserve(j JobSnapshot, pipeline int, p Placement) {
	shape := summaryOf(j, pipeline)
	for name, at := range p {
		if i, known := d.nodeIndex[at.Node]; known {
			d.capacities[i].take(j, shape.slots(name))
		}
	}
}

// usedSlots are the slots taken on each node.
func (d *decider) usedSlots() map[string]int {
	out := make(map[string]int, len(d.capacities))
	for i := range d.capacities {
		out[d.capacities[i].id] = d.capacities[i].used
	}
	return out
}

func summaryOf(j JobSnapshot, pipeline int) PipelineSummary {
	if j.Summary != nil {
		for _, p := range j.Summary.Pipelines {
			if p.ID == pipeline {
				return p
			}
		}
	}
	return PipelineSummary{ID: pipeline}
}
