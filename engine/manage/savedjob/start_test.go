package savedjob

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"seikan/db/local"
	"seikan/db/state"
)

// A resumed run has the ID of the previous one, so a late step of another node must not stop it.
func TestALateStepDoesNotStopTheResumedRun(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*state.SavedJob){
		"a change to apply": func(s *state.SavedJob) { s.Request = state.RequestApply },
		"a time limit":      func(s *state.SavedJob) { s.TimeLimit = time.Minute },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			must := func(_ any, err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
			must(nil, err)
			defer store.Close()
			jobs := state.New(store, time.Now, state.RandomID)
			start := func(restoredFrom string, edit func(*state.SavedJob)) {
				t.Helper()
				s, err := jobs.SavedJob(ctx, "orders")
				must(nil, err)
				s.JobID = "1"
				edit(&s)
				run := state.Submit{ID: s.JobID, Name: s.Name, Mode: "STREAMING", RestoredFrom: restoredFrom}
				must(nil, jobs.AdvanceSavedJob(ctx, s, &run))
			}
			must(nil, jobs.SaveSchedule(ctx, state.SavedJob{Name: "orders", Job: "{}"}))
			start("", edit)

			// The step asks for the time after it has read the job and its run.
			resumeElsewhere := func() time.Time {
				must(jobs.SetStatus(ctx, "1", nil, state.Failing))
				must(jobs.FinishJob(ctx, "1", state.Failed, "stopped", ""))
				start("latest", func(s *state.SavedJob) { s.Request = "" })
				return time.Now().Add(time.Hour)
			}
			v := &Service{Jobs: jobs, Now: resumeElsewhere, Wake: func(context.Context) {}}
			must(nil, v.step(ctx, "orders"))

			run, err := jobs.Job(ctx, "1")
			must(nil, err)
			if run.Status != state.Initializing || run.Desired != state.WantRun {
				t.Errorf("the resumed run is %s, with the request %q", run.Status, run.Desired)
			}
		})
	}
}
