package savedjob

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/job"
	"seikan/engine/runtime/fault"
)

const (
	firstRetry = 2 * time.Second
	lastRetry  = 5 * time.Minute
	// systemWithin limits one request to the system of a cleanup.
	systemWithin = 45 * time.Second
)

// verdict is the result of an attempt at a cleanup. The zero verdict leaves the cleanup as it is.
type verdict struct {
	ended  string        // the audited action with which the cleanup ends
	stops  bool          // the cleanup is left to the user
	reason string        // why it is not done
	parts  advice.Packed // of reason
}

var done = verdict{ended: state.CleanupDone}

func canceled(format string, args ...any) verdict {
	return verdict{ended: state.CleanupCanceled, reason: fmt.Sprintf(format, args...)}
}

func stopped(format string, args ...any) verdict {
	reason := advice.New(format, args...)
	return verdict{stops: true, reason: reason.Error(), parts: advice.Pack(reason)}
}

// failed returns the verdict of an attempt that is repeated, or the zero verdict without an error.
func failed(err error) verdict {
	if err == nil {
		return verdict{}
	}
	return verdict{reason: secret.Conceal(err.Error()), parts: advice.Pack(err)}
}

// postponed returns the zero verdict. An error of the state store is not an issue of a cleanup whose time may not have come.
func (v *Service) postponed(err error) verdict {
	if err != nil {
		v.Log.Debug("it is unknown whether a cleanup is due", "error", err)
	}
	return verdict{}
}

// apply records in a cleanup that an attempt has failed.
func (v verdict) apply(c *state.Cleanup, now time.Time) {
	c.Problem = v.reason
	c.ProblemParts = v.parts
	c.Status = state.CleanupRetrying
	c.NextMS = now.Add(min(firstRetry<<min(c.Attempts, 16), lastRetry)).UnixMilli()
	c.Attempts++
	if v.stops {
		c.Status = state.CleanupStopped
		c.NextMS = 0
	}
}

// CleanUp makes an attempt at each cleanup that is due. The master calls it regularly.
func (v *Service) CleanUp(ctx context.Context) error {
	all, err := v.Jobs.Cleanups(db.Stale(ctx))
	known := &usage{Service: v}
	for _, c := range all {
		if c.Status == state.CleanupStopped || c.NextMS > v.Now().UnixMilli() {
			continue
		}
		var result verdict
		if panicked := fault.CatchPanic(v.Log, func() error {
			result = v.attempt(ctx, &c, known)
			return nil
		}); panicked != nil {
			result = failed(panicked)
		}
		err = errors.Join(err, v.record(ctx, c, result))
	}
	return err
}

func (v *Service) attempt(ctx context.Context, c *state.Cleanup, known *usage) verdict {
	job, err := v.Jobs.OwnedJob(ctx, c.Job)
	if err != nil {
		return failed(err)
	}
	ctx = state.WithCaller(ctx, state.MemberOf(job.Group)) // an old file may name a connection that now belongs to another group
	switch c.Kind {
	case state.CleanupColumn, state.CleanupTable:
		return v.attemptDeletion(ctx, c, known)
	case state.CleanupSlot:
		return v.attemptSlot(ctx, *c)
	case state.CleanupWorkTable:
		return v.attemptRun(ctx, *c)
	}
	return verdict{} // of a later release
}

// record stores the result of an attempt.
func (v *Service) record(ctx context.Context, c state.Cleanup, result verdict) error {
	log := v.Log.With("name", c.Job, "data", c.Name)
	switch {
	case result == verdict{} || ctx.Err() != nil:
		return nil
	case result == done:
		log.Info("cleanup done")
		return v.Jobs.EndCleanup(ctx, c, result.ended)
	case result.ended != "":
		log.Warn("cleanup canceled", "reason", result.reason)
		c.Name += ": " + result.reason
		return v.Jobs.EndCleanup(ctx, c, result.ended)
	case result.reason != c.Problem:
		log.Warn("cleanup not done", "reason", result.reason)
	}
	result.apply(&c, v.Now())
	if err := v.Jobs.UpdateCleanup(ctx, &c); !errors.Is(err, state.ErrConflict) {
		return err
	}
	return nil
}

// Dismiss ends a cleanup without carrying it out, or returns state.ErrNotFound.
func (v *Service) Dismiss(ctx context.Context, id string) (state.Cleanup, error) {
	all, err := v.Jobs.Cleanups(ctx)
	if err != nil {
		return state.Cleanup{}, err
	}
	i := slices.IndexFunc(all, func(c state.Cleanup) bool { return c.ID == id })
	if i < 0 {
		return state.Cleanup{}, fmt.Errorf("cleanup %.70q: %w", id, state.ErrNotFound)
	}
	if err := v.Jobs.CheckJob(ctx, all[i].Job); err != nil {
		return state.Cleanup{}, err
	}
	return all[i], v.Jobs.EndCleanup(ctx, all[i], state.CleanupDismissed)
}

// fileOf returns the job file of a stored cleanup, with its secrets.
func (v *Service) fileOf(ctx context.Context, c state.Cleanup) (*job.File, error) {
	file, err := v.Jobs.CleanupFile(ctx, c)
	if err != nil {
		return nil, err
	}
	return v.Open(state.Job{ID: c.Job, Text: file.Text, TextFormat: file.Format})
}

// CleanupName returns the name of a cleanup with its parts.
func CleanupName(c state.Cleanup) *advice.Message {
	var slot slotCleanup
	var run runCleanup
	switch {
	case c.Kind == state.CleanupSlot && json.Unmarshal([]byte(c.Detail), &slot) == nil:
		return slotName(slot.Slot, slot.Server).Excerpt(c.Name)
	case c.Kind == state.CleanupWorkTable && json.Unmarshal([]byte(c.Detail), &run) == nil:
		return workTablesName(run.JobID).Excerpt(c.Name)
	}
	return advice.Text(c.Name)
}
