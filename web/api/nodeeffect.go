package api

import (
	"maps"
	"slices"

	"seikan/engine/runtime/master"
)

// The codes of lines of an Effect of a node.
const (
	// EffectTasksMove: the node's tasks (count) move to other nodes, and resume from their last checkpoints.
	EffectTasksMove = "tasks_move"
	// EffectTasksWait: so many tasks (count) have to wait, because the other nodes have only so many free slots (free).
	EffectTasksWait = "tasks_wait"
	// EffectFilesHere: jobs (names) use files on the node, and wait unless another node has the same.
	EffectFilesHere = "files_here"
	// EffectFilesLost: jobs (names) wait for files on the node, and can't resume without it.
	EffectFilesLost = "files_lost"
	// EffectTagsNeeded: a job (the first of names) runs only on nodes with tags (the other names).
	EffectTagsNeeded = "tags_needed"
	// EffectMasterMoves: another node becomes the master; submitting and stopping jobs pauses for a moment.
	EffectMasterMoves = "master_moves"
	// EffectTasksStay: the node's tasks (count) keep running.
	EffectTasksStay = "tasks_stay"
	// EffectTakesTasks: the node takes tasks again.
	EffectTakesTasks = "takes_tasks"
	// EffectResumable: the node can take tasks again at any time.
	EffectResumable = "can_take_tasks_again"
	// EffectNodesLeft: the cluster continues with so many nodes (count), of which so many may fail (spare).
	EffectNodesLeft = "nodes_left"
)

// nodeEffect implements GetNodeEffect.
func (a *API) nodeEffect(c *Call) error {
	out, _, err := a.effectOn(c, c.QueryParam("action"))
	if err != nil {
		return err
	}
	out.Reason = c.say(out.Reason)
	return c.answer(out)
}

// effectOn returns what an action would do to the node of a request.
func (a *API) effectOn(c *Call, action string) (Effect, *NodeFact, error) {
	facts, err := a.cluster.get(c.ctx())
	if err != nil {
		return Effect{}, nil, err
	}
	all, jobs, err := a.entries(c.ctx())
	if err != nil {
		return Effect{}, nil, err
	}
	name := c.Param("node")
	at := slices.IndexFunc(facts.Nodes, func(n NodeFact) bool { return n.ID == name || n.Addr == name })
	if at < 0 {
		return Effect{}, nil, unknownNode(name)
	}
	f := nodeChange{NodeFacts: facts, node: &facts.Nodes[at], jobs: jobs}
	switch action {
	case "drain":
		return f.drain(), f.node, nil
	case "resume":
		return Effect{Allowed: true, Lines: []EffectLine{{Kind: "kept", Code: EffectTakesTasks}}}, f.node, nil
	case "remove":
		return f.remove(all, a.running(c.ctx())), f.node, nil
	case "make_master":
		return f.makeMaster(), f.node, nil
	case "tags":
		return f.tags(), f.node, nil
	}
	return Effect{}, nil, badParameter("action: expected drain, resume, remove, make_master or tags, not %q.", clip(action))
}

// nodeChange is what the effect of an action on a node depends on.
type nodeChange struct {
	NodeFacts
	node *NodeFact
	jobs map[string]*entry
}

func (f nodeChange) drain() Effect {
	if len(f.Nodes) < 2 {
		return Effect{Reason: "The cluster has no other node that could take the tasks.", Lines: []EffectLine{}}
	}
	var out []EffectLine
	if tasks := len(f.node.Tasks); tasks > 0 {
		out = append(out, EffectLine{Kind: "kept", Code: EffectTasksMove, Values: map[string]float64{"count": float64(tasks)}})
		if free, limited := f.freeElsewhere(); limited && free < f.node.SlotsUsed {
			out = append(out, EffectLine{Kind: "lost", Code: EffectTasksWait, Values: map[string]float64{"count": float64(f.node.SlotsUsed - free), "free": float64(free)}})
		}
	}
	if names := f.bound(); len(names) > 0 {
		out = append(out, EffectLine{Kind: "lost", Code: EffectFilesHere, Names: names})
	}
	if f.node.Master {
		out = append(out, EffectLine{Kind: "lost", Code: EffectMasterMoves})
	}
	return Effect{Allowed: true, Lines: append(out, EffectLine{Kind: "undo", Code: EffectResumable})}
}

