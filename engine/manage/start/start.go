// Package start starts saved jobs and job files so that the caller can repeat the request, and tells how a run has ended. The command
// line and the API both use it.
//
// Start reading at [Service.Start]. A key must never start a second run of its job.
package start

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"seikan/db/state"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// Service starts jobs on a cluster.
type Service struct {
	Jobs  *jobs.Service
	Saved *savedjob.Service
}

// Request names a saved job, or has a file.
type Request struct {
	Job  string
	File *submit.Job
	Key  string // "" starts a new run in any case
	// Variables are the parameters of a saved job, or the result of VariablesOf.
	Variables map[string]string
}

// How says what a start has done.
type How string

// The results of a start.
const (
	Started   How = "started"
	Attached  How = "attached"  // to the run of the key, which is active, has succeeded, or was canceled
	Continued How = "continued" // the run of the key, which had failed or stopped at a savepoint
	// Deferred means that the job has resumed an interrupted run that the key did not start. The caller repeats the start after that run.
	Deferred How = "deferred"
)

// Result is the run that a start has led to.
type Result struct {
	JobID   string  `json:"job_id"`
	Start   How     `json:"start"`
	Outcome Outcome `json:"outcome"`
}

// Outcome is the status of a run for a caller that waits.
type Outcome string

// The outcomes.
const (
	Active    Outcome = "active"
	Succeeded Outcome = "succeeded"
	Failed    Outcome = "failed"
	Stopped   Outcome = "stopped" // before the end, by a cancel or a savepoint
)

// OutcomeOf returns the outcome that a status stands for.
func OutcomeOf(s state.Status) Outcome {
	switch {
	case !s.Ended():
		return Active
	case s == state.Finished:
		return Succeeded
	case s == state.Canceled, s == state.SavepointDone:
		return Stopped
	}
	return Failed
}

// decide returns what a start does with a key that was used before. A canceled run has no checkpoint, so it would repeat its rows.
func decide(key state.StartKey, earlier state.KeyedStart) (How, error) {
	switch {
	case earlier.Variables != key.Variables:
		return "", submit.Conflict("the key %q has started job %s with other variables, or by another file or saved job; repeat that start, or use another key",
			key.Key, earlier.JobID)
	case earlier.Status == "":
		return "", submit.Conflict("job %s of the key %q has expired unfinished; check its targets, and use another key", earlier.JobID, key.Key)
	case earlier.Status == state.Failed, earlier.Status == state.SavepointDone:
		return Continued, nil
	}
	return Attached, nil
}

var validKey = lazyregexp.New(`^\PC{1,250}$`)

func (r Request) key() (state.StartKey, error) {
	key := state.StartKey{Job: r.Job, Key: cmp.Or(r.Key, state.RandomID())}
	if r.File != nil {
		key.Job = r.File.Identity().Name
	}
	if key.Job == "" {
		return key, submit.Invalid("the job needs a name, by which a repeated start finds it; set job.name in env")
	}
	if !validKey.MatchString(key.Key) {
		return key, submit.Invalid("invalid key: expected up to 250 printable characters")
	}
	key.Variables = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %t %q", key.Key, r.File != nil, r.Variables)))
	return key, nil
}

// raceAttempts is how often a start is decided if other requests change the job meanwhile.
const raceAttempts = 3

// Start starts a job unless its key has done so. The error is a state.ErrRunning if the job has an active run without this key.
func (s Service) Start(ctx context.Context, r Request) (out Result, err error) {
	key, err := r.key()
	if err != nil {
		return out, err
	}
	if err := s.Jobs.State.CheckJob(ctx, key.Job); err != nil {
		return out, err
	}
	if err := s.Saved.Admit(ctx, []option.Addition{{Key: "key", Owner: "a start", Since: "0.5.0"}}); err != nil {
		return out, err
	}
	for range raceAttempts {
		out, err = s.try(ctx, r, key)
		if !errors.Is(err, state.ErrConflict) && !errors.Is(err, state.ErrRunning) {
			break
		}
	}
	return out, err
}

func (s Service) try(ctx context.Context, r Request, key state.StartKey) (Result, error) {
	how := Started
	earlier, err := s.Jobs.State.StartOf(ctx, key)
	switch {
	case errors.Is(err, state.ErrNotFound):
	case err != nil:
		return Result{}, err
	default:
		if how, err = decide(key, earlier); err != nil {
			return Result{}, err
		}
	}
	if how == Attached {
		return Result{earlier.JobID, how, OutcomeOf(earlier.Status)}, nil
	}
	id, err := s.run(ctx, r, key, earlier.JobID)
	if err != nil {
		return Result{}, err
	}
	now, err := s.Jobs.State.StartOf(ctx, key)
	if errors.Is(err, state.ErrNotFound) {
		return Result{id, Deferred, Active}, nil
	}
	return Result{now.JobID, how, OutcomeOf(now.Status)}, err
}

// run starts a new run, or continues the one with the ID stopped.
func (s Service) run(ctx context.Context, r Request, key state.StartKey, stopped string) (jobID string, _ error) {
	if r.File == nil {
		return s.Saved.StartKeyed(ctx, key, r.Variables, stopped)
	}
	if stopped != "" {
		if err := s.Saved.CheckSameTargets(ctx, stopped, r.File.File); err != nil {
			return "", err
		}
	}
	file := *r.File
	file.Key = key
	file.ID = stopped
	file.Restore = stopped != ""
	file.From = 0
	file.Op = ""
	row, err := s.Jobs.Submit(ctx, &file)
	return row.ID, err
}
