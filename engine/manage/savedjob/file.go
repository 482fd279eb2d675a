package savedjob

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
)

// WithStart returns variables with job.StartVariables for a start, unless they are given. For the zero time, they
// stay references, which each start fills in.
func WithStart(given map[string]string, start time.Time) map[string]string {
	out := schedule.Variables(start, state.Period{})
	if start.IsZero() {
		for name := range out {
			out[name] = reference(name)
		}
	}
	for name, value := range given {
		out[name] = cmp.Or(value, out[name])
	}
	return out
}

// runOf returns what a start of a version submits.
func (v *Service) runOf(ctx context.Context, s state.SavedJob, version int64) (run state.Submit, err error) {
	text, err := v.Jobs.JobOfVersion(ctx, s, version)
	if err == nil {
		err = json.Unmarshal([]byte(text), &run)
	}
	run.Text = job.WithStartTemplates(run.Text)
	return run, err
}

// rowOf returns as much of a job's row as is needed to read the file of a version.
func rowOf(run state.Submit) state.Job {
	return state.Job{ID: run.Name, Text: run.Text, TextFormat: run.TextFormat}
}

// File returns the file of a saved job with its secrets, as a start at a time would have it. See WithStart. A caller outside the
// job's group gets a state.ErrForbidden.
func (v *Service) File(ctx context.Context, name string, start time.Time) (*job.File, error) {
	s, err := v.Jobs.SavedJob(ctx, name)
	if err = cmp.Or(err, state.CallerOf(ctx).Check(s.Owned())); err != nil {
		return nil, err
	}
	run, err := v.runOf(ctx, s, 0)
	if err != nil {
		return nil, err
	}
	if !start.IsZero() {
		run.Text = fillStart(run.Text, start)
	}
	return v.Open(rowOf(run))
}

// editable returns the file to edit or export, secrets masked: the author's, unless it depends on variables or included
// files.
func editable(run state.Submit) (state.Source, error) {
	stored, err := submit.ParseStored(rowOf(run), nil)
	if err != nil {
		return state.Source{}, err
	}
	shown := submit.Shown(stored)
	opts := job.Options{Variables: WithStart(nil, time.Time{}), KeepParameters: true}
	own, err := job.Parse("job."+run.Source.Format, []byte(run.Source.Text), opts)
	if err == nil && canonical(submit.Redact(own.Root)) == canonical(submit.Redact(stored.Root)) {
		return run.Source, nil
	}
	return state.Source{Text: shown, Format: "hocon"}, nil
}

// canonical is equal for equal configurations, in whichever format they were written.
func canonical(root *conf.Node) string {
	if plain, err := conf.ParseJSON("job", conf.JSON(root)); err == nil {
		root = plain
	}
	return string(conf.Format(root))
}

// sameVersion reports whether two versions have the same text and the same secrets.
func (v *Service) sameVersion(a, b state.Submit) (bool, error) {
	first, err := v.contentOf(a)
	if errors.Is(err, job.ErrOtherKey) { // b enters the secrets again, or only the settings change
		return a.Text == b.Text, nil
	}
	if err != nil {
		return false, err
	}
	second, err := v.contentOf(b)
	if err != nil {
		return false, err
	}
	return first == second, nil
}

// contentOf returns the text of a version followed by its configuration with the secrets, for comparison only.
func (v *Service) contentOf(run state.Submit) (string, error) {
	source, err := editable(run)
	if err != nil {
		return "", err
	}
	file, err := v.Open(rowOf(run))
	if err != nil {
		return "", err
	}
	return source.Text + canonical(file.Root), nil
}

// parse reads and checks the file of a request, and fills in its masked secrets.
func (v *Service) parse(ctx context.Context, r Request) (*submit.Job, error) {
	format := cmp.Or(r.Format, "hocon")
	text := r.Text
	opts := job.Options{Variables: WithStart(r.Variables, time.Time{}), Specs: submit.Specs, KeepParameters: true}
	request := submit.Request{Name: r.Name, Filled: true, Source: r.Text, SourceFormat: format}
	if !slices.Contains([]string{"hocon", "json", "sql"}, format) {
		return nil, submit.Invalid("unknown format %.70q: expected hocon, json or sql", format)
	}
	if r.Resolved != "" {
		format = "json"
		text = r.Resolved
		opts = job.Options{Decoded: true}
	}
	if filepath.IsAbs(r.Name) {
		request.Name = ""
		request.Path = r.Name
	}
	file, err := job.Parse("job."+format, []byte(text), opts)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", submit.ErrInvalid, err)
	}
	if r.DuplicateOf != "" {
		detach(file, r.Name, v.NewID)
		request.Source = submit.Shown(file)
		request.SourceFormat = "hocon"
	}
	j, err := submit.FromFile(request, file)
	if err != nil {
		return nil, err
	}
	before, lost, err := v.secretsOf(ctx, cmp.Or(r.DuplicateOf, r.Name, j.Identity().Name), r.BasedOn)
	if err != nil {
		return nil, err
	}
	if err := submit.Unsupported(file, before).Err(); err != nil {
		return nil, fmt.Errorf("%w: %w", submit.ErrInvalid, err)
	}
	if r.KeepSecrets {
		submit.MaskOmitted(file, before)
	}
	if lost {
		before = &job.File{}
	}
	if problems := submit.Unmask(file, before); len(problems) > 0 && r.Hook == nil {
		return nil, submit.Invalid("%s; %s", problems[0].Message, problems[0].Help)
	}
	for _, name := range submit.Connections(file) {
		if _, err := v.Jobs.Connection(ctx, name); errors.Is(err, state.ErrNotFound) {
			return nil, submit.Invalid("%v in the cluster; create it first", err)
		}
	}
	if usesPeriod(string(conf.JSON(file.Plain()))) {
		if err := v.Admit(ctx, periodAddition); err != nil {
			return nil, err
		}
	}
	if err := checkParameters(file); err != nil {
		return nil, err
	}
	// Check the file as a start would submit it.
	submitted := fillStart(string(conf.JSON(file.Plain())), v.Now())
	_, err = submit.Parse(submit.Request{Text: submitted, Format: "json", Filled: true})
	return j, err
}

// secretsOf returns the file whose secrets a new version may keep, which is empty for a new job. lost is as for openEarlier.
func (v *Service) secretsOf(ctx context.Context, name, jobID string) (file *job.File, lost bool, err error) {
	if jobID != "" {
		row, err := v.Jobs.Job(ctx, jobID)
		if err = cmp.Or(err, v.Jobs.CheckRun(ctx, jobID)); err != nil {
			return nil, false, err
		}
		return v.openEarlier(row)
	}
	file, err = v.File(ctx, name, time.Time{})
	if errors.Is(err, state.ErrNotFound) {
		return &job.File{}, false, nil
	}
	if !errors.Is(err, job.ErrOtherKey) {
		return file, false, err
	}
	s, err := v.Jobs.SavedJob(ctx, name)
	if err != nil {
		return nil, false, err
	}
	run, err := v.runOf(ctx, s, 0)
	if err != nil {
		return nil, false, err
	}
	return v.openEarlier(rowOf(run))
}

// openEarlier is Open for a file that is being replaced or removed. lost indicates that no key opens its secrets, so the file has
// none that can be used.
func (v *Service) openEarlier(row state.Job) (file *job.File, lost bool, err error) {
	file, err = v.Open(row)
	if lost = errors.Is(err, job.ErrOtherKey); lost {
		file, err = submit.ParseStored(row, nil)
	}
	return file, lost, err
}
