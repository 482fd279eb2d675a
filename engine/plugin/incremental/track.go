package incremental

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/engine/jobfile/change"
)

// A track is the state of one table of a source, with the definition that has produced it. The table's cursor or files are the
// items whose keys contain Scope, so a table is read in full by giving it a new Scope. A track is itself an item of the list, which
// releases before 0.3.0 keep and ignore.
type track struct {
	ID        string `json:"id"`
	Name      string `json:"name"` // of the table
	Pipelines []int  `json:"pipelines"`
	// Scope is "" for the first track of a name. Those are the items that releases before 0.3.0 read and write.
	Scope  string  `json:"scope,omitempty"`
	Routes []route `json:"routes"` // every target that has got rows, also from earlier versions
	// Adopted indicates that the job began before 0.3.0, when its state did not depend on its targets.
	Adopted bool `json:"adopted,omitempty"`
	// Dormant indicates that the latest version does not use the track. Going back to its targets continues it.
	Dormant bool `json:"dormant,omitempty"`
	// Copying indicates that the table is read in full because of a change, until a run has finished that.
	Copying bool `json:"copying,omitempty"`
	// Reset indicates that a user has asked for a full copy, until a run has begun one.
	Reset bool `json:"reset,omitempty"`
	// Restored indicates that the items were put back from their copy, until a run has finished. RestoredFor is the ID of that run.
	Restored    bool   `json:"restored,omitempty"`
	RestoredFor string `json:"restored_for,omitempty"`
	// Prune is the ID of the run whose full copy ends by deleting all other rows, until that run has done so.
	Prune string `json:"prune,omitempty"`
	// Sources are the addresses from which the table was read, the latest first. Releases before 0.6.0 drop them.
	Sources []knownSource `json:"sources,omitempty"`
}

// route is a target of a track.
type route struct {
	change.Route
	Unused  bool              `json:"unused,omitempty"`  // the latest version does not write the target
	Behind  bool              `json:"behind,omitempty"`  // the target lacks rows, or has rows of another definition
	Doubted bool              `json:"doubted,omitempty"` // the target may continue an earlier one, see doubts
	Left    []change.Deletion `json:"left,omitempty"`    // what changes have left in the target
	// Dropping has the left columns whose deletion was requested. They move to Left if it is not carried out.
	Dropping []change.Deletion `json:"dropping,omitempty"`
	// Since is the ID of the run that began to write at TargetLocation, and so may create the target.
	Since string `json:"since,omitempty"`
	// Recreated indicates that a run of an adopted job has created the target again, and Refilled that it has got rows since.
	Recreated bool `json:"recreated,omitempty"`
	Refilled  bool `json:"refilled,omitempty"`
	// Feed and Serial are those of the feed.Record in the target. No record is expected while Serial is 0. Releases before 0.6.0
	// drop both.
	Feed   string `json:"feed,omitempty"`
	Serial int64  `json:"serial,omitempty"`
	// Last is the ID of the last run that has delivered rows to a target without records. Releases before 0.6.0 drop it.
	Last string `json:"last,omitempty"`

	repeats bool // the target has rows beyond the cursor, which this run appends again
}

// trackKey begins the keys of tracks.
const trackKey = "\x00track|"

// tracksIn returns the tracks among items, ordered by ID.
func tracksIn(all items) ([]track, error) {
	var out []track
	for key, i := range all {
		if !strings.HasPrefix(key, trackKey) {
			continue
		}
		var t track
		if err := json.Unmarshal([]byte(i.version), &t); err != nil {
			return nil, fmt.Errorf("the list of delivered data is damaged: %w", err)
		}
		out = append(out, t)
	}
	slices.SortFunc(out, func(a, b track) int { return cmp.Compare(a.ID, b.ID) })
	return out, nil
}

func (t track) clone() track {
	t.Routes = slices.Clone(t.Routes)
	return t
}

