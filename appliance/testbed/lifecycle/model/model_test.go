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

func kinds(found []Violation) string {
	var all []string
	for _, v := range found {
		all = append(all, v.Kind)
	}
	return strings.Join(all, " ")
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
		count      int
		want       string
	}{
		"a correct run":            {job: appends, after: rows(1, 2, 9)},
		"a lost row":               {job: upserts, after: rows(1, 9), want: "missing"},
		"a changed value":          {job: appends, after: append(rows(1, 9), Row{2, 2, "x"}), want: "invented"},
		"a deleted foreign row":    {job: upserts, after: rows(1, 2), want: "deleted"},
		"a key that is not one":    {job: upserts, after: rows(1, 1, 2, 9), want: "key repeated"},
		"a partial replacement":    {job: replaces, after: rows(1, 2, 9), want: "kept"},
		"a silent repetition":      {job: appends, events: broken, after: rows(1, 1, 2, 9), want: "unreported"},
		"a reported repetition":    {job: appends, events: broken, after: rows(1, 1, 2, 9), difference: "rows_repeated"},
		"a repetition in a drain":  {job: appends, events: Disturbances{Moved: true}, after: rows(1, 1, 2, 9), difference: "rows_repeated", want: "repeated"},
		"rows not held back":       {job: holdsBack, events: broken, after: rows(1, 1, 2, 9), difference: "rows_repeated", want: "repeated"},
		"an ignored ledger":        {job: exact, events: broken, after: rows(1, 1, 2, 9), difference: "rows_repeated", want: "repeated"},
		"a row counted twice":      {job: upserts, events: broken, after: rows(1, 2, 9), readTwice: 1, want: "counts"},
		"a true count":             {job: appends, events: broken, after: rows(1, 1, 2, 9), difference: "rows_extra", count: 1},
		"a false count":            {job: appends, events: broken, after: rows(1, 1, 2, 9), difference: "rows_repeated", count: 2, want: "miscounted"},
		"a reported loss":          {job: upserts, after: rows(1, 9), difference: "out_of_sync", want: "missing"},
		"a justified doubt":        {job: appends, events: broken, after: rows(1, 2, 9), difference: "rows_repeated"},
		"a doubt despite a ledger": {job: exact, events: broken, after: rows(1, 2, 9), difference: "rows_repeated", want: "alarm"},
		"a doubt without an event": {job: appends, after: rows(1, 2, 9), difference: "read_incomplete", want: "alarm"},
	} {
		report := Report{Tables: []Counts{{Sink: "Sink[0]-Jdbc", Read: 2 + c.readTwice, Written: 2}}}
		report.Differences = []Difference{{Code: c.difference, Count: c.count}}
		leg := Leg{Run: "1", Sources: [][]Row{rows(1, 2)}, Before: [][]Row{rows(9)}, After: [][]Row{c.after}, Complete: true,
			Disturbances: c.events, Reports: []Report{report}}
		if got := kinds(New(c.job).Judge(leg)); got != c.want {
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

func TestAStartNeedsAPersonOnlyIfItCannotContinue(t *testing.T) {
	cursor := func(replayable bool, target Target) Job {
		return Job{Mode: Incremental, Replayable: replayable, Targets: []Target{target}}
	}
	table := Target{Ledger: true, Records: true}
	canceled := Disturbances{Broken: true, Canceled: true}
	for name, c := range map[string]struct {
		job    Job
		events Disturbances
		change func(*Model)
		want   string
	}{
		"nothing has happened":       {job: cursor(false, table), want: "person"},
		"a cancel with a ledger":     {job: cursor(true, table), events: canceled, want: "person"},
		"a cancel with upserts":      {job: cursor(false, Target{Upserts: true}), events: canceled, want: "person"},
		"a cancel before publishing": {job: cursor(false, Target{HoldsBack: true}), events: canceled, want: "person"},
		"a cancel without a key":     {job: cursor(false, table), events: canceled},
		"a canceled stream":          {job: Job{Mode: Continuous, Targets: []Target{table}}, events: canceled},
		"a stopped backfill":         {job: Job{Mode: Periods, Replayable: true, Targets: []Target{table}}, events: canceled, want: "person"},
		"a backfill without a key":   {job: Job{Mode: Periods, Targets: []Target{table}}, events: canceled},
		"another name":               {job: cursor(true, table), change: func(m *Model) { m.Respell(true) }, want: "person"},
		"a name that proves nothing": {job: cursor(true, table), change: func(m *Model) { m.Respell(false) }},
		"a second state":             {job: cursor(true, table), change: (*Model).ChangeState},
	} {
		m := New(c.job)
		if c.change != nil {
			c.change(m)
		}
		m.Judge(Leg{Sources: [][]Row{rows(1)}, Before: [][]Row{nil}, After: [][]Row{nil}, Disturbances: c.events})
		if got := kinds(m.JudgeRefusal()); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTheSecondRunAfterAChange(t *testing.T) {
	appends, upserts := Target{Records: true}, Target{Upserts: true}
	restore := func(ids ...int) func(*Model) { return func(m *Model) { m.ReplaceTargets([][]Row{rows(ids...)}) } }
	// The first run has delivered the rows 1 to 3, and the source now has row 4 too.
	for name, c := range map[string]struct {
		target     Target
		change     func(*Model)
		after      []Row
		read       int
		difference Difference
		want       string
	}{
		"a refilled target":       {target: appends, change: restore(), after: rows(1, 2, 3, 4), read: 4},
		"a new target, reported":  {target: appends, change: restore(), after: rows(4), read: 1, difference: Difference{Code: "out_of_sync"}, want: "missing"},
		"an older dump, reported": {target: appends, change: restore(1), after: rows(1, 4), read: 1, difference: Difference{Code: "out_of_sync"}},
		"an older dump, silent":   {target: appends, change: restore(1), after: rows(1, 4), read: 1, want: "missing"},
		"a current dump":          {target: appends, change: restore(1, 2, 3), after: rows(1, 2, 3, 4), read: 1, difference: Difference{Code: "out_of_sync"}, want: "alarm"},
		"an ignored record":       {target: appends, change: (*Model).LoseState, after: rows(1, 1, 2, 2, 3, 3, 4), read: 4, want: "repeated"},
		"a lost cursor":           {target: upserts, change: func(m *Model) { m.Respell(true) }, after: rows(1, 2, 3, 4), read: 4, want: "reread"},
		"the warning on ties":     {target: appends, change: func(*Model) {}, after: rows(1, 2, 3, 4), read: 1, difference: Difference{Code: "read_incomplete", Column: "rev"}, want: "alarm"},
	} {
		m := New(Job{Mode: Incremental, Targets: []Target{c.target}})
		run := func(source, before, after []Row, read int, d Difference) string {
			report := Report{Tables: []Counts{{Sink: "Sink[0]-Jdbc", Read: read, Written: read}}, Differences: []Difference{d}}
			return kinds(m.Judge(Leg{Sources: [][]Row{source}, Before: [][]Row{before}, After: [][]Row{after}, Complete: true, Reports: []Report{report}}))
		}
		got := run(rows(1, 2, 3), nil, rows(1, 2, 3), 3, Difference{})
		c.change(m)
		if got += run(rows(1, 2, 3, 4), m.held[0], c.after, c.read, c.difference); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
