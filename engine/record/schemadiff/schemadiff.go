// Package schemadiff finds the steps from one definition of a table to another. Start with Between.
//
// It only compares schemas: it never changes one, and never guesses that a column was renamed.
package schemadiff

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/record"
)

// Between returns the changes that turn a target made for before into one with the columns and keys of after. It omits
// changes that only restrict the rows, such as NOT NULL or a new unique key. A renamed column is dropped and added.
func Between(before, after *record.Schema) []record.ColumnChange { return Complete(before, after, nil) }

// Complete returns known, which are some of the changes between two definitions in their order, followed by the others.
func Complete(before, after *record.Schema, known []record.ColumnChange) []record.ColumnChange {
	out := slices.Clone(known)
	for _, c := range before.Columns {
		if name := NameAfter(c.Name, known); name != "" && after.Index(name) < 0 {
			out = append(out, record.ColumnChange{Kind: record.DropColumn, OldName: name})
		}
	}
	origin := map[string]record.Column{} // the old columns, by their names after the known changes
	for _, c := range before.Columns {
		origin[NameAfter(c.Name, known)] = c
	}
	previous := ""
	for _, c := range after.Columns {
		old, existed := origin[c.Name]
		covered := slices.ContainsFunc(known, func(k record.ColumnChange) bool {
			return k.Column.Name == c.Name && !redefined(k.Column, c)
		})
		switch {
		case covered: // a known change already gives the column its definition
		case !existed:
			out = append(out, record.ColumnChange{Kind: record.AddColumn, Column: c, After: previous})
		case redefined(old, c):
			out = append(out, record.ColumnChange{Kind: record.ModifyColumn, OldName: c.Name, Column: c})
		}
		previous = c.Name
	}
	return append(out, keyChanges(before, after, known)...)
}

// NameAfter returns the name that a column has after some changes, or "" if they drop it.
func NameAfter(name string, changes []record.ColumnChange) string {
	for _, c := range changes {
		if c.OldName != name {
			continue
		}
		switch c.Kind {
		case record.DropColumn:
			return ""
		case record.RenameColumn:
			name = c.Column.Name
		}
	}
	return name
}

// redefined reports whether a column of a target that was made for old may not take the values of c.
func redefined(old, c record.Column) bool {
	otherType := !old.Type.Equal(c.Type) || old.Source != c.Source
	becameNullable := old.NotNull && !c.NotNull
	otherLength := old.Length != nil && (c.Length == nil || *c.Length != *old.Length)
	otherCollation := old.Collation != "" && c.Collation != "" && old.Collation != c.Collation
	return otherType || becameNullable || otherLength || otherCollation
}

// keyChanges returns the change of the primary key, if any, and the unique keys that are gone.
func keyChanges(before, after *record.Schema, known []record.ColumnChange) (out []record.ColumnChange) {
	renamed := func(names []string) []string {
		now := make([]string, len(names))
		for i, name := range names {
			now[i] = NameAfter(name, known)
		}
		return now
	}
	if key := Key(after); key != nil && !SameSet(renamed(Key(before)), key) {
		out = append(out, record.ColumnChange{Kind: record.ChangeKey, Columns: Key(before)})
	}
	remaining := append(uniqueKeys(after), Key(after))
	for _, names := range uniqueKeys(before) {
		if now := renamed(names); !slices.ContainsFunc(remaining, func(k []string) bool { return SameSet(k, now) }) {
			out = append(out, record.ColumnChange{Kind: record.DropUnique, Columns: names})
		}
	}
	return out
}

// Key returns the columns of the primary key, or nil.
func Key(s *record.Schema) []string {
	if s.PrimaryKey == nil {
		return nil
	}
	return s.PrimaryKey.Columns
}

func uniqueKeys(s *record.Schema) (out [][]string) {
	for _, k := range s.Constraints {
		if k.Kind != record.UniqueKey {
			continue
		}
		var names []string
		for _, c := range k.Columns {
			names = append(names, c.Name)
		}
		out = append(out, names)
	}
	return out
}

// SameSet reports whether two keys have the same columns, in any order.
func SameSet(a, b []string) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(name string) bool { return !slices.Contains(b, name) })
}

// Has reports whether one of the changes is of a kind.
func Has(changes []record.ColumnChange, kind record.ChangeKind) bool {
	return slices.ContainsFunc(changes, func(c record.ColumnChange) bool { return c.Kind == kind })
}

// Describe returns changes in words, for messages.
func Describe(changes []record.ColumnChange) string {
	var out []string
	for _, c := range changes {
		switch c.Kind {
		case record.DropColumn:
			out = append(out, c.OldName+" is gone")
		case record.AddColumn:
			out = append(out, c.Column.Name+" is new")
		case record.RenameColumn:
			out = append(out, c.OldName+" is called "+c.Column.Name)
		case record.ChangeKey:
			out = append(out, "the primary key has other columns")
		case record.DropUnique:
			out = append(out, fmt.Sprintf("(%s) is no longer unique", strings.Join(c.Columns, ", ")))
		default:
			out = append(out, c.Column.Name+" has another type")
		}
	}
	return strings.Join(out, ", ")
}
