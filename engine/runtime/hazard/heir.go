package hazard

import (
	"context"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/records"
)

// This file gathers the facts of feed.Decide for a job that has no cursors yet, and may be an earlier job under another name.

// heir returns feedFacts.heir.
func (g *Guard) heir(ctx context.Context) (*incremental.Heir, error) {
	hasCursors := slices.ContainsFunc(g.Plan.Pipelines, func(p *plan.Pipeline) bool { return p.Source.Source.Traits().OnlyNew })
	if hasCursors && g.Jobs == nil {
		return &incremental.Heir{}, nil
	}
	if !hasCursors || g.Blobs == nil || g.Name+g.File == "" {
		return nil, nil
	}
	if noCursors, err := g.Jobs.NoCursors(ctx, g.JobID); err != nil || noCursors {
		return nil, err
	}
	return incremental.NewHeir(ctx, g.Jobs, g.Blobs, g.Name, g.File, g.JobID)
}

// cursorTables returns the tables that another feed with the same definition writes.
func (g *Guard) cursorTables(ctx context.Context, p *plan.Pipeline, heir *incremental.Heir, waits bool) (tables []fedTable, _ error) {
	version := g.Plan.VersionOf(p)
	found, err := records.Read(ctx, p, version, plugin.FeedRequest{Waits: waits, Rows: true})
	if err != nil {
		return nil, err
	}
	keepsRecords := slices.ContainsFunc(found.Targets, func(t *records.Target) bool { return t.Conclusive })
	if g.Intent.Copy && !keepsRecords {
		if tables, err = g.respelledTables(ctx, p, version, found, heir); tables != nil || err != nil {
			return tables, err
		}
	}
	definitions, hasRows := p.Definitions(), false
	estates := map[string]*incremental.Estate{} // by owner
	reads := g.readsTable()
	for _, route := range found.Routes() {
		t := g.fedTable(p, route)
		t.Table.Appends = !route.Overwrites
		for _, record := range route.Found {
			if record.Role != feed.Cursor || record.Definition != definitions[route.Source] {
				continue
			}
			rival := feed.Rival{Source: g.compare(record, route.Own.Origin, found)}
			if rival.Source == feed.Other || rival.Source < t.Table.Rival.Source {
				continue
			}
			if estates[record.Owner] == nil {
				if estates[record.Owner], err = heir.Examine(ctx, record.Owner, record.JobID, reads); err != nil {
					return nil, err
				}
			}
			estate := estates[record.Owner]
			if rival.Source == feed.Unsure && g.recognizes(p, estate, route.Source) {
				rival.Source = feed.Same
			}
			rival.Inheritable = rival.Source == feed.Same && estate.Available && estate.Has(record.Feed)
			if !t.Table.Rival.Inheritable {
				t.Table.Rival, t.rival = rival, record
				t.estate = estate
				t.hasSameTarget = route.IsTargetOf(record)
			}
		}
		if t.estate != nil {
			hasRows = hasRows || route.HasRows
			tables = append(tables, t)
		}
	}
	for i := range tables {
		t := &tables[i]
		t.Table.Rival.Inheritable = t.Table.Rival.Inheritable && hasRows // a user who has emptied all tables expects all rows
		t.StartsOver = t.StartsOver || (heir.Forgotten && !t.Table.Rival.Inheritable)
		if t.Table.Rival.Inheritable && !t.StartsOver {
			t.run, t.Claim = t.estate.Claimant, t.estate.Claim
		}
	}
	if tables == nil {
		return g.movedTables(ctx, p, version, found, heir)
	}
	return tables, nil
}

// respelledTables returns the tables of a copy whose source had another address, given that its target keeps no records.
func (g *Guard) respelledTables(
	ctx context.Context, p *plan.Pipeline, version change.Version, found *records.Pipeline, heir *incremental.Heir,
) (tables []fedTable, _ error) {
	candidates, err := g.copiesToTarget(ctx)
	if err != nil {
		return nil, err
	}
	for _, run := range candidates {
		estate, err := heir.Examine(ctx, incremental.Owner(run.Name, ""), run.ID, g.readsTable())
		if err != nil {
			return nil, err
		}
		for _, table := range version.Tables {
			origin, isAlike := estate.OriginOf(table)
			if !isAlike || !estate.Available || len(table.Routes) == 0 {
				continue
			}
			earlier := feed.Record{JobID: run.ID, Role: feed.Cursor, Origin: origin}
			likeness := g.compare(earlier, found.Origin(table.Name), found)
			if likeness != feed.Same && !(likeness == feed.Unsure && g.recognizes(p, estate, table.Name)) {
				continue
			}
			t := fedTable{pipeline: p, at: p.Targets(table.Name)[0], name: table.Routes[0].TargetName, source: table.Name}
			t.rival, t.estate = earlier, estate
			t.hasSameTarget = true
			t.run, t.Claim = estate.Claimant, estate.Claim
			t.Table.Rival = feed.Rival{Source: feed.Same, Inheritable: true}
			tables = append(tables, t)
		}
		if tables != nil {
			break
		}
	}
	return tables, nil
}

// copiesToTarget returns the last run of each copy that this one may continue. The name of a copy ends with its target.
func (g *Guard) copiesToTarget(ctx context.Context) ([]state.Job, error) {
	targetAt := strings.LastIndex(g.Name, " to ")
	if !g.Intent.Copy || targetAt < 0 || g.Jobs == nil || g.Intent.StartsOver {
		return nil, nil
	}
	return g.Jobs.LastRunsBySuffix(ctx, g.Name[targetAt:])
}

// recognizes is incremental.Estate.Recognizes. Buckets that a variable chooses may have equal objects by chance.
func (g *Guard) recognizes(p *plan.Pipeline, estate *incremental.Estate, table string) bool {
	return !g.Plan.HasVariableSource() && estate.Recognizes(p.Source.WitnessSource, table)
}

// readsTable returns a function that reports whether any pipeline reads a table.
func (g *Guard) readsTable() func(string) bool {
	names := map[string]bool{}
	for _, p := range g.Plan.Pipelines {
		for _, table := range p.Source.Tables {
			names[table.Table()] = true
		}
	}
	return func(table string) bool { return names[table] }
}
