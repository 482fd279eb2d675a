package hazard

import (
	"context"
	"errors"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/records"
)

// This file gathers the facts of feed.Decide for the tables of streams. heir.go has those of a cursor's first run.

// fedTable is a target table with its facts.
type fedTable struct {
	feed.Facts
	pipeline *plan.Pipeline
	at       plan.Target
	name     string // of the table in the target
	source   string // the name of its source table in the rows

	route    *records.Route // nil if the facts come from the run's own checkpoint
	rival    feed.Record    // see feed.Table.Rival
	unmasked []string       // see feed.Table.Unmasks
	maskedBy string         // the run that masks them, unless it is an earlier run of the same copy
	// hasSameTarget indicates that the rival has written this very database, and not one that it was copied from.
	hasSameTarget bool
	hasMoved      bool   // the rival has read the files in another folder
	slot          string // that the source still keeps for the rival, or ""
	// run is the rival's run, or for a cursor that of its claim. It has no ID unless this state knows it.
	run    state.Job
	estate *incremental.Estate // of a cursor's rival
}

// feedFacts are the facts of all pipelines.
type feedFacts struct {
	tables  []fedTable
	streams map[*plan.Pipeline]*records.Pipeline
	heir    *incremental.Heir // nil unless the job has cursors and no list
}

func (g *Guard) gatherFeeds(ctx context.Context, isNew, waits bool) (f feedFacts, err error) {
	if !g.Plan.Has(release.Feeds) {
		return f, nil
	}
	if f.heir, err = g.heir(ctx); err != nil {
		return f, err
	}
	f.streams = map[*plan.Pipeline]*records.Pipeline{}
	for _, p := range g.Plan.Pipelines {
		var tables []fedTable
		switch {
		case g.Plan.Env.Streaming && p.Source.ChangeSource != nil:
			f.streams[p], tables, err = g.streamTables(ctx, p, isNew, waits)
		case f.heir != nil && p.Source.Source.Traits().OnlyNew && p.Source.WitnessSource != nil:
			tables, err = g.cursorTables(ctx, p, f.heir, waits)
		}
		if failed, ok := errors.AsType[*records.Error](err); ok {
			return f, &SinkError{p, failed.Sink, failed.Err}
		}
		if err != nil {
			return f, err
		}
		f.tables = append(f.tables, tables...)
	}
	return f, nil
}

func (g *Guard) request() feed.Request {
	return feed.Request{StartsOver: g.Intent.StartsOver, Confirmed: g.Intent.Confirmed}
}

func (g *Guard) fedTable(p *plan.Pipeline, route *records.Route) fedTable {
	t := fedTable{pipeline: p, at: route.At, name: route.TargetName, source: route.Source, route: route}
	t.Request = g.request()
	t.Table.HasRows = route.HasRows
	return t
}

// compare returns how a source compares with that of a record, given what the user has said.
func (g *Guard) compare(record feed.Record, now feed.Origin, found *records.Pipeline) feed.Likeness {
	likeness := feed.Compare(record.Origin, now, found.Witness.Slots)
	isEditedStream := record.Role != feed.Cursor && g.owns(record) && !g.Plan.HasVariableSource()
	if likeness == feed.Unsure && (g.Plan.Env.SameSource || isEditedStream) {
		return feed.Same
	}
	return likeness
}

// owns reports whether a record is that of a run of the same job.
func (g *Guard) owns(record feed.Record) bool {
	return g.Name+g.File != "" && record.Owner == incremental.Owner(g.Name, g.File)
}

// streamTables returns the tables of a stream.
func (g *Guard) streamTables(ctx context.Context, p *plan.Pipeline, isNew, waits bool) (*records.Pipeline, []fedTable, error) {
	version := g.Plan.VersionOf(p)
	request := plugin.FeedRequest{Waits: waits, Rows: isNew, JobID: g.JobID}
	if isNew && g.Plan.Env.Mirror {
		request.Source = p.Source.Source
	}
	found, err := records.Read(ctx, p, version, request)
	if err != nil {
		return nil, nil, err
	}
	var lost map[*records.Target]bool
	if !isNew {
		if lost, err = g.lostTargets(ctx, p, found); err != nil {
			return nil, nil, err
		}
	}
	var tables []fedTable
	rivals := rivalStreams{guard: g, found: found, runs: map[string]state.Job{}}
	rivals.correctsMasks = g.Intent.StartsOver && slices.ContainsFunc(version.Tables, func(t change.Table) bool { return t.Masked != nil })
	for _, route := range found.Routes() {
		t := g.fedTable(p, route)
		if !isNew {
			t.rival.JobID = route.Target.Superseded[g.JobID]
			t.Table.Superseded = t.rival.JobID != ""
			t.StartsOver = false // that takes a new run
			if lost[route.Target] {
				t.Table.Record = feed.Older
			}
			g.findFormerSource(&t)
		} else if err := rivals.examine(ctx, &t); err != nil {
			return nil, nil, err
		}
		tables = append(tables, t)
	}
	if isNew || !g.Intent.Copy {
		return found, tables, nil
	}
	resumed, err := g.resumedTables(ctx, p, version)
	return found, append(tables, resumed...), err
}

