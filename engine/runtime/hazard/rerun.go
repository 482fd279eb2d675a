package hazard

import (
	"bytes"
	"context"
	"hash/fnv"
	"iter"
	"log/slog"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/reporting"
)

// rerun is a finished run that may have written the same rows to the same target. It is a stored format.
type rerun struct {
	Job      string    `json:"job"`
	Finished time.Time `json:"finished"`

	SameSource   bool `json:"same_source,omitempty"`   // the rows may be the same, as far as the definitions tell
	SameNames    bool `json:"same_names,omitempty"`    // a file has the name of one that was read
	ChangedFiles bool `json:"changed_files,omitempty"` // all files are known to be new or changed
	OtherQuery   bool `json:"other_query,omitempty"`   // a copy may select other rows of its source
	MayBeGone    bool `json:"may_be_gone,omitempty"`   // the target is not known to have kept the rows

	At *noteAt `json:"at,omitempty"` // nil if the table has the same place in both runs

	submitted    time.Time
	sameFiles    bool // a file is read again as it was, and in the same way
	hasShrunk    bool // the target is known to have lost rows
	hasEqualRows bool
	sameRows     bool // chance does not explain them
}

func rerunOf(run state.Job) rerun {
	return rerun{Job: run.ID, Finished: run.Finished, submitted: run.Submitted}
}

// Reruns are the earlier runs whose rows a pipeline may append again.
type Reruns struct {
	guard   *Guard
	runs    []rerun              // the newest first
	watches bool                 // the writers compare their rows with those of the runs
	sinks   uint64               // a hash of the sinks; 0 for a copy of one table, whose name has its target
	emptied map[string]time.Time // see emptiedSince
	// restoresUnknown indicates that the run itself may have had a past, see notekey.UnknownRestore.
	restoresUnknown bool

	writers map[plan.Target][]rerun // further runs for single tables, see firstrun.go
}

// Reruns returns nil unless a pipeline appends rows that another run may append too. An incremental job without a position counts as
// a full copy. It notes the files of the pipeline for the next run. A job does not fail for its report, so an error is only logged.
func (g *Guard) Reruns(ctx context.Context, p *plan.Plan, pipeline *plan.Pipeline, log *slog.Logger) *Reruns {
	if !mayReadAll(p.Env, pipeline) || p.HandedOver || pipeline.Source.Source.Traits().Continues {
		return nil
	}
	if pipeline.Source.Source.Traits().OnlyNew {
		heir, err := g.heir(ctx)
		if hasPosition := heir == nil; hasPosition || err != nil {
			logUnknown(ctx, log, err)
			return nil
		}
	}
	mayAppend := slices.ContainsFunc(pipeline.Sinks, func(s *plan.SinkNode) bool { return appendsAny(ctx, s) })
	if !mayAppend && !g.Intent.Copy { // the next run of a copy may append
		return nil
	}
	found := &Reruns{guard: g}
	if err := found.find(ctx, pipeline, plugin.Task{Log: log}); err != nil {
		logUnknown(ctx, log, err)
		return nil
	}
	return found
}

// logUnknown does nothing if err is nil.
func logUnknown(ctx context.Context, log *slog.Logger, err error) {
	if err != nil && ctx.Err() == nil {
		log.Info("cannot tell whether an earlier run has written the same rows", "reason", err)
	}
}

func (h *Reruns) find(ctx context.Context, pipeline *plan.Pipeline, task plugin.Task) error {
	g := h.guard
	run, err := g.Jobs.Job(ctx, g.JobID)
	if err != nil {
		return err
	}
	unknown, err := g.Jobs.Notes(g.JobID).Get(ctx, notekey.UnknownRestore())
	if err != nil {
		return err
	}
	h.restoresUnknown = unknown != ""
	name, path, err := g.Jobs.Identity(ctx, run)
	if err != nil || name+path == "" {
		return err
	}
	file, err := parseRun(run)
	if err != nil || len(file.Source) == 0 {
		return err
	}
	isFirstRun := pipeline.Source.Source.Traits().OnlyNew
	copiesOneTable := g.Intent.Copy && len(g.Plan.Pipelines) == 1 && len(pipeline.Sinks[0].Tables) == 1
	if copiesOneTable {
		err = h.findForCopy(ctx, task, run, file, pipeline)
	} else {
		err = h.findForJob(ctx, run, file, pipeline)
	}
	switch {
	case err != nil:
	case isFirstRun:
		err = h.findOtherWriters(ctx, task, pipeline)
	case !copiesOneTable && len(h.runs) > 0:
		h.emptied, err = g.emptiedSince(ctx, task, h.runs[len(h.runs)-1].submitted)
	}
	return err
}

// findForCopy is find for a copy of one table.
func (h *Reruns) findForCopy(ctx context.Context, task plugin.Task, run state.Job, file *job.File, pipeline *plan.Pipeline) (err error) {
	g := h.guard
	h.watches = !g.Intent.OneFile
	now := inputsOf(pipeline.Source.VersionedSource)
	now.StartsTarget = startsTarget(ctx, pipeline.Sinks[0])
	if err := g.storeInputs(ctx, pipeline.ID, now); err != nil || now.StartsTarget {
		return err
	}
	h.runs, err = g.rerunsOfCopy(ctx, task, run.Name, plan.WithDefaults(file), pipeline.ID, now)
	return err
}

