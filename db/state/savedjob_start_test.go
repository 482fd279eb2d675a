package state

import (
	"errors"
	"testing"
)

func saveAfter(t *testing.T, j *Jobs, name, upstream string) {
	t.Helper()
	must[SavedJob](t)(j.SaveJob(t.Context(), name, func(s *SavedJob) error {
		s.Job = "{}"
		s.After = upstream
		return nil
	}))
}

// A write that invalidates the order between its check and its save makes the caller check again.
func TestTheOrderOfJobsIsGuarded(t *testing.T) {
	t.Parallel()
	for name, interfere := range map[string]func(*Jobs){
		"cycle":   func(j *Jobs) { saveAfter(t, j, "b", "a") },
		"removal": func(j *Jobs) { ok(t, j.RemoveSavedJob(t.Context(), "c")) },
	} {
		j := newJobs(t)
		saveAfter(t, j, "a", "")
		saveAfter(t, j, "b", "")
		saveAfter(t, j, "c", "b")
		checkedAgain := errors.New("checked again")
		_, err := j.SaveJob(t.Context(), "a", func(s *SavedJob) error {
			if interfere == nil {
				return checkedAgain
			}
			interfere(j)
			interfere = nil
			s.After = "c"
			return nil
		})
		if !errors.Is(err, checkedAgain) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAJobAndItsFollowersAdvanceTogether(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	saveAfter(t, j, "a", "")
	saveAfter(t, j, "b", "a")
	a := must[SavedJob](t)(j.SavedJob(ctx, "a"))
	follower := func() SavedJob {
		b := must[[]SavedJob](t)(j.Followers(ctx, a))[0]
		b.Queued = QueueOf(append(b.Queued.Starts(), Start{At: a.Done}))
		return b
	}
	stale := follower()
	must[SavedJob](t)(j.ChangeSavedJob(ctx, "b", func(s *SavedJob) error {
		s.Labels = "changed"
		return nil
	}))
	want(t, j.AdvanceSavedJob(ctx, a, nil, stale), ErrConflict)
	ok(t, j.AdvanceSavedJob(ctx, a, nil, follower()))
	want(t, j.AdvanceSavedJob(ctx, a, nil, follower()), ErrConflict) // as by a deposed master
	if b := must[SavedJob](t)(j.SavedJob(ctx, "b")); len(b.Queued.Starts()) != 1 || b.Job != "{}" || b.Labels != "changed" {
		t.Errorf("%+v", b)
	}
	ok(t, j.RemoveSavedJob(ctx, "a"))
	if b := must[SavedJob](t)(j.SavedJob(ctx, "b")); b.After != "" || b.Queued != "" {
		t.Errorf("after the removal: %+v", b)
	}
}