// findFormerSource makes a resumed mirror its own rival if it has filled a table from another database.
func (g *Guard) findFormerSource(t *fedTable) {
	now := t.route.Own.Origin
	for _, r := range t.route.Found {
		if r.Feed != g.JobID || r.Origin.Database == now.Database || r.Origin.Table == now.Table || t.Table.Superseded {
			continue
		}
		t.Table.Mirrors = g.Plan.Env.Mirror && t.pipeline.Prunes(t.source) != nil
		if t.Table.Mirrors {
			t.Table.HasRows = true
			t.Table.Rival.Source, t.rival = feed.Other, r
		}
	}
}

// lostTargets returns the targets that lack the records which the job has written to them.
func (g *Guard) lostTargets(ctx context.Context, p *plan.Pipeline, found *records.Pipeline) (map[*records.Target]bool, error) {
	lost := map[*records.Target]bool{}
	for _, target := range found.Targets {
		if !target.Conclusive || target.KnowsJob {
			continue
		}
		recorded, err := g.Jobs.Notes(g.JobID).Get(ctx, notekey.RecordedStream(p.ID, target.Sink.Action))
		if err != nil {
			return nil, err
		}
		lost[target] = recorded != ""
	}
	return lost, nil
}

// rivalStreams finds the other streams into the tables of a new one.
type rivalStreams struct {
	guard *Guard
	found *records.Pipeline
	runs  map[string]state.Job // by ID; zero for those that the state lacks
	// correctsMasks indicates a copy that starts over with masks, which is the remedy for those that no longer fit their columns.
	correctsMasks bool
}

func (s rivalStreams) examine(ctx context.Context, t *fedTable) error {
	g, route := s.guard, t.route
	t.Table.Mirrors = g.Plan.Env.Mirror && t.pipeline.Prunes(route.Source) != nil
	target := records.OriginOf(route.Target.Witness)
	for _, record := range streamsIn(route.Upstream, g.JobID) {
		run, err := s.run(ctx, record.JobID)
		if err != nil {
			return err
		}
		if run.Status != state.Canceled && feed.ComesFrom(record.Origin, target, route.Target.Witness.Slots) {
			t.Table.FeedsSource = true
		}
	}
	for _, record := range streamsIn(route.Found, g.JobID) {
		run, err := s.run(ctx, record.JobID)
		if err != nil {
			return err
		}
		rival := feed.Rival{Source: g.compare(record, route.Own.Origin, s.found), Writes: !g.owns(record) || !run.Status.Ended()}
		areCopies := g.Intent.Selection != "" && record.Selection != "" && rival.Source == feed.Same
		isUnfinished := run.ID != "" && run.Status != state.Finished && run.Status != state.Canceled
		rival.Inheritable = areCopies && isUnfinished && !g.owns(record) && route.IsTargetOf(record)
		if areCopies && !s.correctsMasks {
			t.unmasked = append(t.unmasked, without(record.Masked, route.Own.Masked)...)
		}
		isOwnRun := g.owns(record) && record.Selection == g.Intent.Selection // the job file that a copy prints has its name
		if isSecondJob := !areCopies && !isOwnRun && rival.Source == feed.Same; isSecondJob && !g.Intent.StartsOver {
			if columns := t.writtenInClear(record.Masked); len(columns) > 0 {
				t.unmasked = append(t.unmasked, columns...)
				t.maskedBy = record.JobID
			}
		}
		t.Table.Unmasks = len(t.unmasked) > 0
		// The least alike source is the one whose rows are at stake, unless tables are shared.
		known := t.Table.Rival
		if known.Source == feed.None || (t.Table.Mirrors && rival.Source < known.Source) || (!t.Table.Mirrors && rival.Inheritable) {
			t.Table.Rival, t.rival = rival, record
			t.run = run
			t.hasSameTarget = g.owns(record) || route.IsTargetOf(record)
		}
	}
	mayExist := func(slot string) bool {
		return t.Table.Rival.Source != feed.Same || slices.Contains(s.found.Witness.Slots, slot)
	}
	if slot := t.rival.Origin.Slot; slot != s.found.Witness.Slot && t.run.Status != state.Canceled && mayExist(slot) {
		t.slot = slot
	}
	t.Table.WasExcluded = g.Intent.Cutover && s.wasExcluded(route)
	return nil
}

