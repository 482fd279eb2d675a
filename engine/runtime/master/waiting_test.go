package master

import (
	"slices"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
)

func TestEachWaitingJobIsLoggedOnce(t *testing.T) {
	t.Parallel()
	w := waitingLog{}
	full := map[string]Wait{"1": {Detail: "no slots"}, "2": behindAnother}
	for i, step := range []struct {
		reasons map[string]Wait
		want    []string
	}{
		{full, nil}, // it may be over soon
		{full, []string{"1"}},
		{full, nil},
		{map[string]Wait{"1": {Detail: "no memory"}, "2": {Detail: "no slots"}}, []string{"2"}},
		{nil, nil},
		{full, nil}, // it waits again
		{full, []string{"1"}},
	} {
		if got := w.due(step.reasons, time.Duration(i)*logWaitAfter); !slices.Equal(got, step.want) {
			t.Errorf("step %d: %v, want %v", i, got, step.want)
		}
	}
}

func TestAJobOfWhichNothingRunsIsStalled(t *testing.T) {
	t.Parallel()
	job := func(id string, status state.Status, pipelines ...state.PipelineStatus) JobSnapshot {
		j := JobSnapshot{Job: state.Job{ID: id, Status: status}, Pipelines: map[int]PipelineSnapshot{}}
		for i, p := range pipelines {
			j.Pipelines[i+1] = PipelineSnapshot{Row: state.Pipeline{Status: p}}
		}
		return j
	}
	s := Snapshot{Jobs: []JobSnapshot{
		job("lost", state.Running, state.PipelineFailed), job("half", state.Running, state.PipelineFailed, state.PipelineRunning),
		job("fine", state.Running, state.PipelineRunning), job("new", state.Pending), job("retries", state.Running, state.PipelineFailed)}}
	got := stalled(s, map[string]Wait{"lost": {Detail: "no slots"}, "half": {Detail: "no slots"}, "new": {Detail: "no slots"}})
	if len(got) != 1 || got["lost"] != "no slots" {
		t.Errorf("stalled are %v", got)
	}
}

func TestOnlyTheKindOfAWaitStallsANewJob(t *testing.T) {
	t.Parallel()
	s := Snapshot{Jobs: []JobSnapshot{{Job: state.Job{ID: "1", Status: state.Initializing}}}}
	forNode := waitForNode("a:1", isOffline)
	for reason, want := range map[Wait]string{forNode: "waiting for node a:1: " + isOffline, {Detail: forNode.String()}: ""} {
		if got := stalled(s, map[string]Wait{"1": reason})["1"]; got != want {
			t.Errorf("%#v: got %q, want %q", reason, got, want)
		}
	}
}

func TestTheVertexThatBindsAPipelineIsTyped(t *testing.T) {
	t.Parallel()
	m := Wait{Detail: "full", NodeBound: "Sink[0]-LocalFile-t: local files"}.Message()
	named := advice.Audience{Name: func(advice.Kind, string) *advice.Message { return advice.Text("the target") }}
	if got := named.Render(m); got != "full (all tasks of this pipeline run on one node: the target: local files)" {
		t.Error(got)
	}
}
