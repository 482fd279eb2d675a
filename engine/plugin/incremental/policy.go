package incremental

import (
	"slices"
	"strings"
	"unicode"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
)

func compare(before, after change.Table) change.TableChange {
	return change.Compare(change.Version{Tables: []change.Table{before}}, change.Version{Tables: []change.Table{after}})[0]
}

// decideTable compares a table with its track, and records the steps in a new track.
func (d *decider) decideTable(table change.Table, old track) (decision, error) {
	history := d.historyOf(table, old)
	steps := d.stepsOf(table, old, history)
	switch {
	case d.Resumed:
		return keep(table, old, steps.MarkOutOfSync), nil
	case d.doubts(table, old, steps.TableChange):
		return keep(table, withDoubts(table, old), false), nil
	case steps.CopyAgain:
		return d.copyAgain(table, old, steps), nil
	}
	hasLeftovers := slices.ContainsFunc(old.Routes, func(r route) bool { return !r.Unused && len(r.Left) > 0 })
	if !steps.MarkOutOfSync && !hasLeftovers && !old.Dormant {
		return keep(table, old, false), nil
	}
	contents := d.contentsOf(table, old) // only now, because it asks the targets
	history.Emptied = isEmptied(table, contents)
	if steps = d.stepsOf(table, old, history); steps.CopyAgain {
		return d.copyAgain(table, old, steps), nil
	}
	if changesCursor(table, old) {
		return decision{}, retry.Permanent(advice.Errorf("table %s has another cursor column than in earlier runs, and reading it again "+
			"would duplicate rows in a target that only appends. Go back to the earlier column, or %s",
			advice.Table(table.Name), advice.Text(StartOver)))
	}
	out := keep(table, old, steps.MarkOutOfSync)
	out.emptying = !old.Adopted && !slices.Contains(contents, Unknown)
	return out, nil
}

func (d *decider) historyOf(table change.Table, old track) change.History {
	unfinishedPrune := old.Prune != "" && old.Prune != d.jobID
	addedBack := old.Dormant && d.Approval != nil
	rereads := old.Reset || (d.Rereads != nil && d.Rereads(table.Name))
	h := change.History{Behind: compare(old.table(table.Pipeline, true), table).Kind, Repeat: unfinishedPrune || addedBack || rereads}
	for _, is := range table.Routes {
		was := old.find(is)
		h.Pruning = append(h.Pruning, old.Prune != "" && was != nil && !was.Unused)
	}
	return h
}

func (d *decider) stepsOf(table change.Table, old track, history change.History) change.Steps {
	last := change.Last{Store: change.InCursors, History: history}
	last.Version.Tables = []change.Table{old.table(table.Pipeline, false)}
	run := change.Run{Approval: d.Approval, Resumed: d.Resumed}
	run.CanPrune = func(t change.Table) bool {
		return d.Upgraded && old.fit(t) >= fitsTarget && !slices.ContainsFunc(t.Routes, d.isShared) && d.Prunes(t.Name)
	}
	return change.Decide(last, change.Version{Tables: []change.Table{table}}, run)[0]
}

// withLosses returns a track that says which targets have lost their rows, because this run had to create them again.
func (d *decider) withLosses(table change.Table, old track) track {
	t := old.clone()
	for i, is := range table.Routes {
		was := t.find(is)
		switch {
		case was == nil, was.Since == d.jobID:
		case was.TargetLocation != is.TargetLocation: // a variable has another value
			was.Since = d.jobID
			was.Recreated = false
			was.Refilled = false
		case d.Resumed || d.Created == nil:
		case !d.Created(table.Name, i):
			if was.Refilled && d.Contents(table.Name, i) == Empty { // a consumer takes the rows
				was.Recreated = false
				was.Refilled = false
			}
		case t.Adopted: // its consumer may have been dropping the target all along
			was.Recreated = true
			was.Refilled = false
		default:
			was.Behind = true
		}
	}
	return t
}

// changesCursor reports whether a table finds its new rows by another column, for which no earlier run has stored a value.
func changesCursor(table change.Table, old track) bool {
	return len(table.Routes) > 0 && slices.ContainsFunc(old.Routes, func(was route) bool {
		before, after := was.Digests[change.Cursor], table.Routes[0].Digests[change.Cursor]
		return !was.Unused && before != "" && after != "" && before != after
	})
}

// contentsOf returns the contents of each target of a table, where they prove that rows of the table are absent.
func (d *decider) contentsOf(table change.Table, old track) []Contents {
	out := make([]Contents, len(table.Routes))
	if old.Adopted && d.Approval == nil { // its consumer may have been emptying the target all along
		return out
	}
	for i, is := range table.Routes {
		was := old.find(is)
		followsVariable := was != nil && was.TargetLocation != is.TargetLocation
		if !followsVariable && !d.isShared(is) {
			out[i] = d.Contents(table.Name, i)
		}
	}
	return out
}

// isEmptied reports whether a target of a table is empty, and copying the table again duplicates nothing in the others.
func isEmptied(table change.Table, contents []Contents) bool {
	for i, r := range table.Routes {
		if !r.Overwrites && contents[i] != Empty {
			return false
		}
	}
	return slices.Contains(contents, Empty)
}

