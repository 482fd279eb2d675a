package savedjob

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// IsPartial reports whether other runs of a job may write other rows to the same targets.
func (l Lineage) IsPartial(ctx context.Context, of Compared, repairs bool) (bool, error) {
	if of.JobID != "" {
		if selected, err := isSelectedByParameters(ctx, l.Jobs, of.JobID); selected || err != nil {
			return selected, err
		}
		if unplaced, err := hasUnplacedVariables(ctx, l.Jobs, of.JobID); unplaced || err != nil {
			return unplaced, err
		}
	}
	switch {
	case l.Plan.Env.Mirror && l.Plan.Env.Streaming: // its targets have no rows of other runs
		return false, nil
	case l.Plan.RowsVary():
		return true, nil
	}
	if repairs { // a comparison still reports the other rows, because the view may only display the time
		if mayVary, err := l.Plan.ViewsMayVary(ctx); mayVary || err != nil {
			return mayVary, err
		}
	}
	switch {
	case !l.Plan.HasVariableSource():
		return false, nil
	case nameTemplate(l.Plan.File()) != "": // the runs for other sources have other names
		return true, nil
	}
	runs, err := l.relatedRuns(ctx, of)
	if err != nil {
		return false, err
	}
	if len(runs) == 0 { // the extra rows may be anyone's: a comparison reports them, and a repair keeps them
		return repairs, nil
	}
	return l.hadOtherSource(ctx, runs)
}

// relatedRuns returns the IDs of the job's runs and, because it may have been renamed, of those that write a source's address alike.
func (l Lineage) relatedRuns(ctx context.Context, of Compared) (ids []string, _ error) {
	if l.Jobs == nil {
		return nil, nil
	}
	for _, template := range plan.SourceTemplates(l.Plan.File()) {
		alike, err := l.Jobs.WrittenAlike(ctx, "", "", template)
		if err != nil {
			return nil, err
		}
		ids = append(ids, alike...)
	}
	id, err := l.identityOf(ctx, of)
	if err != nil || id.String() == "" {
		return ids, err
	}
	own, err := l.Jobs.WrittenAlike(ctx, id.Name, id.File, "")
	ids = append(ids, own...)
	slices.Sort(ids)
	return slices.Compact(ids), err
}

// hadOtherSource reports whether one of some runs has filled the same systems from other ones. Only that tells
// a variable that chooses among databases from one that keeps an address out of the file.
func (l Lineage) hadOtherSource(ctx context.Context, runs []string) (bool, error) {
	sources, sinks := plan.Addresses(l.Plan.File().Source), plan.Addresses(l.Plan.File().Sink)
	for _, id := range runs {
		_, file, err := l.storedRun(ctx, id)
		if err != nil {
			return false, err
		}
		if plan.Addresses(file.Source) != sources && plan.Addresses(file.Sink) == sinks {
			return true, nil
		}
	}
	return false, nil
}

func (l Lineage) identityOf(ctx context.Context, of Compared) (submit.Identity, error) {
	if of.JobID == "" {
		j := submit.Job{Request: submit.Request{Path: of.Path}, Env: l.Plan.Env}
		return j.Identity(), nil
	}
	run, err := l.Jobs.Job(ctx, of.JobID)
	if err != nil {
		return submit.Identity{}, err
	}
	name, path, err := l.Jobs.Identity(ctx, run)
	return submit.Identity{Name: name, File: path}, err
}

// isSelectedByParameters reports whether parameters such as run_date select the rows of a run.
func isSelectedByParameters(ctx context.Context, jobs *state.Jobs, jobID string) (bool, error) {
	run, err := jobs.Job(ctx, jobID)
	if err != nil {
		return false, err
	}
	name, path, err := jobs.Identity(ctx, run)
	if err != nil {
		return false, err
	}
	s, err := jobs.SavedJob(ctx, name+path)
	if errors.Is(err, state.ErrNotFound) {
		parameters, err := jobs.ParametersOfRun(ctx, jobID)
		return parameters != "", err
	}
	if err != nil {
		return false, err
	}
	version, err := (&Service{Jobs: jobs}).runOf(ctx, s, 0)
	if err != nil {
		return false, err
	}
	return selectsByParameters(version), nil
}

// selectionOf returns the text of a version without its sinks.
func selectionOf(version state.Submit) string {
	selection := version.Text
	if root, err := conf.ParseJSON("job.json", []byte(version.Text)); err == nil {
		root.Fields = slices.DeleteFunc(root.Fields, func(f *conf.Field) bool { return f.Key == "sink" })
		selection = string(conf.JSON(root))
	}
	return selection
}

// selectsByParameters reports whether the sources or transforms of a version use a parameter.
func selectsByParameters(version state.Submit) bool {
	selection := selectionOf(version)
	for name := range parametersOf(version) {
		if strings.Contains(selection, reference(name)) {
			return true
		}
	}
	return false
}

// WithoutTemplates returns the text of a local run as releases before 0.4.0 stored it, which does not say where variables were used.
func WithoutTemplates(text string) string {
	root, err := conf.ParseJSON("job.json", []byte(text))
	if err != nil {
		return text
	}
	return string(conf.JSON(submit.Redact(root)))
}

// hasUnplacedVariables reports whether a local run was given variables, and its text does not say where they were used.
func hasUnplacedVariables(ctx context.Context, jobs *state.Jobs, jobID string) (bool, error) {
	command, found, err := jobs.Command(ctx, jobID)
	if err != nil || !found {
		return false, err
	}
	var variables map[string]string
	if err := json.Unmarshal([]byte(command.Detail), &variables); err != nil || len(variables) == 0 {
		return false, err
	}
	run, err := jobs.Job(ctx, jobID)
	return WithoutTemplates(run.Text) == run.Text, err
}
