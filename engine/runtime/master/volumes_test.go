package master

import (
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

const share, other = rpc.NetworkVolume + "nfs4 server:/export /out at /data", rpc.NetworkVolume + "nfs4 elsewhere:/export /out at /data"

// on has a node answer what /data is on; without a name it has yet to answer.
func on(name ...string) func(*NodeSnapshot) {
	return func(n *NodeSnapshot) {
		n.Info.Volumes = true
		if len(name) > 0 {
			n.Volumes = map[string]string{"/data": name[0]}
		}
	}
}

func inData(j *JobSnapshot) {
	j.Summary.Pipelines[0].NodeBound, j.Summary.Pipelines[0].Paths = "LocalFile", []string{"/data"}
}

// fallenOn is a job whose pipeline has failed on node b, when /data was on a volume.
func fallenOn(volume string) *table {
	return facts().job("1", state.Running, inData, placed(state.PipelineFailed, time.Minute, func(p *PipelineSnapshot) {
		at := TaskLocation{Node: "b", Incarnation: "b.1", Addr: "b:5801", Volumes: volume}
		p.Placement = Placement{"head": at, "chain-0": at, "chain-1": at}
	}))
}

// When its node is lost, a job on local paths restarts where the same share is mounted, and nowhere else.
func TestDataOnAShareIsFoundByNodesThatMountIt(t *testing.T) {
	t.Parallel()
	waits := "1 holds: waiting for node b:5801: the job reads or writes files on it, and it is offline (all tasks of this pipeline run on one node: LocalFile)"
	fallenOn(share).node("a", on(other)).node("c", on(share)).want(t, "1/1 begins on c:5801")
	fallenOn(share).node("a", on(other)).want(t, waits)
	fallenOn(share).node("a", on()).node("c").want(t, waits) // nobody says that it has it
	fallenOn("").node("a", on("")).want(t, waits)            // what has no name is like nothing else
	fallenOn("boot 1 8:1 /data at /").node("a", on("")).want(t, waits)
	fallenOn("boot 1 8:1 /data at /").node("a", on("boot 1 8:1 /data at /")).want(t, "1/1 begins on a:5801")

	half := fallenOn(share+"\n"+share).node("c", on(share))
	half.Jobs[0].Summary.Pipelines[0].Paths = []string{"/data", "/more"}
	half.want(t, waits)
	unknown := fallenOn(share).node("c", on(share)) // a second pipeline's data has no paths
	unknown.Jobs[0].Summary.Pipelines = append(unknown.Jobs[0].Summary.Pipelines, PipelineSummary{ID: 2, Parallelism: 1, NodeBound: "SQLite"})
	unknown.want(t, waits+"\n1 holds: waiting for node b:5801: the job reads or writes files on it, and it is offline (all tasks of this pipeline run on one node: SQLite)")
}

// Rows would be written below the mount point, and hidden by the next mount.
func TestNodeWithoutTheShareGetsNoTask(t *testing.T) {
	t.Parallel()
	is := func(name string) func(*NodeSnapshot) {
		return func(n *NodeSnapshot) {
			on(name)(n)
			n.Info.Incarnation = "b.2"
		}
	}
	asks := "1 holds: waiting for node b:5801 to report the file system of /data; if this takes long, check that the mount responds"
	lost := "1 holds: /data on node b:5801 is not on the file system that the job started with: mount it again (all tasks of this pipeline run on one node: LocalFile)"
	fallenOn(share).node("b", is(share)).want(t, "1/1 begins on b:5801")
	fallenOn(share).node("b", is("boot 2 8:1 /data at /")).want(t, lost)
	fallenOn(share).node("b", is(other)).want(t, lost)
	fallenOn("boot 1 8:1 /data at /").node("b", is(share)).want(t, lost)
	fallenOn("boot 1 8:1 /data at /").node("b", is("boot 2 8:1 /data at /")).want(t, "1/1 begins on b:5801") // a reboot
	fallenOn(share).node("b", on(), func(n *NodeSnapshot) { n.Info.Incarnation = "b.2" }).want(t, asks)
	fallenOn(share).node("b", on()).want(t, "1/1 begins on b:5801") // the same process has the same mounts
	fallenOn(share).node("b", func(n *NodeSnapshot) { n.Info.Incarnation = "b.2" }).want(t, "1/1 begins on b:5801")
	fallenOn(share).node("b", on(), func(n *NodeSnapshot) { n.Info.Incarnation = "b.2" }).node("c", on(share)).want(t, "1/1 begins on c:5801")
}

// Else the job could not restart when the node is lost.
func TestPlacementRecordsItsVolumes(t *testing.T) {
	t.Parallel()
	facts().node("a", on()).job("1", state.Running, inData).
		want(t, "1 holds: waiting for node a:5801 to report the file system of /data; if this takes long, check that the mount responds")
	facts().node("a", on()).node("b", on(share)).job("1", state.Running, inData).want(t, "1/1 begins on b:5801")
	facts().node("a").job("1", state.Running, inData).want(t, "1/1 begins on a:5801") // an older program does not answer
	f := facts().node("a", on(share)).job("1", state.Running, inData)
	for _, a := range Decide(f.Snapshot) {
		if b, ok := a.(Begin); !ok || b.Placement["head"].Volumes != share {
			t.Errorf("%+v", a)
		}
	}
}

// TestVolumesAreRequestedBeforePlacement and not while it runs.
func TestVolumesAreRequestedBeforePlacement(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		facts *table
		asks  int
	}{
		{facts().job("1", state.Pending, inData), 1},
		{fallenOn(share), 1},
		{facts().job("1", state.Running, inData, placed(state.PipelineRunning, time.Minute)), 0},
		{facts().job("1", state.Canceling, inData, placed(state.PipelineRunning, time.Minute)), 1},
		{facts().job("1", state.Running, inData, placed(state.PipelineFinished, time.Minute)), 0},
		{facts().job("1", state.Pending), 0},
	} {
		if got := Paths(c.facts.Snapshot); len(got) != c.asks {
			t.Errorf("%s: asks for %q", c.facts.Jobs[0].Job.Status, got)
		}
	}
}
