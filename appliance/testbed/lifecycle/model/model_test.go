package model

import (
	"strings"
	"testing"
)

// rows returns the first version of the rows with some IDs.
func rows(ids ...int) (out []Row) {
	for _, id := range ids {
		out = append(out, Row{ID: id, Rev: id})
	}
	return out
}

func TestTheModelFindsEachKindOfViolation(t *testing.T) {
	appends := Job{Mode: Full, Targets: []Target{{}}}
	upserts := Job{Mode: Full, Targets: []Target{{Upserts: true}}}
	replaces := Job{Mode: Full, Replaces: true, Targets: []Target{{}}}
	holdsBack := Job{Mode: Full, Targets: []Target{{HoldsBack: true}}}
	exact := Job{Mode: Full, Replayable: true, Targets: []Target{{Ledger: true}}}
	broken := Disturbances{Broken: true}
	// The source has the rows 1 and 2, and the target had the row 9.
	for name, c := range map[string]struct {
		job        Job
		events     Disturbances
		after      []Row
		readTwice  int
		difference string
		want       string
	}{
		"a correct run":           {job: appends, after: rows(1, 2, 9)},
		"a lost row":              {job: upserts, after: rows(1, 9), want: "missing"},
		"a changed value":         {job: appends, after: append(rows(1, 9), Row{2, 2, "x"}), want: "invented"},
		"a deleted foreign row":   {job: upserts, after: rows(1, 2), want: "deleted"},
		"a key that is not one":   {job: upserts, after: rows(1, 1, 2, 9), want: "key repeated"},
		"a partial replacement":   {job: replaces, after: rows(1, 2, 9), want: "kept"},
		"a silent repetition":     {job: appends, events: broken, after: rows(1, 1, 2, 9), want: "unreported"},
		"a reported repetition":   {job: appends, events: broken, after: rows(1, 1, 2, 9), difference: "rows_repeated"},
		"a repetition in a drain": {job: appends, events: Disturbances{Moved: true}, after: rows(1, 1, 2, 9), difference: "rows_repeated", want: "repeated"},
		"rows not held back":      {job: holdsBack, events: broken, after: rows(1, 1, 2, 9), difference: "rows_repeated", want: "repeated"},
		"an ignored ledger":       {job: exact, events: broken, after: rows(1, 1, 2, 9), difference: "rows_repeated", want: "repeated"},
		"a row counted twice":     {job: upserts, events: broken, after: rows(1, 2, 9), readTwice: 1, want: "counts"},
	} {
		report := Report{[]Counts{{Sink: "Sink[0]-Jdbc", Read: 2 + c.readTwice, Written: 2}}, []Difference{{Code: c.difference}}}
		leg := Leg{Run: "1", Sources: [][]Row{rows(1, 2)}, Before: [][]Row{rows(9)}, After: [][]Row{c.after}, Complete: true,
			Disturbances: c.events, Reports: []Report{report}}
		var kinds []string
		for _, v := range New(c.job).Judge(leg) {
			kinds = append(kinds, v.Kind)
		}
		if got := strings.Join(kinds, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyAJobWithAPositionMustNotRepeatItsRows(t *testing.T) {
	for mode, violates := range map[Mode]bool{Full: false, Incremental: true} {
		m := New(Job{Mode: mode, Targets: []Target{{}}})
		leg := Leg{Run: "1", Sources: [][]Row{rows(1)}, Before: [][]Row{nil}, After: [][]Row{rows(1)}, Complete: true,
			Reports: []Report{{Tables: []Counts{{Sink: "Sink[0]-Jdbc", Read: 1, Written: 1}}}}}
		first := m.Judge(leg)
		leg.Run = "2"
		leg.Before, leg.After = leg.After, [][]Row{rows(1, 1)}
		if second := m.Judge(leg); first != nil || (second != nil) != violates {
			t.Errorf("%s: got %v and %v", mode, first, second)
		}
	}
}
