package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/submit"
)

// nameRule says which run a name means if several have it.
type nameRule uint8

const (
	currentRun nameRule = iota // the one that has not ended, or else the newest
	onlyRun                    // none
)

// listedCandidates is how many runs the error about an ambiguous name lists.
const listedCandidates = 10

// isJobID reports whether an argument is an ID. Everything else is a name.
func isJobID(text string) bool { return text != "" && checkID(text) == nil }

// pickRun chooses among the runs with a name, of which there is at least one, newest first. If the rule leaves several, the error lists them.
func pickRun(runs []state.Job, rule nameRule) (state.Job, error) {
	candidates := runs
	if rule == currentRun {
		candidates = slices.DeleteFunc(slices.Clone(runs), func(j state.Job) bool { return j.Status.Ended() })
	}
	switch len(candidates) {
	case 0:
		return runs[0], nil
	case 1:
		return candidates[0], nil
	}
	var list strings.Builder
	for _, j := range candidates[:min(len(candidates), listedCandidates)] {
		fmt.Fprintf(&list, "\n  %s  %s  submitted %s", j.ID, j.Status, j.Submitted.Local().Format(boxTime))
	}
	if more := len(candidates) - listedCandidates; more > 0 {
		fmt.Fprintf(&list, "\n  and %d more", more)
	}
	err := fmt.Errorf("the name %s is ambiguous; give the ID of one of these runs:%s", printable(runs[0].Name), &list)
	return state.Job{}, coded{exitUsage, err}
}

// runsNamed returns the runs with a name, newest first and without their texts. It fails if there is none.
func runsNamed(ctx context.Context, l jobStore, name string) ([]state.Job, error) {
	if name == "" {
		return nil, coded{exitUsage, errors.New("the ID or name of the job is empty")}
	}
	all, err := allJobs(ctx, l)
	if err != nil {
		return nil, err
	}
	masked := secret.Mask(name) // as names are stored
	runs := slices.DeleteFunc(all, func(j state.Job) bool { return j.Name != name && j.Name != masked })
	if len(runs) == 0 {
		return nil, jobNotFound(l, masked)
	}
	return runs, nil
}

// resolveID returns the ID that an argument means. An ID is returned as it is, even if there is no such job.
func resolveID(ctx context.Context, l jobStore, job string, rule nameRule) (string, error) {
	if isJobID(job) {
		return job, nil
	}
	runs, err := runsNamed(ctx, l, job)
	if err != nil {
		return "", err
	}
	run, err := pickRun(runs, rule)
	return run.ID, err
}

// findByIDOrName returns the job with an ID, or the current run with a name.
func findByIDOrName(ctx context.Context, l jobStore, job string) (state.Job, error) {
	id, err := resolveID(ctx, l, job, currentRun)
	if err != nil {
		return state.Job{}, err
	}
	return findJob(ctx, l, id)
}

// resolveToWrite is resolveID for a command that writes to the targets of a run that may have ended. It says which of several runs
// it has chosen. The default name is shared by unrelated jobs, so it must be that of a single run.
func resolveToWrite(ctx context.Context, t *terminal, s *scope, job string) (id string, err error) {
	if isJobID(job) {
		return job, nil
	}
	rule := currentRun
	if submit.Unnamed(job) {
		rule = onlyRun
	}
	err = s.withJobs(ctx, t, func(l jobStore) error {
		runs, err := runsNamed(ctx, l, job)
		if err != nil {
			return err
		}
		run, err := pickRun(runs, rule)
		id = run.ID
		if err == nil && len(runs) > 1 && run.Status.Ended() {
			printNotes(t, fmt.Sprintf("%s is job %s, the newest of %d runs with this name", run.Name, run.ID, len(runs)))
		}
		return err
	})
	return id, err
}

func findJob(ctx context.Context, l jobStore, id string) (state.Job, error) {
	j, err := l.Job(ctx, id)
	if errors.Is(err, state.ErrNotFound) {
		err = jobNotFound(l, id)
	}
	return j, err
}

// orOnCluster ends the error about a job that this machine does not know.
const orOnCluster = ". For a job of a cluster, add -m cluster"

func jobNotFound(l jobStore, job string) error {
	hint := "seikan jobs lists the jobs of this machine" + orOnCluster
	if _, ok := l.(clusterJobs); ok {
		hint = "seikan jobs -m cluster lists the jobs of the cluster"
	}
	return coded{exitNotFound, fmt.Errorf("job %s not found; %s", printable(job), hint)}
}

// ranLocally reports whether a job with this ID or name ran on this machine without a cluster.
func ranLocally(ctx context.Context, t *terminal, job string) bool {
	return hasLocalState() && withLocal(ctx, t, func(l jobStore) (err error) {
		if isJobID(job) {
			_, err = l.Job(ctx, job)
		} else {
			_, err = runsNamed(ctx, l, job)
		}
		return err
	}) == nil
}
