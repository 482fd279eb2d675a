package master

import (
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// A node without its checkpoint folder would take every checkpoint for damaged.
func TestANodeWithoutItsCheckpointFolderGetsNoTasks(t *testing.T) {
	t.Parallel()
	waits := func(n *NodeSnapshot) { n.Info.Waits = "/mnt/ck is not mounted" }
	const held = "1 holds: waiting for node a:5801: /mnt/ck is not mounted"
	waiting := func() *table { return facts().job("1", state.Pending) }
	failed := func() *table { return facts().job("1", state.Running, placed(state.PipelineFailed, time.Hour)) }
	waiting().node("a", waits).want(t, held)
	waiting().node("a", waits).node("b").want(t, "1 is RUNNING within 0s")
	failed().node("a", waits).want(t, held)
	failed().node("a", waits).node("b").want(t, "1/1 begins on b:5801")
	facts().job("2", state.Pending, func(j *JobSnapshot) { j.Summary.Tags = map[string]string{"x": "y"} }).node("b").
		want(t, "2 is FAILING within 1m30s NoEnoughResourceException: no worker has enough capacity: 1 lacking the tags map[x:y]") // nothing to wait for
}

func TestAMissingCheckpointFolderIsNotTheJobsFailure(t *testing.T) {
	t.Parallel()
	facts().node("a", func(n *NodeSnapshot) { n.Info.Waits = "/mnt/ck is not mounted" }).node("b").
		job("1", state.Running, placed(state.PipelineRunning, time.Minute)).says("1", "head", rpc.Failed, func(r *rpc.TaskReport) { r.Error = "no manifest" }).
		want(t, "1/1 is FAILED: no manifest "+string(state.ReasonOffline))
}
