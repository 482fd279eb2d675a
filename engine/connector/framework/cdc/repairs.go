package cdc

import (
	"slices"
	"strings"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// A mirror copies the tables again that have missed a cascade. If they keep missing some, it pauses between the repairs.

// repairPause is the pause after a repair, as a multiple of its duration.
const repairPause = 4

// repairs is what a reader remembers of them.
type repairs struct {
	began   time.Time // of the repair that is under way; zero if there is none
	next    time.Time // no repair begins earlier, except for the cutover
	swapped time.Time // when the last swap of append-only tables was asked for
	final   bool      // the tables that may have missed cascades unnoticed have been copied for the cutover
}

// repairIfDue is called between two transactions. It ends the section if a repair begins.
func (f *follower) repairIfDue() {
	r := &f.reader.repairs
	nothingToRepair := len(f.section.States) == 0 && r.began.IsZero()
	if f.copier.active() || f.endDue || nothingToRepair || !f.reachedUntil() {
		return
	}
	if f.section.reloads() {
		return
	}
	now := time.Now()
	if !r.began.IsZero() {
		r.next = now.Add(repairPause * now.Sub(r.began))
		r.began = time.Time{}
	}
	if !now.Before(r.next) && (f.repair(nil) || f.swapIfDue(now)) {
		r.began = now
	}
}

// repairForCutover repairs all tables that have or may have missed cascades. It reports whether another section follows.
func (f *follower) repairForCutover() bool {
	var suspects []string
	if db, ok := f.reader.source.db.(CascadingLog); ok && !f.reader.repairs.final {
		suspects = f.reader.source.suspects(f.section.Tables, db.ParentName)
	}
	f.reader.repairs.final = true
	return f.repair(suspects)
}

// suspects returns the tables that may have missed cascades unnoticed, and those to which these would have continued.
func (s *source) suspects(tables []*record.Schema, parentName func(record.TablePath) record.TablePath) (names []string) {
	referrers := map[record.TablePath][]*record.Schema{}
	var queue []*record.Schema
	for _, t := range tables {
		keys, _ := ForeignKeysOf(t) // mayMissCascades covers unknown ones
		for _, k := range keys.Keys {
			if k.Acts() {
				referrers[k.Parent] = append(referrers[k.Parent], t)
			}
		}
		if s.mayMissCascades(t) {
			queue = append(queue, t)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		if t := queue[0]; !slices.Contains(names, t.Table()) {
			names = append(names, t.Table())
			queue = append(queue, referrers[parentName(t.Path)]...)
		}
	}
	return names
}

// repair asks for a copy of the tables that have missed cascades and of some others, if their targets allow that. It
// reports whether there are any.
func (f *follower) repair(others []string) bool {
	begins := false
	for i, t := range f.section.Tables {
		name := t.Table()
		missed := f.section.States[name].Differs == missedCascade || slices.Contains(others, name)
		if !missed || f.muted[i] || f.unwanted[i] {
			continue
		}
		if r := f.rules(name); r.clears() && r.overwrites {
			f.noteIncident(incident{Table: name, Effect: Adds | Removes, What: missedCascade})
			f.endDue = true
			begins = true
		}
	}
	return begins
}

// mayMissCascades reports whether the target of a table may have missed a cascade without becoming out of sync.
func (s *source) mayMissCascades(t *record.Schema) bool {
	keys, known := ForeignKeysOf(t)
	if !known {
		return slices.ContainsFunc(s.unlogged, func(rule plugin.UnloggedRule) bool {
			return rule.Cascade != nil && rule.Difference.Table == t.Table()
		})
	}
	return keys.Late || slices.ContainsFunc(keys.Keys, func(k ForeignKey) bool { return k.Acts() && ignoresCase(t, k.Columns) })
}

// ignoresCase reports whether a row may spell some columns unlike its parent. The target may not take the two for equal.
func ignoresCase(t *record.Schema, columns []string) bool {
	return slices.ContainsFunc(columns, func(name string) bool {
		i := columnIndex(t, name)
		return i >= 0 && strings.HasSuffix(t.Columns[i].Collation, "_ci")
	})
}
