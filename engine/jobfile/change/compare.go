package change

import (
	"maps"
	"slices"
)

// Kind is what a change does to a table.
type Kind string

// The kinds of changes.
const (
	Unchanged   Kind = "unchanged"    // the table keeps its position or cursor
	Added       Kind = "added"        // the table is copied for the first time
	Removed     Kind = "removed"      // the table is no longer read, and its targets are kept
	CopiedAgain Kind = "copied_again" // the table is read in full
	OutOfSync   Kind = "out_of_sync"  // the table keeps its position or cursor, although its targets differ; see Obstacle
)

// Obstacle is why a changed table is not copied again.
type Obstacle string

// The obstacles.
const (
	WouldDuplicate Obstacle = "would_duplicate" // a target that has rows of the table is append-only
	CannotReread   Obstacle = "cannot_reread"   // the source cannot read the table again
)

// TableChange is the effect of a change on one table of a source.
type TableChange struct {
	Pipeline int      `json:"pipeline"`
	Table    string   `json:"table"`
	Kind     Kind     `json:"change"`
	Aspects  []Aspect `json:"reasons,omitempty"` // what differs
	Obstacle Obstacle `json:"obstacle,omitempty"`
	// Targets are those of the new version, or of the old one if the table is removed. NewTargets are those among them that the
	// old version did not write from this table.
	Targets    []string `json:"targets"`
	NewTargets []string `json:"new_targets,omitempty"`
	// Restricts indicates that the new version may withhold values or rows that the old one delivers.
	Restricts bool `json:"restricts,omitempty"`
	// MirrorDeletes indicates that env.mirror counts as the request for the table's DeleteRows.
	MirrorDeletes bool `json:"mirror_deletes,omitempty"`
	// Deletions are those that the user may request.
	Deletions []Deletion `json:"deletions,omitempty"`
}

// Plan has a TableChange for each table of the new version, in its order, followed by those of the removed tables.
type Plan []TableChange

// Restricts reports whether the new version may withhold data that the old one delivers. The old one must not resume then.
func (p Plan) Restricts() bool {
	return slices.ContainsFunc(p, func(c TableChange) bool { return c.Restricts })
}

// Deletions returns the deletions that the user may request.
func (p Plan) Deletions() []Deletion {
	var all []Deletion
	for _, c := range p {
		all = append(all, c.Deletions...)
	}
	return all
}

type tableID struct {
	pipeline int
	name     string
}

// Compare returns what happens to each table if a job that has written before continues as after.
func Compare(before, after Version) Plan {
	before = respelled(before, after)
	old := map[tableID]Table{}
	for _, t := range before.Tables {
		old[tableID{t.Pipeline, t.Name}] = t
	}
	written := targetsOf(after)
	mirrored := mirroredTargets(before)
	plan := make(Plan, 0, len(after.Tables))
	for _, t := range after.Tables {
		id := tableID{t.Pipeline, t.Name}
		was, existed := old[id]
		delete(old, id)
		c := TableChange{Pipeline: t.Pipeline, Table: t.Name, Kind: Added, Targets: namesOf(t.Routes)}
		if existed {
			c.compare(was, t)
			c.offerDrops(was, written)
			c.offerLeftColumns(before.Left, was, t)
		} else {
			c.NewTargets = c.Targets
		}
		c.offerForeignRows(t, mirrored, before.Left)
		c.MirrorDeletes = t.Mirror && !slices.ContainsFunc(t.Routes, func(r Route) bool { return !mirrored[r.Digests[Target]] })
		plan = append(plan, c)
	}
	for _, t := range before.Tables {
		if _, removed := old[tableID{t.Pipeline, t.Name}]; !removed {
			continue
		}
		c := TableChange{Pipeline: t.Pipeline, Table: t.Name, Kind: Removed, Targets: namesOf(t.Routes), Restricts: true}
		c.offerDrops(t, written)
		plan = append(plan, c)
	}
	return plan
}

// respelled returns before with the digests that after has for the same sources and targets.
func respelled(before, after Version) Version {
	type place struct {
		table    tableID
		aspect   Aspect
		location string
	}
	placesOf := func(t Table, r Route) []place {
		id := tableID{t.Pipeline, t.Name}
		return []place{{id, Source, r.SourceLocation}, {id, Target, r.TargetLocation}}
	}
	type spelling struct {
		table  tableID
		digest string
	}
	digests := map[place]string{}
	kept := map[spelling]bool{} // several targets may have one location, such as two routing keys of an exchange
	for _, t := range after.Tables {
		for _, r := range t.Routes {
			for _, p := range placesOf(t, r) {
				digests[p] = r.Digests[p.aspect]
				kept[spelling{p.table, r.Digests[p.aspect]}] = true
			}
		}
	}
	out := Version{Left: before.Left}
	for _, t := range before.Tables {
		t.Routes = slices.Clone(t.Routes)
		for i, r := range t.Routes {
			t.Routes[i].Digests = maps.Clone(r.Digests)
			for _, p := range placesOf(t, r) {
				if digest := digests[p]; digest != "" && p.location != "" && !kept[spelling{p.table, r.Digests[p.aspect]}] {
					t.Routes[i].Digests[p.aspect] = digest
				}
			}
		}
		out.Tables = append(out.Tables, t)
	}
	return out
}

