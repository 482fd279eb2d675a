package master

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/plan"
	"seikan/engine/runtime/rpc"
)

// Examined is what a node has at the local paths of a job.
type Examined struct {
	Info  rpc.NodeInfo         `json:"info"`
	Paths map[string]PathFacts `json:"paths"`
}

// PathFacts is what a node has at one path.
type PathFacts struct {
	Volume string `json:"volume,omitempty"` // see rpc.Report
	Exists bool   `json:"exists,omitempty"`
	// Digest is equal for files, and directories of files, with the same names and sizes. It is empty if they hold nothing.
	Digest string `json:"digest,omitempty"`
}

// location returns the node as the home of data at paths.
func (e *Examined) location(paths []string) TaskLocation {
	return TaskLocation{Node: e.Info.ID, Addr: e.Info.Addr, Files: e.Info.Files, Volumes: e.snapshot().volumes(paths)}
}

func (e *Examined) snapshot() *NodeSnapshot {
	n := &NodeSnapshot{Info: e.Info, Volumes: map[string]string{}}
	for path, facts := range e.Paths {
		n.Volumes[path] = facts.Volume
	}
	return n
}

// sees reports whether the node can read what home has at paths.
func (e *Examined) sees(home TaskLocation, paths []string) bool {
	return (&nodeCapacity{id: e.Info.ID, node: e.snapshot()}).seesFiles(home, paths)
}

// jobNode is where the earlier runs of a job had their local data. It is stored as state.JobNode.Detail.
type jobNode struct {
	At    TaskLocation      `json:"at"`
	Paths []string          `json:"paths,omitempty"` // of At.Volumes
	Tags  map[string]string `json:"tags,omitempty"`  // that the node had
	// Moved indicates that a user has chosen the node, so the job does not follow its input elsewhere.
	Moved bool `json:"moved,omitempty"`
	// Alone indicates that the node was the only one of its cluster.
	Alone bool `json:"alone,omitempty"`

	// loose indicates that the job does not wait for the node once it is no member: the job was never bound to it.
	loose bool
	// unproven indicates that the placement does not tell whether other nodes had the same files.
	unproven bool
}

// storedNode returns a node as the home of a job's later runs. It leaves out TaskLocation.Files, because after a restart the kernel may
// give the same mount namespace ID to the container of another node.
func storedNode(n *Examined, paths []string) jobNode {
	out := jobNode{At: n.location(paths), Paths: paths, Tags: n.Info.Tags}
	out.At.Files = ""
	return out
}

// Why a job runs on its node.
const (
	HasInput        = "input"
	HasEarlierRuns  = "earlier_runs"
	WasMovedThere   = "moved"
	WasSubmitted    = "submitted"
	IsFirstEligible = "eligible"
)

// Binding is the node on which a run with unshared local data is planned and runs.
type Binding struct {
	At  TaskLocation `json:"at"`
	Why string       `json:"why"`
}

// String names the node, and says why the job runs there.
func (b Binding) String() string {
	return b.At.name() + map[string]string{
		HasInput:        ", which has the job's input",
		HasEarlierRuns:  ", which has the files of the job's earlier runs",
		WasMovedThere:   ", to which the job was moved",
		WasSubmitted:    ", to which the job was submitted",
		IsFirstEligible: ", the first worker that may run the job",
	}[b.Why]
}

// Choice says where a job with local data is planned and run. The zero value leaves both to the master.
type Choice struct {
	Node *Examined // plans the job
	// Why is Binding.Why. It is empty if the job may run on any node.
	Why      string
	Warnings []string // name the data on other nodes that the job leaves alone
	Wait     Wait     // why the node cannot be chosen yet
	Refusal  string   // why the run fails
}

// nodeFacts are all that the choice of a job's node depends on.
type nodeFacts struct {
	job       string // as an argument of seikan jobs move
	data      plan.LocalData
	plugins   []plan.ForeignPlugin
	tags      map[string]string // env.tag_filter
	nodes     []*Examined       // that have answered, sorted by address
	offline   []string          // addresses of the members that have not
	self      string            // ID of the node that chooses
	submitted string            // address of the worker that accepted the job
	earlier   *jobNode          // nil for a new job
	left      bool              // the node of earlier has left the cluster
}

// moveCommand returns the command that gives a job another node.
func moveCommand(job, node string) string {
	return fmt.Sprintf("seikan jobs move %s --to %s -m cluster", job, node)
}

// hasLeft is the error of a run whose node has left the cluster.
func hasLeft(job string, home TaskLocation) string {
	return fmt.Sprintf("node %s, which has the job's files, has left the cluster; copy the files that the job needs to another node, and run: %s",
		home.name(), moveCommand(job, "NODE"))
}