// findForJob is find for all other jobs.
func (h *Reruns) findForJob(ctx context.Context, run state.Job, file *job.File, pipeline *plan.Pipeline) error {
	g := h.guard
	now := inputsOf(pipeline.Source.VersionedSource)
	if err := g.storeInputs(ctx, pipeline.ID, now); err != nil {
		return err
	}
	parameters, err := g.Jobs.ParametersOfRun(ctx, g.JobID)
	if err != nil {
		return err
	}
	if h.watches = !hasPeriod(parameters) && g.Plan.Has(release.Origins); h.watches {
		h.sinks = hashOfPlugins(file.Sink)
	}
	if isFirstRun := pipeline.Source.Source.Traits().OnlyNew; isFirstRun && !g.Intent.Copy {
		return h.addFormerJobs(ctx, run, file, pipeline.ID, now)
	}
	name, path, err := g.Jobs.Identity(ctx, run)
	if err != nil {
		return err
	}
	if h.watches {
		runs, err := g.lastRuns(ctx, name, path)
		if err != nil {
			return err
		}
		for _, run := range runs {
			h.runs = append(h.runs, rerunOf(run))
		}
	}
	earlier, err := g.earlierRun(ctx, run, file, name, path)
	if err != nil || earlier == nil {
		return err
	}
	return h.addSameSource(ctx, earlier, parameters, pipeline.ID, now)
}

// lastRuns returns the finished runs of a job that have written rows, the newest first.
func (g *Guard) lastRuns(ctx context.Context, name, path string) ([]state.Job, error) {
	return firstCompared(g.Jobs.EachRun(ctx, name, path, state.FinishedRuns, state.WritingRuns))
}

// firstCompared returns the first comparedRuns of some runs.
func firstCompared(all iter.Seq2[state.Job, error]) (runs []state.Job, _ error) {
	for run, err := range all {
		if err != nil {
			return nil, err
		}
		if runs = append(runs, run); len(runs) == comparedRuns {
			break
		}
	}
	return runs, nil
}

// addSameSource adds what the definitions tell about the result of earlierRun.
func (h *Reruns) addSameSource(ctx context.Context, earlier *matchedRun, parameters state.Parameters, pipeline int, now inputs) error {
	if isOfPeriod, err := h.guard.isOfPeriod(ctx, earlier, parameters); err != nil || isOfPeriod {
		return err
	}
	before, err := h.guard.loadInputs(ctx, earlier.ID, pipeline)
	if err != nil {
		return err
	}
	found := earlier.rerun(before, now)
	if i := slices.IndexFunc(h.runs, func(run rerun) bool { return run.Job == found.Job }); i >= 0 {
		h.runs[i] = found
	} else {
		h.runs = append(h.runs, found)
	}
	return nil
}

// since returns the runs since a target was last empty.
func (h *Reruns) since(at place) []rerun {
	runs := slices.Clone(h.runs)
	for _, run := range h.writers[at.at] {
		runs = withRun(runs, run)
	}
	t := at.table()
	if t.TableNamer == nil || t.Destination == nil { // otherwise the ID is the same in all jobs
		return runs
	}
	return slices.DeleteFunc(runs, func(run rerun) bool { return run.submitted.Before(h.emptied[t.Destination.ID]) })
}

// searchedRuns is the number of recent runs in which emptiedSince looks.
const searchedRuns = 100

// emptiedSince returns, by plan.Destination.ID, when the last run of any job was submitted that began with an empty target.
func (g *Guard) emptiedSince(ctx context.Context, task plugin.Task, since time.Time) (map[string]time.Time, error) {
	emptied := map[string]time.Time{}
	runs, _, err := g.Jobs.Jobs(ctx, state.Filter{Statuses: []state.Status{state.Finished}}, "", searchedRuns)
	for _, run := range runs {
		if !run.Submitted.After(since) {
			continue
		}
		for _, id := range g.emptyTargets(ctx, task, run.ID) {
			if run.Submitted.After(emptied[id]) {
				emptied[id] = run.Submitted
			}
		}
	}
	return emptied, err
}

// emptyTargets returns the plan.Destination.ID of the targets of a run that had no rows after its save modes.
func (g *Guard) emptyTargets(ctx context.Context, task plugin.Task, jobID string) (ids []string) {
	task.Notes = g.Jobs.Notes(jobID)
	for id, start := range reporting.LoadStarts(ctx, task) {
		if start.Empty {
			ids = append(ids, id)
		}
	}
	return ids
}

