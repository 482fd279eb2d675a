package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/db"
)

func TestAJobWithoutANameIsCreatedWithItsFile(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	for id, file := range map[string]string{"1": "/jobs/a.conf", "2": "/jobs/b.conf", "3": "/jobs/a.conf"} {
		s := submit(id)
		s.Name, s.File = DefaultName, file
		job := must[Job](t)(j.CreateJob(ctx, s, "request-"+id))
		if name, path, err := j.Identity(ctx, job); err != nil || name != "" || path != file {
			t.Errorf("job %s has the name %q and the file %q: %v", id, name, path, err)
		}
	}
	if same := idsOfRuns(t, j, "", "/jobs/a.conf"); len(same) != 2 || slices.Contains(same, "2") {
		t.Errorf("the runs of a.conf are %+v", same)
	}
}

func idsOfRuns(t *testing.T, j *Jobs, name, file string, filters ...RunFilter) (ids []string) {
	t.Helper()
	for run, err := range j.EachRun(t.Context(), name, file, filters...) {
		ok(t, err)
		ids = append(ids, run.ID)
	}
	return ids
}

func TestRunsOfTheSameMillisecondAreListedOnceOnAllPages(t *testing.T) {
	t.Parallel()
	j := New(newStore(t), func() time.Time { return start }, counting("op-"))
	var all []string
	for i := range runsPerPage + 2 {
		id := fmt.Sprint(1000 + i)
		must[Job](t)(j.CreateJob(t.Context(), submit(id), id))
		all = slices.Insert(all, 0, id)
	}
	if got := idsOfRuns(t, j, "copy", ""); !slices.Equal(got, all) {
		t.Errorf("the runs are %v, want %v", got, all)
	}
	if got := idsOfRuns(t, j, "", ""); len(got) > 0 {
		t.Errorf("a job without a name and a file has the runs %v", got)
	}
}

// The master asks for each new job.
func TestEarlierRunsAreFoundWithoutAScan(t *testing.T) {
	t.Parallel()
	w := &watched{Store: newStore(t)}
	j := New(w, ticking(), counting("op-")).WithPause(noPause)
	for _, f := range []RunFilter{FinishedRuns, ActiveRuns, endedStreams, DeliveringRuns, EndedRuns, InterruptedSince(time.Time{}), RunsWith("{}"),
		WritingRuns, EffectiveRuns, NodeBoundRuns, RunsContaining([]string{"a"})} {
		idsOfRuns(t, j, "sales", "", f)
		idsOfRuns(t, j, "", "/jobs/a.conf", f)
	}
	if len(w.seen) == 0 {
		t.Fatal("no query was seen")
	}
	for _, s := range w.seen {
		plan, err := w.Store.Query(t.Context(), db.S("EXPLAIN QUERY PLAN "+s.SQL, s.Args...))
		ok(t, err)
		steps := fmt.Sprint(plan.Values)
		findsByName := strings.Contains(steps, "job_by_name (name=?") || strings.Contains(steps, "job_by_success (name=?")
		findsByIdentity := findsByName || strings.Contains(steps, "(id=?)")
		if !findsByIdentity || strings.Contains(steps, "SCAN event") || strings.Contains(steps, "SCAN pipeline") {
			t.Errorf("the plan is %s for\n%s", steps, s.SQL)
		}
	}
}