// freeElsewhere counts the free slots of the other nodes that take tasks; limited is false if one has as many as memory allows.
func (f nodeChange) freeElsewhere() (free int, limited bool) {
	for _, n := range f.Nodes {
		switch {
		case n.ID == f.node.ID || !n.Reachable || n.Draining || n.Role == "master":
		case n.Slots == 0:
			return 0, false
		default:
			free += max(0, n.Slots-n.SlotsUsed)
		}
	}
	return free, true
}

// here returns the plans of the jobs with tasks on the node, by name of the job.
func (f nodeChange) here() map[string]*master.PlanSummary {
	out := map[string]*master.PlanSummary{}
	for _, t := range f.node.Tasks {
		if e := f.jobs[t.JobID]; e != nil {
			if plan, err := master.ReadPlanSummary(e.row.Shape); err == nil {
				out[e.job.JobName] = plan
			}
		}
	}
	return out
}

// bound returns the names of the jobs whose files are on the node.
func (f nodeChange) bound() (names []string) {
	for name, plan := range f.here() {
		if slices.ContainsFunc(plan.Pipelines, func(p master.PipelineSummary) bool { return p.NodeBound != "" }) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func (f nodeChange) tags() Effect {
	out := Effect{Allowed: true, Lines: []EffectLine{}}
	if tasks := len(f.node.Tasks); tasks > 0 {
		out.Lines = append(out.Lines, EffectLine{Kind: "kept", Code: EffectTasksStay, Values: map[string]float64{"count": float64(tasks)}})
	}
	plans := f.here()
	for _, name := range slices.Sorted(maps.Keys(plans)) {
		if tags := plans[name].Tags; len(tags) > 0 {
			names := []string{name}
			for _, k := range slices.Sorted(maps.Keys(tags)) {
				names = append(names, k+" = "+tags[k])
			}
			out.Lines = append(out.Lines, EffectLine{Kind: "lost", Code: EffectTagsNeeded, Names: names})
		}
	}
	return out
}

func (f nodeChange) remove(all []*entry, live Running) Effect {
	if f.node.Reachable {
		return Effect{Reason: "The node is running. Stop it first, or drain it to keep it without tasks.", Lines: []EffectLine{}}
	}
	out := Effect{Allowed: true, Lines: []EffectLine{}}
	var names []string
	for _, e := range all {
		if wait := live.Waits[e.row.ID]; wait.Kind == master.ForNode && wait.Node == f.node.Addr {
			names = append(names, e.job.JobName)
		}
	}
	if len(names) > 0 {
		out.Lines = append(out.Lines, EffectLine{Kind: "lost", Code: EffectFilesLost, Names: names})
	}
	left := NodeFacts{Nodes: slices.DeleteFunc(slices.Clone(f.Nodes), func(n NodeFact) bool { return n.ID == f.node.ID })}
	out.Lines = append(out.Lines, EffectLine{Kind: "kept", Code: EffectNodesLeft, Values: map[string]float64{"count": float64(len(left.Nodes)), "spare": float64(max(0, spare(left)))}})
	return out
}

func (f nodeChange) makeMaster() Effect {
	out := Effect{Lines: []EffectLine{}}
	switch {
	case f.node.Master:
		out.Reason = "The node is already the master."
	case !f.node.Reachable:
		out.Reason = "The node is offline."
	case f.node.Draining:
		out.Reason = "The node is draining. Stop draining it first."
	case !f.node.Voter:
		out.Reason = "The node has no vote."
	default:
		tasks := 0
		for _, n := range f.Nodes {
			tasks += len(n.Tasks)
		}
		out.Allowed = true
		out.Lines = append(out.Lines, EffectLine{Kind: "kept", Code: EffectTasksStay, Values: map[string]float64{"count": float64(tasks)}}, EffectLine{Kind: "lost", Code: EffectMasterMoves})
	}
	return out
}
