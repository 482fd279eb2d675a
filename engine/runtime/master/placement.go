package master

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/engine/runtime/rpc"
)

// fits tries to place all pipelines of a job. full says that only capacity is missing, which other jobs may
// release.
func (d *decider) fits(j JobSnapshot) (reason string, full bool) {
	homes := d.homes
	d.homes, d.trial = map[string]TaskLocation{}, d.trial[:0]
	defer func() { d.homes = homes }()
	for _, p := range j.Summary.Pipelines {
		if _, reason := d.place(j, p, tasksOf(p)); reason != "" {
			full = d.hasEligibleNode(j, p)
			d.undoTrial(j.Job.ID)
			return reason, full
		}
	}
	return "", false
}

// hasEligibleNode says whether a pipeline has a node where it could run if there were capacity.
func (d *decider) hasEligibleNode(j JobSnapshot, p PipelineSummary) bool {
	home := TaskLocation{}
	if p.NodeBound != "" {
		home = d.home(j)
	}
	paths := j.Summary.paths()
	return slices.ContainsFunc(d.capacities, func(r nodeCapacity) bool { return r.seesFiles(home, paths) && r.excludes(j) == "" })
}

func tasksOf(p PipelineSummary) []string {
	names := []string{string(rpc.Coordinator)}
	for i := range p.Parallelism {
		names = append(names, TaskName(rpc.Subtask, i))
	}
	return names
}

// home is the node that has a job's local data. All node-bound pipelines of the job run there, from the save
// modes through every restart, or on a node that sees the same files. The zero TaskLocation means that none is
// chosen yet.
func (d *decider) home(j JobSnapshot) TaskLocation {
	if at := j.home(); at.Node != "" {
		return at
	}
	return d.homes[j.Job.ID]
}

// home is the node recorded in the job's rows.
func (j JobSnapshot) home() TaskLocation {
	for _, p := range j.Summary.Pipelines {
		if p.NodeBound == "" {
			continue
		}
		for _, at := range j.Pipelines[p.ID].Placement {
			return at
		}
	}
	return j.Pipelines[0].Placement[string(rpc.Prepare)]
}

// nodeBoundSlots counts the slots of a job's node-bound pipelines.
func nodeBoundSlots(j JobSnapshot) (slots int) {
	for _, p := range j.Summary.Pipelines {
		if p.NodeBound != "" {
			slots += p.totalSlots()
		}
	}
	return slots
}

// place chooses a node for each task: of those with the job's tags and enough capacity, the one with the fewest
// slots taken. All tasks of a node-bound pipeline get the same node.
func (d *decider) place(j JobSnapshot, p PipelineSummary, tasks []string) (Placement, string) {
	out := Placement{}
	if p.NodeBound != "" {
		need, home := 0, d.home(j)
		for _, t := range tasks {
			need += p.slots(t)
		}
		free := need
		if home.Node == "" {
			free = nodeBoundSlots(j)
		}
		n, reason := d.chooseNode(j, need, free, home, j.Summary.paths())
		if reason != "" {
			return nil, reason + " (all tasks of this pipeline run on one node: " + p.NodeBound + ")"
		}
		d.homes[j.Job.ID] = n
		for _, t := range tasks {
			out[t] = n
		}
		return out, ""
	}
	for _, t := range tasks {
		free, paths := p.slots(t), []string(nil)
		if t == string(rpc.Prepare) { // its node becomes the home of the node-bound pipelines
			free, paths = max(free, nodeBoundSlots(j)), j.Summary.paths()
		}
		n, reason := d.chooseNode(j, p.slots(t), free, TaskLocation{}, paths)
		if reason != "" {
			return nil, reason
		}
		out[t] = n
	}
	return out, ""
}

// chooseNode picks a node with enough capacity and takes slots of it. A home limits the choice to that node and
// those that see the same data. Silent nodes, which may be lost, come last, and before them those that have not
// named their volumes yet.
func (d *decider) chooseNode(j JobSnapshot, slots, free int, home TaskLocation, paths []string) (TaskLocation, string) {
	best := -1
	for i := range d.capacities {
		r := &d.capacities[i]
		_, r.volumesPending = r.node.unreportedVolume(paths)
		if !r.seesFiles(home, paths) || best >= 0 && !r.betterThan(&d.capacities[best]) {
			continue
		}
		if r.rejects(j, free) == "" {
			best = i
		}
	}
	if best < 0 {
		return TaskLocation{}, d.refusal(j, free, home, paths)
	}
	r := &d.capacities[best]
	d.trial = append(d.trial, placementStep{best, slots, r.take(j, slots)})
	at := TaskLocation{Node: r.id, Incarnation: r.node.Info.Incarnation, Addr: r.node.Info.Addr, Files: r.node.Info.Files, Volumes: r.node.volumes(paths)}
	if at.Volumes == "" && r.id == home.Node {
		at.Volumes = home.Volumes
	}
	return at, ""
}

// WaitingFor is how the reason begins why a job waits whose files are on a node that is offline.
func WaitingFor(addr string) string { return "waiting for node " + addr + ": " }

// asPredicate turns the reason why a node is rejected into what is said of that node.
func asPredicate(why string) string {
	if what, ok := strings.CutPrefix(why, "with "); ok {
		return "has " + what
	}
	return "is " + why
}

// refusal says why no node was chosen.
func (d *decider) refusal(j JobSnapshot, free int, home TaskLocation, paths []string) string {
	count := map[string]int{}
	for i := range d.capacities {
		if r := &d.capacities[i]; r.seesFiles(home, paths) {
			count[r.rejects(j, free)]++
		} else if path, gone := r.node.remounted(home, paths); gone && r.id == home.Node && !r.unavailable() {
			return fmt.Sprintf("%s on node %s is not on the file system that the job started with: mount it again", path, home.Addr)
		}
	}
	delete(count, unavailable)
	who := "no worker has enough capacity"
	none := "waiting for a worker: none is online"
	if home.Node != "" {
		who = fmt.Sprintf("node %s, which has the job's files, has no capacity", home.name())
		none = WaitingFor(home.name()) + "the job reads or writes files on it, and it is offline"
	}
	if len(count) == 0 {
		return none
	}
	if r := d.nodeAwaitingMount(); r != nil && r.seesFiles(home, paths) {
		return WaitingFor(r.node.Info.Addr) + r.node.Info.Waits
	}
	if home.Node != "" && len(count) == 1 {
		for why, n := range count {
			if n == 1 {
				return fmt.Sprintf("node %s, which has the job's files, %s", home.name(), asPredicate(why))
			}
		}
	}
	var whys []string
	for _, why := range slices.Sorted(maps.Keys(count)) {
		whys = append(whys, fmt.Sprintf("%d %s", count[why], why))
	}
	return who + ": " + strings.Join(whys, ", ")
}