// compare fills in the change of a table that both versions have.
func (c *TableChange) compare(before, after Table) {
	differs := map[Aspect]bool{}
	duplicates := false
	for _, is := range after.Routes {
		was, existed := counterpart(before.Routes, is)
		if !existed {
			differs[Target] = true
			c.NewTargets = append(c.NewTargets, is.TargetName)
			// A namesake at another address may be the same table on a server that has moved.
			namesake := slices.Contains(namesOf(before.Routes), is.TargetName)
			duplicates = duplicates || (namesake && !is.Overwrites)
		} else {
			duplicates = duplicates || !is.Overwrites
			c.offerDeletions(was, is)
		}
		if !existed && len(before.Routes) == 0 {
			continue
		}
		for _, aspect := range Aspects {
			differs[aspect] = differs[aspect] || was.Digests[aspect] != is.Digests[aspect]
		}
		c.Restricts = c.Restricts || restricts(was, is)
	}
	c.Aspects = slices.DeleteFunc(slices.Clone(Aspects), func(a Aspect) bool { return !differs[a] })
	switch {
	case len(c.Aspects) == 0:
		c.Kind = Unchanged
		c.Aspects = nil
	case after.KeepsState && !after.Rereads:
		c.Kind = OutOfSync
		c.Obstacle = CannotReread
	case after.KeepsState && duplicates:
		c.Kind = OutOfSync
		c.Obstacle = WouldDuplicate
	default:
		c.Kind = CopiedAgain
	}
}

// counterpart returns the old route to the same target. If there is none, it returns the first old route and false.
func counterpart(before []Route, is Route) (Route, bool) {
	equal := func(r Route) bool { return maps.Equal(r.Digests, is.Digests) }
	sameTarget := func(r Route) bool { return r.Digests[Target] == is.Digests[Target] }
	for _, matches := range []func(Route) bool{equal, sameTarget} {
		// Two sinks may differ only in what no digest has, such as their logins. Each must keep its own state.
		i := slices.IndexFunc(before, func(r Route) bool { return r.Sink == is.Sink && matches(r) })
		if i < 0 {
			i = slices.IndexFunc(before, matches)
		}
		if i >= 0 {
			return before[i], true
		}
	}
	if len(before) > 0 {
		return before[0], false
	}
	return Route{}, false
}

// restricts reports whether a route may withhold more than it did. What a filter or an expression does is unknown, so any new one
// counts.
func restricts(was, is Route) bool {
	for _, aspect := range []Aspect{Masks, Filter, Columns, Transform} {
		if is.Digests[aspect] != "" && is.Digests[aspect] != was.Digests[aspect] {
			return true
		}
	}
	return false
}

// offerDeletions adds what stays in a target that both versions write.
func (c *TableChange) offerDeletions(was, is Route) {
	// Copying again overwrites only the rows that are still included and whose key has the same value.
	differs := func(a Aspect) bool { return was.Digests[a] != is.Digests[a] }
	keepsRows := is.KeyOrigin != "" && is.KeyOrigin == was.KeyOrigin
	leavesRows := slices.ContainsFunc([]Aspect{Source, Key, Masks, Filter}, differs) || (differs(Transform) && !keepsRows)
	if leavesRows && is.Overwrites {
		c.offer(DeleteRows, is.TargetName, "")
	}
	if maps.Equal(was.Digests, is.Digests) { // the source's own schema changes are not the job's
		return
	}
	for _, column := range slices.Concat(without(is.Omitted, was.Omitted), without(was.Computed, is.Computed)) {
		c.offer(DropColumn, is.TargetName, column)
	}
}

// offerDrops adds the targets of a table that no table of the new version writes.
func (c *TableChange) offerDrops(before Table, written map[string]bool) {
	for _, r := range before.Routes {
		if !written[r.Digests[Target]] && !written[r.TargetName] {
			c.offer(DropTarget, r.TargetName, "")
		}
	}
}

func (c *TableChange) offer(kind DeletionKind, target, column string) {
	d := Deletion{Kind: kind, Pipeline: c.Pipeline, Table: c.Table, Target: target, Column: column}
	if !slices.Contains(c.Deletions, d) {
		c.Deletions = append(c.Deletions, d)
	}
}

// targetsOf returns the digests and the names of a version's targets. Names count too, because another address or connection may
// lead to the same table.
func targetsOf(v Version) map[string]bool {
	all := map[string]bool{}
	for _, t := range v.Tables {
		for _, r := range t.Routes {
			all[r.Digests[Target]] = true
			all[r.TargetName] = true
		}
	}
	return all
}

// mirroredTargets returns the digests of the targets that a version mirrors.
func mirroredTargets(v Version) map[string]bool {
	all := map[string]bool{}
	for _, t := range v.Tables {
		for _, r := range t.Routes {
			all[r.Digests[Target]] = t.Mirror
		}
	}
	return all
}

func namesOf(routes []Route) []string {
	names := make([]string, len(routes))
	for i, r := range routes {
		names[i] = r.TargetName
	}
	return names
}

// without returns the elements of list that other lacks.
func without(list, other []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(other, s) })
}
