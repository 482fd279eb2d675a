package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"seikan/db/state"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/change"
	"seikan/engine/manage/seatunneldiff"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/storage"
)

// oldTableNames returns plugin.Job.OldTableNames for a run or, without a jobID, for the next run of a job. The answer does not change.
func (s *Service) oldTableNames(common plugin.Job, jobID string, same submit.Identity) func(context.Context) (bool, error) {
	var mu sync.Mutex
	var known, keeps bool
	return func(ctx context.Context) (_ bool, err error) {
		mu.Lock()
		defer mu.Unlock()
		if known {
			return keeps, nil
		}
		if keeps, err = s.keepsTableNames(ctx, common, jobID, same); err != nil {
			return false, fmt.Errorf("find the table names of earlier runs: %w", err)
		}
		known = true
		return keeps, nil
	}
}

// withOldRules adds the functions that tell which rules of earlier releases a run keeps or, without a jobID, the next run of a job.
func (s *Service) withOldRules(common plugin.Job, jobID string, same submit.Identity) plugin.Job {
	runs := common.ID != "" && !common.Checked
	common.OldTableNames = s.oldTableNames(common, jobID, same)
	common.RanWithout = func(ctx context.Context, f release.Feature) (bool, error) {
		return s.State.RanWithout(ctx, f, jobID, same.Name, same.File, runs)
	}
	return common
}

// withOldRulesOf is withOldRules for a plan that is not run. run is zero for a draft.
func (s *Service) withOldRulesOf(ctx context.Context, common plugin.Job, run state.Job, d Draft) (plugin.Job, error) {
	if s.State == nil {
		return common, nil
	}
	if run.ID != "" {
		name, file, err := s.State.Identity(ctx, run)
		return s.withOldRules(common, run.ID, submit.Identity{Name: name, File: file}), err
	}
	j, err := submit.FromFile(submit.Request{Name: d.Name, Path: d.Path}, d.File)
	if err != nil {
		return common, nil // the plan reports the problems of env
	}
	return s.withOldRules(common, "", j.Identity()), nil
}

// keepsTableNames decides how a job names its tables. A run records that it keeps the old names, because its tasks need the same
// answer, and because the earlier runs expire.
func (s *Service) keepsTableNames(ctx context.Context, common plugin.Job, jobID string, same submit.Identity) (bool, error) {
	hasOlderNodes := !common.Has(release.QueryTableNames)
	recorded, err := s.State.KeepsTableNames(ctx, jobID, same.String())
	switch {
	case hasOlderNodes && errors.Is(err, state.ErrUpgrading): // the migration records the job
		return true, nil
	case err != nil || recorded:
		return recorded, err
	case common.Started:
		return hasOlderNodes, nil
	}
	if !hasOlderNodes {
		if old, err := s.beganWithOldNames(ctx, jobID, same); err != nil || !old {
			return false, err
		}
	}
	if common.ID == "" || common.Checked {
		return true, nil
	}
	return true, s.State.KeepTableNames(ctx, cmp.Or(same.String(), jobID))
}

// beganWithOldNames reports whether a job has runs or cursors from before release.QueryTableNames.
func (s *Service) beganWithOldNames(ctx context.Context, jobID string, same submit.Identity) (bool, error) {
	changed, err := s.State.TableNamesChanged(ctx)
	if err != nil {
		return false, err
	}
	ran, err := s.State.RanWithOldTableNames(ctx, jobID, same.Name, same.File, changed)
	if err != nil || ran || same == (submit.Identity{}) {
		return ran, err
	}
	if s.Cluster != nil && !changed.IsZero() {
		if ran, err = s.Cluster.RanBefore(ctx, same.String(), changed); err != nil || ran {
			return ran, err
		}
	}
	cursors, err := incremental.Stored(ctx, s.Blobs, same.Name, same.File)
	if err != nil || len(cursors) == 0 {
		return false, err
	}
	if slices.ContainsFunc(cursors, func(object storage.Info) bool { return object.ModTime.Before(changed) }) {
		return true, nil
	}
	version, _, err := incremental.StoredVersion(ctx, s.Blobs, same.Name, same.File) // the storage may have been copied
	return slices.ContainsFunc(version.Tables, func(t change.Table) bool { return t.Name == plugin.UnnamedTable }), err
}

// recordWarnings adds the warnings about kept targets and about times to the events of a run, where its submitter sees them.
func (s *Service) recordWarnings(ctx context.Context, jobID string, p *plan.Plan) {
	for _, warning := range p.Warnings {
		if !errors.Is(warning.Cause, plan.ErrOldTarget) && !errors.Is(warning.Cause, seatunneldiff.ErrOtherOutput) {
			continue
		}
		if err := s.State.AddEvent(ctx, jobID, state.WarningKind, warning.Message+"; "+warning.Help, ""); err != nil {
			s.Log.Debug("a warning was not recorded", "job", jobID, "error", err)
		}
	}
}