// writtenInClear returns those of some columns of the source that reach the target without a mask.
func (t *fedTable) writtenInClear(columns []string) []string {
	columns = without(without(columns, t.route.Own.Masked), t.route.Omitted)
	return slices.DeleteFunc(columns, func(column string) bool { return !hasColumn(t.pipeline, t.source, column) })
}

func (s rivalStreams) run(ctx context.Context, jobID string) (state.Job, error) {
	if run, known := s.runs[jobID]; known || s.guard.Jobs == nil {
		return run, nil
	}
	run, err := s.guard.Jobs.Job(ctx, jobID)
	if err != nil && !errors.Is(err, state.ErrNotFound) {
		return run, err
	}
	s.runs[jobID] = run
	return run, nil
}

// wasExcluded reports whether a copy of the same source with another choice of tables writes other tables of the target, but not
// that of a route.
func (s rivalStreams) wasExcluded(route *records.Route) bool {
	if len(streamsIn(route.Found, s.guard.JobID)) > 0 {
		return false
	}
	return slices.ContainsFunc(route.Target.Routes, func(other *records.Route) bool {
		return slices.ContainsFunc(streamsIn(other.Found, s.guard.JobID), func(r feed.Record) bool {
			choseOthers := r.Selection != "" && r.Selection != s.guard.Intent.Selection
			return choseOthers && s.guard.compare(r, other.Own.Origin, s.found) == feed.Same
		})
	})
}

// streamsIn returns the records of the streams other than a job.
func streamsIn(all []feed.Record, jobID string) []feed.Record {
	return slices.DeleteFunc(slices.Clone(all), func(r feed.Record) bool { return r.Role == feed.Cursor || r.Feed == jobID })
}

func without(list, other []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(other, s) })
}

// resumedTables compares the tables of a resumed copy with its checkpoint, which serves targets without records too.
func (g *Guard) resumedTables(ctx context.Context, p *plan.Pipeline, now change.Version) (tables []fedTable, _ error) {
	manifests, err := checkpoint.NewestManifests(ctx, g.Jobs, g.Blobs, g.JobID)
	if err != nil || len(manifests) == 0 || manifests[0].Definition == nil {
		return nil, err
	}
	before, err := change.Decode(manifests[0].Definition)
	if err != nil {
		return nil, err
	}
	selection, err := g.Jobs.Notes(g.JobID).Get(ctx, notekey.Selection())
	if err != nil {
		return nil, err
	}
	earlier := map[string]change.Table{}
	for _, t := range before.Tables {
		earlier[t.Name] = t
	}
	for _, is := range now.Tables {
		if len(is.Routes) == 0 {
			continue
		}
		was, existed := earlier[is.Name]
		t := fedTable{pipeline: p, at: p.Targets(is.Name)[0], name: is.Routes[0].TargetName, source: is.Name}
		t.Confirmed = g.Intent.Confirmed
		t.unmasked = slices.DeleteFunc(without(was.Masked, is.Masked), func(column string) bool { return !hasColumn(p, is.Name, column) })
		hadUnnamedMasks := was.Masked == nil && slices.ContainsFunc(was.Routes, func(r change.Route) bool { return r.Digests[change.Masks] != "" })
		t.Table.Unmasks = len(t.unmasked) > 0 || (hadUnnamedMasks && is.Routes[0].Digests[change.Masks] == "")
		t.Table.WasExcluded = g.Intent.Cutover && !existed && selection != "" && selection != g.Intent.Selection
		tables = append(tables, t)
	}
	return tables, nil
}

func hasColumn(p *plan.Pipeline, table, column string) bool {
	for _, t := range p.Source.Tables {
		if t.Table() == table {
			return t.Index(column) >= 0
		}
	}
	return false
}
