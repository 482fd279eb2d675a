package master

import (
	"strings"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/plan"
	"seikan/engine/runtime/rpc"
)

// host is a worker whose /in and /out are on its own disk, and do not exist.
func host(id string, change ...func(*Examined)) *Examined {
	e := &Examined{Info: rpc.NodeInfo{ID: id, Addr: id + ":1"}, Paths: map[string]PathFacts{"/in": {Volume: id}, "/out": {Volume: id}}}
	for _, f := range change {
		f(e)
	}
	return e
}

func holds(path, digest string) func(*Examined) {
	return func(e *Examined) {
		e.Paths[path] = PathFacts{Volume: e.Paths[path].Volume, Exists: true, Digest: digest}
	}
}

func mounts(paths ...string) func(*Examined) {
	return func(e *Examined) {
		for _, path := range paths {
			e.Paths[path] = PathFacts{Volume: share + path, Exists: true}
		}
	}
}

func onlyMaster(e *Examined) { e.Info.Role = "master" }
func tagged(e *Examined)     { e.Info.Tags = map[string]string{"disk": "big"} }

func ranOn(e *Examined, change ...func(*jobNode)) *jobNode {
	paths := []string{"/out"}
	n := &jobNode{At: e.location(paths), Paths: paths, Tags: e.Info.Tags}
	for _, f := range change {
		f(n)
	}
	return n
}

func (c Choice) show() string {
	text := "wait: " + c.Wait.String()
	switch {
	case c.Refusal != "":
		text = "fail: " + c.Refusal
	case !c.Wait.IsZero():
	case c.Node == nil:
		text = "none"
	case c.Why == "":
		text = "anywhere, planned on " + c.Node.Info.ID
	default:
		text = c.Node.Info.ID + " " + c.Why
	}
	return strings.Join(append([]string{text}, c.Warnings...), " | ")
}

