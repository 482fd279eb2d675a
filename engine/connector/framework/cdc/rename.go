package cdc

import (
	"fmt"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// A renamed table leaves the job under its old name and joins it under the new one, both after the log has passed the rename.
// If the two are the same table, a record.Join lets the sink rename the old target, which is then copied over like any other.
// So the rows are right whether or not the sink does that, and wherever the job is killed.

// departure is a table that has left the job.
type departure struct {
	Table    *record.Schema `json:"table"`              // its last definition in the log
	Narrowed bool           `json:"narrowed,omitempty"` // see enumerator.narrows
	Older    []string       `json:"older,omitempty"`    // earlier names that its target may still have, newest first
}

// noteOmittedJoins notes the renames that a section may have skipped, because the table had already lost its new name.
func (e *enumerator) noteOmittedJoins(last *section, omitted []string) {
	for _, a := range last.Actions {
		if a.Former == "" || !slices.Contains(omitted, a.Table) {
			continue
		}
		if e.Unrenamed == nil {
			e.Unrenamed = map[string][]string{}
		}
		e.Unrenamed[a.Table] = append(e.Unrenamed[a.Table], a.Former)
	}
}

// noteNarrowed updates the list of the tables that transforms narrow. The list outlasts the plan, which lacks a renamed table.
func (e *enumerator) noteNarrowed() {
	e.Narrowed = slices.DeleteFunc(e.Narrowed, func(name string) bool { return e.source.planned[name] != nil })
	for _, t := range e.source.capture.Tables() {
		if e.source.pattern != nil && e.narrows(t.Table()) {
			e.Narrowed = append(e.Narrowed, t.Table())
		}
	}
}

// narrows reports whether a transform masks or leaves out columns of a table.
func (e *enumerator) narrows(table string) bool {
	return e.task.Targets().Masked(table) || len(e.task.Targets().Omitted(table)) > 0
}

// depart notes that a table leaves the job. t may be nil.
func (e *enumerator) depart(t *record.Schema) {
	if t == nil || e.source.identify == nil {
		return
	}
	name := t.Table()
	e.Departed = append(e.Departed, departure{Table: t, Narrowed: slices.Contains(e.Narrowed, name), Older: e.Unrenamed[name]})
	delete(e.Unrenamed, name)
}

// predecessor returns the departure of a joining table: the newest one of the same table, or else of its name. It may return nil.
func (e *enumerator) predecessor(t *record.Schema) *departure {
	if len(e.Departed) == 0 {
		return nil
	}
	identity := e.source.identify(t)
	var namesake *departure
	for i, d := range slices.Backward(e.Departed) {
		if identity != "" && e.source.identify(d.Table) == identity {
			return &e.Departed[i]
		}
		if namesake == nil && d.Table.Path == t.Path {
			namesake = &e.Departed[i]
		}
	}
	return namesake
}

// inheritExclusions returns a joining table in which the columns stay excluded that were so when it left.
func (e *enumerator) inheritExclusions(t *record.Schema) *record.Schema {
	if d := e.predecessor(t); d != nil {
		return e.source.keepLikelyExcluded(d.Table, t, e.task.Report)
	}
	return t
}

// join prepares the target of a joining table. It returns the table whose target the sink is asked to rename, or "".
func (e *enumerator) join(next *section, t *record.Schema) (former string) {
	name := t.Table()
	d := e.predecessor(t)
	renamed := d != nil && d.Table.Path != t.Path
	if renamed && d.Narrowed && !e.narrows(name) {
		const text = "it was called %s, whose columns a transform masks or leaves out; give that an entry for the new name"
		e.applyIncident(next, next, incident{Table: name, Failed: true, What: fmt.Sprintf(text, d.Table.Table())}, false)
		return ""
	}
	if !e.task.Targets().Renames(name) {
		return ""
	}
	if renamed && e.takeOver(next, d, t) {
		for _, older := range d.names() { // only the oldest target that exists has rows, and it replaces the empty ones
			next.Actions = append(next.Actions, record.TableAction{Kind: record.Join, Table: name, Former: older})
		}
		return d.Table.Table()
	}
	if slices.Contains(e.Removed, name) { // its old target may have been renamed
		next.Actions = append(next.Actions, record.TableAction{Kind: record.Join, Table: name})
	}
	return ""
}

// names returns the names that the target of the table may have, newest first.
func (d *departure) names() []string { return append([]string{d.Table.Path.Table}, d.Older...) }

// takeOver lets a section alter the target of a departed table to t. It reports false if the table needs a new target.
func (e *enumerator) takeOver(next *section, d *departure, t *record.Schema) bool {
	name, former := t.Table(), d.Table
	moved := *e.source.capture.Visible(former)
	moved.Path.Table = t.Path.Table
	replaced := e.source.rules(e.task, name, false).clears() && !next.States[name].Foreign
	if moved.Path != t.Path || e.source.planned[former.Table()] != nil || !replaced || !e.source.evolves() {
		return false
	}
	candidates := []*record.Schema{&moved}
	for _, left := range e.Left {
		older := *left
		older.Path.Table = t.Path.Table
		if older.Path == t.Path && slices.Contains(d.names(), left.Path.Table) {
			candidates = append(candidates, &older)
		}
	}
	if kept := next.Kept[name]; kept != nil {
		candidates = append(candidates, kept)
	}
	now := e.source.capture.Visible(t)
	before := formerDefinition(candidates, now)
	if before == nil {
		return true
	}
	if e.source.mayHold(e.task, name) { // the changes would need approval
		return false
	}
	delete(next.Kept, name)
	next.keep(before)
	renames, known := e.source.knownRenames(append(candidates, former), t)
	isThird := func(c *record.Schema) bool { return !c.SameRow(before) && !c.SameRow(now) }
	if !known && !slices.ContainsFunc(candidates, isThird) { // a wrong pair only gets other values
		renames = slices.DeleteFunc(likelyRenames(before, now), func(c record.ColumnChange) bool {
			return before.Columns[before.Index(c.OldName)].Source != c.Column.Source
		})
	}
	next.noteRenames(t, renames)
	return true
}

// forgetDepartures forgets the departures of the tables that a section has, under any name.
func (e *enumerator) forgetDepartures(next *section) {
	if len(e.Departed) == 0 {
		return
	}
	present := map[string]bool{}
	for _, t := range next.Tables {
		present[e.source.identify(t)] = true
	}
	delete(present, "")
	names := byName(next.Tables)
	e.Departed = slices.DeleteFunc(e.Departed, func(d departure) bool {
		return names[d.Table.Table()] != nil || present[e.source.identify(d.Table)]
	})
	e.Departed = e.Departed[max(0, len(e.Departed)-maxLeft):]
}

// Abandoned returns the difference for the target of a table that the job no longer finds in the source.
func Abandoned(table string) report.Difference {
	return report.Difference{
		Code:   report.ChangesMissed,
		Table:  table,
		Cause:  "the table was dropped, renamed or excluded; its target keeps its rows and gets no more changes",
		Remedy: "drop its target if you do not need these rows",
	}
}
