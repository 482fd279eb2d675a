package master

import (
	"cmp"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/cause"
	"seikan/engine/runtime/rpc"
)

// layout is a way to place the tasks of a pipeline.
type layout int

const (
	// byShare puts the coordinator beside the first subtask, and gives each node its share of the subtasks.
	byShare layout = iota
	// bySlots puts each task, or a whole node-bound pipeline, on the node with the fewest slots taken. It is for jobs that fit in no other way.
	bySlots
)

// fits tries to place all pipelines of a job. If they fit, their capacity stays reserved and reason is "". Otherwise
// onlyLacksCapacity reports whether the job has nodes that could run it.
func (d *decider) fits(j JobSnapshot) (reason Wait, onlyLacksCapacity bool) {
	if _, reason := d.placeAll(j, j.Summary.Pipelines, byShare); reason.IsZero() {
		return Wait{}, false
	}
	failed, reason := d.placeAll(j, j.Summary.Pipelines, bySlots)
	return reason, !reason.IsZero() && d.hasEligibleNode(j, d.needsOf(j, failed))
}

// placeAll reserves capacity for all the pipelines or for none. It returns the first one that does not fit, and why.
func (d *decider) placeAll(j JobSnapshot, pipelines []PipelineSummary, l layout) (failed PipelineSummary, reason Wait) {
	home := d.homes[j.Job.ID]
	defer func() { d.homes[j.Job.ID] = home }() // a trial does not choose the job's home
	before := len(d.steps)
	for _, p := range pipelines {
		if _, reason := d.placeIn(l, j, p, tasksOf(p), nil); !reason.IsZero() {
			d.undo(before)
			return p, reason
		}
	}
	return PipelineSummary{}, Wait{}
}

// exceedsCluster returns why a job would not fit even if no other job ran, or "".
func (d *decider) exceedsCluster(j JobSnapshot) string {
	empty := &decider{Snapshot: Snapshot{Now: d.Now, Lease: d.Lease, Nodes: d.Nodes}, homes: map[string]TaskLocation{}}
	empty.listCapacities()
	reason, _ := empty.fits(j)
	return reason.String()
}

// layoutOf returns the layout for the pipelines of a job that do not run. All get the same one, because a pipeline that fits
// byShare may leave no room for the coordinator of the next.
func (d *decider) layoutOf(j JobSnapshot) layout {
	l, known := d.layouts[j.Job.ID]
	if known || len(j.Summary.Pipelines) == 1 {
		return l
	}
	unplaced := filter(j.Summary.Pipelines, func(p PipelineSummary) bool {
		attempt, started := j.Pipelines[p.ID]
		return !started || endedEarly(attempt.Row.Status)
	})
	fitsIn := func(l layout) bool {
		defer d.undo(len(d.steps))
		_, reason := d.placeAll(j, unplaced, l)
		return reason.IsZero()
	}
	if !fitsIn(byShare) && fitsIn(bySlots) {
		l = bySlots
	}
	d.layouts[j.Job.ID] = l
	return l
}

// keepCapacity reserves capacity for a pipeline that starts later, so that no waiting job takes it in this step.
func (d *decider) keepCapacity(j JobSnapshot, p PipelineSummary, tasks []string, preferred Placement) {
	_, _ = d.place(j, p, tasks, preferred)
}

// hasEligibleNode reports whether a task has a node where it could run if there were capacity.
func (d *decider) hasEligibleNode(j JobSnapshot, n needs) bool {
	return slices.ContainsFunc(d.capacities, func(c nodeCapacity) bool { return c.eligibility(j, n) == eligibleNow })
}

// tasksOf returns the names of a pipeline's tasks: the coordinator and the subtasks.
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

// home is the node recorded in the job's rows: that of its last placement, or else the one that has planned it.
func (j JobSnapshot) home() TaskLocation {
	for _, p := range j.Summary.Pipelines {
		if p.NodeBound == "" {
			continue
		}
		if at := j.Pipelines[p.ID].Placement.first(); at.Node != "" {
			return at
		}
	}
	if at, placed := j.Pipelines[saveModePipeline].Placement[string(rpc.Prepare)]; placed || j.Summary.Binding == nil {
		return at
	}
	return j.Summary.Binding.At
}

// isStranded reports whether the node with a job's local data has left the cluster, and no other node sees that data.
func (d *decider) isStranded(j JobSnapshot) bool {
	if !j.HomeLeft {
		return false
	}
	home, paths := j.home(), j.Summary.paths()
	return !slices.ContainsFunc(d.capacities, func(c nodeCapacity) bool {
		_, mayYetSee := c.node.unreportedVolume(paths)
		return !c.unavailable() && (mayYetSee || c.seesFiles(home, paths))
	})
}

