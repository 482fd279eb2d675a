package master

import (
	"maps"
	"testing"
	"time"

	"seikan/engine/runtime/rpc"
)

// A node that returns with an empty disk has a new ID. Its earlier tasks have ended, and files on its host are
// found there.
func TestNodeWithANewIDIsFoundAtItsAddress(t *testing.T) {
	t.Parallel()
	heard := func(id, addr string) NodeSnapshot {
		return NodeSnapshot{Info: rpc.NodeInfo{ID: id, Incarnation: id + ".1", Addr: addr}}
	}
	nodes := map[string]NodeSnapshot{"n1": heard("n1", "h1:5801"), "new": heard("new", "h2:5801")}
	p := Placement{"head": {Node: "n1", Incarnation: "n1.0", Addr: "h1:5801"}, "chain-0": {Node: "n2", Incarnation: "n2.7", Addr: "h2:5801"}, "chain-1": {Node: "n3", Incarnation: "n3.1", Addr: "h3:5801"}, "chain-2": {Node: "n4", Incarnation: "n4.1", Addr: "h4:5801"}}
	before := maps.Clone(p)
	to, yes := replaceNodes(p, nodes, 0)
	if !yes || !maps.Equal(p, before) {
		t.Errorf("%v, and the placement is changed to %v", yes, p)
	}
	p = to
	want := Placement{"head": {Node: "n1", Incarnation: "n1.0", Addr: "h1:5801"}, "chain-0": {Node: "new", Incarnation: "n2.7", Addr: "h2:5801"}, "chain-1": {Node: "n3", Incarnation: "n3.1", Addr: "h3:5801"}, "chain-2": {Node: "n4", Incarnation: "n4.1", Addr: "h4:5801"}}
	for task, at := range want {
		if p[task] != at {
			t.Errorf("%s is at %+v, want %+v", task, p[task], at)
		}
	}
	d := &decider{Snapshot: Snapshot{Nodes: nodes, Lease: 1}}
	if !d.isLost(p["chain-0"].Node, p["chain-0"].Incarnation) {
		t.Error("the old process at a taken address counts as alive")
	}
	if d.isLost(p["chain-2"].Node, p["chain-2"].Incarnation) {
		t.Error("a node that is merely silent counts as dead")
	}
}

// The disk is lost while this master leads. As long as the old node may still run, another node at its address
// proves nothing.
// it may still run, another node at its address proves nothing.
func TestKnownNodeIsReplacedOnceItsLeaseExpired(t *testing.T) {
	t.Parallel()
	const lately = 10
	for _, c := range []struct {
		what       string
		left       bool
		heard      time.Duration
		addr       string // as last heard
		new        time.Duration
		isReplaced bool
	}{
		{"its lease has run out", true, 9, "h2:5801", 11, true},
		{"its lease may last", true, 10, "h2:5801", 11, false},
		{"it is here", false, 9, "h2:5801", 11, false},
		{"it was heard elsewhere", true, 9, "h9:5801", 11, false},
		{"the new one is silent, too", true, 1, "h2:5801", 2, false},
	} {
		nodes := map[string]NodeSnapshot{
			"n2":  {Disconnected: c.left, Heard: c.heard, Info: rpc.NodeInfo{ID: "n2", Incarnation: "n2.7", Addr: c.addr}},
			"new": {Heard: c.new, Info: rpc.NodeInfo{ID: "new", Incarnation: "new.1", Addr: "h2:5801"}},
			"one": {Heard: lately, Info: rpc.NodeInfo{ID: "one", Incarnation: "one.1", Addr: "h2:5801"}, Disconnected: true}, // was there in between
		}
		if c.new < lately {
			delete(nodes, "one")
		}
		to, yes := replaceNodes(Placement{"head": {Node: "n2", Incarnation: "n2.7", Addr: "h2:5801"}}, nodes, lately)
		if yes != c.isReplaced || (yes && (to["head"].Node != "new" || to["head"].Incarnation != "n2.7")) {
			t.Errorf("%s: it is at %+v", c.what, to["head"])
		}
	}
}
