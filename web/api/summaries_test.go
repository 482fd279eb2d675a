package api

import (
	"encoding/json"
	"slices"
	"testing"

	"seikan/db/state"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/savedjob"
	"seikan/engine/plan"
)

func TestOpenProblemsOutlastRunsAndPauses(t *testing.T) {
	t.Parallel()
	run := func(id, name string, s JobState) listed {
		return listed{Job: Job{JobID: id, JobName: name, State: s, FinishedMS: new(int64(1))}}
	}
	all := summarize(summaryFacts{
		saved: []savedjob.Job{{Name: "clean"}, {Name: "paused", Paused: true}, {Name: "schema"},
			{Name: "wrong", Health: condition.Health{Failing: true}},
			{Name: "follower", Problem: "the start is skipped"}},
		runs: []listed{
			run("5", "wrong", JobFailed), run("4", "schema", JobFinished), run("3", "clean", JobFinished),
			run("2", "paused", JobSavepoint), run("1", "paused", JobSavepoint),
		},
		rejected: []state.KeptRejected{{JobID: "0", Name: "paused", Rows: 3}, {JobID: "1", Name: "paused", Rows: 5}},
		schemas:  []state.WaitingSchemaChanges{{JobID: "4", Tables: 2}},
	})
	var names []string
	jobs := listSummaries(all, savedjob.Filter{Show: "attention"}, page{limit: 10}, false).Jobs
	for _, j := range jobs {
		names = append(names, j.Name)
	}
	if want := []string{"wrong", "follower", "paused", "schema"}; !slices.Equal(names, want) {
		t.Fatalf("the jobs that need attention are %v, want %v", names, want)
	}
	if jobs[2].OpenRejectedRows != 8 || jobs[3].SchemaChanges != 2 || jobs[3].SchemaJobID != "4" {
		t.Errorf("got %+v and %+v, want 8 rejected rows, and 2 schema changes of run 4", jobs[2], jobs[3])
	}
}

func TestSystemsAreNamedAlikeBeforeAndAfterTheFirstRun(t *testing.T) {
	t.Parallel()
	file, err := json.Marshal(state.Submit{TextFormat: "json", Text: `{"env": {},
		"source": [{"plugin_name": "Jdbc", "url": "jdbc:postgresql://db/shop?password=secret"}],
		"sink": [{"plugin_name": "Jdbc", "connection": "warehouse"}]}`})
	if err != nil {
		t.Fatal(err)
	}
	saved, err := savedjob.SystemsOfSaved(state.SavedJob{Job: string(file)})
	if err != nil {
		t.Fatal(err)
	}
	flow := plan.Flow{
		From: plan.System{Plugin: "Jdbc", Address: "postgresql://db:5432/shop"},
		To:   plan.System{Plugin: "Jdbc", Connection: "warehouse", Address: "mysql://dw:3306"},
	}
	want := []savedjob.JobSystem{{Name: "PostgreSQL", Plugin: "Jdbc"}, {Name: "warehouse", Plugin: "Jdbc", Connection: "warehouse"}}
	for _, got := range []savedjob.JobSystems{saved, savedjob.SystemsOfFlows([]plan.Flow{flow, flow})} {
		if !slices.Equal(slices.Concat(got.Sources, got.Targets), want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}
