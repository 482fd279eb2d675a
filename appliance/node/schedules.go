package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/schedules"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin/incremental"
)

func (s *Server) pauseSchedule(ctx context.Context, q api.ScheduleRequest) (v schedules.View, err error) {
	name, err := schedules.StoredName(ctx, s.jobs, q.Name)
	if err != nil {
		return v, err
	}
	action := savedjob.Action{Name: name, Action: savedjob.Resume}
	if q.Pause {
		action.Action = savedjob.Pause
	}
	if _, err := s.services.Saved.Act(ctx, action); err != nil {
		return v, err
	}
	row, err := s.jobs.SavedJob(ctx, name)
	if err != nil {
		return v, err
	}
	return schedules.Show(ctx, s.jobs, row)
}

func (s *Server) removeSchedule(ctx context.Context, q api.ScheduleRequest) (savedjob.Removal, error) {
	name, err := schedules.StoredName(ctx, s.jobs, q.Name)
	if err != nil {
		return savedjob.Removal{}, err
	}
	return s.services.Saved.Remove(ctx, savedjob.RemoveRequest{Name: name, KeepSlot: true}) // the command only ends a schedule
}

// saveSchedule saves a job with a schedule, for seikan schedule.
func (a *jobAPI) saveSchedule(ctx context.Context, q api.ScheduleRequest) (v schedules.View, err error) {
	invalid := func(err error) error { return fmt.Errorf("%w: %w", api.ErrRequest, err) }
	_, err = schedule.Parse(q.Times, q.Zone)
	switch {
	case err != nil:
		return v, invalid(err)
	case q.Job == nil:
		return v, invalid(errors.New("there is no job to schedule"))
	case q.Alert != "" && !alert.IsURL(q.Alert):
		return v, invalid(errors.New("the alert of a cluster's job is sent to a URL: nodes run no commands"))
	}
	if err := alert.CheckHook(q.Alert); err != nil {
		return v, invalid(err)
	}
	file, err := job.Parse("job."+q.Job.Format, []byte(q.Job.Text), job.Options{Decoded: true})
	if err != nil {
		return v, fmt.Errorf("%w: %w", submit.ErrInvalid, err)
	}
	j, err := submit.FromFile(*q.Job, file)
	if err != nil {
		return v, err
	}
	name := j.Identity().String()
	if name == "" {
		return v, invalid(errors.New("a scheduled job needs a name: env { job.name = … }"))
	}
	if name, err = schedules.StoredName(ctx, a.jobs, name); err != nil {
		return v, err
	}
	if _, err := incremental.MaskName(ctx, a.jobs, a.Blobs, j.GivenName()); err != nil {
		return v, err
	}
	hook, err := a.sealAlert(q.Alert)
	if err != nil {
		return v, err
	}
	if _, err := a.services.Saved.Save(ctx, savedjob.Request{
		Name:     name,
		Text:     q.Job.Source,
		Format:   q.Job.SourceFormat,
		Resolved: string(conf.JSON(file.Plain())),
		Path:     q.Job.Path,
		Hook:     &hook,
		Settings: savedjob.Settings{Schedule: q.Times, Timezone: q.Zone, AfterFailure: q.AfterFailure},
	}); err != nil {
		return v, err
	}
	s, err := a.jobs.SavedJob(ctx, name)
	if err != nil {
		return v, err
	}
	return schedules.Show(ctx, a.jobs, s)
}

// sealAlert encrypts the URL of an alert, which lets anybody write to a chat.
func (a *jobAPI) sealAlert(url string) (string, error) {
	if url == "" {
		return "", nil
	}
	sealer, err := a.keys.Current()
	if err != nil {
		return "", err
	}
	text, err := json.Marshal(map[string]string{"url": url})
	if err != nil {
		return "", err
	}
	node, err := conf.ParseJSON("alert", text)
	if err == nil {
		node, err = sealer.Seal(node, func(_, _ string) bool { return true })
	}
	if err != nil {
		return "", fmt.Errorf("seal the URL of the alert: %w", err)
	}
	return string(conf.JSON(node)), nil
}

func (a *jobAPI) openAlert(sealed string) (string, error) {
	sealer := a.keys.Sealer.Load()
	if sealer == nil {
		return "", a.keys.MissingError()
	}
	node, err := conf.ParseJSON("alert", []byte(sealed))
	if err == nil {
		node, err = sealer.Open(node)
	}
	if err != nil {
		return "", fmt.Errorf("read where to send the alert: %w", err)
	}
	if url := node.Get("url"); url != nil {
		return url.Value.Text, nil
	}
	return "", errors.New("the alert has no URL")
}

// reportEvery is how often the master looks whether scheduled jobs have ended.
const reportEvery = 5 * time.Second

// reportSchedules sends the alerts of scheduled jobs while this node is master. It does not wait for
// URLs that do not respond.
func (a *jobAPI) reportSchedules(ctx context.Context, jobs *state.Jobs) {
	var wg sync.WaitGroup
	defer wg.Wait()
	sending := map[string]chan error{}
	failed := map[string]time.Time{}
	for ; ctx.Err() == nil; _ = clock.Sleep(ctx, reportEvery) {
		all, err := jobs.SavedJobsWithAlert(ctx)
		if err != nil {
			continue // the next look may succeed; during an upgrade there are none
		}
		for _, s := range all {
			if done := sending[s.Name]; done != nil {
				select {
				case err := <-done:
					delete(sending, s.Name)
					if err != nil && ctx.Err() == nil {
						a.Log.Warn("the alert of a scheduled job was not sent; retrying in a minute", "name", s.Name, "error", err)
						failed[s.Name] = time.Now()
					}
				default:
				}
			}
			if sending[s.Name] != nil || time.Since(failed[s.Name]) < time.Minute {
				continue
			}
			done := make(chan error, 1)
			sending[s.Name] = done
			wg.Go(func() { done <- schedules.Report(ctx, jobs, s.Name, "cluster "+a.Config.ClusterName, a.openAlert) })
		}
	}
}
