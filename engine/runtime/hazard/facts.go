package hazard

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/release"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// facts are all that decide needs.
type facts struct {
	intent  Intent
	isNew   bool // the run has prepared no table yet
	targets []target
	feeds   feedFacts
	masks   maskFacts
}

// target is the part of a sink that has one writer.
type target struct {
	plugin.Survey
	pipeline *plan.Pipeline
	sink     *plan.SinkNode
	group    plan.SinkGroup

	mirrors       bool
	replaces      bool
	read          []string     // the tables that the job reads, and must not write in the way that it does
	cutOver       time.Time    // when tables that still have rows were cut over, according to the target or the state; or zero
	pruned        []string     // the tables from which a new mirror may delete rows, perhaps with their counts
	left          *earlierLoad // nil unless an unfinished run has left rows that this one would add again
	fed           []fedTable
	whollyCutOver bool              // see Review
	sources       map[string]string // the names that a user gives to the tables of the source, by their names in the rows
}

// targets returns those that may have hazards, without their facts.
func (g *Guard) targets() (all []target) {
	for _, pipeline := range g.Plan.Pipelines {
		sinks := pipeline.Sinks
		if pipeline.ID == 1 && g.Plan.Dirty != nil {
			sinks = append(slices.Clip(sinks), g.Plan.Dirty)
		}
		for _, sink := range sinks {
			all = append(all, g.targetsOf(pipeline, sink)...)
		}
	}
	return all
}

// targetsOf takes the tables of a sink without a plugin.Surveyor together, so that each hazard is reported once.
func (g *Guard) targetsOf(pipeline *plan.Pipeline, sink *plan.SinkNode) (all []target) {
	var others plan.SinkGroup
	for _, group := range sink.Groups() {
		if group.Surveyor != nil {
			all = append(all, target{pipeline: pipeline, sink: sink, group: group})
		} else {
			others.Tables = append(others.Tables, group.Tables...)
		}
	}
	if others.Tables != nil && (g.copies(pipeline) || pipeline.Source.ServerIdentifier != nil) {
		all = append(all, target{pipeline: pipeline, sink: sink, group: others})
	}
	return all
}

// copies reports whether a pipeline must not write a table that it reads.
func (g *Guard) copies(p *plan.Pipeline) bool { return g.Intent.Copy || p.Source.ChangeSource != nil }

func (g *Guard) gather(ctx context.Context, waits bool) (*facts, error) {
	f := &facts{intent: g.Intent, targets: g.targets()}
	if f.targets == nil {
		var err error
		f.masks, err = g.gatherMasks(ctx, f.targets, waits)
		return f, err
	}
	past, err := g.readHistory(ctx)
	if err != nil {
		return nil, err
	}
	f.isNew = past.isNew
	g.load = loadState{}
	for i := range f.targets {
		t := &f.targets[i]
		if err := g.examine(ctx, t, past, waits); err != nil {
			return nil, &SinkError{t.pipeline, t.sink, err}
		}
		if t.left, err = g.findLeftRows(ctx, t, past); err != nil {
			return nil, err
		}
	}
	if f.feeds, err = g.gatherFeeds(ctx, past.isNew, waits); err != nil {
		return nil, err
	}
	f.assignFeeds()
	f.masks, err = g.gatherMasks(ctx, f.targets, waits)
	return f, err
}

// assignFeeds sets target.fed.
func (f *facts) assignFeeds() {
	owners := map[sinkTable]*target{}
	for i, t := range f.targets {
		for _, index := range t.group.Tables {
			owners[sinkTable{t.sink, index}] = &f.targets[i]
		}
	}
	for _, fed := range f.feeds.tables {
		t := owners[sinkTable{fed.pipeline.Sinks[fed.at.Sink], fed.at.Table}]
		t.fed = append(t.fed, fed)
	}
}

func (g *Guard) examine(ctx context.Context, t *target, past history, waits bool) (err error) {
	source := t.pipeline.Source
	captured := source.ChangeSource != nil && t.sink != g.Plan.Dirty
	t.mirrors = captured && g.Plan.Env.Mirror
	if replacer := t.table(0).DataReplacer; replacer != nil {
		t.replaces = len(replacer.Replaces(ctx)) > 0
	}
	if surveyor := t.group.Surveyor; surveyor != nil {
		refreshes := source.Source.Traits().OnlyNew || (past.lastFinished() && !g.Plan.Env.Streaming)
		t.Survey, err = surveyor.Survey(ctx, plugin.SurveyRequest{
			JobID:   g.JobID,
			Source:  source.Source,
			Readers: g.readers(t),
			New:     past.isNew,
			Mirrors: past.isNew && t.mirrors && g.Plan.Has(release.Feeds),
			Lists:   past.isNew && !refreshes,
			Loads:   past.isNew && g.tracksLoads(t),
			Waits:   waits,
		})
		if err != nil {
			return err
		}
	}
	t.read = g.readTables(ctx, t)
	g.findCutover(ctx, t, past, captured)
	if past.isNew && t.mirrors && !t.replaces {
		t.pruned = t.prunedTables(ctx, g.Intent.Copy)
	}
	t.sources = map[string]string{}
	for _, table := range source.Tables {
		t.sources[table.Table()] = record.TablePath{Schema: table.Path.Schema, Table: table.Path.Table}.String()
	}
	return ctx.Err()
}

