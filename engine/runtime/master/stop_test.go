package master

import (
	"errors"
	"strings"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// also when the node with the job's data is offline
func TestCancelAlwaysEnds(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status state.Status
		ago    time.Duration
		want   string
	}{
		{state.Canceling, time.Minute, "1 holds: waiting for node b: the job reads or writes files on it, and it is offline (all tasks of this pipeline run on one node: LocalFile)"},
		{state.Canceling, cancelWithin + time.Second, "1 ends CANCELED, forced true"},
		{state.Failing, time.Minute, "1 holds: waiting for node b: the job reads or writes files on it, and it is offline (all tasks of this pipeline run on one node: LocalFile)"},
		{state.Failing, failWithin + time.Second, "1 ends FAILED, forced true"},
	} {
		facts().node("a").job("1", c.status, func(j *JobSnapshot) {
			j.Summary.Pipelines[0].NodeBound = "LocalFile"
			j.Since = time.Hour - c.ago
		}, placed(state.PipelineCanceled, c.ago, func(p *PipelineSnapshot) {
			p.Placement = Placement{"head": {Node: "b", Incarnation: "b.1"}, "chain-0": {Node: "b", Incarnation: "b.1"}}
		})).want(t, c.want)
	}
	if m := failForcedCancel(errors.New("job 1 owes")); m.To != state.Failing || m.Allowed <= 0 || !strings.Contains(m.Error, "restoring the job (-r)") {
		t.Errorf("%+v", m)
	}
}

// Hung pipelines are waited for together.
func TestCancelStopsAllPipelinesAtOnce(t *testing.T) {
	t.Parallel()
	hung := func(s state.PipelineStatus, ago time.Duration) *table {
		f := facts().node("a").node("b").job("1", state.Canceling, placed(s, ago), func(j *JobSnapshot) {
			for id := 2; id <= 3; id++ {
				p := j.Pipelines[1]
				p.Row.ID = int64(id)
				j.Pipelines[id] = p
				j.Summary.Pipelines = append(j.Summary.Pipelines, PipelineSummary{ID: id, Parallelism: 2, Committers: 1})
			}
		})
		for id := 1; id <= 3; id++ {
			key := taskKey(f.Jobs[0], id, 2, "chain-1")
			f.Nodes["b"].Tasks[key] = rpc.TaskReport{TaskKey: key, State: rpc.Running}
		}
		return f
	}
	hung(state.PipelineRunning, time.Minute).want(t, "1/1 is CANCELED:\n1/2 is CANCELED:\n1/3 is CANCELED:")
	hung(state.PipelineCanceled, abandonAfter-time.Second).want(t, "")
	hung(state.PipelineCanceled, abandonAfter+time.Second).want(t, "1/1 begins on a:5801\n1/2 begins on a:5801\n1/3 begins on a:5801")
}

// Its uncommitted work is committed, if possible.
func TestFailedJobIsSettledOnce(t *testing.T) {
	t.Parallel()
	failing := func(p state.PipelineStatus, change ...func(*PipelineSnapshot)) *table {
		return facts().node("a").node("b").job("1", state.Failing, placed(p, 2*time.Second, change...))
	}
	settle := func(p *PipelineSnapshot) {
		p.Placement = Placement{"settle": {Node: "a", Incarnation: "a.1", Addr: "a:5801"}}
	}
	failing(state.PipelineFailed).want(t, "1/1 begins on a:5801")
	failing(state.PipelineRunning, settle).says("1", "settle", rpc.Finished).want(t, "1/1 is FINISHED:")
	failing(state.PipelineFinished, settle).want(t, "1 ends FAILED, forced false")
	failing(state.PipelineFailed, settle, falls(state.FailureHistory{Failures: 9, Last: state.ReasonFailure})).want(t, "1 ends FAILED, forced false")
	failing(state.PipelineFailed, settle, falls(state.FailureHistory{Failures: 9, Last: state.ReasonOffline})).want(t, "1/1 begins on a:5801")
}
