package cdc

import (
	"slices"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

const keylessTables = "keyless-tables"

// AcceptsKeyless reports whether the job takes tables without a key as append-only ones.
func AcceptsKeyless(o *option.Values) bool {
	return o.String(keylessTables) == "append" || !o.Given(keylessTables) && !o.Given("table-pattern")
}

// Keyless reports a table without a key: it is refused, or accepted with a warning. name is the table in SQL.
func (f *Findings) Keyless(option, name string, t *record.Schema) {
	help := "ALTER TABLE " + name + " ADD PRIMARY KEY (…); or name columns that identify a row as primaryKeys in table-names-config"
	if AcceptsKeyless(f.Options) && len(t.NotNullKeys()) > 0 {
		return // the plan offers the index to the sinks; if one does not use it, an update puts the table out of sync
	}
	if AcceptsKeyless(f.Options) {
		f.Warn(option, help, "table %s has no primary key, so it is append-only: an update or a delete puts it out of sync", t.Table())
		return
	}
	f.Reject(option, help+"; or set "+keylessTables+" = append to copy only inserts", "table %s has no primary key, so changes cannot be matched to rows", t.Table())
}

// appendOnly reports whether the target cannot find the rows of a table. Records of Debezium say what has changed.
func (f *follower) appendOnly(table int) bool {
	t := f.section.Tables[table]
	if t.PrimaryKey != nil || f.muted[table] || f.reader.task.Overwrites || f.reader.records != nil {
		return false
	}
	planned := f.reader.source.planned[t.Table()]
	return planned != nil && planned.PrimaryKey == nil // otherwise, the target keeps the key that the table had
}

// add collects the rows of an event. Those of an update or a delete of an append-only table are only counted.
func (f *follower) add(c *collector, e *Event) {
	if e.Kind == Insert || !f.appendOnly(e.Table) {
		c.change(e)
		return
	}
	f.muted[e.Table] = true
	c.change(e)
	f.muted[e.Table] = false
	if name := f.section.Tables[e.Table].Table(); f.section.States[name].Differs == "" {
		f.noteIncident(incident{Table: name, Differs: true, What: "rows were updated or deleted, and the table has no key by which the target could find them"})
	}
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
	if index == nil || after.PrimaryKey != nil && after.PrimaryKey.Name != "" {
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