// doubts reports whether the change of a job that began before 0.3.0 may be no change for its author. A script that puts the date
// into the target's name has always got only the new rows in each target, and must continue to.
func (d *decider) doubts(table change.Table, old track, edit change.TableChange) bool {
	if !old.Adopted {
		return false
	}
	unsaved := d.Approval == nil
	if unsaved && slices.Contains(edit.Aspects, change.Source) {
		return true
	}
	return slices.ContainsFunc(table.Routes, func(is change.Route) bool {
		if old.find(is) != nil {
			return false
		}
		looksDated := slices.ContainsFunc(old.Routes, func(was route) bool {
			return withoutDigits(was.TargetName) == withoutDigits(is.TargetName)
		})
		if is.Overwrites {
			return unsaved && looksDated
		}
		return unsaved || looksDated
	})
}

func withoutDigits(name string) string {
	return strings.Join(strings.FieldsFunc(name, unicode.IsDigit), "")
}

// maxRoutes limits the targets that a track remembers of a job that gets a new one for each run.
const maxRoutes = 100

// withDoubts returns a track that continues with the table's present definition.
func withDoubts(table change.Table, old track) track {
	t := old.clone()
	for _, is := range table.Routes {
		if was := t.find(is); was != nil {
			was.Route = is
			was.Doubted = true
			continue
		}
		t.Routes = append(t.Routes, route{Route: is, Doubted: true})
	}
	if excess := len(t.Routes) - max(maxRoutes, 2*len(table.Routes)); excess > 0 {
		t.Routes = slices.Delete(t.Routes, len(table.Routes), len(table.Routes)+excess) // the adopted targets come first
	}
	return t
}

// keep continues a track.
func keep(table change.Table, old track, outOfSync bool) decision {
	t := old.clone()
	t.Dormant = false
	for i := range t.Routes {
		t.Routes[i].Unused = true
	}
	var differing []change.Route
	for _, is := range table.Routes {
		was := t.find(is)
		if was == nil {
			differing = append(differing, is)
			continue
		}
		was.Unused = false
		alone := change.Table{Routes: []change.Route{is}}
		if compare(change.Table{Routes: []change.Route{was.Route}}, alone).Kind != change.Unchanged {
			differing = append(differing, is)
			continue
		}
		// The same target is written differently, so the author has replaced the date by a variable.
		was.Doubted = was.Doubted && was.Digests[change.Target] == is.Digests[change.Target]
		was.Route = is
	}
	delivered := t.clone()
	for i, r := range delivered.Routes {
		delivered.Routes[i].Behind = r.Behind || r.Unused
		delivered.Routes[i].Refilled = r.Recreated
	}
	for _, is := range differing {
		if was := delivered.find(is); was != nil {
			was.Behind = true
			continue
		}
		delivered.Routes = append(delivered.Routes, route{Route: is, Behind: true})
	}
	return decision{table: table, track: t, delivered: delivered, outOfSync: outOfSync}
}

// copyAgain gives a table an empty scope. The old track is replaced if it has a target of the table, and otherwise kept.
func (d *decider) copyAgain(table change.Table, old track, steps change.Steps) decision {
	t := d.newTrack(table)
	t.Pipelines = old.Pipelines
	t.Copying = true
	out := decision{table: table, again: true}
	if old.fit(table) >= fitsTarget {
		t.ID = old.ID
		if steps.Prune {
			t.Prune = d.jobID
		}
		contents := d.contentsOf(table, old)
		for i, is := range table.Routes {
			if was := old.find(is); was != nil && contents[i] != Empty {
				t.Routes[i].Left, t.Routes[i].Dropping = d.splitDropping(*was, leftIn(*was, is, steps.Routes[i].MarkLeft, steps.Prune))
			}
		}
		out.emptying = !old.Adopted && !slices.Contains(contents, Unknown)
		for _, was := range old.Routes {
			if t.find(was.Route) == nil {
				t.Routes = append(t.Routes, route{Route: was.Route, Left: was.Left, Dropping: was.Dropping, Unused: true, Behind: true})
			}
		}
	}
	out.track = t
	out.delivered = t
	return out
}

// leftIn returns what stays in a target after a table was copied again. byChange is what the latest change leaves.
func leftIn(was route, is change.Route, byChange []change.Deletion, pruned bool) []change.Deletion {
	left := slices.Clone(byChange)
	for _, earlier := range slices.Concat(was.Left, was.Dropping) {
		isWritten := slices.Contains(without(was.Omitted, is.Omitted), earlier.Column) || slices.Contains(is.Computed, earlier.Column)
		isListed := slices.ContainsFunc(left, func(other change.Deletion) bool { return other.ID() == earlier.ID() })
		if !isWritten && !isListed {
			left = append(left, earlier)
		}
	}
	return slices.DeleteFunc(left, func(deletion change.Deletion) bool {
		if deletion.Kind == change.DeleteRows {
			return pruned
		}
		return deletion.Kind == change.DropTarget
	})
}

// without returns the elements of list that other lacks.
func without(list, other []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(other, s) })
}
