package savedjob

import (
	"cmp"
	"context"
	"errors"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/manage/schedule"
)

// verificationDue reports whether a comparison should begin. One that is due waits until the target can be expected to
// be equal.
func verificationDue(s state.SavedJob, f schedule.Facts, tables state.TableCounts) bool {
	times, err := schedule.Parse(s.Verify, cmp.Or(s.Zone, "UTC"))
	if err != nil || s.Paused {
		return false
	}
	_, due := times.Due(s.Verified, f.Now)
	copying := tables.Copying() > 0
	following := f.Last.Mode == streaming && f.Last.Status == state.Running && !copying
	finished := f.Last.Status == state.Finished && !f.Running && !f.CutOver
	return due && (following || finished)
}

// Verify compares the last run of each job whose comparison is due, one after the other. The master calls it regularly.
// A comparison that is interrupted stays due.
func (v *Service) Verify(ctx context.Context) error {
	all, err := v.Jobs.SavedJobsWithVerify(db.Stale(ctx))
	if errors.Is(err, state.ErrUpgrading) {
		return nil
	}
	for _, s := range all {
		// The runs are read only for a job that would be due if its last run had finished.
		ifFinished := schedule.Facts{Now: v.Now(), Last: state.Job{Status: state.Finished}}
		if verificationDue(s, ifFinished, nil) {
			err = errors.Join(err, v.verify(ctx, s.Name))
		}
	}
	return err
}

// verify compares the last run of one job if that is due, and records when it did.
func (v *Service) verify(ctx context.Context, name string) error {
	s, f, err := v.read(ctx, name)
	if err != nil {
		return err
	}
	tables, err := v.Jobs.CountTables(ctx)
	if err != nil {
		return err
	}
	if !verificationDue(s, f, tables[s.JobID]) {
		return nil
	}
	asOwner := state.WithActor(ctx, state.Actor{Name: s.Owner, Client: Scheduled})
	if err := v.Compare(asOwner, s.JobID); err != nil {
		return err
	}
	_, err = v.Jobs.ChangeSavedJob(ctx, name, func(s *state.SavedJob) error {
		s.Verified = v.Now()
		return nil
	})
	return err
}
