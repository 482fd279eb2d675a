package change

import (
	"slices"
	"testing"
)

func TestP13WhatAChangeLeavesStaysUntilItIsDeletedOrWritten(t *testing.T) {
	t.Parallel()
	omits := func(t *Table) {
		t.Routes[0].Digests[Columns] = "edited"
		t.Routes[0].Omitted = []string{"ssn"}
	}
	moved := movedTo("u", "server/u")
	dropsColumn := &Approval{Delete: []Deletion{{Kind: DropColumn, Pipeline: 1, Table: "t", Target: "t", Column: "ssn"}}}
	for name, c := range map[string]struct {
		versions []Version // after following()
		approval *Approval // of the last change
		want     []string
	}{
		"a column":             {[]Version{following(omits), following(omits, with(Filter))}, nil, []string{"column:t.ssn"}},
		"deleted at once":      {[]Version{following(omits)}, dropsColumn, nil},
		"deleted later":        {[]Version{following(omits), following(omits)}, dropsColumn, nil},
		"written again":        {[]Version{following(omits), following()}, nil, nil},
		"a target":             {[]Version{following(moved), following(moved, with(Filter))}, nil, []string{"table:t"}},
		"a target that is new": {[]Version{following(moved), following()}, nil, []string{"table:u"}},
	} {
		before := following()
		for i, after := range c.versions {
			var approval *Approval
			if i == len(c.versions)-1 {
				approval = c.approval
			}
			after.Left = LeftBehind(before, after, Compare(before, after), approval)
			before = after
		}
		var got []string
		for _, d := range before.Left {
			got = append(got, d.ID())
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
