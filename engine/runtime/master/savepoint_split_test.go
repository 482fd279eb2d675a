package master

import (
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

func TestASavepointWaitsForTheEndOfASplit(t *testing.T) {
	t.Parallel()
	overdue := func(p func(*PipelineSummary), status state.PipelineStatus, report rpc.TaskState) *table {
		planned := func(j *JobSnapshot) {
			p(&j.Summary.Pipelines[0])
			j.Since = time.Hour - 2*savepointWithin
		}
		return facts().node("a").node("b").job("1", state.DoingSavepoint, planned, placed(status, time.Minute)).
			says("1", "head", report).says("1", "chain-0", report).says("1", "chain-1", report)
	}
	const fails = "1 is FAILING within 1m30s the savepoint took longer than 10m0s; restore the job from its latest checkpoint (-r)"
	appends := func(p *PipelineSummary) { p.MoveWaits = true }
	overdue(appends, state.PipelineRunning, rpc.Running).want(t, "")
	overdue(func(p *PipelineSummary) { p.SavepointWaits = true }, state.PipelineRunning, rpc.Running).want(t, "")
	overdue(appends, state.PipelineDeploying, rpc.Starting).want(t, fails)
	overdue(func(*PipelineSummary) {}, state.PipelineRunning, rpc.Running).want(t, fails)
}
