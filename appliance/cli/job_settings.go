package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/engine/jobfile/conf"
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
	groupFlag(c, &s.Group, "reserve the job for the members of this `GROUP`; \"\" for nobody (default: that of its connections)")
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
		return nil, coded{exitUsage, errors.New("-i expects key=value, once for each parameter")}
	}
	return given, nil
}

// needsTriggers reports whether a node of release 0.2.0 would ignore a part of a request.
func needsTriggers(r savedjob.Request) bool {
	root, err := conf.ParseJSON("job.json", []byte(r.Resolved))
	hasParameters := err == nil && root.Lookup("env."+job.ParametersKey) != nil
	return hasParameters || len(r.Additions()) > 0
}

// checkNodeKnows fails if the node that answers would ignore a part of a request.
func checkNodeKnows(ctx context.Context, t *terminal, p clusterTarget, r savedjob.Request) error {
	if !needsTriggers(r) && !r.DryRun && r.Plan == "" && len(r.Delete) == 0 {
		return nil
	}
	return newerNode(ask(ctx, t, p, api.MethodSavedTriggers, api.Empty{}, nil))
}

// newerNode explains the error of a node that does not know the method saved.triggers.
func newerNode(err error) error {
	if errors.Is(err, api.ErrRequest) {
		return errors.New("plans, parameters, labels and these settings require release 0.3.0 on all nodes; upgrade them first")
	}
	return err
}

// orderRequests labels the jobs that apply saves, checks their order, and sorts them so that each save is valid by itself.
func orderRequests(ctx context.Context, client *api.Client, requests []savedjob.Request, scope applyScope) ([]savedjob.Request, error) {
	if slices.ContainsFunc(requests, needsTriggers) {
		if err := newerNode(api.MethodSavedTriggers.Call(ctx, client, api.Empty{}, nil)); err != nil {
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
			return nil, coded{exitConfig, fmt.Errorf("job %s cannot run after %s, which has no file and is pruned", r.Name, r.After)}
		}
	}
	for _, j := range saved {
		losesTrigger := j.After != "" && !requested[j.After] && scope.removes(byName[j.After])
		if losesTrigger && !requested[j.Name] && !scope.removes(j) {
			return nil, coded{exitConfig, fmt.Errorf("job %s lacks the label and runs after %s, which is pruned; give it another trigger first", j.Name, j.After)}
		}
	}
	ordered, err := savedjob.InOrder(requests, saved)
	for i := range ordered {
		ordered[i].OrderChecked = true
	}
	return ordered, err
}