func TestJobWithLocalDataGetsOneNode(t *testing.T) {
	t.Parallel()
	reads := plan.LocalData{Reason: "files", Inputs: []string{"/in"}}
	writes := plan.LocalData{Reason: "files", Outputs: []string{"/out"}}
	both := plan.LocalData{Reason: "files", Inputs: []string{"/in"}, Outputs: []string{"/out"}}
	big := map[string]string{"disk": "big"}
	a := host("a")
	b := host("b")
	c := host("c")
	input := holds("/in", "1")
	otherInput := holds("/in", "2")
	emptyInput := holds("/in", "")
	nodes := func(all ...*Examined) []*Examined { return all }
	moved := func(n *jobNode) { n.Moved = true }
	for name, test := range map[string]struct {
		facts nodeFacts
		want  string
	}{
		"output goes where the job was submitted": {nodeFacts{data: writes, nodes: nodes(a, b, c)}, "b submitted"},
		"a master runs no job":                    {nodeFacts{data: writes, nodes: nodes(a, host("b", onlyMaster))}, "a eligible"},
		"tags come before the submit":             {nodeFacts{data: writes, tags: big, nodes: nodes(a, b, host("c", tagged))}, "c eligible"},
		"no node has the tags":                    {nodeFacts{data: writes, tags: big, nodes: nodes(a, b)}, "none"},
		"the node of the submit is offline": {nodeFacts{data: writes, nodes: nodes(a, c), offline: []string{"b:1"}},
			"wait: waiting for node b:1: the job was submitted to it and uses its files, and it is offline"},
		"old output elsewhere is named": {nodeFacts{data: writes, nodes: nodes(host("a", holds("/out", "1")), b)},
			"b submitted | the job writes /out on node b:1 only, and ignores the files at that path on node a:1"},

		"input comes before the submit":    {nodeFacts{data: both, nodes: nodes(a, b, host("c", input))}, "c input"},
		"files beat an empty directory":    {nodeFacts{data: reads, nodes: nodes(host("b", emptyInput), host("c", input))}, "c input"},
		"missing input fails where it was": {nodeFacts{data: reads, nodes: nodes(a, b)}, "b submitted"},
		"tags come before the input": {nodeFacts{data: reads, tags: big, nodes: nodes(host("a", tagged), host("b", input))},
			"a eligible | the job reads /in on node a:1 only, and ignores the files at that path on node b:1"},
		"an offline node may have the input": {nodeFacts{data: reads, nodes: nodes(a, host("b", emptyInput)), offline: []string{"c:1"}},
			"wait: waiting for node c:1: it is offline, and may have the job's input, which the other nodes lack"},
		"the submit chooses between inputs": {nodeFacts{data: reads, nodes: nodes(host("a", input), host("b", otherInput))},
			"b input | the job reads /in on node b:1 only, and ignores the files at that path on node a:1"},
		"copies of the input": {nodeFacts{data: reads, nodes: nodes(host("a", input), b, host("c", input))},
			"a input | the job reads /in on node a:1 only, and ignores the files at that path on node c:1"},
		"different inputs are not guessed": {nodeFacts{data: reads, nodes: nodes(host("a", input), b, host("c", otherInput))},
			"fail: nodes a:1, c:1 have different files at /in; submit the job to one of them, set env.tag_filter, or run: " +
				"seikan jobs move J --to NODE -m cluster"},

		"earlier output comes before the submit": {nodeFacts{data: writes, nodes: nodes(a, b, c), earlier: ranOn(c)}, "c earlier_runs"},
		"a reboot changes the names of disks": {
			nodeFacts{data: writes, nodes: nodes(b, c), earlier: ranOn(c, func(n *jobNode) { n.At.Volumes = "before" })}, "c earlier_runs"},
		"the earlier node is offline": {nodeFacts{data: writes, nodes: nodes(a, b), offline: []string{"c:1"}, earlier: ranOn(c)},
			"wait: waiting for node c:1: " + isOffline + "; to use another node, run: seikan jobs move J --to NODE -m cluster"},
		"the earlier node has left": {nodeFacts{data: writes, nodes: nodes(a, b), earlier: ranOn(c), left: true},
			"fail: " + hasLeft("J", c.location(nil))},
		"the node of a run of 0.2.0 is gone": {
			nodeFacts{data: writes, nodes: nodes(a, b), earlier: ranOn(c, func(n *jobNode) { n.loose = true })},
			"b submitted | the files of the job's earlier runs stay on node c:1, which is no longer in the cluster"},
		"a share is mounted over the disk": {nodeFacts{data: writes, nodes: nodes(b, host("c", mounts("/out"))), earlier: ranOn(c)}, "c earlier_runs"},
		"tags come before earlier output": {nodeFacts{data: writes, tags: big, nodes: nodes(host("a", tagged), c), earlier: ranOn(c)},
			"a eligible | the files of the job's earlier runs stay on node c:1, whose role or tags now exclude the job"},
		"input here and output there": {nodeFacts{data: both, nodes: nodes(host("a", input), c), earlier: ranOn(c)},
			"fail: the job's input is on node a:1, but its earlier output is on node c:1; copy the input there, or leave that output behind with: " +
				"seikan jobs move J --to a:1 -m cluster"},
		"a job without output follows its input": {nodeFacts{data: reads, nodes: nodes(host("a", input), c), earlier: ranOn(c)},
			"a input | node c:1, on which the job ran before, no longer has its input; the job keeps its cursors and its list of delivered files"},
		"a moved job does not": {nodeFacts{data: reads, nodes: nodes(host("a", input), c), earlier: ranOn(c, moved)},
			"c moved | the job reads /in on node c:1 only, and ignores the files at that path on node a:1"},

		"shared paths bind nothing": {
			nodeFacts{data: both, nodes: nodes(host("a", mounts("/in", "/out")), host("m", mounts("/in", "/out"))), offline: []string{"b:1"}},
			"anywhere, planned on m"},
		"only the workers share": {
			nodeFacts{data: writes, nodes: nodes(host("a", mounts("/out")), host("b", mounts("/out")), host("m", onlyMaster))},
			"anywhere, planned on a"},
		"shared input does not decide": {
			nodeFacts{data: both, nodes: nodes(host("a", mounts("/in")), host("b", mounts("/in"))), offline: []string{"c:1"}}, "b submitted"},
		"another node has the share of a node that has left": {
			nodeFacts{data: writes, nodes: nodes(host("a", mounts("/out")), b), earlier: ranOn(host("c", mounts("/out"))), left: true},
			"a earlier_runs"},
		"a share does not replace the disk of an offline node": {
			nodeFacts{data: writes, nodes: nodes(host("a", mounts("/out")), host("b", mounts("/out"))), earlier: ranOn(c)},
			"wait: waiting for node c:1: " + isOffline + "; to use another node, run: seikan jobs move J --to NODE -m cluster"},
		"the share is not mounted": {nodeFacts{data: writes, nodes: nodes(b, c), earlier: ranOn(host("c", mounts("/out")))},
			"wait: waiting for node c:1: /out is not on the file system of the job's earlier runs; mount it again, or run: " +
				"seikan jobs move J --to c:1 -m cluster"},
	} {
		f := test.facts
		f.job, f.self = "J", "m"
		f.submitted = "b:1"
		if got := f.choose().show(); got != test.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, test.want)
		}
	}
}

