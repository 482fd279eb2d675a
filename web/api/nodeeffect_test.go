package api

import (
	"fmt"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
)

// effect writes what users would read.
func effect(e Effect) string {
	out := []string{}
	if !e.Allowed {
		out = append(out, "not allowed: "+e.Reason)
	}
	for _, l := range e.Lines {
		text := l.Kind + " " + l.Code
		for _, name := range []string{"count", "free", "spare"} {
			if v, ok := l.Values[name]; ok {
				text += fmt.Sprintf(" %s=%v", name, v)
			}
		}
		out = append(out, strings.TrimSpace(text+" "+strings.Join(l.Names, ", ")))
	}
	return strings.Join(out, "; ")
}

func TestTheEffectOfAnActionOnANode(t *testing.T) {
	t.Parallel()
	task := rpc.TaskReport{}
	task.JobID = "7"
	jobs := map[string]*entry{"7": newEntry(state.Job{ID: "7", Name: "tills", Shape: `{"Version":1,"tags":{"disk":"ssd"},"pipelines":[{"id":1,"parallelism":2,"node_bound":"source: reads /data"}]}`})}
	node := func(id string, used int, change ...func(*NodeFact)) NodeFact {
		n := NodeFact{ID: id, Addr: id + ":5801", Role: "master_and_worker", Voter: true, Reachable: true, Slots: 4, SlotsUsed: used}
		for _, c := range change {
			c(&n)
		}
		return n
	}
	leads := func(n *NodeFact) { n.Master = true }
	offline := func(n *NodeFact) { n.Reachable = false }
	draining := func(n *NodeFact) { n.Draining = true }
	novote := func(n *NodeFact) { n.Voter = false }
	busy := func(n *NodeFact) { n.Tasks = []rpc.TaskReport{task, task, task} }
	of := func(nodes ...NodeFact) nodeChange {
		return nodeChange{NodeFacts: NodeFacts{Nodes: nodes}, node: &nodes[0], jobs: jobs}
	}
	waiting := map[string]master.Wait{"7": {Kind: master.ForNode, Node: "n1:5801", Detail: "the job reads or writes files on it, and it is offline"}}
	for _, c := range []struct {
		got  Effect
		want string
	}{
		{of(node("n1", 0)).drain(), "not allowed: The cluster has no other node that could take the tasks."},
		{of(node("n1", 0), node("n2", 4)).drain(), "undo can_take_tasks_again"},
		{of(node("n1", 3, busy, leads), node("n2", 3), node("n3", 0, draining), node("n4", 0, offline)).drain(),
			"kept tasks_move count=3; lost tasks_wait count=2 free=1; lost files_here tills; lost master_moves; undo can_take_tasks_again"},
		{of(node("n1", 3, busy), node("n2", 3, func(n *NodeFact) { n.Slots = 0 })).drain(), "kept tasks_move count=3; lost files_here tills; undo can_take_tasks_again"},
		{of(node("n1", 3, busy)).tags(), "kept tasks_stay count=3; lost tags_needed tills, disk = ssd"},
		{of(node("n1", 0), node("n2", 0)).remove(nil, Running{}), "not allowed: The node is running. Stop it first, or drain it to keep it without tasks."},
		{of(node("n1", 0, offline), node("n2", 0), node("n3", 0), node("n4", 0)).remove([]*entry{jobs["7"]}, Running{Waits: waiting}), "lost files_lost tills; kept nodes_left count=3 spare=1"},
		{of(node("n11", 0, offline), node("n2", 0), node("n3", 0)).remove([]*entry{jobs["7"]}, Running{Waits: waiting}), "kept nodes_left count=2 spare=0"},
		{of(node("n1", 0, leads)).makeMaster(), "not allowed: The node is already the master."},
		{of(node("n1", 0, draining)).makeMaster(), "not allowed: The node is draining. Stop draining it first."},
		{of(node("n1", 0, novote)).makeMaster(), "not allowed: The node has no vote."},
		{of(node("n1", 0), node("n2", 3, busy, leads)).makeMaster(), "kept tasks_stay count=3; lost master_moves"},
	} {
		if got := effect(c.got); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}
