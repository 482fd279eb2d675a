package state

import (
	"errors"
	"testing"
	"time"
)

func TestSchedules(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	ok(t, j.SaveSchedule(ctx, SavedJob{Name: "sales", Times: "0 2 * * *", Zone: "UTC", Job: "{}", Alert: "mail ana"}))
	s := must[SavedJob](t)(j.SavedJob(ctx, "sales"))
	if s.Done.IsZero() || s.Times != "0 2 * * *" || s.Paused {
		t.Errorf("%+v", s)
	}
	planned := s.Done.Add(time.Hour)
	begin := func(s *SavedJob) error {
		if !s.Done.Before(planned) {
			return ErrConflict
		}
		s.Done = planned
		s.Started = planned
		s.JobID = "7"
		return nil
	}
	must[SavedJob](t)(j.ChangeSavedJob(ctx, "sales", begin))
	_, err := j.ChangeSavedJob(ctx, "sales", begin)
	want(t, err, ErrConflict)
	must[SavedJob](t)(j.ChangeSavedJob(ctx, "sales", func(s *SavedJob) error {
		s.Paused, s.Alerted = true, true
		return nil
	}))

	ok(t, j.SaveSchedule(ctx, SavedJob{Name: "sales", Times: "0 3 * * *", Job: "{}"})) // its past remains
	all := must[[]SavedJob](t)(j.SavedJobs(ctx))
	if s := all[0]; len(all) != 1 || s.Times != "0 3 * * *" || s.Zone != "" || s.Paused || !s.Alerted || s.JobID != "7" || !s.Started.Equal(planned) {
		t.Errorf("%+v", all)
	}
	ok(t, j.RemoveSavedJob(ctx, "sales"))
	want(t, j.RemoveSavedJob(ctx, "sales"), ErrNotFound)
	_, err = j.ChangeSavedJob(ctx, "sales", func(*SavedJob) error { return errors.New("it is gone") })
	want(t, err, ErrNotFound)
}
