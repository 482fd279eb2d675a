package master

import (
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
)

func paimon(digest string) []report.HostedPlugin {
	return []report.HostedPlugin{{Kind: "sink", Name: "Paimon", Jar: "p.jar", SHA256: digest}}
}

func TestAJobWaitsForANodeWithTheSameJar(t *testing.T) {
	t.Parallel()
	has := func(digest string) func(*NodeSnapshot) {
		return func(n *NodeSnapshot) { n.Info.Hosted = paimon(digest) }
	}
	needs := func(j *JobSnapshot) { j.Summary.Hosted = paimon("aa") }
	facts().node("a").node("b", has("aa")).job("1", state.Pending, needs).want(t, running)
	facts().node("a").node("b", has("bb")).job("1", state.Pending, needs).want(t, "1 holds: no worker has enough capacity: "+
		"1 lacking the hosted connector Paimon ("+installHosted+"), 1 with another jar for Paimon "+
		"(copy p.jar with the SHA-256 aa… to $SEATUNNEL_HOME/connectors, or stop the job and start it again)")
}

func TestAWorkerWithTheJarPlansTheJob(t *testing.T) {
	t.Parallel()
	withJar := func(e *Examined) { e.Info.Hosted = paimon("aa") }
	a, b := host("a"), host("b", withJar)
	for name, c := range map[string]struct {
		nodes   []*Examined
		byFiles Choice
		want    *Examined
		waits   string
	}{
		"no files":           {nodes: []*Examined{a, b}, want: b},
		"new output":         {nodes: []*Examined{a, b}, byFiles: Choice{Node: a, Why: WasSubmitted}, want: b},
		"input without jar":  {nodes: []*Examined{a, b}, byFiles: Choice{Node: a, Why: HasInput}, waits: "waiting for node a:1"},
		"only on the master": {nodes: []*Examined{a, host("m", withJar, onlyMaster)}, waits: "waiting for a worker that hosts paimon; copy"},
		"one node":           {nodes: []*Examined{a}},
	} {
		got := nodeFacts{nodes: c.nodes, plugins: []plan.ForeignPlugin{{Kind: "sink", Name: "paimon"}}}.withHosted(c.byFiles)
		if got.Node != c.want || got.Wait.IsZero() != (c.waits == "") || !strings.HasPrefix(got.Wait.String(), c.waits) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
