// Package schemadrift compares a table of a source with the definition that its targets have, decides whether the difference waits for
// approval, and gives rows the old columns meanwhile. Change data capture and batch jobs share it.
//
// Start with Between and Drift.Waits; projection.go converts the rows. The package does no I/O, and never drops a column
// without schemachange.ApprovedAll.
package schemadrift

import (
	"fmt"
	"slices"

	"seikan/engine/foundation/schemachange"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// Drift is the difference between a table of a source and its targets.
type Drift struct {
	// Target is the definition with which rows are written while the difference waits. It includes Relaxed.
	Target *record.Schema
	Source *record.Schema
	// Relaxed lets the columns allow null that the source has dropped or made nullable. It needs no approval, because the rows
	// could not be written otherwise.
	Relaxed []record.ColumnChange
	// Changes lead from Target to Source.
	Changes []record.ColumnChange

	before *record.Schema // Target without Relaxed
}

// Between compares the definition that the targets have with that of the source. history has the changes that the source has
// reported in between, if any; without it, a renamed column counts as dropped and added.
func Between(target, source *record.Schema, history []record.ColumnChange) *Drift {
	d := &Drift{Source: source, before: target}
	known := Identities(target, history)
	columns := slices.Clone(target.Columns)
	for i := range columns {
		c := &columns[i]
		at := source.Index(schemadiff.NameAfter(c.Name, known))
		if at >= 0 && source.Columns[at].Type.Equal(c.Type) { // a stored definition has lost these
			c.Meaning = source.Columns[at].Meaning
			c.Default = source.Columns[at].Default
		}
		getsNull := at < 0 || !source.Columns[at].NotNull
		if c.NotNull && getsNull && !slices.Contains(schemadiff.Key(target), c.Name) {
			c.NotNull = false
			d.Relaxed = append(d.Relaxed, record.ColumnChange{Kind: record.ModifyColumn, OldName: c.Name, Column: *c})
		}
	}
	held := *target
	held.Options = source.Options
	d.Target = held.WithColumns(columns)
	d.Changes = schemadiff.Complete(d.Target, source, known)
	return d
}

// Identities returns the changes of a history that drop or rename a column of target. The others can be found by comparison.
func Identities(target *record.Schema, history []record.ColumnChange) (out []record.ColumnChange) {
	names := target.Names()
	for _, c := range history {
		i := slices.Index(names, c.OldName)
		switch {
		case i < 0:
		case c.Kind == record.DropColumn:
			names = slices.Delete(names, i, i+1)
			out = append(out, c)
		case c.Kind == record.RenameColumn:
			names[i] = c.Column.Name
			out = append(out, c)
		}
	}
	return out
}

// Waits reports whether the targets keep their columns until a user decides. guarded indicates that new names need approval under
// every policy, as in a table with masks. The empty policy stands for options of plugins that apply all changes.
func (d *Drift) Waits(policy schemachange.Policy, guarded bool) bool {
	hasNewNames := schemadiff.Has(d.Changes, record.AddColumn) || schemadiff.Has(d.Changes, record.RenameColumn)
	switch {
	case len(d.Changes) == 0:
		return false
	case policy == schemachange.Ask, policy == schemachange.Ignore, guarded && hasNewNames:
		return true
	}
	return policy == schemachange.Apply && d.losesData()
}

// now returns the column of the source that a column of Target has become, or false if it was dropped.
func (d *Drift) now(old string) (record.Column, bool) {
	i := d.Source.Index(schemadiff.NameAfter(old, d.Changes))
	if i < 0 {
		return record.Column{}, false
	}
	return d.Source.Columns[i], true
}

// losesData reports whether the changes could remove values or rows from a target.
func (d *Drift) losesData() bool {
	if schemadiff.Has(d.Changes, record.ChangeKey) {
		return true
	}
	now := map[string]string{}
	for _, c := range d.Target.Columns {
		now[c.Name] = schemadiff.NameAfter(c.Name, d.Changes)
	}
	becomes := func(old string, i int) bool { return now[old] == d.Source.Columns[i].Name }
	return slices.ContainsFunc(typemap.Compare(typemap.Columns(d.Target), typemap.Columns(d.Source), becomes), losesValues)
}

// losesValues reports whether a step could remove or change values of a target.
func losesValues(step typemap.Step) bool {
	if step.Action != typemap.Match {
		return step.Action == typemap.Drop
	}
	old, now := step.Stored, step.Wanted
	if old.Type.Kind == record.Null { // each target has chosen a type for it
		return now.Type.Kind != record.Null
	}
	answer := step.HoldsOld().Except(typemap.OtherContent) // the content is no part of a definition
	redeclared := old.Source != "" && old.Source != now.Source
	if old.Type.Equal(now.Type) && !redeclared { // only the name of a type tells whole seconds from microseconds
		answer = answer.Except(typemap.RoundsSeconds)
	}
	return answer != typemap.Yes
}

func exact(t record.Type) bool { return t.Kind.Integer() || t.Kind == record.Decimal }

// Blocked returns why no row can be written with the columns of Target, or "".
func (d *Drift) Blocked() string {
	key := schemadiff.Key(d.Target)
	if key != nil && schemadiff.Has(d.Changes, record.ChangeKey) {
		return "the primary key has other columns"
	}
	for _, old := range d.Target.Columns {
		switch now, exists := d.now(old.Name); {
		case !exists && slices.Contains(key, old.Name):
			return fmt.Sprintf("the key column %s is gone", old.Name)
		case exists && !convertible(now.Type, old.Type):
			return fmt.Sprintf("column %s has the type %s, and the target keeps %s", now.Name, typeOf(now), typeOf(old))
		}
	}
	return ""
}

// needsDrop reports whether a dropped column cannot stay in the target, because it is in the key or its name is used again.
func (d *Drift) needsDrop() bool {
	return slices.ContainsFunc(d.Changes, func(c record.ColumnChange) bool {
		inTheWay := d.Source.Index(c.OldName) >= 0 || slices.Contains(schemadiff.Key(d.Target), c.OldName)
		return c.Kind == record.DropColumn && inTheWay
	})
}

// LacksValues reports whether the rows that the targets have are incomplete after the changes.
func (d *Drift) LacksValues() bool { return schemadiff.Has(d.Changes, record.AddColumn) }

// MayLackRows reports whether the targets may have rejected, replaced or changed rows for lack of the changes.
func (d *Drift) MayLackRows() bool {
	return slices.ContainsFunc(d.Changes, func(c record.ColumnChange) bool {
		return c.Kind == record.ModifyColumn || c.Kind == record.ChangeKey || c.Kind == record.DropUnique
	})
}

// Relaxation returns the change that applies Relaxed.
func (d *Drift) Relaxation() record.SchemaChange {
	return record.SchemaChange{Before: d.before, After: d.Target, Changes: d.Relaxed, Relaxes: true}
}

// Approve returns what remains to be applied after a decision that approves. Unless the decision drops them, the columns that the
// source has dropped are no part of the result, so the targets keep them as columns of their own.
func (d *Drift) Approve(decision schemachange.Decision) *Drift {
	if decision == schemachange.ApprovedAll {
		return d
	}
	return Between(d.WithoutDropped(), d.Source, d.Changes)
}

// WithoutDropped returns Target without the columns that the source has dropped.
func (d *Drift) WithoutDropped() *record.Schema {
	remaining := slices.DeleteFunc(slices.Clone(d.Target.Columns), func(c record.Column) bool {
		_, exists := d.now(c.Name)
		return !exists
	})
	return d.Target.WithColumns(remaining)
}
