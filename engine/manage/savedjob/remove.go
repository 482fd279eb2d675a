package savedjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/clock"
	"seikan/engine/manage/submit"
)

// The limits of a removal. Together they stay below the minute for which clients wait.
const (
	stopWithin    = 25 * time.Second // for a continuous run to take its savepoint
	sourcesWithin = 15 * time.Second // for the servers of all slots
	targetsWithin = 10 * time.Second // for all other systems
)

// RemoveRequest names a saved job to remove.
type RemoveRequest struct {
	Name     string `json:"name"`
	KeepSlot bool   `json:"keep_slot,omitempty"` // leave its replication slots, so that its savepoints stay usable
	Purge    bool   `json:"purge,omitempty"`     // also delete its cursors, delivered files, rejected rows and alert rules
}

// Removal says what became of everything that a removed job held, or what would.
type Removal struct {
	Holdings  []Holding     `json:"holdings,omitempty"`
	Slots     []SlotOutcome `json:"slots,omitempty"`     // more about the replication slots among them
	Followers []string      `json:"followers,omitempty"` // the jobs that ran after it, which have become manual
}

// Disposal is what a removal does with a Holding.
type Disposal string

// The disposals.
const (
	Released Disposal = "released"
	Kept     Disposal = "kept"
	Pending  Disposal = "pending" // a cleanup releases it later
)

// Holding is something that a saved job holds.
type Holding struct {
	// Kind is replication_slot, publication, ledger_rows, work_table, consumer_group, target_state (of a target that cannot be
	// asked), savepoints, checkpoints, cursors (and delivered files), rejected_rows, alert_rule, deletion, follower or versions.
	// Without a cluster, it may also be staged_rows.
	Kind      string   `json:"kind"`
	Name      string   `json:"name,omitempty"`
	Server    string   `json:"server,omitempty"`
	Count     int64    `json:"count,omitempty"`
	Bytes     int64    `json:"bytes,omitempty"` // of a slot: the log that it retains
	Outcome   Disposal `json:"outcome"`
	Reason    string   `json:"reason,omitempty"`    // why it is not released, or what follows from its release
	Statement string   `json:"statement,omitempty"` // releases it by hand

	ReasonParts advice.Packed `json:"-"`
}

// removal is the work on one RemoveRequest.
type removal struct {
	*Service
	RemoveRequest
	Removal
	dryRun   bool
	unsaved  bool // job is empty, and its runs are canceled; see RemoveUnsaved
	job      state.SavedJob
	runs     []state.Job // without their texts, the newest first
	running  bool        // a run has not ended, or with dryRun would not end
	cleanups []state.Cleanup

	// These are set for a bulk action.
	gone     []JobRemoval            // of a dry run: the jobs that would be removed before
	reviewed *JobRemoval             // nothing else may be released
	record   func() state.BulkRecord // to store with the removal
}

// PlanRemoval returns what Remove would do, and changes nothing.
func (v *Service) PlanRemoval(ctx context.Context, request RemoveRequest) (Removal, error) {
	r := &removal{Service: v, RemoveRequest: request}
	err := r.plan(ctx)
	return r.Removal, err
}

func (r *removal) plan(ctx context.Context) error {
	if err := r.Jobs.CheckJob(ctx, r.Name); err != nil {
		return err
	}
	s, f, err := r.read(ctx, r.Name)
	if err != nil {
		return err
	}
	r.dryRun = true
	r.job, r.running = s, f.Running && !s.Continuous
	return r.release(ctx)
}

// Remove deletes a saved job and its versions, and releases what the job has created and no other job uses. A continuous run
// stops with a savepoint; other runs continue. What cannot be released yet becomes a cleanup, and is not an error.
func (v *Service) Remove(ctx context.Context, request RemoveRequest) (Removal, error) {
	r := &removal{Service: v, RemoveRequest: request}
	err := r.remove(ctx)
	return r.Removal, err
}