// findCutover sets target.cutOver and target.whollyCutOver. Either the target or the state may know of a cutover.
func (g *Guard) findCutover(ctx context.Context, t *target, past history, captured bool) {
	t.cutOver = t.recordedCutover()
	isUnmarked := func(table plugin.SurveyedTable) bool { return table.CutOver.IsZero() || table.Stale }
	t.whollyCutOver = t.Tables != nil && !slices.ContainsFunc(t.Tables, isUnmarked)
	// A job file may have got another target since, and another job may have released the target. The record there knows. A copy
	// that follows changes has its target in its name, and stays refused if the user has dropped the record.
	concernsTarget := (captured && g.Intent.Copy) || !past.cutoverIsRecorded || !t.ReadCutovers
	if past.cutOver.IsZero() || !t.cutOver.IsZero() || !(captured || g.Intent.Copy) || !concernsTarget || t.isEmpty(ctx) {
		return
	}
	t.cutOver = past.cutOver
	isNewTable := func(table *record.Schema) bool {
		return len(past.cutoverTables) > 0 && !past.cutoverTables[table.Table()]
	}
	t.whollyCutOver = !past.cutoverIsRecorded && !slices.ContainsFunc(t.pipeline.Source.Tables, isNewTable)
}

func (t *target) table(index int) plan.SinkTable { return t.sink.Tables[t.group.Tables[index]] }

// readers returns the sources whose tables a target must not have.
func (g *Guard) readers(t *target) (sources []plugin.Source) {
	for _, p := range g.Plan.Pipelines {
		if t.replaces || (p == t.pipeline && g.copies(p)) {
			sources = append(sources, p.Source.Source)
		}
	}
	return sources
}

// readTables returns target.read. Where the servers cannot answer, it compares addresses, as the plan has done for a replacement.
func (g *Guard) readTables(ctx context.Context, t *target) (names []string) {
	names = t.Read
	source, first := t.pipeline.Source, t.table(0)
	overwrites := first.KeyedSink != nil && first.DataWriter != nil // a folder only gets more files
	isSameSystem := strings.HasPrefix(source.Factory.Spec.Name, t.sink.Factory.Spec.Name)
	hasIDs := source.ServerIdentifier != nil && first.ServerIdentifier != nil
	mustNotRead := g.copies(t.pipeline) || (t.replaces && hasIDs)
	if t.ComparedServers || !mustNotRead || !overwrites || !(isSameSystem || hasIDs) || source.DataReader == nil {
		return names
	}
	identify := func(data plugin.Dataset) string { return data.Within[len(data.Within)-1] }
	if hasIDs {
		if id := source.ServerIdentifier.ServerID(ctx); id != "" && id == first.ServerIdentifier.ServerID(ctx) {
			identify = func(data plugin.Dataset) string { return data.Name }
		}
	}
	isRead := map[string]bool{}
	for _, data := range source.DataReader.Reads(ctx) {
		isRead[identify(data)] = true
	}
	for i := range t.group.Tables {
		if data := t.table(i).DataWriter.Writes(ctx); data.Within != nil && isRead[identify(data)] {
			names = append(names, data.Name)
		}
	}
	return names
}

// recordedCutover returns when a table that still has rows was cut over according to the target, or the zero time.
func (t *target) recordedCutover() time.Time {
	for _, table := range t.Tables {
		if table.HasRows && !table.CutOver.IsZero() {
			return table.CutOver
		}
	}
	return time.Time{}
}

// isEmpty reports whether all tables are known to have no rows.
func (t *target) isEmpty(ctx context.Context) bool {
	for i := range t.group.Tables {
		if rows, err := countRows(ctx, t.table(i)); err != nil || rows > 0 {
			return false
		}
	}
	return true
}

// prunedTables returns target.pruned. Counting may take long, so it is only for a user who is about to be asked.
func (t *target) prunedTables(ctx context.Context, counts bool) (tables []string) {
	prunes := map[string]bool{}
	for _, source := range t.pipeline.Source.Tables {
		for _, name := range t.pipeline.Prunes(source.Table()) {
			prunes[name] = true
		}
	}
	for i := range t.group.Tables {
		table := t.table(i)
		if table.Pruner == nil || !prunes[table.Pruner.Prunable()] {
			continue
		}
		name := table.Pruner.Prunable()
		if !counts {
			if t.hasRows(ctx, i) {
				tables = append(tables, name)
			}
			continue
		}
		switch rows, err := countRows(ctx, table); {
		case err != nil:
			tables = append(tables, fmt.Sprintf("%s: its rows cannot be counted: %v", name, err))
		case rows == 1:
			tables = append(tables, name+": 1 row")
		case rows > 1:
			tables = append(tables, fmt.Sprintf("%s: %d rows", name, rows))
		}
	}
	return tables
}

// hasRows reports whether a table of a new mirror is known to have rows. It asks a Surveyor that could not look at its tables.
func (t *target) hasRows(ctx context.Context, index int) bool {
	if t.Tables == nil {
		return false
	}
	counted := t.table(index).CountedSink
	if t.ReadCutovers || counted == nil {
		return t.Tables[index].HasRows
	}
	rows, err := counted.CountTarget(ctx, plugin.Task{Log: slog.New(slog.DiscardHandler)}, 1)
	return err == nil && rows > 0
}

func countRows(ctx context.Context, table plan.SinkTable) (int64, error) {
	if table.Pruner == nil {
		return 0, errors.ErrUnsupported
	}
	return table.Pruner.CountRows(ctx)
}
