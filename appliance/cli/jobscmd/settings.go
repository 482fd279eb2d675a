package jobscmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
)

// parameterUsage describes -i of job run and job backfill.
const parameterUsage = "give a parameter of the job another value: `key=value` (repeatable)"

// triggerFlags adds the flags of job save that say when and for how long a job runs.
func triggerFlags(c *cobra.Command, s *savedjob.Settings) {
	f := c.Flags()
	f.StringVar(&s.After, "after", "", "start after each finished run of this saved `JOB`")
	f.StringVar(&s.AfterRejected, "after-rejected", "", "`WHAT` to do if that run has rejected rows: start (default) or skip")
	f.StringVar(&s.Overlap, "overlap", "", "`HOW` to treat a start during a run: skip (default of a schedule) or queue")
	f.StringVar(&s.Missed, "missed", "", "`WHICH` starts to make up for after an outage: once (default), skip, all, or catch_up, the default of a new job that uses its period")
	f.StringVar(&s.TimeLimit, "time-limit", "", "fail a run that takes longer than this `DURATION`, such as 1h30m, or off")
	cmdline.GroupFlag(c, &s.Group, "reserve the job for the members of this `GROUP`; \"\" for nobody (default: that of its connections)")
	f.Func("label", "replace the labels of the job by these `LABELS`, separated by commas; \"\" removes all", func(list string) error {
		labels := append([]string{}, s.LabelList()...)
		labels = append(labels, strings.FieldsFunc(list, func(r rune) bool { return r == ',' })...)
		s.Labels = &labels
		return nil
	})
}

// parseParameters reads the arguments of -i. Unlike for a job file, an argument that would be ignored is an error.
func parseParameters(args []string) (map[string]string, error) {
	given, problems := job.ParseVariables(args)
	if len(problems) > 0 {
		return nil, exit.Error{Code: exit.Usage, Err: errors.New("-i expects key=value, once for each parameter")}
	}
	return given, nil
}

// orderRequests labels the jobs that apply saves, checks their order, and sorts them so that each save is valid by itself.
func orderRequests(ctx context.Context, client *api.Client, requests []savedjob.Request, scope applyScope) ([]savedjob.Request, error) {
	if slices.ContainsFunc(requests, connect.NeedsTriggers) {
		if err := connect.NewerNode(api.MethodSavedTriggers.Call(ctx, client, api.Empty{}, nil)); err != nil {
			return nil, err
		}
	}
	var saved []savedjob.Job
	if err := api.MethodSavedList.Call(ctx, client, api.Empty{}, &saved); err != nil {
		return nil, err
	}
	requested := map[string]bool{}
	byName := map[string]savedjob.Job{}
	for _, j := range saved {
		byName[j.Name] = j
	}
	for i, r := range requests {
		requested[r.Name] = true
		adopted, err := scope.adopt(r.Settings, byName[r.Name])
		if err != nil {
			return nil, err
		}
		requests[i].Settings = adopted
	}
	for _, r := range requests {
		if scope.removes(byName[r.After]) && r.After != "" && !requested[r.After] {
			return nil, exit.Error{Code: exit.Config, Err: fmt.Errorf("job %s cannot run after %s, which has no file and is pruned", r.Name, r.After)}
		}
	}
	for _, j := range saved {
		losesTrigger := j.After != "" && !requested[j.After] && scope.removes(byName[j.After])
		if losesTrigger && !requested[j.Name] && !scope.removes(j) {
			return nil, exit.Error{Code: exit.Config,
				Err: fmt.Errorf("job %s lacks the label and runs after %s, which is pruned; give it another trigger first", j.Name, j.After)}
		}
	}
	ordered, err := savedjob.InOrder(requests, saved)
	for i := range ordered {
		ordered[i].OrderChecked = true
	}
	return ordered, err
}
