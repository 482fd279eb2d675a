package schedulecmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/schedules"
	"seikan/db/state"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/manage/schedule"
	"seikan/engine/runtime/master"
)

// errNotDue: nothing has to be started.
var errNotDue = errors.New("no start is due")

// Start runs a scheduled job to its end. Timers may elapse between two starts, so they ask with due.
func Start(ctx context.Context, t *terminal.Terminal, name string, due bool) error {
	if err := settleScheduled(ctx, t, name); err != nil { // the process of the last run may have been killed
		return err
	}
	var before, s state.SavedJob
	var times schedule.Times
	err := WithSchedules(ctx, t, func(jobs *state.Jobs) (err error) {
		before, s, err = beginStart(ctx, t, jobs, name, due)
		return err
	})
	switch {
	case errors.Is(err, errNotDue):
		return nil
	case err != nil:
		return err
	}
	if times, err = schedule.Parse(s.Times, s.Zone); err != nil {
		return err
	}
	var run scheduledRun
	if err := json.Unmarshal([]byte(s.Job), &run); err != nil {
		return fmt.Errorf("read the schedule of %s: %w", name, err)
	}
	said := &stderrTail{}
	code, err := run.run(state.WithPlannedStart(ctx, s), t, s, times, said)
	if err != nil {
		fmt.Fprintln(io.MultiWriter(t.Err, said), "error:", err)
		code = exit.Failed
	}
	ctx = context.WithoutCancel(ctx) // a canceled run is recorded, too
	if code == exit.Running && due { // somebody has started the job by hand
		return WithSchedules(ctx, t, func(jobs *state.Jobs) error {
			_, err := jobs.ChangeSavedJob(ctx, name, func(s *state.SavedJob) error {
				s.Step.SkipOne(state.SkipStillRunning, s.Started)
				s.Started = before.Started
				s.JobID = before.JobID
				s.Problem = before.Problem
				s.Skipped = before.Skipped + 1
				return nil
			})
			return err
		})
	}
	err = WithSchedules(ctx, t, func(jobs *state.Jobs) error { return endStart(ctx, t, jobs, s, times, said.String()) })
	if err = errors.Join(err, settleScheduled(ctx, t, name)); err == nil && code != exit.OK {
		err = exit.Error{Code: code}
	}
	return err
}

// beginStart records that a start happens, before it does: whatever comes in between, it does not happen twice.
func beginStart(ctx context.Context, t *terminal.Terminal, jobs *state.Jobs, name string, due bool) (before, s state.SavedJob, err error) {
	now := time.Now().Truncate(time.Second).UTC()
	id := state.NewJobIDs(time.Now, uint16(os.Getpid())).Next()
	skipped := ""
	s, err = jobs.ChangeSavedJob(ctx, name, func(s *state.SavedJob) error {
		before, skipped = *s, ""
		status, _, err := schedules.Outcome(ctx, jobs, *s)
		if err != nil {
			return err
		}
		if !due {
			s.Request = state.RequestRun
		}
		running := status != "" && !status.Ended()
		action, next, err := schedule.Decide(*s, schedule.Facts{Now: now, Running: running}) // the run itself looks for a failed one to resume
		if running {
			skipped = fmt.Sprintf("the run that started at %s, job %s, has not ended", startIn(s.Zone, s.Started.Local()), s.JobID)
		}
		*s = next
		switch {
		case err != nil:
			return err
		case running && !due:
			return errors.New(skipped)
		case action == schedule.Wait:
			return errNotDue
		case action == schedule.Start:
			s.JobID = id
			s.Problem = "the process ended before the job began"
			if !due {
				s.Started = now
			}
		}
		return nil
	})
	if err == nil && skipped != "" {
		fmt.Fprintf(t.Err, "warning: the start is skipped: %s\n", skipped)
		return before, s, errNotDue
	}
	return before, s, err
}

