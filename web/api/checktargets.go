package api

import (
	"context"
	"errors"
	"maps"
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/savedjob"
	"seikan/engine/plan"
)

// check returns the problems of a file and of its targets. The plan is nil if the file cannot be planned.
func (a *API) check(ctx context.Context, file *job.File, in JobFile) (*plan.Plan, conf.Diagnostics, error) {
	planned, ofTargets, err := a.jobService().Check(ctx, jobs.Draft{File: file, Name: in.Saved})
	if problems, ok := errors.AsType[conf.Diagnostics](err); ok {
		return nil, problems, nil
	}
	if err != nil {
		return nil, nil, err
	}
	if ofTargets.Err() != nil && in.Saved+in.BasedOn != "" {
		ofTargets = a.forEditedJob(ctx, in, ofTargets)
	}
	return planned, slices.Concat(planned.Warnings, ofTargets), nil
}

// forEditedJob corrects the problems that a new job would have with its targets. An edited job may resume, or alter its targets
// first, which only the review of a saved job can tell. Without a review, the problems become warnings.
func (a *API) forEditedJob(ctx context.Context, in JobFile, problems conf.Diagnostics) (kept conf.Diagnostics) {
	findings, reviewed := a.reviewedFindings(ctx, in)
	for _, p := range problems {
		i := slices.IndexFunc(findings, func(f savedjob.Finding) bool { return f.Message == p.Message })
		if i < 0 && reviewed {
			continue
		}
		p.Warning = i < 0 || !findings[i].Certain
		kept = append(kept, p)
	}
	return kept
}

// reviewedFindings returns what saving a file would find, or false if that is unknown.
func (a *API) reviewedFindings(ctx context.Context, in JobFile) ([]savedjob.Finding, bool) {
	control := a.b.Control()
	if control == nil || in.Saved == "" {
		return nil, false
	}
	variables := maps.Clone(in.Variables)
	for _, name := range job.StartVariables { // each start fills them in
		delete(variables, name)
	}
	request := savedjob.Request{Name: in.Saved, Text: in.Text, Format: in.Format, Variables: variables, DryRun: true, Compare: true}
	result, err := control.Services().Saved.Save(ctx, request)
	return result.Findings, err == nil // saving reports the error
}
