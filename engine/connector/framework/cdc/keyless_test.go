package cdc

import (
	"testing"

	"seikan/engine/record"
)

// unnamedKeys is a Capture whose job names no keys.
type unnamedKeys struct{ Capture }

func (unnamedKeys) NamedKey(string) bool { return false }

func TestATableLosesTheIndexThatServesAsItsKey(t *testing.T) {
	table := func(column string, notNull, unique bool, key *record.PrimaryKey) *record.Schema {
		s := &record.Schema{Columns: []record.Column{{Name: column, NotNull: notNull}}, PrimaryKey: key}
		if unique {
			s.Constraints = []record.ConstraintKey{{Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: column}}}}
		}
		return s
	}
	indexed, dropped := table("a", true, true, nil), table("a", true, false, nil)
	promoted := &record.PrimaryKey{Columns: []string{"a"}}
	primary := &record.PrimaryKey{Name: "pkey", Columns: []string{"a"}}
	rename := []record.ColumnChange{{Kind: record.RenameColumn, OldName: "a", Column: record.Column{Name: "b"}}}
	for name, c := range map[string]struct {
		before, after  *record.Schema
		changes        []record.ColumnChange
		appends, loses bool
	}{
		"kept":                 {before: indexed, after: indexed},
		"dropped":              {before: indexed, after: dropped, loses: true},
		"nullable":             {before: indexed, after: table("a", false, true, nil), loses: true},
		"renamed":              {before: indexed, after: table("b", true, true, nil), changes: rename},
		"becomes primary":      {before: indexed, after: table("a", true, false, primary)},
		"the targets append":   {before: indexed, after: dropped, appends: true},
		"promoted and dropped": {before: table("a", true, true, promoted), after: table("a", true, false, promoted), loses: true},
		"beside a primary key": {before: table("a", true, true, primary), after: table("a", true, false, primary)},
	} {
		f := &follower{reader: &reader{source: &source{capture: unnamedKeys{}}}}
		f.reader.task.Overwrites = !c.appends
		if got := losesIndex(f.indexAsKey(c.before), c.after, c.changes); got != c.loses {
			t.Errorf("%s: loses its index: %v", name, got)
		}
	}
}
