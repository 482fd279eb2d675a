package change

import (
	"slices"
	"testing"
)

func TestP13WhatAChangeLeavesStaysUntilItIsWritten(t *testing.T) {
	t.Parallel()
	omits := func(t *Table) {
		t.Routes[0].Digests[Columns] = "edited"
		t.Routes[0].Omitted = []string{"ssn"}
	}
	moved := movedTo("u", "server/u")
	for name, c := range map[string]struct {
		versions []Version // after following()
		want     []string
	}{
		"a column":             {[]Version{following(omits), following(omits, with(Filter))}, []string{"column:t.ssn"}},
		"saved again":          {[]Version{following(omits), following(omits)}, []string{"column:t.ssn"}},
		"written again":        {[]Version{following(omits), following()}, nil},
		"a target":             {[]Version{following(moved), following(moved, with(Filter))}, []string{"table:t"}},
		"a target that is new": {[]Version{following(moved), following()}, []string{"table:u"}},
	} {
		before := following()
		for _, after := range c.versions {
			after.Left = LeftBehind(before, after, Compare(before, after))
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
