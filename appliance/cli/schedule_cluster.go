package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/schedules"
	"seikan/db/state"
	"seikan/engine/foundation/platform"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/schedule"
)

func listSchedules(ctx context.Context, p *scope, t *terminal, output string) error {
	var views []schedules.View
	var err error
	if p.cluster() {
		err = ask(ctx, t, *p.clusterTarget, api.MethodScheduleList, api.Empty{}, &views)
	} else {
		scrubSchedules(ctx, t)
		err = withSchedules(ctx, t, func(jobs *state.Jobs) (err error) {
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
func (r scheduleRequest) createOnCluster(ctx context.Context, t *terminal, p clusterTarget, output string) error {
	if r.environment != "" {
		return coded{exitUsage, errors.New("--env-file is for timers: on a cluster, the job keeps the values that the environment has now")}
	}
	if r.zone == "" {
		r.zone = platform.ZoneName()
		if r.zone == "" {
			return coded{exitUsage, errors.New("the time zone of this machine has no name: add --timezone, such as --timezone Europe/Berlin")}
		}
	}
	times, err := schedule.Parse(r.times, r.zone)
	if err != nil {
		return coded{exitUsage, err}
	}
	file, err := loadToSave(ctx, t, p, r.file, r.variables, times.Next(time.Now()))
	if err != nil {
		return err
	}
	request := runRequest{file: r.file, name: r.name, cluster: true}.request()
	request.Text = string(conf.JSON(file.Plain()))
	request.Format = "json"
	request.Filled = true
	request.Source = string(file.Text)
	request.SourceFormat = job.FormatOf(file.Name)
	if err := checkNodeKnows(ctx, t, p, savedjob.Request{Resolved: request.Text}); err != nil {
		return err
	}
	var v schedules.View
	if err := ask(ctx, t, p, api.MethodScheduleSave,
		api.ScheduleRequest{Job: &request, Times: r.times, Zone: r.zone, Alert: r.alert, AfterFailure: *r.afterFailure}, &v); err != nil {
		return err
	}
	return printScheduled(t, v, output)
}

func printScheduled(t *terminal, v schedules.View, output string) error {
	if v.Times == "" && !v.Paused {
		return printResult(t, output, fmt.Sprintf("job %s is resumed", v.Job))
	}
	if v.Next == nil {
		return printResult(t, output, fmt.Sprintf("job %s is paused", v.Job))
	}
	return printResult(t, output, fmt.Sprintf("job %s is scheduled; next start: %s", v.Job, startIn(v.Timezone, *v.Next)))
}

// startIn is startText in a time zone, whose name is lost on the way from a node.
func startIn(zone string, at time.Time) string {
	if location, err := time.LoadLocation(zone); err == nil && zone != "" {
		at = at.In(location)
	}
	return startText(at)
}

func pauseOnCluster(ctx context.Context, t *terminal, p clusterTarget, name string, pause bool, output string) error {
	var v schedules.View
	if err := ask(ctx, t, p, api.MethodSchedulePause, api.ScheduleRequest{Name: name, Pause: pause}, &v); err != nil {
		return notOnCluster(err, name)
	}
	return printScheduled(t, v, output)
}

func removeOnCluster(ctx context.Context, t *terminal, p clusterTarget, name, output string) error {
	var removal savedjob.Removal
	if err := ask(ctx, t, p, api.MethodScheduleRemove, api.ScheduleRequest{Name: name}, &removal); err != nil {
		return notOnCluster(err, name)
	}
	printSlots(t, removal)
	return printResult(t, output, fmt.Sprintf("job %s is no longer scheduled", name))
}

func notOnCluster(err error, name string) error {
	if errors.Is(err, state.ErrNotFound) {
		return coded{exitNotFound, fmt.Errorf("job %s is not scheduled; seikan schedule list -m cluster shows the scheduled jobs", name)}
	}
	return err
}
