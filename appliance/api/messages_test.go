package api_test

import (
	"testing"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/testbed/wiretest"
	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
	"seikan/web/rest"
)

// TestMessagesOfFormat1AreUnderstood compares the messages between nodes and clients, and the JSON in
// the state, with messages recorded from the release of format 1.
func TestMessagesOfFormat1AreUnderstood(t *testing.T) {
	t.Parallel()
	wiretest.Golden(t, "testdata/messages-031d948.json", map[string]any{
		"about": api.About{}, "backup_status": api.BackupStatus{}, "checkpoint_inside": api.CheckpointDetails{}, "submit": submit.Request{},
		"cluster_status": api.ClusterStatus{}, "job_page": api.JobPage{}, "job_progress": api.JobProgress{}, "key_status": api.KeyStatus{},
		"log_answer": api.LogResponse{}, "log_question": api.LogRequest{}, "node_question": api.NodeRequest{}, "node_status": api.NodeStatus{},
		"of": api.JobRequest{}, "one_checkpoint": api.CheckpointRequest{}, "page": api.JobsRequest{}, "state_status": api.StateStatus{},
		"membership": cluster.Membership{}, "past": cluster.InitialState{}, "refusal": api.ErrorBody{},
		"checkpoint": state.Checkpoint{}, "event": state.Event{}, "job": state.Job{}, "pipeline": state.Pipeline{}, "run": state.Run{},
		"node_view": master.NodeView{}, "dag": master.Dag{}, "shape": master.PlanSummary{}, "placement": master.Placement{},
		"order": rpc.DesiredTasks{}, "report": rpc.Report{}, "up": rpc.SubtaskMessage{}, "down": rpc.CoordinatorMessage{}, "question": rpc.Question{}, "reply": rpc.Reply{},
		"vitals": rest.NodeStats{},
	})
}