// run runs the job in its directory and environment, as if it were started there by hand.
func (r scheduledRun) run(ctx context.Context, t *terminal.Terminal, s state.SavedJob, times schedule.Times, said io.Writer) (code int, err error) {
	if err := os.Chdir(r.Dir); err != nil {
		return 0, fmt.Errorf("enter the directory of the job: %w", err)
	}
	if err := runcmd.LoadEnvironment(r.Environment); err != nil {
		return 0, err
	}
	start := s.Started.In(times.Zone())
	if late := time.Since(start); late > time.Minute {
		fmt.Fprintf(t.Err, "the start of %s happens now, %s late\n", startText(start), late.Round(time.Second))
	}
	screen := t.Err.Raw
	t.Err.Raw = io.MultiWriter(screen, said)
	defer func() { t.Err.Raw = screen }()
	for {
		id := ""
		begun := func(run *master.LocalRun) {
			id = run.JobID()
			if id == s.JobID {
				return
			}
			if err := WithSchedules(ctx, t, func(jobs *state.Jobs) error { return setJob(ctx, jobs, s, id) }); err != nil {
				fmt.Fprintf(t.Err, "warning: the schedule does not show the resumed job: %v\n", err)
			}
		}
		request := runcmd.Request{File: r.File, Name: r.Name, ID: s.JobID, Scheduled: true, Restore: runcmd.RestoreLast}
		request.Variables = append(startVariables(start, schedule.PeriodOf(s)), r.Variables...)
		code = runcmd.Run(ctx, t, request, &runcmd.FileRun{Restart: !schedule.Resumes(s, true), Begun: begun})
		if code != exit.OK || id == s.JobID {
			return code, nil
		}
		if err := WithSchedules(ctx, t, func(jobs *state.Jobs) error { return setJob(ctx, jobs, s, s.JobID) }); err != nil { // the failed run is made up for: now comes this one
			return 0, err
		}
	}
}

// setJob records which job the newest start runs: first the one that it resumes, then its own.
func setJob(ctx context.Context, jobs *state.Jobs, start state.SavedJob, id string) error {
	_, err := jobs.ChangeSavedJob(ctx, start.Name, func(s *state.SavedJob) error {
		if s.Started.Equal(start.Started) {
			s.JobID = id
		}
		return nil
	})
	return err
}

// endStart records the end of a run and the starts that were skipped during it.
func endStart(ctx context.Context, t *terminal.Terminal, jobs *state.Jobs, s state.SavedJob, times schedule.Times, said string) error {
	recorded, err := jobs.SavedJob(ctx, s.Name)
	if err == nil {
		_, err = jobs.Job(ctx, recorded.JobID)
	}
	if err != nil && !errors.Is(err, state.ErrNotFound) {
		return err
	}
	problem := ""
	if err != nil {
		problem = cmp.Or(said, "the job did not start")
	}
	now := time.Now()
	skipped := times.Count(s.Started, now, 10_000)
	if skipped > 0 {
		fmt.Fprintf(t.Err, "warning: %s skipped because the job was still running\n", terminal.Counted(skipped, "start"))
	}
	_, err = jobs.ChangeSavedJob(ctx, s.Name, func(n *state.SavedJob) error {
		if !n.Started.Equal(s.Started) {
			return nil // another start has begun
		}
		n.Problem, n.Skipped = problem, n.Skipped+int64(skipped)
		if !n.Paused {
			schedule.SkipUntil(n, times, now, state.SkipStillRunning)
		}
		if last := times.Last(now).UTC(); last.After(n.Done) {
			n.Done = last
		}
		return nil
	})
	if errors.Is(err, state.ErrNotFound) {
		return nil // it was removed meanwhile
	}
	return err
}

// settleScheduled reports how the newest run has ended, if nobody has.
func settleScheduled(ctx context.Context, t *terminal.Terminal, name string) error {
	ctx = context.WithoutCancel(ctx)
	host, err := os.Hostname()
	if err != nil {
		host = "this machine"
	}
	return WithSchedules(ctx, t, func(jobs *state.Jobs) error {
		if err := schedules.Report(ctx, jobs, name, host, func(to string) (string, error) { return to, nil }); err != nil {
			fmt.Fprintf(t.Err, "error: %v; the next start tries again\n", err)
		}
		return nil
	})
}

// journalPriority begins each line that is written to the journal.
var journalPriority = lazyregexp.New(`(?m)^<[0-7]>`)

// stderrTail keeps the end of what a run prints as errors.
type stderrTail struct {
	mu   sync.Mutex
	text string
}

func (l *stderrTail) Write(p []byte) (int, error) {
	const longest = 4000
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text += string(p)
	l.text = l.text[max(0, len(l.text)-longest):]
	return len(p), nil
}

func (l *stderrTail) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.TrimSpace(journalPriority.ReplaceAllString(strings.ToValidUTF8(l.text, ""), ""))
}
