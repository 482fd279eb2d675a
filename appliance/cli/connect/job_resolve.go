package connect

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/submit"
)

// NameRule says which run a name means if several have it.
type NameRule uint8

// The rules for a name that several runs have.
const (
	CurrentRun NameRule = iota // the one that has not ended, or else the newest
	OnlyRun                    // none
)

// listedCandidates is how many runs the error about an ambiguous name lists.
const listedCandidates = 10

// IsJobID reports whether an argument is an ID. Everything else is a name.
func IsJobID(text string) bool { return text != "" && CheckID(text) == nil }

// pickRun chooses among the runs with a name, of which there is at least one, newest first. If the rule leaves several, the error lists them.
func pickRun(runs []state.Job, rule NameRule) (state.Job, error) {
	candidates := runs
	if rule == CurrentRun {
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
		fmt.Fprintf(&list, "\n  %s  %s  submitted %s", j.ID, j.Status, j.Submitted.Local().Format(terminal.TimeLayout))
	}
	if more := len(candidates) - listedCandidates; more > 0 {
		fmt.Fprintf(&list, "\n  and %d more", more)
	}
	err := fmt.Errorf("the name %s is ambiguous; give the ID of one of these runs:%s", terminal.Printable(runs[0].Name), &list)
	return state.Job{}, exit.Error{Code: exit.Usage, Err: err}
}

// runsNamed returns the runs with a name, newest first and without their texts. It fails if there is none.
func runsNamed(ctx context.Context, l JobStore, name string) ([]state.Job, error) {
	if name == "" {
		return nil, exit.Error{Code: exit.Usage, Err: errors.New("the ID or name of the job is empty")}
	}
	all, err := AllJobs(ctx, l)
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

// ResolveID returns the ID that an argument means. An ID is returned as it is, even if there is no such job.
func ResolveID(ctx context.Context, l JobStore, job string, rule NameRule) (string, error) {
	if IsJobID(job) {
		return job, nil
	}
	runs, err := runsNamed(ctx, l, job)
	if err != nil {
		return "", err
	}
	run, err := pickRun(runs, rule)
	return run.ID, err
}

// FindByIDOrName returns the job with an ID, or the current run with a name.
func FindByIDOrName(ctx context.Context, l JobStore, job string) (state.Job, error) {
	id, err := ResolveID(ctx, l, job, CurrentRun)
	if err != nil {
		return state.Job{}, err
	}
	return FindJob(ctx, l, id)
}

// ResolveToWrite is ResolveID for a command that writes to the targets of a run that may have ended. It says which of several runs
// it has chosen. The default name is shared by unrelated jobs, so it must be that of a single run.
func ResolveToWrite(ctx context.Context, t *terminal.Terminal, s *Scope, job string) (id string, err error) {
	if IsJobID(job) {
		return job, nil
	}
	rule := CurrentRun
	if submit.Unnamed(job) {
		rule = OnlyRun
	}
	err = s.WithJobs(ctx, t, func(l JobStore) error {
		runs, err := runsNamed(ctx, l, job)
		if err != nil {
			return err
		}
		run, err := pickRun(runs, rule)
		id = run.ID
		if err == nil && len(runs) > 1 && run.Status.Ended() {
			terminal.PrintNotes(t, fmt.Sprintf("%s is job %s, the newest of %d runs with this name", run.Name, run.ID, len(runs)))
		}
		return err
	})
	return id, err
}

// FindJob returns the job with an ID. If there is none, the error is worded for the user.
func FindJob(ctx context.Context, l JobStore, id string) (state.Job, error) {
	j, err := l.Job(ctx, id)
	if errors.Is(err, state.ErrNotFound) {
		err = jobNotFound(l, id)
	}
	return j, err
}

// OrOnCluster ends the error about a job that this machine does not know.
const OrOnCluster = ". For a job of a cluster, add -m cluster"

func jobNotFound(l JobStore, job string) error {
	hint := "seikan jobs lists the jobs of this machine" + OrOnCluster
	if _, ok := l.(ClusterJobs); ok {
		hint = "seikan jobs -m cluster lists the jobs of the cluster"
	}
	return exit.Error{Code: exit.NotFound, Err: fmt.Errorf("job %s not found; %s", terminal.Printable(job), hint)}
}

// RanLocally reports whether a job with this ID or name ran on this machine without a cluster.
func RanLocally(ctx context.Context, t *terminal.Terminal, job string) bool {
	return HasLocalState() && WithLocal(ctx, t, func(l JobStore) (err error) {
		if IsJobID(job) {
			_, err = l.Job(ctx, job)
		} else {
			_, err = runsNamed(ctx, l, job)
		}
		return err
	}) == nil
}

// CheckID allows what SeaTunnel's job ids are: positive numbers of 64 bits. They name files.
func CheckID(id string) error {
	if id == "" {
		return nil
	}
	if n, err := strconv.ParseInt(id, 10, 64); err != nil || n <= 0 || strconv.FormatInt(n, 10) != id {
		return fmt.Errorf("job id %q: expected a whole number from 1 to %d", id, int64(math.MaxInt64))
	}
	return nil
}