// rerun compares the files of two runs of a job.
func (earlier *matchedRun) rerun(before, now inputs) rerun {
	found := rerunOf(earlier.Job)
	found.SameNames = shareAny(before.Names, now.Names)
	areListed := before.isComplete() && now.isComplete()
	if areListed && !found.SameNames && earlier.sameSources { // a folder whose files are taken away after each run
		return found
	}
	sharesVersion := shareAny(before.Versions, now.Versions)
	found.SameSource = true
	found.sameFiles = sharesVersion && earlier.sameSources && earlier.sameTransforms
	found.ChangedFiles = areListed && !sharesVersion
	return found
}

// matchedRun is an earlier run, compared with the present one.
type matchedRun struct {
	state.Job
	sameSources, sameTransforms, sameSinks bool
}

// earlierRun returns the last finished run that has written rows from the same places to the same places, or nil. The name of a
// copy says so, whereas its options follow the data and the target.
func (g *Guard) earlierRun(ctx context.Context, run state.Job, file *job.File, name, path string) (*matchedRun, error) {
	filters := []state.RunFilter{state.FinishedRuns, state.WritingRuns}
	if !g.Intent.Copy {
		filters = append(filters, state.RunsContaining(storedValues(file, run.Text)))
	}
	file = plan.WithDefaults(file)
	for listed, err := range g.Jobs.EachRun(ctx, name, path, filters...) {
		if err != nil {
			return nil, err
		}
		found, err := g.match(ctx, listed.ID, file)
		if err != nil {
			return nil, err
		}
		if found != nil && (g.Intent.Copy || (found.sameSources && found.sameSinks)) {
			return found, nil
		}
	}
	return nil, nil
}

// match compares a run with a file that has its defaults. It returns nil if the text of the run cannot be read.
func (g *Guard) match(ctx context.Context, jobID string, file *job.File) (*matchedRun, error) {
	earlier, err := g.Jobs.Job(ctx, jobID) // with its text
	if err != nil {
		return nil, err
	}
	before, err := parseRun(earlier)
	if err != nil {
		return nil, nil
	}
	before = plan.WithDefaults(before)
	return &matchedRun{
		Job:            earlier,
		sameSources:    g.samePlugins(before.Source, file.Source),
		sameTransforms: g.samePlugins(before.Transform, file.Transform),
		sameSinks:      g.samePlugins(before.Sink, file.Sink),
	}, nil
}

// isOfPeriod reports whether the period of the run decides. A repeated period is reported by its revision, and a transform that
// changes with the period makes other rows.
func (g *Guard) isOfPeriod(ctx context.Context, earlier *matchedRun, parameters state.Parameters) (bool, error) {
	if !hasPeriod(parameters) {
		return false, nil
	}
	before, err := g.Jobs.ParametersOfRun(ctx, earlier.ID)
	return before == parameters || !earlier.sameTransforms, err
}

func hasPeriod(parameters state.Parameters) bool {
	values := parameters.Values()
	return values[job.RunDate]+values[job.PeriodStart]+values[job.PeriodEnd] != ""
}

// parseRun leaves the secrets sealed.
func parseRun(run state.Job) (*job.File, error) {
	return job.Stored("job."+run.TextFormat, []byte(run.Text), nil)
}

// storedValues returns values that the stored text of every run with the sources and sinks of a file has. text is that of the file.
// They spare a job that reads another date each time from parsing all its runs.
func storedValues(file *job.File, text string) []string {
	hasDefault := map[string]bool{}
	plan.EachCopyDefault(file, func(_ option.Scope, o *option.Option) { hasDefault[o.Key] = true })
	values := []string{}
	for _, block := range slices.Concat(file.Source, file.Sink) {
		for _, f := range job.Redact(block, plugin.Sensitive).Fields {
			if f.Value.Kind != conf.String || hasDefault[f.Key] {
				continue
			}
			if value := string(conf.JSON(f.Value)); strings.Contains(text, value) { // secrets are stored in another form
				values = append(values, value)
			}
		}
	}
	return values
}

func (g *Guard) samePlugins(a, b []*conf.Node) bool {
	if !g.Intent.Copy {
		return slices.EqualFunc(a, b, SamePlugin)
	}
	// The second run of a copy takes the types from its target.
	return slices.EqualFunc(a, b, func(a, b *conf.Node) bool { return SamePlugin(withoutSchema(a), withoutSchema(b)) })
}

func withoutSchema(block *conf.Node) *conf.Node {
	out := block.Clone()
	out.Fields = slices.DeleteFunc(out.Fields, func(f *conf.Field) bool { return f.Key == "schema" })
	return out
}

// SamePlugin compares two plugins with their options, except for secrets.
func SamePlugin(a, b *conf.Node) bool { return bytes.Equal(sortedOptions(a), sortedOptions(b)) }

func sortedOptions(block *conf.Node) []byte {
	sorted := job.Redact(block, plugin.Sensitive).Clone()
	plan.RespellAutoMode(sorted)
	sorted.SortFields()
	return conf.JSON(sorted)
}

// hashOfPlugins is the same if SamePlugin is true for each.
func hashOfPlugins(blocks []*conf.Node) uint64 {
	hash := fnv.New64a()
	for _, block := range blocks {
		hash.Write(sortedOptions(block))
	}
	return hash.Sum64()
}