// choose decides where a job with local data runs. Only nodes with the right role and tags count. Among them, the job stays with its
// earlier runs; a new job goes to its input, or else stays where it was submitted.
func (f nodeFacts) choose() Choice {
	eligible := f.eligible()
	if f.isShared(eligible) {
		return Choice{Node: prefer(eligible, func(n *Examined) bool { return n.Info.ID == f.self })}
	}
	if f.earlier == nil {
		return f.chooseAnew(eligible)
	}
	seeing := filter(eligible, f.hasEarlierFiles)
	if len(seeing) > 0 {
		return f.stay(prefer(seeing, f.isEarlier), eligible)
	}
	why := "whose role or tags now exclude the job"
	switch {
	case f.isForgotten():
		why = "which is no longer in the cluster"
	case f.earlierMayRun():
		return f.awaitEarlier()
	}
	c := f.chooseAnew(eligible)
	c.Warnings = append(c.Warnings, fmt.Sprintf("the files of the job's earlier runs stay on node %s, %s", f.earlier.At.name(), why))
	return c
}

// isForgotten reports whether the job was never bound to the node of its last run, and that node is no member any more.
func (f nodeFacts) isForgotten() bool {
	isMember := slices.ContainsFunc(f.nodes, f.isEarlier) || slices.Contains(f.offline, f.earlier.At.Addr)
	return f.earlier.loose && !isMember
}

func (f nodeFacts) hasEarlierFiles(n *Examined) bool {
	if f.isEarlier(n) {
		return f.unmounted(n) == ""
	}
	return n.sees(f.earlier.At, f.earlier.Paths)
}

// unmounted returns a path that was on a network file system in the earlier runs, and now is on the node's own disk, or "".
func (f nodeFacts) unmounted(n *Examined) string {
	before := strings.Split(f.earlier.At.Volumes, "\n")
	for i, path := range f.earlier.Paths[:min(len(before), len(f.earlier.Paths))] {
		if strings.HasPrefix(before[i], rpc.NetworkVolume) && !strings.HasPrefix(n.Paths[path].Volume, rpc.NetworkVolume) {
			return path
		}
	}
	return ""
}

func (f nodeFacts) eligible() []*Examined {
	return filter(f.nodes, func(n *Examined) bool { return n.Info.Role != "master" && hasTags(n.Info.Tags, f.tags) })
}

func (f nodeFacts) isAlone() bool { return len(f.nodes)+len(f.offline) == 1 }

func (f nodeFacts) isEarlier(n *Examined) bool { return n.Info.ID == f.earlier.At.Node }

// isShared reports whether it makes no difference which node runs the job.
func (f nodeFacts) isShared(eligible []*Examined) bool {
	witnesses := eligible
	if len(eligible) == 1 {
		witnesses = f.nodes
	}
	if !allSee(witnesses, f.data.Paths()) {
		return false
	}
	if f.earlier == nil {
		return true
	}
	knowsEarlier := func(n *Examined) bool { return f.isEarlier(n) || n.sees(f.earlier.At, f.earlier.Paths) }
	return f.earlier.unproven || f.isForgotten() || slices.ContainsFunc(witnesses, knowsEarlier)
}

// allSee reports whether there are several nodes, and all of them have the same files at paths.
func allSee(nodes []*Examined, paths []string) bool {
	if len(nodes) < 2 {
		return false
	}
	first := nodes[0].location(paths)
	return !slices.ContainsFunc(nodes, func(n *Examined) bool { return !n.sees(first, paths) })
}

// earlierMayRun reports whether the role and the tags of the earlier node admit the job.
func (f nodeFacts) earlierMayRun() bool {
	if slices.ContainsFunc(f.nodes, f.isEarlier) {
		return slices.ContainsFunc(f.eligible(), f.isEarlier)
	}
	return f.earlier.unproven || hasTags(f.earlier.Tags, f.tags)
}

// awaitEarlier is the choice while no node has the files of the earlier runs.
func (f nodeFacts) awaitEarlier() Choice {
	home := f.earlier.At
	if f.left {
		return Choice{Refusal: hasLeft(f.job, home)}
	}
	if i := slices.IndexFunc(f.nodes, f.isEarlier); i >= 0 {
		path := f.unmounted(f.nodes[i])
		why := fmt.Sprintf("%s is not on the file system of the job's earlier runs; mount it again, or run: %s",
			path, moveCommand(f.job, home.name()))
		return Choice{Wait: waitForNode(home.name(), why)}
	}
	wait := waitForNode(home.name(), isOffline)
	wait.Suffix = "; to use another node, run: " + moveCommand(f.job, "NODE")
	return Choice{Wait: wait}
}

// stay keeps a job on the node that has the files of its earlier runs, unless only other nodes have its input.
func (f nodeFacts) stay(home *Examined, eligible []*Examined) Choice {
	holders := f.holders(eligible)
	switch {
	case f.earlier.Moved:
		return f.bind(home, WasMovedThere)
	case f.hasInputs(home) || len(holders) == 0:
		return f.bind(home, HasEarlierRuns)
	case len(f.data.Outputs) > 0:
		return Choice{Refusal: fmt.Sprintf(
			"the job's input is on %s, but its earlier output is on node %s; copy the input there, or leave that output behind with: %s",
			nodeNames(holders), home.Info.Addr, moveCommand(f.job, holders[0].Info.Addr))}
	}
	c := f.chooseAnew(eligible)
	c.Warnings = append(c.Warnings, fmt.Sprintf(
		"node %s, on which the job ran before, no longer has its input; the job keeps its cursors and its list of delivered files", home.Info.Addr))
	return c
}

