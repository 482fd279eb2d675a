package incremental

import (
	"context"
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/feed"
)

// Contents is what is known about the rows of a target.
type Contents uint8

// The answers of Start.Contents.
const (
	Unknown Contents = iota // the target cannot be counted
	Empty
	HasRows
)

// Edit is what shows that a table was changed since its state was stored without a version.
type Edit uint8

// The answers of Start.Edit.
const (
	NoEdit    Edit = iota // as far as is known
	MaskAdded             // the table has a mask, which releases before 0.3.0 lack
	OtherFile             // the last run had a file that writes something else
)

// Start describes a run that begins, or begins again.
type Start struct {
	Version  change.Version   // of the whole job, limited to the sources with the trait OnlyNew
	Others   change.Version   // the rest of the job
	Approval *change.Approval // nil unless the version was saved
	Resumed  bool             // the pipeline continues from a checkpoint
	// Upgraded indicates that no node runs a release before 0.3.0.
	Upgraded bool
	// Contents tells whether the target of a table's route has rows. It is only called for the pipeline's changed tables.
	Contents func(table string, route int) Contents
	// Created reports whether the run has created the target of a table's route. It may be nil.
	Created func(table string, route int) bool
	// DropState tells what has become of a requested deletion in the target of a table's route. It may be nil.
	DropState func(table string, route int, column change.Deletion) DropState
	// Edit is called for each table of Version when state is adopted for it. It may be nil.
	Edit func(change.Table) (Edit, error)
	// Prunes reports whether the targets of a table can delete the rows that a full copy has not written.
	Prunes func(table string) bool
	// Rereads reports whether a change of a table's schema requires a full copy. It may be nil.
	Rereads func(table string) bool
	// ReadEvidence asks the source and the targets. owner is feed.Record.Owner. It is nil without release.Feeds.
	ReadEvidence func(ctx context.Context, owner string) (Evidence, error)
}

// decision is what a run does with one table.
type decision struct {
	table     change.Table
	track     track // to store before the first row
	delivered track // to store at the end, if the run has read rows
	again     bool  // the table is read in full because of a change
	outOfSync bool
	// emptying indicates that the table is copied again as soon as its targets are empty.
	emptying bool
}

// decider makes the decisions of a run. Each pipeline has its own, and all of them come to the same tracks.
type decider struct {
	Start
	jobID    string
	pipeline int
	adopted  bool           // see track.Adopted
	tracks   []track        // as stored
	writers  map[string]int // by digest and by location of a target: the number of routes to it

	// These are zero without Start.ReadEvidence.
	Evidence     Evidence
	salt         string // of the IDs of new feeds
	known        items
	advanced     bool // see List.hasAdvanced
	claimedItems func() (items, error)
	isForgotten  func(jobID string) (bool, error)
	findReloader func(feed.Record) (jobID string, _ error)
	displaced    []routeID // see checkRival
}

// decide returns the decisions for the tables of the pipeline, and the tracks that the version does not use.
func (d *decider) decide() (decisions []decision, dormant []track, err error) {
	d.countWriters()
	tables, pipelines := distinct(d.Version.Tables)
	matches := match(tables, d.tracks, d.Resumed)
	used := make([]bool, len(d.tracks))
	for _, k := range matches {
		if k >= 0 {
			used[k] = true
		}
	}
	begun := map[string]bool{}
	for i, table := range tables {
		old := d.trackOf(table, matches[i], used, begun)
		if !slices.Contains(pipelines[i], d.pipeline) {
			continue
		}
		if matches[i] < 0 {
			if err := d.checkRenamed(table, used); err != nil {
				return nil, nil, err
			}
		}
		old = withInferences(table, old)
		old.Pipelines = pipelines[i]
		if old, err = d.withRecords(table, old); err != nil { // first, because a moved target also has the rows of the source
			return nil, nil, err
		}
		if old, err = d.withSource(table, old); err != nil {
			return nil, nil, err
		}
		one, err := d.decideTable(table, d.withDrops(table, d.withLosses(table, old)))
		if err != nil {
			return nil, nil, err
		}
		d.keepFeeds(&one, old)
		decisions = append(decisions, one)
		if one.track.ID != old.ID {
			used[matches[i]] = false
		}
	}
	for k, t := range d.tracks {
		if !used[k] {
			dormant = append(dormant, d.retire(t, used))
		}
	}
	return decisions, dormant, nil
}