func (r *removal) remove(ctx context.Context) error {
	if err := r.Jobs.CheckJob(ctx, r.Name); err != nil {
		return err
	}
	if err := r.pauseContinuous(ctx); err != nil {
		return err
	}
	if err := r.awaitStop(ctx); err != nil {
		return err
	}
	if err := r.checkReview(ctx); err != nil {
		return err
	}
	err := r.release(ctx) // first, so that an interrupted removal can be repeated
	switch {
	case err != nil:
	case r.reviewed != nil:
		err = r.Jobs.RemoveSeenJob(ctx, r.job, r.record(), r.cleanups...)
	default:
		err = r.Jobs.RemoveSavedJob(ctx, r.Name, r.cleanups...)
	}
	if err == nil {
		r.recordSlots(ctx)
		r.forgetDeliveries(ctx, r.Name)
	}
	return err
}

// pauseContinuous pauses the job if it is continuous, unless its review is outdated already.
func (r *removal) pauseContinuous(ctx context.Context) error {
	s, err := r.Jobs.SavedJob(ctx, r.Name)
	if err != nil || !s.Continuous {
		return err
	}
	if err := r.checkReview(ctx); err != nil {
		return err
	}
	_, err = r.Act(ctx, Action{Name: r.Name, Action: Pause})
	return err
}

// awaitStop reads the job, and gives a continuous run some time to stop if its state is to be released.
func (r *removal) awaitStop(ctx context.Context) error {
	deadline := r.Now().Add(stopWithin)
	for {
		s, f, err := r.read(ctx, r.Name)
		r.job, r.running = s, f.Running
		waits := s.Continuous && (!r.KeepSlot || r.Purge)
		if err != nil || !f.Running || !waits || r.Now().After(deadline) {
			return err
		}
		if err := clock.Sleep(ctx, 100*time.Millisecond); err != nil {
			return err
		}
	}
}

// release goes through everything that the job holds.
func (r *removal) release(ctx context.Context) (err error) {
	if r.Purge && r.running {
		return submit.Conflict("job %s cannot be purged while it runs; stop the run, or wait for its end", r.Name)
	}
	if r.runs, err = r.runsOf(ctx, r.job); err != nil {
		return err
	}
	if err := r.releaseSlots(ctx); err != nil {
		return err
	}
	steps := []func(context.Context) error{
		r.releaseRuns, r.listSourceState, r.releaseCursors, r.releaseRejected, r.releaseRules, r.listDeletions,
		r.listFollowers, r.listVersions,
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return fmt.Errorf("find what job %s holds: %w", r.Name, err)
		}
	}
	return nil
}

// runsOf returns the runs of a saved job. A last run that has expired has only its ID.
func (v *Service) runsOf(ctx context.Context, s state.SavedJob) ([]state.Job, error) {
	var runs []state.Job
	for run, err := range v.Jobs.EachRun(ctx, s.Name, "") {
		if err != nil {
			return nil, err
		}
		runs = append(runs, run)
	}
	isLast := func(run state.Job) bool { return run.ID == s.JobID }
	if s.JobID == "" || slices.ContainsFunc(runs, isLast) {
		return runs, nil
	}
	last, err := v.Jobs.Job(ctx, s.JobID) // its name may have variables
	if errors.Is(err, state.ErrNotFound) {
		return append(runs, state.Job{ID: s.JobID}), nil
	}
	return slices.Insert(runs, 0, last), err
}

// postpone adds a cleanup for the master. result is that of the removal's own attempt.
func (r *removal) postpone(c state.Cleanup, file state.Job, result verdict) {
	c.ID = r.NewID()
	c.Job = r.Name
	c.Status = state.CleanupWaiting
	c.File = state.Source{Text: file.Text, Format: file.TextFormat}
	if result != (verdict{}) {
		result.apply(&c, r.Now())
	}
	r.cleanups = append(r.cleanups, c)
}
