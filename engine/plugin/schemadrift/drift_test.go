package schemadrift

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/schemachange"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// table parses columns such as "id int!; name string 9". "!" marks NOT NULL, and the first column is the key.
func table(t *testing.T, text string) *record.Schema {
	t.Helper()
	s := &record.Schema{Path: record.TablePath{Table: "t"}}
	for column := range strings.SplitSeq(text, "; ") {
		words := strings.Fields(column)
		typeName, notNull := strings.CutSuffix(words[1], "!")
		typ, err := record.ParseType(typeName)
		if err != nil {
			t.Fatal(err)
		}
		c := record.Column{Name: words[0], Type: typ, NotNull: notNull}
		if len(words) > 2 {
			length, err := strconv.ParseInt(words[2], 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			c.Length = &length
		}
		s.Columns = append(s.Columns, c)
	}
	s.PrimaryKey = &record.PrimaryKey{Columns: s.Names()[:1]}
	return s.Freeze()
}

func renamed(to *record.Schema, old, name string) []record.ColumnChange {
	return []record.ColumnChange{{Kind: record.RenameColumn, OldName: old, Column: to.Columns[to.Index(name)]}}
}

func TestWhichChangesWait(t *testing.T) {
	const before = "id int!; a string! 9; n decimal(8,2)"
	for _, c := range []struct {
		after, rename string
		want          string
	}{
		{after: before},
		{after: "id int!; a string 9; n decimal(8,2)", want: "relaxed"},
		{after: before + "; b int", want: "ask masks"},
		{after: "id bigint!; a string! 20; n decimal(9,2)", want: "ask"},
		{after: "id int!; a string!; n decimal(8,2)", want: "ask"},
		{after: "id int!; a string! 5; n decimal(8,2)", want: "ask apply"},
		{after: "id int!; a string! 9; n decimal(8,1)", want: "ask apply"},
		{after: "id int!; a string! 9; n decimal(9,3)", want: "ask blocked"},
		{after: "id int!; a string! 9; n double", want: "ask apply blocked"},
		{after: "id int!; n decimal(8,2)", want: "ask apply relaxed"},
		{after: "id int!; b string! 9; n decimal(8,2)", want: "ask apply masks relaxed"},
		{after: "id int!; b string! 9; n decimal(8,2)", rename: "a b", want: "ask masks"},
		{after: "key int!; a string! 9; n decimal(8,2)", rename: "id key", want: "ask masks"},
		{after: "a string! 9; id int!; n decimal(8,2)", want: "ask apply blocked"},
		{after: "a string! 9; n decimal(8,2)", want: "ask apply blocked needs-drop"},
	} {
		after := table(t, c.after)
		var history []record.ColumnChange
		if old, name, found := strings.Cut(c.rename, " "); found {
			history = renamed(after, old, name)
		}
		d := Between(table(t, before), after, history)
		var got []string
		for i, holds := range []bool{d.Waits(schemachange.Ask, false), d.Waits(schemachange.Apply, false), d.Waits("", true),
			d.Blocked() != "", d.needsDrop(), len(d.Relaxed) > 0} {
			if holds {
				got = append(got, []string{"ask", "apply", "masks", "blocked", "needs-drop", "relaxed"}[i])
			}
		}
		if strings.Join(got, " ") != c.want || d.Waits("", false) {
			t.Errorf("%s (renamed: %q): got %q, want %q", c.after, c.rename, got, c.want)
		}
	}
}

func TestOnlyAnApprovalWithDropsRemovesColumns(t *testing.T) {
	after := table(t, "id int!; c int; d int")
	d := Between(table(t, "id int!; a int!; b int"), after, renamed(after, "b", "c"))
	for decision, want := range map[schemachange.Decision]string{
		schemachange.Approved:    "b is called c, d is new",
		schemachange.ApprovedAll: "b is called c, a is gone, d is new",
	} {
		if got := schemadiff.Describe(d.Approve(decision).Changes); got != want {
			t.Errorf("%s: got %q, want %q", decision, got, want)
		}
	}
	if relaxed := Between(d.Target, after, d.Changes); relaxed.ID() != d.ID() || len(relaxed.Relaxed) > 0 {
		t.Error("allowing null has changed the ID, or is still due")
	}
	if Between(d.Target, table(t, "id int!; c int; d bigint"), d.Changes).ID() == d.ID() {
		t.Error("another type has the same ID")
	}
}

func TestRowsGetTheOldColumns(t *testing.T) {
	after := table(t, "id bigint!; c int; b int")
	d := Between(table(t, "id int!; a int; b int"), after, renamed(after, "b", "c"))
	for row, want := range map[string]string{
		`[{"id": 1, "c": 2, "b": 3}]`:          "[[1] [(null)] [2]]",
		`[{"id": 2147483648, "c": 2, "b": 3}]`: "",
	} {
		data, _, err := array.RecordFromJSON(memory.DefaultAllocator, after.Arrow(), strings.NewReader(row))
		if err != nil {
			t.Fatal(err)
		}
		got, err := d.Projection(after, d.Target).Apply(data)
		switch {
		case want == "" && (!errors.Is(err, ErrMisfit) || strings.Contains(err.Error(), "2147483648")):
			t.Errorf("%s: %v", row, err)
		case want != "" && (err != nil || fmt.Sprint(got.Columns()) != want):
			t.Errorf("%s: got %v, want %s: %v", row, got, want, err)
		}
	}
	planned := table(t, "id bigint!; c int; secret int")
	if p := Between(table(t, "id bigint!; c int"), planned, nil).Projection(planned, planned); !slices.Equal(p.Missing(), []string{"secret"}) {
		t.Errorf("rows with fixed columns lack %q", p.Missing())
	}
}
