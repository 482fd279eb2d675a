package hazard

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
)

// An incremental job without a position reads all rows. It may have been a full copy before, or have had another name.

// addFormerJobs adds the last run of a job file, and those of other jobs with the same sources and sinks.
func (h *Reruns) addFormerJobs(ctx context.Context, run state.Job, file *job.File, pipeline int, now inputs) error {
	g := h.guard
	filters := []state.RunFilter{state.FinishedRuns, state.WritingRuns}
	candidates, err := firstCompared(g.Jobs.EachRunOfAnyJob(ctx, append(filters, state.RunsContaining(storedValues(file, run.Text)))...))
	if err != nil {
		return err
	}
	own, hasRun, err := g.Jobs.LastRun(ctx, g.Name, g.File, filters...)
	if err != nil {
		return err
	}
	if hasRun {
		candidates = append(candidates, own)
	}
	file = plan.WithDefaults(file)
	for _, candidate := range candidates {
		matched, err := g.match(ctx, candidate.ID, file)
		if err != nil {
			return err
		}
		if matched == nil || (candidate.ID != own.ID && !(matched.sameSources && matched.sameSinks)) {
			continue
		}
		before, err := g.loadInputs(ctx, candidate.ID, pipeline)
		if err != nil {
			return err
		}
		h.runs = withRun(h.runs, matched.rerun(before, now))
	}
	return nil
}

// route identifies a table of a source and one of its targets in all jobs, by digests. It is a stored format.
type route struct {
	Source string `json:"source"`
	Target string `json:"target"`
	At     noteAt `json:"at"`
}

// noteAt is the plan.Target under which a run has stored what it has appended to a table. It is a stored format.
type noteAt struct {
	Sink  int `json:"sink"`
	Table int `json:"table"`
}

// routesOf returns the routes to the tables that keep repeated rows. One job may have the relative path of a local file and another
// the absolute one, which the locations of change.Route tell apart.
func (g *Guard) routesOf(ctx context.Context, pipeline *plan.Pipeline) map[plan.Target]route {
	routes := map[plan.Target]route{}
	file := sourceFile(ctx, pipeline.Source)
	for _, table := range g.Plan.VersionOf(pipeline).Tables {
		for i, at := range pipeline.Targets(table.Name) {
			if !keepsRepeats(pipeline.Sinks[at.Sink], at.Table) {
				continue
			}
			planned := table.Routes[i]
			r := route{Source: planned.SourceLocation, Target: cmp.Or(place{pipeline, at}.location(ctx), planned.TargetLocation)}
			r.At = noteAt{at.Sink, at.Table}
			if file != "" && r.Source != "" {
				name, _ := pipeline.Source.NameOf(table.Name)
				r.Source = change.Digest(file, name)
			}
			if r.Target != "" {
				routes[at] = r
			}
		}
	}
	return routes
}

// sourceFile returns the feed.Witness.File of a local database, or "".
func sourceFile(ctx context.Context, source *plan.SourceNode) string {
	if source.WitnessSource == nil || source.Source.Traits().NodeBound.Reason == "" {
		return ""
	}
	witness, _ := source.WitnessSource.Witness(ctx) // the address then identifies the source
	return witness.File
}

// NoteRoutes stores the sources and targets of a pipeline for the first runs of other jobs. It follows the save modes, because a
// local target has another identity before it exists. It does nothing if h is nil, and only logs an error.
func (h *Reruns) NoteRoutes(ctx context.Context, pipeline *plan.Pipeline, log *slog.Logger) {
	if h == nil {
		return
	}
	g := h.guard
	routes := slices.SortedFunc(maps.Values(g.routesOf(ctx, pipeline)), func(a, b route) int {
		return cmp.Or(cmp.Compare(a.At.Sink, b.At.Sink), cmp.Compare(a.At.Table, b.At.Table))
	})
	if routes == nil {
		return
	}
	text, _ := json.Marshal(routes) // only strings
	logUnknown(ctx, log, g.Jobs.Notes(g.JobID).Set(ctx, notekey.Routes(pipeline.ID), string(text)))
}

// findOtherWriters sets h.writers and h.emptied.
func (h *Reruns) findOtherWriters(ctx context.Context, task plugin.Task, pipeline *plan.Pipeline) error {
	g := h.guard
	h.writers = g.recordedWriters(ctx, pipeline)
	noted, err := g.Jobs.LastRunsByNote(ctx, notekey.Routes(pipeline.ID))
	if err != nil {
		return err
	}
	own := g.routesOf(ctx, pipeline)
	tables := map[string][]plan.Target{} // by route.Target
	for at, r := range own {
		tables[r.Target] = append(tables[r.Target], at)
	}
	readsFiles := pipeline.Source.VersionedSource != nil // a folder may have only new files
	for _, run := range noted {
		var routes []route
		if err := json.Unmarshal([]byte(run.Note), &routes); err != nil {
			return err
		}
		for _, earlier := range routes {
			for _, at := range tables[earlier.Target] {
				found := rerunOf(run.Job)
				found.At = &earlier.At
				found.SameSource = earlier.Source != "" && earlier.Source == own[at].Source && !readsFiles
				h.writers[at] = withRun(h.writers[at], found)
			}
		}
	}
	if len(h.runs)+len(h.writers) > 0 {
		h.emptied, err = g.emptiedSince(ctx, task, time.Time{})
	}
	return err
}

// recordedWriters returns the runs that the targets name as the last ones of the same source. The state may not know them.
func (g *Guard) recordedWriters(ctx context.Context, p *plan.Pipeline) map[plan.Target][]rerun {
	writers := map[plan.Target][]rerun{}
	if g.found == nil {
		return writers
	}
	for _, t := range g.found.feeds.tables {
		if t.pipeline != p || t.estate == nil || t.Table.Rival.Source != feed.Same {
			continue
		}
		run, _ := g.Jobs.Job(ctx, t.rival.JobID) // an unknown run has no times
		run.ID = t.rival.JobID
		found := rerunOf(run)
		found.SameSource = true
		writers[t.at] = append(writers[t.at], found)
	}
	return writers
}

// withRun adds a run to others, the newest first. If it is there, it only completes what is known.
func withRun(runs []rerun, run rerun) []rerun {
	if i := slices.IndexFunc(runs, func(known rerun) bool { return known.Job == run.Job }); i >= 0 {
		runs[i].SameSource = runs[i].SameSource || run.SameSource
		runs[i].At = cmp.Or(runs[i].At, run.At)
		return runs
	}
	at, _ := slices.BinarySearchFunc(runs, run, func(a, b rerun) int { return b.submitted.Compare(a.submitted) })
	return slices.Insert(runs, at, run)
}
