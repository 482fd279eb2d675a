package savedjob

import (
	"cmp"
	"context"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
)

// checkBackfillWithin bounds the planning of a backfill's runs. It is shorter than the minute for which clients wait.
const checkBackfillWithin = 45 * time.Second

// BackfillRequest asks for one run of a saved job for each of its scheduled starts in a range of dates.
type BackfillRequest struct {
	Name       string            `json:"name,omitempty"`
	From       string            `json:"from"`                 // the first date, such as 2026-01-31, in the zone of the schedule
	To         string            `json:"to"`                   // the last date
	Parameters map[string]string `json:"parameters,omitempty"` // for all of the runs
	DryRun     bool              `json:"dry_run,omitempty"`    // only check the backfill and list its runs
}

// BackfillResult is a saved job with the runs of a requested backfill.
type BackfillResult struct {
	Job
	Runs []BackfillRun `json:"runs"` // in their order
}

// BackfillRun is one run of a backfill.
type BackfillRun struct {
	RunDate string `json:"run_date"`
	RunTime string `json:"run_time"`
	Period
}

// BackfillProgress is the state of a backfill.
type BackfillProgress struct {
	Status       string            `json:"status"` // running, stopped, canceled or finished
	From         string            `json:"from"`
	To           string            `json:"to"`
	Parameters   map[string]string `json:"parameters,omitempty"`
	Total        int               `json:"total_runs"`
	Finished     int               `json:"finished_runs"`
	Problem      string            `json:"problem,omitempty"` // why it has stopped
	ProblemParts advice.Packed     `json:"-"`
}

func progressOf(b state.Backfill) *BackfillProgress {
	if b.Status == "" {
		return nil
	}
	return &BackfillProgress{
		Status:       b.Status,
		From:         b.From,
		To:           b.To,
		Parameters:   b.Given.Values(),
		Total:        b.Total,
		Finished:     b.Done,
		Problem:      b.Problem,
		ProblemParts: b.ProblemParts,
	}
}

// Backfill checks a backfill and begins it. The master starts its runs one after the other.
func (v *Service) Backfill(ctx context.Context, r BackfillRequest) (out BackfillResult, _ error) {
	if err := v.Jobs.CheckJob(ctx, r.Name); err != nil {
		return out, err
	}
	if err := v.Admit(ctx, addition("backfill")); err != nil {
		return out, err
	}
	s, f, err := v.read(ctx, r.Name)
	if err != nil {
		return out, err
	}
	b, err := v.backfillOf(ctx, s, r)
	if err != nil {
		return out, err
	}
	starts, err := v.checkBackfill(ctx, s, b)
	if err != nil {
		return out, err
	}
	for _, at := range starts {
		period := periodOf(schedule.BackfillPeriod(b, at))
		out.Runs = append(out.Runs, BackfillRun{at.Format(time.DateOnly), at.Format(time.TimeOnly), period})
	}
	b.Total = len(starts)
	b.Version = s.Version
	if r.DryRun {
		if out.Job, err = v.view(ctx, s, f); err != nil {
			return out, err
		}
		return out, canBackfill(s, f)
	}
	out.Job, err = v.change(ctx, r.Name, func(s *state.SavedJob, f schedule.Facts) error {
		if err := canBackfill(*s, f); err != nil {
			return err
		}
		runBackfill(ctx, s, b)
		return nil
	})
	return out, err
}

// upToNowAddition is refused while an older master would count all starts of the last date.
var upToNowAddition = []option.Addition{{Key: "a backfill up to now", Owner: "a saved job", Since: "0.6.0"}}

// backfillOf returns the backfill that a request asks for. A job that catches up after another one has the periods of the schedule
// that begins its chain, so that a backfill can close its gaps.
func (v *Service) backfillOf(ctx context.Context, s state.SavedJob, r BackfillRequest) (b state.Backfill, err error) {
	first := s
	seen := map[string]bool{}
	for s.Missed == state.CatchUp && first.After != "" && !seen[first.After] {
		seen[first.After] = true
		if first, err = v.Jobs.SavedJob(ctx, first.After); err != nil {
			return b, err
		}
	}
	b = state.Backfill{From: r.From, To: r.To, Times: first.Times, Zone: first.Zone, Given: state.ParametersOf(r.Parameters)}
	if v.Admit(ctx, upToNowAddition) != nil { // checkBackfill refuses a start in the future
		return b, nil
	}
	return schedule.UpToNow(b, v.Now()), nil
}

