package rejected

import (
	"context"
	"fmt"
	"slices"
	"testing"
)

func TestRowsAreGroupedByCause(t *testing.T) {
	const tooLong = "ERROR: value too long for type character varying(20) (SQLSTATE 22001)"
	rows := []Row{
		{Table: "a", Column: "phone", Reason: tooLong},
		{Table: "a", Column: "day", Reason: `in.csv, line 4: column "day": "soon" is not a date`},
		{Table: "a", Column: "day", Reason: `in.csv, line 17: column "day": "never" is not a date`},
		{Table: "a", Column: "day", Reason: `in.csv, line 20: column "day": "" is not a date`},
		{Table: "a", Column: "phone", Reason: tooLong},
		{Table: "b", Column: "phone", Reason: tooLong},
		{Table: "a", Column: "mail", Reason: `null value in column "mail" of relation "a" violates not-null constraint`},
		{Table: "a", Reason: `new row for relation "a" violates check constraint "positive"`},
		{Table: "a", Reason: `new row for relation "a" violates check constraint "even"`},
	}
	causes := groupByCause(rows, 2)
	var got []string
	for _, c := range causes {
		got = append(got, fmt.Sprintf("%s %s.%s %s: %d of %d", c.Kind, c.Table, c.Column, c.Limit, len(c.Rows), c.Count))
	}
	want := []string{
		"unknown a.day : 2 of 3",
		"too_long a.phone character varying(20): 2 of 2",
		"too_long b.phone character varying(20): 1 of 1",
		"null a.mail : 1 of 1",
		"constraint a. positive: 1 of 1",
		"constraint a. even: 1 of 1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestFiltersSelectByCauseAndValue(t *testing.T) {
	objects := []object{{rows: []Row{
		{ID: "1", Order: 1, Column: "v", Reason: "value too long", Text: "v = Ada"},
		{ID: "2", Order: 2, Column: "v", Reason: "value too long", Text: "v = Grace"},
		{ID: "3", Order: 3, Column: "w", Reason: "cannot be null", Text: "v = Ada"},
	}}}
	r := Request{Causes: []string{causeOf(objects[0].rows[0]).ID}, Contains: "ada"}
	if rows := r.selected(objects); len(rows) != 1 || rows[0].ID != "1" {
		t.Errorf("selected %v", rows)
	}
}

// A master of 0.2.0 would take a request without IDs for one about all rows.
func TestEmptyListOfIDsDoesNotReachTheMaster(t *testing.T) {
	s := Service{AtMaster: func(context.Context, Request) (Result, error) {
		t.Error("the master was asked")
		return Result{}, nil
	}}
	if _, err := s.Do(t.Context(), Request{JobID: "7", Action: "discard", IDs: []string{}}); err != nil {
		t.Fatal(err)
	}
}

func TestUnlistedCausesAreCountedAndSelected(t *testing.T) {
	var rows []Row
	for i := range maxCauses + 5 {
		const reason = "ERROR: value too long for type character varying(20) (SQLSTATE 22001)"
		rows = append(rows, Row{ID: fmt.Sprint(i), Table: fmt.Sprint("t", i), Reason: reason, AtMS: int64(i + 1)})
	}
	rows = append(rows, Row{ID: "other", Table: "t", Reason: "refused", AtMS: 1})
	listed := Result{Rows: rows}
	listed.group(1)
	if listed.MoreCauses != 6 || listed.Kinds["too_long"] != maxCauses+5 || listed.Kinds["unknown"] != 1 {
		t.Errorf("%d more causes, and the kinds %v", listed.MoreCauses, listed.Kinds)
	}
	selected := Request{Kind: "too_long", UntilMS: listed.NewestMS}.selected([]object{{rows: rows}})
	if len(selected) != maxCauses+5 {
		t.Errorf("%d rows are selected", len(selected))
	}
}
