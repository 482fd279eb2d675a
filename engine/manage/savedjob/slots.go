package savedjob

import (
	"context"
	"errors"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// maxRuns limits how many runs are searched for replication slots.
const maxRuns = 1000

// usedSlot is a slot in the file of a job.
type usedSlot struct {
	plugin.ReplicationSlot
	job string // its name
}

// slotsOf returns the replication slots in a stored job file, without connecting. A source whose options cannot be read
// has none.
func (v *Service) slotsOf(ctx context.Context, row state.Job) (slots []plugin.ReplicationSlot, _ error) {
	file, err := v.Open(row)
	if err != nil {
		return nil, err
	}
	common := v.Plugins()
	common.Log = v.Log
	for _, block := range file.Source {
		factory, known := plugin.FindSource(pluginOf(block))
		if !known || factory.Slot == nil {
			continue
		}
		block, err := common.Resolve(ctx, factory.Spec, block)
		if err != nil && !retry.IsPermanent(err) {
			return nil, err
		}
		if err != nil {
			continue // its connection was removed, so the server is unknown
		}
		opts, problems := factory.Spec.Parse(block)
		if problems.Err() != nil {
			continue
		}
		if slot, err := factory.Slot(common, opts); err == nil {
			slots = append(slots, slot)
		}
	}
	return slots, nil
}

// slotsOfRun returns the replication slots of a run. A run that has expired has none.
func (v *Service) slotsOfRun(ctx context.Context, id string) ([]plugin.ReplicationSlot, error) {
	row, err := v.Jobs.Job(ctx, id)
	if errors.Is(err, state.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return v.slotsOf(ctx, row)
}

// slotsOfSaved returns the replication slots of the current version of a saved job.
func (v *Service) slotsOfSaved(ctx context.Context, s state.SavedJob) ([]plugin.ReplicationSlot, error) {
	run, err := v.runOf(ctx, s, 0)
	if err != nil || run.Mode != streaming {
		return nil, err
	}
	return v.slotsOf(ctx, rowOf(run))
}

// ownSlots returns the slots of a saved job, including those that earlier versions have left, and the IDs of its
// streaming runs.
func (v *Service) ownSlots(ctx context.Context, s state.SavedJob) (slots []plugin.ReplicationSlot, runs []string, _ error) {
	all, err := v.Jobs.SameJob(ctx, s.Name, "", maxRuns)
	if err != nil {
		return nil, nil, err
	}
	for _, run := range all {
		if run.Mode == streaming {
			runs = append(runs, run.ID)
		}
	}
	isLast := func(run state.Job) bool { return run.ID == s.JobID }
	if s.JobID != "" && !slices.ContainsFunc(all, isLast) { // it has expired, or its name has variables
		runs = append(runs, s.JobID)
	}
	var found []plugin.ReplicationSlot
	for _, id := range runs {
		more, err := v.slotsOfRun(ctx, id)
		if err != nil {
			return nil, nil, err
		}
		found = append(found, more...)
	}
	current, err := v.slotsOfSaved(ctx, s)
	for _, slot := range append(found, current...) { // the newest run decides how a slot is used
		same := func(known plugin.ReplicationSlot) bool { return known.Name == slot.Name && known.Server == slot.Server }
		if !slices.ContainsFunc(slots, same) {
			slots = append(slots, slot)
		}
	}
	return slots, runs, err
}

// otherSlots returns the slots that other jobs may need: saved jobs, running jobs, and stopped jobs that have borrowed
// theirs. Any other stopped job is recorded as the owner of its slot.
func (v *Service) otherSlots(ctx context.Context, own state.SavedJob, ownRuns []string) (out []usedSlot, _ error) {
	saved, err := v.Jobs.SavedJobs(ctx)
	if err != nil {
		return nil, err
	}
	for _, s := range saved {
		if s.Name == own.Name {
			continue
		}
		slots, err := v.slotsOfSaved(ctx, s)
		if err != nil {
			return nil, err
		}
		for _, slot := range slots {
			out = append(out, usedSlot{slot, s.Name})
		}
	}
	live, _, err := v.Jobs.Jobs(ctx, state.Live(), "", 100_000)
	if err != nil {
		return nil, err
	}
	restorable := state.Filter{Statuses: []state.Status{state.SavepointDone, state.Failed}}
	stopped, _, err := v.Jobs.Jobs(ctx, restorable, "", maxRuns)
	if err != nil {
		return nil, err
	}
	for _, run := range append(live, stopped...) {
		if run.Mode != streaming || slices.Contains(ownRuns, run.ID) {
			continue
		}
		slots, err := v.slotsOfRun(ctx, run.ID)
		if err != nil {
			return nil, err
		}
		for _, slot := range slots {
			if slot.Borrowed || !run.Status.Ended() {
				out = append(out, usedSlot{slot, run.ID})
			}
		}
	}
	return out, nil
}
