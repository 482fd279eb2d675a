package hazard

import (
	"context"
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin/feed"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/records"
)

// movedTables returns the tables whose files another job has delivered from another folder. A copy names both its job and its table
// after the folder.
func (g *Guard) movedTables(
	ctx context.Context, p *plan.Pipeline, version change.Version, found *records.Pipeline, heir *incremental.Heir,
) (tables []fedTable, _ error) {
	if found.Witness.FindMove == nil || g.Intent.StartsOver || heir.Forgotten {
		return nil, nil
	}
	candidates, err := g.formerJobs(ctx, p, found)
	if err != nil {
		return nil, err
	}
	mayRename := g.Intent.Copy && len(g.Plan.Pipelines) == 1 && len(version.Tables) == 1
	reads := g.readsTable()
	for _, earlier := range candidates {
		estate, err := heir.Examine(ctx, earlier.Owner, earlier.JobID, func(table string) bool { return mayRename || reads(table) })
		if err != nil {
			return nil, err
		}
		for _, table := range version.Tables {
			move, err := estate.FindMove(ctx, found.Witness, table, mayRename)
			if err != nil {
				return nil, err
			}
			if t, matters := g.movedTable(p, table, found, estate, move); matters {
				t.rival = earlier
				tables = append(tables, t)
			}
		}
		if tables != nil {
			break
		}
	}
	return tables, nil
}

// movedTable returns the facts of a table, and whether the job continues the estate or must be refused.
func (g *Guard) movedTable(p *plan.Pipeline, table change.Table, found *records.Pipeline, estate *incremental.Estate, move feed.Move) (fedTable, bool) {
	route := found.Route(table.Name, 0)
	isEmptied := route != nil && !route.HasRows
	if move == feed.NotMoved || len(table.Routes) == 0 || isEmptied {
		return fedTable{}, false
	}
	t := fedTable{pipeline: p, at: p.Targets(table.Name)[0], name: table.Routes[0].TargetName, source: table.Name, estate: estate}
	t.Table.Rival.Source = feed.Same
	if estate.Available && move != feed.FilesMoved {
		t.Table.Rival.Inheritable = true
		t.hasSameTarget = move == feed.FolderMoved // equal bytes do not prove that the other job is over
		t.run, t.Claim = estate.Claimant, estate.Claim
		return t, true
	}
	t.Table.Appends = !table.Routes[0].Overwrites
	t.Table.HasRows = route != nil
	t.hasMoved = true
	return t, move != feed.Recopied && t.Table.Appends && t.Table.HasRows
}

// formerJobs returns a record for each job that has written the targets of a pipeline, and may have had its definition.
func (g *Guard) formerJobs(ctx context.Context, p *plan.Pipeline, found *records.Pipeline) (all []feed.Record, _ error) {
	copies, err := g.copiesToTarget(ctx)
	if err != nil {
		return nil, err
	}
	for _, run := range copies {
		all = append(all, feed.Record{JobID: run.ID, Role: feed.Cursor, Owner: incremental.Owner(run.Name, "")})
	}
	definitions := p.Definitions()
	for _, route := range found.Routes() {
		for _, record := range route.Found {
			isKnown := slices.ContainsFunc(all, func(other feed.Record) bool { return other.Owner == record.Owner })
			if record.Role == feed.Cursor && !isKnown && (g.Intent.Copy || record.Definition == definitions[route.Source]) {
				all = append(all, record)
			}
		}
	}
	return all, nil
}
