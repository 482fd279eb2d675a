package savedjob

import (
	"context"
	"errors"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
)

// usedSlot is a slot in the file of a job.
type usedSlot struct {
	plugin.ReplicationSlot
	job  string    // its name
	file state.Job // with Text and TextFormat
}

// slotsOf returns the replication slots in a stored job file.
func (v *Service) slotsOf(ctx context.Context, name string, row state.Job) (used []usedSlot, _ error) {
	file, _, err := v.openEarlier(row)
	if err != nil {
		return nil, err
	}
	slots, err := v.slotsFor(ctx, file, row.ID)
	for _, slot := range slots {
		used = append(used, usedSlot{slot, name, row})
	}
	return used, err
}

// slotsIn returns the replication slots of a job file, without connecting. A source whose options cannot be read has none.
func (v *Service) slotsIn(ctx context.Context, file *job.File) ([]plugin.ReplicationSlot, error) {
	return v.slotsFor(ctx, file, "")
}

// slotsFor is slotsIn for a run, or "", whose notes say which slots its job has created if their server cannot record that.
func (v *Service) slotsFor(ctx context.Context, file *job.File, runID string) (slots []plugin.ReplicationSlot, _ error) {
	common := v.Plugins()
	common.Log = v.Log
	if runID != "" {
		common.ID = runID
		common.JobNotes = undisputedNotes{Notes: v.Jobs.Notes(runID), jobs: v.Jobs, runID: runID}
	}
	err := submit.EachSource(ctx, common, file, func(f *plugin.SourceFactory) bool { return f.Slot != nil }, func(s submit.ParsedSource) {
		if slot, err := s.Factory.Slot(common, s.Options); err == nil {
			slots = append(slots, slot)
		}
	})
	return slots, err
}

// undisputedNotes are the state.InheritedNotes of a run, except for the keys that another job which can continue has noted too. That job
// may have created a slot again after somebody dropped it.
type undisputedNotes struct {
	state.Notes
	jobs  *state.Jobs
	runID string
}

// Get implements plugin.Notes.
func (n undisputedNotes) Get(ctx context.Context, key notekey.Key) (string, error) {
	name, file, err := n.jobs.IdentityOfRun(ctx, n.runID)
	if errors.Is(err, state.ErrNotFound) { // the run has expired
		return "", nil
	}
	if err != nil {
		return "", err
	}
	streams, err := n.jobs.ContinuableStreams(ctx)
	if err != nil {
		return "", err
	}
	for _, run := range streams {
		theirName, theirFile, err := n.jobs.Identity(ctx, run)
		if err != nil {
			return "", err
		}
		hasSameIdentity := theirName == name && theirFile == file && name+file != ""
		if run.ID == n.runID || hasSameIdentity {
			continue
		}
		if theirs, err := n.jobs.Notes(run.ID).Get(ctx, key); err != nil || theirs != "" {
			return "", err
		}
	}
	return state.InheritedNotes{Notes: n.Notes, Name: name, File: file}.Get(ctx, key)
}

// slotsOfRun returns the replication slots of a run. A run that has expired has none.
func (v *Service) slotsOfRun(ctx context.Context, id string) ([]usedSlot, error) {
	row, err := v.Jobs.Job(ctx, id)
	if errors.Is(err, state.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return v.slotsOf(ctx, id, row)
}

// slotsOfSaved returns the replication slots of the current version of a saved job. The zero job has none.
func (v *Service) slotsOfSaved(ctx context.Context, s state.SavedJob) ([]usedSlot, error) {
	if s.Name == "" {
		return nil, nil
	}
	run, err := v.runOf(ctx, s, 0)
	if err != nil || run.Mode != streaming {
		return nil, err
	}
	return v.slotsOf(ctx, s.Name, rowOf(run))
}

// ownSlots returns the slots of a saved job, including those that earlier versions have left in its runs.
func (v *Service) ownSlots(ctx context.Context, s state.SavedJob, runs []state.Job) (slots []usedSlot, _ error) {
	var found []usedSlot
	for _, run := range runs {
		if run.Mode != streaming {
			continue
		}
		more, err := v.slotsOfRun(ctx, run.ID)
		if err != nil {
			return nil, err
		}
		found = append(found, more...)
	}
	current, err := v.slotsOfSaved(ctx, s)
	for _, slot := range append(found, current...) { // the newest run decides how a slot is used
		same := func(known usedSlot) bool { return known.Name == slot.Name && known.Server == slot.Server }
		if !slices.ContainsFunc(slots, same) {
			slots = append(slots, slot)
		}
	}
	return slots, err
}

// otherSlots returns the slots that other jobs may need: saved jobs, running jobs, and stopped jobs that have borrowed
// theirs. Any other stopped job is recorded as the owner of its slot.
func (v *Service) otherSlots(ctx context.Context, ownName string, ownRuns []string) (out []usedSlot, _ error) {
	saved, err := v.Jobs.SavedJobs(ctx)
	if err != nil {
		return nil, err
	}
	for _, s := range saved {
		if s.Name == ownName {
			continue
		}
		slots, err := v.slotsOfSaved(ctx, s)
		if err != nil {
			return nil, err
		}
		out = append(out, slots...)
	}
	streams, err := v.Jobs.ContinuableStreams(ctx)
	if err != nil {
		return nil, err
	}
	for _, run := range streams {
		if slices.Contains(ownRuns, run.ID) {
			continue
		}
		slots, err := v.slotsOfRun(ctx, run.ID)
		if err != nil {
			return nil, err
		}
		for _, slot := range slots {
			if slot.Borrowed || !run.Status.Ended() {
				out = append(out, slot)
			}
		}
	}
	return out, nil
}
