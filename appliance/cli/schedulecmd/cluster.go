package schedulecmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/schedules"
	"seikan/db/state"
	"seikan/engine/foundation/platform"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
)

func listSchedules(ctx context.Context, p *connect.Scope, t *terminal.Terminal, output string) error {
	var views []schedules.View
	var err error
	if p.Cluster() {
		err = connect.Ask(ctx, t, *p.Target, api.MethodScheduleList, api.Empty{}, &views)
	} else {
		scrubSchedules(ctx, t)
		err = WithSchedules(ctx, t, func(jobs *state.Jobs) (err error) {
			views, err = schedules.List(ctx, jobs)
			return err
		})
	}
	if err != nil {
		return err
	}
	return printSchedules(t, views, output)
}

// createOnCluster has a cluster start a job at certain times. Variables, includes and secrets are those of now, apart from the date.
func (r scheduleRequest) createOnCluster(ctx context.Context, t *terminal.Terminal, p connect.Target, output string) error {
	if r.environment != "" {
		return exit.Error{Code: exit.Usage, Err: errors.New("--env-file is for timers: on a cluster, the job keeps the values that the environment has now")}
	}
	if r.zone == "" {
		r.zone = platform.ZoneName()
		if r.zone == "" {
			return exit.Error{Code: exit.Usage, Err: errors.New("the time zone of this machine has no name: add --timezone, such as --timezone Europe/Berlin")}
		}
	}
	times, err := schedule.Parse(r.times, r.zone)
	if err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	file, err := LoadToSave(ctx, t, p, r.file, r.variables, times.Next(time.Now()))
	if err != nil {
		return err
	}
	request := runcmd.Request{File: r.file, Name: r.name, Cluster: true}.ToSubmit()
	request.Text = string(conf.JSON(file.Plain()))
	request.Format = "json"
	request.Filled = true
	request.Source = string(file.Text)
	request.SourceFormat = job.FormatOf(file.Name)
	if err := connect.CheckNodeKnows(ctx, t, p, savedjob.Request{Resolved: request.Text}); err != nil {
		return err
	}
	var v schedules.View
	if err := connect.Ask(ctx, t, p, api.MethodScheduleSave,
		api.ScheduleRequest{Job: &request, Times: r.times, Zone: r.zone, Alert: r.alert, AfterFailure: *r.afterFailure}, &v); err != nil {
		return err
	}
	return printScheduled(t, v, output)
}

func printScheduled(t *terminal.Terminal, v schedules.View, output string) error {
	if v.Times == "" && !v.Paused {
		return terminal.PrintResult(t, output, fmt.Sprintf("job %s is resumed", v.Job))
	}
	if v.Next == nil {
		return terminal.PrintResult(t, output, fmt.Sprintf("job %s is paused", v.Job))
	}
	return terminal.PrintResult(t, output, fmt.Sprintf("job %s is scheduled; next start: %s", v.Job, startIn(v.Timezone, *v.Next)))
}

// startIn is startText in a time zone, whose name is lost on the way from a node.
func startIn(zone string, at time.Time) string {
	if location, err := time.LoadLocation(zone); err == nil && zone != "" {
		at = at.In(location)
	}
	return startText(at)
}

func pauseOnCluster(ctx context.Context, t *terminal.Terminal, p connect.Target, name string, pause bool, output string) error {
	var v schedules.View
	if err := connect.Ask(ctx, t, p, api.MethodSchedulePause, api.ScheduleRequest{Name: name, Pause: pause}, &v); err != nil {
		return notOnCluster(err, name)
	}
	return printScheduled(t, v, output)
}

func removeOnCluster(ctx context.Context, t *terminal.Terminal, p connect.Target, name, output string) error {
	var removal savedjob.Removal
	if err := connect.Ask(ctx, t, p, api.MethodScheduleRemove, api.ScheduleRequest{Name: name}, &removal); err != nil {
		return notOnCluster(err, name)
	}
	jobview.PrintSlots(t, removal)
	return terminal.PrintResult(t, output, fmt.Sprintf("job %s is no longer scheduled", name))
}

func notOnCluster(err error, name string) error {
	if errors.Is(err, state.ErrNotFound) {
		return exit.Error{Code: exit.NotFound, Err: fmt.Errorf("job %s is not scheduled; seikan schedule list -m cluster shows the scheduled jobs", name)}
	}
	return err
}

// AfterFailureFlag adds --after-failure. The value stays "" without the flag.
func AfterFailureFlag(c *cobra.Command) *string {
	setting := &cmdline.Choice{Choices: []string{state.ResumeAfterFailure, state.RestartAfterFailure}}
	c.Flags().Var(setting, "after-failure", "what the next start does after a failed run, `HOW`: resume it (default without a cluster) or restart (default on a cluster)")
	return &setting.Value
}

// LoadToSave checks a job file with the date of a start, and returns it with references to that date. Its error has been printed.
func LoadToSave(ctx context.Context, t *terminal.Terminal, p connect.Target, path string, variables []string, start time.Time) (*job.File, error) {
	file, err := runcmd.LoadFile(t, path, append(startVariables(start, state.Period{}), variables...), false)
	if err == nil {
		err = connect.CheckForCluster(ctx, t, p, file)
	}
	if err == nil {
		given, _ := job.ParseVariables(variables) // they are valid
		opts := job.Local(savedjob.WithStart(given, time.Time{}))
		opts.Specs = submit.Specs
		opts.KeepParameters = true
		file, err = job.Load(path, opts)
	}
	if err != nil {
		t.Show(err, submit.Excerpts(file))
		return nil, exit.Error{Code: exit.Config}
	}
	return file, nil
}