// failIfStranded fails a job that would otherwise wait for ever, and reports whether it has.
func (d *decider) failIfStranded(j JobSnapshot) bool {
	if isEnding(j) || d.Now < d.Lease || !d.isStranded(j) { // after a change of master, the workers have yet to report
		return false
	}
	reason := hasLeft(argumentOf(j.Job), j.home())
	d.fail(j, reason, &state.Failure{Summary: reason, Node: j.home().Addr, Permanent: true, Cause: state.CauseOf(cause.NoNode)})
	return true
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

// place chooses a node for each task and reserves its capacity, or returns the reason why it cannot. A subtask goes to its node
// in preferred, if it has one there and the node has room.
func (d *decider) place(j JobSnapshot, p PipelineSummary, tasks []string, preferred Placement) (Placement, Wait) {
	before := len(d.steps)
	if d.layoutOf(j) == byShare {
		if placement, reason := d.placeIn(byShare, j, p, tasks, preferred); reason.IsZero() {
			return placement, Wait{}
		}
		d.undo(before)
	}
	return d.placeIn(bySlots, j, p, tasks, nil)
}

// placeIn is place in one layout. If it fails, the tasks that did fit keep their capacity.
func (d *decider) placeIn(l layout, j JobSnapshot, p PipelineSummary, tasks []string, preferred Placement) (Placement, Wait) {
	placement := Placement{}
	siblings := map[string]int{}
	var first TaskLocation
	for _, group := range groupTasks(l, j, p, tasks) {
		want := d.demandOf(j, p, group, first)
		want.layout = l
		want.siblings = siblings
		want.preferred = preferred[group[len(group)-1]].Node
		at, reason := d.chooseNode(j, want)
		switch {
		case !reason.IsZero() && p.NodeBound != "":
			reason.Suffix = ""
			reason.NodeBound = p.NodeBound
			return nil, reason
		case !reason.IsZero():
			return nil, reason
		}
		first = cmp.Or(first, at)
		siblings[at.Node] += want.subtasks
		for _, name := range group {
			placement[name] = at
		}
	}
	if p.NodeBound != "" {
		d.homes[j.Job.ID] = first
	}
	first.Checkpoints = d.Nodes[first.Node].Info.CheckpointFolder
	first.Inherits = d.checkpointHome(j.Pipelines[p.ID]).Node != ""
	placement[tasks[0]] = first
	return placement, Wait{}
}

// groupTasks divides tasks, in the order of tasksOf, into the groups that share a node.
func groupTasks(l layout, j JobSnapshot, p PipelineSummary, tasks []string) [][]string {
	first := 1
	switch {
	case l == byShare && (p.NodeBound == "" || j.Summary.spreads(p)):
		first = min(2, len(tasks))
	case p.NodeBound != "":
		first = len(tasks)
	}
	return slices.AppendSeq([][]string{tasks[:first]}, slices.Chunk(tasks[first:], 1))
}

// demand is what a group of tasks needs of its node.
type demand struct {
	needs
	usage     // to take now
	free  int // slots that must be free, including those for pipelines that will follow to the same node

	// These decide among the nodes that have room.
	layout      layout
	preferred   string         // ID of a node, or ""
	parallelism int            // of the pipeline
	failedOn    map[string]int // see PipelineSnapshot
	refusedOn   map[string]int
	siblings    map[string]int // the pipeline's subtasks so far, by node ID
}

// demandOf returns the demand of a group. first is where the first group is placed, or zero for that group itself.
func (d *decider) demandOf(j JobSnapshot, p PipelineSummary, group []string, first TaskLocation) demand {
	attempt := j.Pipelines[p.ID]
	want := demand{needs: d.needsOf(j, p), usage: usageOf(j, p, group...), parallelism: p.Parallelism}
	want.failedOn = attempt.FailedOn
	want.refusedOn = attempt.RefusedOn
	want.free = want.slots
	switch {
	case p.NodeBound != "" && first.Node != "":
		want.home = first
		want.committer = d.capacities[d.nodeIndex[first.Node]].node
	case p.NodeBound != "" && want.home.Node == "": // the job's other node-bound tasks may have to follow
		want.free = nodeBoundSlots(j)
	case p.ID == saveModePipeline:
		want.free = max(want.free, nodeBoundSlots(j))
	}
	return want
}

// chooseNode takes capacity on the node with the best rank among those that meet a demand, or returns the reason why no node does.
func (d *decider) chooseNode(j JobSnapshot, want demand) (TaskLocation, Wait) {
	best := -1
	var bestRank rank
	for i := range d.capacities {
		c := &d.capacities[i]
		r := d.rankOf(c, j, want)
		if best >= 0 && !r.betterThan(bestRank) {
			continue
		}
		if c.eligibility(j, want.needs) == eligibleNow && c.lacksRoom(j, want.free) == (rejection{}) {
			best, bestRank = i, r
		}
	}
	if best < 0 {
		return TaskLocation{}, d.refusal(j, want)
	}
	c := &d.capacities[best]
	d.steps = append(d.steps, placementStep{node: best, job: j.Job.ID, usage: c.take(j, want.usage)})
	at := TaskLocation{
		Node:        c.id,
		Incarnation: c.node.Info.Incarnation,
		Addr:        c.node.Info.Addr,
		Files:       c.node.Info.Files,
		Volumes:     c.node.volumes(want.paths),
	}
	if at.Volumes == "" && c.id == want.home.Node {
		at.Volumes = want.home.Volumes
	}
	return at, Wait{}
}
