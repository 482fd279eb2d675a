package schemadiff

import (
	"strings"
	"testing"

	"seikan/engine/record"
)

// table has integer columns; ! marks NOT NULL.
func table(columns, key, unique string) *record.Schema {
	s := &record.Schema{PrimaryKey: &record.PrimaryKey{Columns: strings.Fields(key)}}
	for c := range strings.FieldsSeq(columns) {
		s.Columns = append(s.Columns, record.Column{Name: strings.TrimSuffix(c, "!"), Type: record.Of(record.Int), NotNull: strings.HasSuffix(c, "!")})
	}
	if unique != "" {
		s.Constraints = []record.ConstraintKey{{Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: unique}}}}
	}
	return s
}

func TestComplete(t *testing.T) {
	before := table("id! a! b", "id", "a")
	rename := func(old, name string) record.ColumnChange {
		return record.ColumnChange{Kind: record.RenameColumn, OldName: old, Column: table(name, "", "").Columns[0]}
	}
	for _, c := range []struct {
		after *record.Schema
		known []record.ColumnChange
		want  string
	}{
		{table("b! id! a!", "id", "a"), nil, ""},
		{table("id! a c", "id", "a"), nil, "b is gone, a has another type, c is new"},
		{table("id! a! b", "a", ""), nil, "the primary key has other columns"},
		{table("id! a! b", "id", ""), nil, "(a) is no longer unique"},
		{table("k! u! b", "k", "u"), []record.ColumnChange{rename("id", "k!"), rename("a", "u!")}, "id is called k, a is called u"},
		{table("id! a! b", "id", "a"), []record.ColumnChange{{Kind: record.DropColumn, OldName: "b"}}, "b is gone, b is new"},
	} {
		if got := Describe(Complete(before, c.after, c.known)); got != c.want {
			t.Errorf("%v: got %q, want %q", c.after.Names(), got, c.want)
		}
	}
}