func (d *decider) countWriters() {
	d.writers = map[string]int{}
	for _, t := range slices.Concat(d.Version.Tables, d.Others.Tables) {
		for _, r := range t.Routes {
			d.writers[r.Digests[change.Target]]++
			if r.TargetLocation != "" {
				d.writers[r.TargetLocation]++
			}
		}
	}
}

// isShared reports whether several tables write a target.
func (d *decider) isShared(r change.Route) bool {
	return d.writers[r.Digests[change.Target]] > 1 || d.writers[r.TargetLocation] > 1
}

// distinct returns one of each group of tables with the same name and definition, and the group's pipelines. Such tables, as
// those of two directories, share a track: the keys of their items tell them apart.
func distinct(all []change.Table) (tables []change.Table, pipelines [][]int) {
	positions := map[string]int{}
	for _, t := range all {
		i, seen := positions[fingerprint(t)]
		if !seen {
			i = len(tables)
			positions[fingerprint(t)] = i
			tables = append(tables, t)
			pipelines = append(pipelines, nil)
		}
		pipelines[i] = append(pipelines[i], t.Pipeline)
	}
	return tables, pipelines
}

// trackOf returns a copy of the track at the position matched, or a track for a table without one. begun has the names of the
// tables that have come before.
func (d *decider) trackOf(table change.Table, matched int, used []bool, begun map[string]bool) track {
	isFirst := !begun[table.Name]
	begun[table.Name] = true
	if matched >= 0 {
		return d.gather(d.tracks[matched].clone(), table, used)
	}
	t := d.newTrack(table)
	hasNamesake := false
	for _, other := range d.tracks {
		if other.Name != table.Name {
			continue
		}
		hasNamesake = true
		if other.fit(table) == fitsDefinition { // the targets of one source were divided among two
			other = other.clone()
			other.ID = t.ID
			return other
		}
	}
	if !hasNamesake && (isFirst || d.adopted) {
		t.Scope = ""
	}
	return t
}

func (d *decider) newTrack(table change.Table) track {
	id := change.Digest(d.jobID, fingerprint(table))
	t := track{ID: id, Name: table.Name, Scope: id + "|", Routes: routesOf(table), Adopted: d.adopted}
	for i := range t.Routes {
		t.Routes[i].Since = d.jobID
	}
	return t
}

// gather moves to t the routes of a table that unused tracks have, so that a target which has rows is not taken for a new one.
func (d *decider) gather(t track, table change.Table, used []bool) track {
	for _, is := range table.Routes {
		if t.find(is) != nil {
			continue
		}
		for k, other := range d.tracks {
			if used[k] || other.Name != t.Name {
				continue
			}
			was := other.find(is)
			if was == nil || !sameSource(was.Route, is) {
				continue
			}
			moved := *was
			moved.Behind = moved.Behind || other.Scope != t.Scope
			t.Routes = append(t.Routes, moved)
			d.tracks[k].Routes = slices.DeleteFunc(other.clone().Routes, func(r route) bool { return sameTarget(r.Route, is) })
			break
		}
	}
	return t
}

// retire makes a track dormant. Its targets fall behind if a track in use moves the same cursor.
func (d *decider) retire(t track, used []bool) track {
	t = t.clone()
	t.Dormant = true
	for k, other := range d.tracks {
		if !used[k] || other.Name != t.Name || other.Scope != t.Scope {
			continue
		}
		for i, r := range t.Routes {
			readsTheSame := func(o route) bool { return o.SourceLocation == r.SourceLocation }
			t.Routes[i].Behind = r.Behind || slices.ContainsFunc(other.Routes, readsTheSame)
		}
	}
	return t
}