// chooseAnew chooses the node of a job that no earlier run ties to one.
func (f nodeFacts) chooseAnew(eligible []*Examined) Choice {
	holders := f.holders(eligible)
	inputDecides := len(f.data.Inputs) > 0 && !allSee(eligible, f.data.Inputs)
	found := len(holders) > 0 && f.filled(holders[0]) == len(f.data.Inputs)
	switch {
	case inputDecides && !found && len(f.offline) > 0:
		return Choice{Wait: waitForNode(f.offline[0], "it is offline, and may have the job's input, which the other nodes lack")}
	case inputDecides && len(holders) > 0:
		return f.followInput(holders)
	case len(eligible) == 0 && len(f.offline) > 0:
		return Choice{Wait: waitForNode(f.offline[0], "it is offline, and no other node may run the job")}
	case len(eligible) == 0: // the job waits or fails like any other that lacks a worker
		return Choice{}
	case slices.Contains(f.offline, f.submitted) && len(f.tags) == 0:
		return Choice{Wait: waitForNode(f.submitted, "the job was submitted to it and uses its files, and it is offline")}
	}
	if i := slices.IndexFunc(eligible, f.wasSubmittedTo); i >= 0 {
		return f.bind(eligible[i], WasSubmitted)
	}
	return f.bind(prefer(eligible, func(n *Examined) bool { return !n.Info.Draining }), IsFirstEligible)
}

func (f nodeFacts) wasSubmittedTo(n *Examined) bool { return n.Info.Addr == f.submitted }

// followInput chooses among the nodes that have the input. If they have different files, only the user can tell which are meant.
func (f nodeFacts) followInput(holders []*Examined) Choice {
	chosen := prefer(holders, f.wasSubmittedTo)
	differs := func(n *Examined) bool {
		return slices.ContainsFunc(f.data.Inputs, func(path string) bool {
			same := n.Paths[path].Digest == chosen.Paths[path].Digest || n.sees(chosen.location([]string{path}), []string{path})
			return !same
		})
	}
	if !f.wasSubmittedTo(chosen) && slices.ContainsFunc(holders, differs) {
		return Choice{Refusal: fmt.Sprintf("%s have different files at %s; submit the job to one of them, set env.tag_filter, or run: %s",
			nodeNames(holders), strings.Join(f.data.Inputs, ", "), moveCommand(f.job, "NODE"))}
	}
	return f.bind(chosen, HasInput)
}

// holders returns the nodes on which all inputs exist, and of these only the ones with the fewest empty inputs.
func (f nodeFacts) holders(eligible []*Examined) []*Examined {
	holders := filter(eligible, f.hasInputs)
	most := 0
	for _, n := range holders {
		most = max(most, f.filled(n))
	}
	return filter(holders, func(n *Examined) bool { return f.filled(n) == most })
}

func (f nodeFacts) hasInputs(n *Examined) bool {
	return !slices.ContainsFunc(f.data.Inputs, func(path string) bool { return !n.Paths[path].Exists })
}

// filled counts the inputs that hold data on a node.
func (f nodeFacts) filled(n *Examined) int {
	return len(filter(f.data.Inputs, func(path string) bool { return n.Paths[path].Digest != "" }))
}

// bind chooses a node, and warns of the data that other nodes have at the job's paths.
func (f nodeFacts) bind(chosen *Examined, why string) Choice {
	c := Choice{Node: chosen, Why: why}
	warn := func(paths []string, verb string) {
		for _, path := range paths {
			one := []string{path}
			others := filter(f.nodes, func(n *Examined) bool { return n.Paths[path].Digest != "" && !n.sees(chosen.location(one), one) })
			if len(others) > 0 {
				c.Warnings = append(c.Warnings, fmt.Sprintf("the job %s %s on node %s only, and ignores the files at that path on %s",
					verb, path, chosen.Info.Addr, nodeNames(others)))
			}
		}
	}
	warn(f.data.Inputs, "reads")
	warn(f.data.Outputs, "writes")
	c.Warnings = c.Warnings[:min(len(c.Warnings), maxPathWarnings)]
	return c
}

// maxPathWarnings limits the warnings of a job with many tables.
const maxPathWarnings = 5

// prefer returns the first node that meets a condition, or else the first one.
func prefer(nodes []*Examined, condition func(*Examined) bool) *Examined {
	return nodes[max(0, slices.IndexFunc(nodes, condition))]
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(v T) bool { return !keep(v) })
}

// nodeNames returns "node a" or "nodes a, b".
func nodeNames(nodes []*Examined) string {
	var names []string
	for _, n := range nodes {
		names = append(names, cmp.Or(n.Info.Addr, n.Info.ID))
	}
	if len(names) == 1 {
		return "node " + names[0]
	}
	return "nodes " + strings.Join(names, ", ")
}
