package schedulecmd

import (
	"context"
	"encoding/json"
	"fmt"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/appliance/schedules"
	"seikan/appliance/unit"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/schedule"
)

// scrubSchedules renames the schedules that earlier releases stored under a name with a password, and replaces their timers,
// which contain the name. Commands that a timer runs must not call it. A failure is a warning: the old timer still works.
func scrubSchedules(ctx context.Context, t *terminal.Terminal) {
	err := connect.WithState(ctx, t, func(l *local.State) error {
		all, err := l.Jobs.SavedJobs(ctx)
		for _, s := range all {
			if err == nil && secret.Contains(s.Name) {
				err = scrubSchedule(ctx, t, l, s)
			}
		}
		return err
	})
	if err != nil {
		fmt.Fprintln(t.Err, "warning: cannot remove passwords from the names of schedules:", err)
	}
}

func scrubSchedule(ctx context.Context, t *terminal.Terminal, l *local.State, s state.SavedJob) error {
	if status, _, err := schedules.Outcome(ctx, l.Jobs, s); err != nil || (status != "" && !status.Ended()) {
		return err // the run records its end under the old name
	}
	var run scheduledRun
	if err := json.Unmarshal([]byte(s.Job), &run); err != nil {
		return err
	}
	run.Name = secret.Mask(run.Name)
	text, err := json.Marshal(run)
	if err != nil {
		return err
	}
	times, err := schedule.Parse(s.Times, s.Zone)
	if err != nil {
		return err
	}
	name, err := schedules.MaskedName(ctx, l.Jobs, s.Name)
	if err != nil {
		return err
	}
	timers, err := unit.OwnTimers(ctx)
	if err != nil {
		return err
	}
	timer, err := timerOf(t, name, run, times)
	if err == nil {
		err = l.MaskName(ctx, s.Name)
	}
	if err == nil { // two timers are harmless, because only one finds a start due
		err = timers.Install(ctx, timer)
	}
	if err == nil && s.Paused {
		err = timers.Stop(ctx, timer.Name)
	}
	if err == nil {
		err = timers.Remove(ctx, unitOf(s.Name))
	}
	if err == nil {
		err = l.Jobs.ReplaceSchedule(ctx, s, name, string(text))
	}
	if err != nil {
		return err
	}
	return l.Erase(ctx)
}