// canBackfill returns a state.ErrConflict if a new backfill has to wait.
func canBackfill(s state.SavedJob, f schedule.Facts) error {
	switch s.Backfill.Status {
	case state.BackfillRunning:
		return submit.Conflict("job %s has a backfill that is running; wait for it, or cancel it", s.Name)
	case state.BackfillStopped:
		return submit.Conflict("job %s has a backfill that has stopped; resume it, or cancel it", s.Name)
	}
	return checkNoResume(s, f)
}

// checkNoResume returns a state.ErrConflict if a run with given values would take the place of one that is to be resumed.
func checkNoResume(s state.SavedJob, f schedule.Facts) error {
	if schedule.AwaitsResume(s, f) {
		return submit.Conflict("the last run of job %s has yet to be resumed; run the job without values first", s.Name)
	}
	return nil
}

// runBackfill lets a job continue with a backfill. The last run of an earlier one no longer counts.
func runBackfill(ctx context.Context, s *state.SavedJob, b state.Backfill) {
	b.Status = state.BackfillRunning
	b.Problem = ""
	b.By, _ = state.ActorOf(ctx)
	s.Backfill = b
	s.Origin.Awaited = s.Origin.Awaited && !s.Origin.Backfill
}

// resumeBackfill continues a backfill that has stopped, with the run that did not finish.
func (v *Service) resumeBackfill(ctx context.Context, name string) (Job, error) {
	notStopped := submit.Conflict("job %s has no backfill that has stopped", name)
	checked, err := v.Jobs.SavedJob(ctx, name)
	if err != nil {
		return Job{}, err
	}
	b := checked.Backfill
	if b.Status != state.BackfillStopped {
		return Job{}, notStopped
	}
	if b.Version != checked.Version {
		if _, err := v.checkBackfill(ctx, checked, b); err != nil {
			return Job{}, err
		}
	}
	return v.change(ctx, name, func(s *state.SavedJob, f schedule.Facts) error {
		restored := s.Origin.Backfill && s.Origin.Awaited && (f.Running || f.Last.Status == state.Finished)
		b := checked.Backfill
		b.Stopped = s.Backfill.Stopped // the scheduler may have noted the run meanwhile
		switch {
		case s.Backfill != b:
			return notStopped
		case restored:
			return submit.Conflict("the run at which the backfill has stopped was restored; wait for its end")
		}
		if s.Origin.Backfill && s.Origin.Awaited && f.Last.Status.Ended() {
			b.Stopped = s.JobID
		}
		b.Version = checked.Version
		runBackfill(ctx, s, b)
		return checkNoResume(*s, f)
	})
}

// checkBackfill returns the starts of a backfill, or a submit.ErrInvalid if its runs would repeat or replace each other.
func (v *Service) checkBackfill(ctx context.Context, s state.SavedJob, b state.Backfill) ([]time.Time, error) {
	starts, err := schedule.BackfillStarts(b)
	if err != nil {
		return nil, submit.Invalid("%v", err)
	}
	if last := starts[len(starts)-1]; last.After(v.Now()) {
		return nil, submit.Invalid("the start of %s is in the future; end the backfill earlier", last.Format(time.DateTime))
	}
	run, err := v.runOf(ctx, s, 0)
	if err != nil {
		return nil, err
	}
	if run.Mode == streaming {
		return nil, submit.Invalid("a streaming job has no backfill")
	}
	given := b.Given.Values()
	for name := range startLayouts {
		if _, fixed := given[name]; fixed {
			return nil, submit.Invalid("a backfill sets %s itself", name)
		}
	}
	if err := v.checkGiven(run, given); err != nil {
		return nil, err
	}
	if err := checkDistinct(run.Text, starts, given); err != nil {
		return nil, err
	}
	return starts, v.checkTargets(ctx, run, samplesOf(starts), given)
}

