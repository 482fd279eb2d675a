package api

import (
	"slices"
	"testing"

	"seikan/db/state"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/savedjob"
)

func TestFailedAndLateJobsLeadTheOverview(t *testing.T) {
	t.Parallel()
	run := func(name string, s JobState, finished *int64) listed {
		return listed{Job: Job{JobID: name, JobName: name, State: s, FinishedMS: finished}}
	}
	jobs := summarize(summaryFacts{
		saved: []savedjob.Job{
			{Name: "caught up", Skipped: 1, Health: condition.Health{LastSuccessMS: 9}},
			{Name: "old", Health: condition.Health{LastSuccessMS: 1}},
			{Name: "paused", Paused: true, Problem: "refused"},
			{Name: "slow", Skipped: 2, Health: condition.Health{Late: true}},
			{Name: "refused", Problem: "refused", Health: condition.Health{Late: true}},
			{Name: "overdue"},
			{Name: "wrong", Health: condition.Health{Failing: true}},
		},
		runs: []listed{
			run("caught up", JobFinished, new(int64(9))), run("old", JobFinished, new(int64(1))),
			run("slow", JobRunning, nil), run("wrong", JobRunning, nil), run("unsaved", JobRunning, nil),
		},
	})
	rows, late := freshnessOf(jobs, []state.Alert{{Kind: alert.NoSuccess, Subject: "overdue"}, {Kind: alert.NoSuccess, Subject: "wrong"}})
	var names []string
	for _, row := range rows {
		names = append(names, row.Name)
	}
	if want := []string{"wrong", "slow", "refused", "overdue", "old", "caught up"}; !slices.Equal(names, want) {
		t.Errorf("got %q, want %q", names, want)
	}
	if len(late) != 3 || late[0].Count != 2 || late[1].Detail != "refused" {
		t.Errorf("late: %+v", late)
	}
}
