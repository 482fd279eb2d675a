// Package schedules shows scheduled jobs and reports how they end, for the jobs of this machine and those of a cluster.
package schedules

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/schedule"
)

// View is a scheduled job for users.
type View struct {
	Job      string     `json:"job"`
	Times    string     `json:"times"`
	Timezone string     `json:"timezone,omitempty"`
	Paused   bool       `json:"paused"`
	Next     *time.Time `json:"next_start,omitempty"`
	Last     *time.Time `json:"last_start,omitempty"`
	LastID   string     `json:"last_job_id,omitempty"`
	Status   string     `json:"last_status,omitempty"`
	Error    string     `json:"last_error,omitempty"`
	Skipped  int64      `json:"skipped_starts"` // since the last one
}

// List returns all scheduled jobs by name.
func List(ctx context.Context, jobs *state.Jobs) ([]View, error) {
	all, err := jobs.SavedJobHeads(ctx)
	all = slices.DeleteFunc(all, func(s state.SavedJob) bool { return s.Times == "" })
	out := make([]View, len(all))
	for i, s := range all {
		if out[i], err = Show(ctx, jobs, s); err != nil {
			return nil, err
		}
	}
	return out, err
}

// Show returns a scheduled job with its next start and the outcome of the last one.
func Show(ctx context.Context, jobs *state.Jobs, s state.SavedJob) (View, error) {
	v := View{Job: secret.Mask(s.Name), Times: s.Times, Timezone: s.Zone, Paused: s.Paused, LastID: s.JobID, Skipped: s.Skipped}
	if s.Times == "" {
		return v, nil
	}
	times, err := schedule.Parse(s.Times, s.Zone)
	if err != nil {
		return v, fmt.Errorf("schedule of %s: %w", s.Name, err)
	}
	if !s.Paused {
		next := times.Next(time.Now())
		v.Next = &next
	}
	if !s.Started.IsZero() {
		last := s.Started.In(times.Zone())
		v.Last = &last
	}
	status, problem, err := Outcome(ctx, jobs, s)
	v.Status, v.Error = string(status), secret.Mask(problem)
	return v, err
}

// Outcome returns how the newest start of a schedule has ended, "" if it is not known.
func Outcome(ctx context.Context, jobs *state.Jobs, s state.SavedJob) (status state.Status, problem string, err error) {
	if s.JobID == "" {
		return "", "", nil
	}
	j, err := jobs.Job(ctx, s.JobID)
	switch {
	case err == nil:
		return j.Status, j.Error, nil
	case !errors.Is(err, state.ErrNotFound):
		return "", "", err
	case s.Problem != "":
		return state.Failed, s.Problem, nil
	}
	return "", "", nil // its history has been deleted
}

// Pause changes whether a job starts at its times. Those that pass meanwhile are skipped.
func Pause(ctx context.Context, jobs *state.Jobs, name string, pause bool) (state.SavedJob, error) {
	return jobs.ChangeSavedJob(ctx, name, func(s *state.SavedJob) error {
		if s.Paused && !pause {
			s.Done = time.UnixMilli(time.Now().UnixMilli()).UTC()
		}
		s.Paused = pause
		return nil
	})
}

// Report sends an alert if the newest run of a schedule has ended and that is a change: the first failure, or the first success after
// one. where is the machine or the cluster; open decrypts the target of the alert.
func Report(ctx context.Context, jobs *state.Jobs, name, where string, open func(string) (string, error)) error {
	s, err := jobs.SavedJob(ctx, name)
	if err != nil || s.Alert == "" {
		return err
	}
	status, _, err := Outcome(ctx, jobs, s)
	if err != nil || !status.Ended() {
		return err
	}
	failed := status != state.Finished && status != state.SavepointDone
	if failed == s.Alerted {
		return nil
	}
	to, err := open(s.Alert)
	if err != nil {
		return err
	}
	cause := ""
	if status == state.Failed {
		if cause, err = causeOf(ctx, jobs, s); err != nil {
			return err
		}
	}
	if err := alert.SendHook(ctx, to, messageOf(s, status, cause, where)); err != nil {
		return err
	}
	_, err = jobs.ChangeSavedJob(ctx, name, func(s *state.SavedJob) error {
		s.Alerted = failed
		return nil
	})
	return err
}

// causeOf says why the newest start of a schedule has failed, without the text of its error, which may quote a row.
func causeOf(ctx context.Context, jobs *state.Jobs, s state.SavedJob) (string, error) {
	j, err := jobs.Job(ctx, s.JobID)
	if errors.Is(err, state.ErrNotFound) {
		return "the job did not start", nil
	}
	if err != nil {
		return "", err
	}
	return alert.CauseOf(ctx, jobs, j.ID, j.RunNo, j.Error)
}

func messageOf(s state.SavedJob, status state.Status, problem, where string) alert.HookMessage {
	s.Name, problem = secret.Mask(s.Name), secret.Mask(problem)
	m := alert.HookMessage{Job: s.Name, ID: s.JobID, Status: string(status), Error: problem, Start: s.Started}
	switch status {
	case state.Finished, state.SavepointDone:
		m.Text = fmt.Sprintf("Seikan job %s on %s works again.", s.Name, where)
	case state.Canceled:
		m.Text = fmt.Sprintf("Seikan job %s on %s was canceled.", s.Name, where)
	default:
		m.Text = fmt.Sprintf("Seikan job %s on %s failed: %s. `seikan schedule list -o json` has the full error.", s.Name, where, problem)
	}
	return m
}
