package cdc

import (
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

const keylessTables = "keyless-tables"

// IndexKey is the name of a record.PrimaryKey that stands for a unique index of a table without a primary key.
const IndexKey = "seikan_index_key"

// HasIndexKey reports whether the key of a table is an IndexKey.
func HasIndexKey(t *record.Schema) bool { return t.PrimaryKey != nil && t.PrimaryKey.Name == IndexKey }

// AcceptsKeyless reports whether the job takes tables without a key as append-only ones, unless it FollowsKeyless.
func AcceptsKeyless(o *option.Values) bool {
	choice := o.String(keylessTables)
	return choice == "append" || (choice != "reject" && !o.Given("table-pattern"))
}

// FollowsKeyless reports whether the job applies the updates and deletes of tables without a primary key. A job that began with
// release 0.2.0 continues with the default, because its targets may have rows that it must keep.
func FollowsKeyless(job plugin.Job, o *option.Values) bool {
	const follow = "follow"
	stops := o.Given("stop.mode") && o.String("stop.mode") != "never" // such a job cannot copy a table again
	return o.String(keylessTables) == follow && job.Has(release.KeylessCapture) && !job.OldDefaults && !WritesRecords(o) && !stops
}

// MatchesRows reports whether a source expects its targets to find the rows of a table without a key by all their values.
func MatchesRows(s plugin.Source) bool {
	own, ok := s.(*source)
	return ok && own.followsKeyless
}

// Keyless reports a table without a key: it is refused, or accepted with a warning. name is the table in SQL.
func (f *Findings) Keyless(option, name string, t *record.Schema) {
	if FollowsKeyless(f.Job, f.Options) {
		return
	}
	nameKey := advice.New("name columns that identify a row as primaryKeys in table-names-config").
		For(advice.Console, "choose a key for the table in the Tables step")
	help := advice.New("ALTER TABLE %s ADD PRIMARY KEY (…); or %s", advice.Plain(name), nameKey)
	if AcceptsKeyless(f.Options) && len(t.NotNullKeys()) > 0 {
		return // the plan offers the index to the sinks; if one does not use it, an update puts the table out of sync
	}
	if AcceptsKeyless(f.Options) {
		f.warn(option, help, "table %s has no primary key, so it is append-only: an update or a delete puts it out of sync", t.Table())
		return
	}
	if !f.Options.Given(keylessTables) && !f.Job.OldDefaults {
		help = advice.New("%s; or %s to match rows by all columns", help, advice.Set(keylessTables, "follow"))
	}
	help = advice.New("%s; or %s to copy only inserts", help, advice.Set(keylessTables, "append"))
	f.reject(option, help, "table %s has no primary key, so changes cannot be matched to rows", t.Table())
}

// appendOnly reports whether the target cannot find the rows of a table. Records of Debezium say what has changed.
func (f *follower) appendOnly(table int) bool {
	t := f.section.Tables[table]
	if t.PrimaryKey != nil || f.muted[table] || f.matched[table] || f.reader.task.Overwrites || f.reader.records != nil {
		return false
	}
	planned := f.reader.source.planned[t.Table()]
	return planned != nil && planned.PrimaryKey == nil // otherwise, the target keeps the key that the table had
}

// openKeyless notes how the rows of each table are applied.
func (f *follower) openKeyless() {
	f.matched = make([]bool, len(f.section.Tables))
	f.unwanted = make([]bool, len(f.section.Tables))
	for i, t := range f.section.Tables {
		state := f.section.States[t.Table()]
		f.matched[i] = t.PrimaryKey == nil && f.reader.source.matchesRows(f.reader.task, t.Table())
		f.unwanted[i] = state.Reload != "" || state.Deferred != ""
	}
}

// add collects the rows of an event. Unwanted rows, and those of an update or a delete of an append-only table, are only counted.
func (f *follower) add(c *collector, e *Event) {
	unwanted := f.unwanted[e.Table]
	if !unwanted && (e.Kind == Insert || !f.appendOnly(e.Table)) {
		c.change(e)
		if f.inDoubt() {
			f.noteDoubt(f.section.Tables[e.Table].Table())
		}
		return
	}
	muted := f.muted[e.Table]
	f.muted[e.Table] = true
	c.change(e)
	f.muted[e.Table] = muted
	if name := f.section.Tables[e.Table].Table(); !unwanted && f.section.States[name].Differs == "" {
		f.noteIncident(incident{Table: name, Differs: true, What: missedChanges})
	}
}

// keyChanges returns the change by which a target gives up the key that a table has lost, if it can match rows without one.
func (f *follower) keyChanges(before, after *record.Schema) []record.ColumnChange {
	name := before.Table()
	lost := before.PrimaryKey != nil && after.PrimaryKey == nil
	if !lost || !f.reader.source.matchesRows(f.reader.task, name) || !f.rules(name).evolves {
		return nil
	}
	return []record.ColumnChange{{Kind: record.ChangeKey, Columns: before.PrimaryKey.Columns}}
}

// onKey notes what a change of its key means for the rows of a table. givenUp indicates that the target gives up a lost key.
func (f *follower) onKey(change *endReason, givenUp bool) {
	before, after := change.Before, change.Schema
	name := before.Table()
	switch {
	case givenUp: // rows may have replaced each other since the key was dropped
		f.noteIncident(incident{Table: name, Effect: Adds | Removes, What: "its key was dropped"})
	case before.PrimaryKey != nil && after.PrimaryKey == nil:
		f.noteIncident(incident{Table: name, Differs: true, What: lostKey})
	case f.matched[change.Table] && after.PrimaryKey != nil && !f.rules(name).evolves:
		f.noteIncident(incident{Table: name, Differs: true, What: "it has a new key, and the target keeps its definition"})
	case losesIndex(f.indexAsKey(before), after, change.Changes):
		f.noteIncident(incident{Table: name, Differs: true, What: lostIndex})
	}
	// The change may cost a deferred table the rows that were copied for the end of the source.
	f.reader.deferredCopied = slices.DeleteFunc(f.reader.deferredCopied, func(copied string) bool { return copied == name })
}

// lostIndex is why a table whose key is a unique index is out of sync.
const lostIndex = "its unique index was dropped, so rows with the same values in these columns replace each other in the target"

// indexAsKey returns the unique index by which targets replace the rows of a table, or nil.
func (f *follower) indexAsKey(t *record.Schema) []string {
	indexes := t.NotNullKeys()
	switch {
	case len(indexes) == 0, f.reader.source.capture.NamedKey(t.Table()):
		return nil
	case t.PrimaryKey == nil && f.reader.task.Overwrites: // the plan has given the first to the sinks
		return indexes[0]
	case t.PrimaryKey != nil && t.PrimaryKey.Name == "" && hasIndex(t, t.PrimaryKey.Columns):
		return t.PrimaryKey.Columns
	}
	return nil
}

// losesIndex reports whether the columns of an index no longer identify a row after some changes, and no primary key
// takes their place.
func losesIndex(index []string, after *record.Schema, changes []record.ColumnChange) bool {
	if index == nil || (after.PrimaryKey != nil && after.PrimaryKey.Name != "") {
		return false
	}
	renamed := make([]string, len(index))
	for i, name := range index {
		renamed[i] = schemadiff.NameAfter(name, changes)
	}
	return !hasIndex(after, renamed)
}

// hasIndex reports whether a table has a unique index without nulls on some columns.
func hasIndex(t *record.Schema, columns []string) bool {
	return slices.ContainsFunc(t.NotNullKeys(), func(index []string) bool { return schemadiff.SameSet(index, columns) })
}