// boundTo is a job that node b has planned, because it has the job's files.
func boundTo(j *JobSnapshot) {
	j.Job.Name = "export"
	j.Summary.Pipelines[0].NodeBound = "LocalFile"
	j.Summary.Binding = &Binding{At: TaskLocation{Node: "b", Addr: "b:5801"}}
	delete(j.Pipelines, saveModePipeline)
}

func TestBoundJobRunsOnItsNodeOrWaitsForIt(t *testing.T) {
	t.Parallel()
	const oneNode = " (all tasks of this pipeline run on one node: LocalFile)"
	noSaveModes := func(j *JobSnapshot) { j.Summary.NoPrepare = true }
	facts().node("a").node("b").job("1", state.Running, boundTo).want(t, "1/0 begins on b:5801")
	facts().node("a").node("b").job("1", state.Running, boundTo, noSaveModes).want(t, "1/1 begins on b:5801")
	// Even if jobs without capacity are rejected, and without blocking the queue.
	facts().node("a").job("1", state.Pending, boundTo).job("2", state.Pending).
		want(t, "1 holds: waiting for node b:5801: "+isOffline+oneNode+"\n2 is RUNNING within 0s")
	facts().node("a").node("b", drained(0)).job("1", state.Pending, boundTo).
		want(t, "1 holds: node b:5801, which has the job's files, is draining"+oneNode)
}

func TestBoundJobFailsOnceItsNodeHasLeft(t *testing.T) {
	t.Parallel()
	left := func(j *JobSnapshot) { j.HomeLeft = true }
	const fails = "1 is FAILING within 1m30s node b:5801, which has the job's files, has left the cluster; " +
		"copy the files that the job needs to another node, and run: seikan jobs move export --to NODE -m cluster"
	facts().node("a").job("1", state.Pending, boundTo, left).want(t, fails)
	facts().node("a").job("1", state.Running, boundTo, left).want(t, fails)
	facts().node("a").job("1", state.Failing, boundTo, left).want(t, "1 ends FAILED, forced true")

	onShare := func(j *JobSnapshot) { j.Summary.Binding.At.Volumes = share }
	facts().node("a", on(share)).job("1", state.Running, boundTo, inData, onShare, left).want(t, "1/0 begins on a:5801")
}

func TestRebootIsNoDeparture(t *testing.T) {
	t.Parallel()
	b := TaskLocation{Node: "b", Addr: "b:5801"}
	without, with := []Member{{ID: "a"}}, []Member{{ID: "a"}, {ID: "b"}}
	d := departures{absent: map[string]time.Duration{}}
	for i, step := range []struct {
		members []Member
		retired bool
		at      time.Duration
		left    bool
	}{
		{nil, false, 0, false},
		{with, false, 10 * returnWithin, false},    // offline, but a member
		{without, false, 11 * returnWithin, false}, // removed by the master
		{with, false, 12 * returnWithin, false},
		{without, false, 13 * returnWithin, false}, // the next reboot gets the whole time again
		{without, true, 13 * returnWithin, true},
		{without, false, 15 * returnWithin, true},
		{[]Member{{ID: "new", Addr: "b:5801"}}, true, 15 * returnWithin, false}, // the same host with an empty state
	} {
		d.update(step.members, map[string]bool{"b": step.retired})
		if got := d.hasLeft(b, step.at); got != step.left {
			t.Errorf("step %d: has left = %v", i, got)
		}
	}
	d = departures{absent: map[string]time.Duration{}}
	d.update(without, map[string]bool{"new": true, b.Addr: true})
	if !d.hasLeft(b, 0) {
		t.Error("the job waits for a node that was removed under the ID that it got in a restore")
	}
}

func TestMoveAdvisesWhatEndsTheRun(t *testing.T) {
	t.Parallel()
	for want, run := range map[string]state.Job{
		"seikan jobs stop 1":             {ID: "1", Status: state.Pending},
		"seikan jobs stop --savepoint 1": {ID: "1", Status: state.Pending, RestoredFrom: "latest"},
		"drain NODE --off":               {ID: "1", Status: state.Running},
	} {
		if got := howToEnd(run); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