// checkDistinct returns a submit.ErrInvalid if runs of a stored job would do the same.
func checkDistinct(text string, starts []time.Time, given map[string]string) error {
	differ := func(a, b time.Time) bool { return pluginsAt(text, a, given) != pluginsAt(text, b, given) }
	if !differ(starts[0], starts[0].AddDate(0, 0, 1)) {
		return submit.Invalid("nothing in the job depends on the date, so all runs would do the same; use %s in its query or path",
			schedule.DateReference)
	}
	for _, other := range samplesOf(starts)[1:] {
		if !differ(starts[0], other) {
			return submit.Invalid("the job starts several times a day, and the runs of a day would do the same; use %s too",
				schedule.TimeReference)
		}
	}
	return nil
}

// pluginsAt returns the sources, transforms and sinks of a stored job at a start, for comparison only.
func pluginsAt(text string, start time.Time, given map[string]string) string {
	filled, _ := fillGiven(text, start, given)
	root, err := conf.ParseJSON("job.json", []byte(filled))
	if err != nil {
		return filled
	}
	root.Remove("env")
	return string(conf.JSON(root))
}

// samplesOf returns the first start, the next one with its date, and the next one with its time. Only these two values vary
// among the runs, so a target that two runs share is shared by two of the samples.
func samplesOf(starts []time.Time) []time.Time {
	samples := []time.Time{starts[0]}
	for _, layout := range []string{time.DateOnly, time.TimeOnly} {
		same := func(at time.Time) bool { return at.Format(layout) == starts[0].Format(layout) }
		if i := slices.IndexFunc(starts[1:], same); i >= 0 {
			samples = append(samples, starts[1+i])
		}
	}
	if len(samples) == 1 && len(starts) > 1 { // a change of the clock has moved the start
		samples = append(samples, starts[1])
	}
	return samples
}

// checkTargets plans runs of a version, and returns a submit.ErrInvalid if one would replace what the first one replaces.
func (v *Service) checkTargets(ctx context.Context, run state.Submit, starts []time.Time, given map[string]string) error {
	ctx, cancel := context.WithTimeout(ctx, checkBackfillWithin)
	defer cancel()
	var first []plugin.Dataset
	for i, start := range starts {
		filled := run
		filled.Text, _ = fillGiven(run.Text, start, given)
		file, err := v.Open(rowOf(filled))
		if err != nil {
			return err
		}
		replaced, err := v.replacedBy(ctx, file)
		if err != nil {
			return submit.Invalid("the run for %s cannot be planned: %s", start.Format(time.DateTime),
				cmp.Or(submit.HideSecrets(err.Error(), file.Root), "the error contains a secret"))
		}
		if i == 0 {
			first = replaced
		}
		if len(first) == 0 {
			return nil
		}
		if shared := sharedData(first, replaced); i > 0 && shared != "" {
			return submit.Invalid("each run would replace %s, so only the last one's rows would remain; "+
				"put %s into the name of the target, or set data_save_mode = APPEND_DATA", secret.Mask(shared), missingIn(starts[0], start))
		}
	}
	return nil
}

// missingIn returns the reference by which two starts differ.
func missingIn(a, b time.Time) string {
	if a.Format(time.DateOnly) == b.Format(time.DateOnly) {
		return schedule.TimeReference
	}
	return schedule.DateReference
}

// replacedBy plans a job, which changes nothing, and returns the data that a run would delete.
func (v *Service) replacedBy(ctx context.Context, file *job.File) ([]plugin.Dataset, error) {
	p, err := v.PlanFile(ctx, file)
	if err != nil {
		return nil, err
	}
	return p.Replaced(ctx), nil
}

// sharedData returns the name of data in a that contains data in b or is part of it, or "".
func sharedData(a, b []plugin.Dataset) string {
	contains := func(outer, inner plugin.Dataset) bool {
		return slices.Contains(inner.Within, outer.Within[len(outer.Within)-1])
	}
	for _, one := range a {
		if slices.ContainsFunc(b, func(other plugin.Dataset) bool { return contains(one, other) || contains(other, one) }) {
			return one.Name
		}
	}
	return ""
}