// find returns the route to the same target as is, or nil. Of several, it prefers one with the same definition.
func (t track) find(is change.Route) *route {
	i := slices.IndexFunc(t.Routes, func(r route) bool { return maps.Equal(r.Digests, is.Digests) })
	if i < 0 {
		i = slices.IndexFunc(t.Routes, func(r route) bool { return sameTarget(r.Route, is) })
	}
	if i < 0 {
		return nil
	}
	return &t.Routes[i]
}

// table returns the track's definition for change.Compare. With withGaps, a target that is behind differs from every version.
func (t track) table(pipeline int, withGaps bool) change.Table {
	out := change.Table{Pipeline: pipeline, Name: t.Name, KeepsState: true, Rereads: true}
	for _, r := range t.Routes {
		if withGaps && r.Behind {
			r.Digests = maps.Clone(r.Digests)
			r.Digests[change.Cursor] = "behind"
		}
		out.Routes = append(out.Routes, r.Route)
	}
	return out
}

func routesOf(t change.Table) []route {
	out := make([]route, len(t.Routes))
	for i, r := range t.Routes {
		out[i].Route = r
	}
	return out
}

func sameTarget(a, b change.Route) bool {
	return a.Digests[change.Target] == b.Digests[change.Target] || (a.TargetLocation != "" && a.TargetLocation == b.TargetLocation)
}

func sameSource(a, b change.Route) bool {
	return a.Digests[change.Source] == b.Digests[change.Source] || (a.SourceLocation != "" && a.SourceLocation == b.SourceLocation)
}

// fingerprint is equal for tables with the same name and definition, in whichever pipeline.
func fingerprint(t change.Table) string {
	texts := []string{t.Name}
	for _, r := range t.Routes {
		for _, aspect := range change.Aspects {
			texts = append(texts, r.Digests[aspect])
		}
	}
	return change.Digest(texts...)
}

// How well a track with a table's name fits the table, from the worst to the best.
const (
	fitsName       = iota // it has other targets
	fitsTargetName        // a target has the same name at another address
	fitsTarget
	fitsSourceAndTarget
	fitsDefinition
)

func (t track) fit(table change.Table) int {
	best := fitsName
	for _, is := range table.Routes {
		for _, was := range t.Routes {
			switch {
			case maps.Equal(was.Digests, is.Digests):
				return fitsDefinition
			case sameTarget(was.Route, is) && sameSource(was.Route, is):
				best = max(best, fitsSourceAndTarget)
			case sameTarget(was.Route, is):
				best = max(best, fitsTarget)
			case was.TargetName == is.TargetName:
				best = max(best, fitsTargetName)
			}
		}
	}
	return best
}

// rank orders the tracks that a table may continue. A resumed run continues those with which it began.
func (t track) rank(table change.Table, resumed bool) int {
	inUse := track{Routes: slices.DeleteFunc(slices.Clone(t.Routes), func(r route) bool { return r.Unused })}
	const base = fitsDefinition + 1
	switch {
	case t.Dormant:
		return t.fit(table) * 2 * base
	case resumed:
		return 2*base*base + inUse.fit(table)
	}
	return t.fit(table)*2*base + base + inUse.fit(table)
}

// match returns, for each table, the position of its track or -1. The numbers of pipelines play no part, because sources may be
// reordered.
func match(tables []change.Table, tracks []track, resumed bool) []int {
	type pair struct{ table, track, rank int }
	byName := map[string][]int{}
	for i, t := range tracks {
		byName[t.Name] = append(byName[t.Name], i)
	}
	var pairs []pair
	for i, table := range tables {
		for _, k := range byName[table.Name] {
			pairs = append(pairs, pair{i, k, tracks[k].rank(table, resumed)})
		}
	}
	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Compare(b.rank, a.rank) })
	out := slices.Repeat([]int{-1}, len(tables))
	taken := map[int]bool{}
	for _, p := range pairs {
		if out[p.table] < 0 && !taken[p.track] {
			out[p.table] = p.track
			taken[p.track] = true
		}
	}
	return out
}
