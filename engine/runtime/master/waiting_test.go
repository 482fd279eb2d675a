package master

import (
	"slices"
	"testing"
	"time"

	"seikan/db/state"
)

func TestEachWaitingJobIsLoggedOnce(t *testing.T) {
	t.Parallel()
	w := waitingLog{}
	full := map[string]string{"1": "no slots", "2": behindAnother}
	for i, step := range []struct {
		reasons map[string]string
		want    []string
	}{
		{full, nil}, // it may be over soon
		{full, []string{"1"}},
		{full, nil},
		{map[string]string{"1": "no memory", "2": "no slots"}, []string{"2"}},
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
	got := stalled(s, map[string]string{"lost": "no slots", "half": "no slots", "new": "no slots"})
	if len(got) != 1 || got["lost"] != "no slots" {
		t.Errorf("stalled are %v", got)
	}
}
