package report

import (
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestRepetitionsAreAddedUpAndLoggedOnce(t *testing.T) {
	var logged strings.Builder
	log := slog.New(slog.NewTextHandler(&logged, nil))
	var set Set
	set.Report(log, Difference{Code: ValuesRounded, Table: "b", Count: 2, Cause: "rounded", Example: "first"})
	set.Report(log, Difference{Code: ValuesRounded, Table: "b", Count: 3, Cause: "rounded", Example: "second"})
	set.Add(Difference{Code: ValuesRounded, Table: "a", Count: 1, Cause: "rounded"})
	want := []Difference{
		{Code: ValuesRounded, Table: "a", Count: 1, Cause: "rounded"},
		{Code: ValuesRounded, Table: "b", Count: 5, Cause: "rounded", Example: "first"},
	}
	if got := set.List(); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if lines := strings.Count(logged.String(), "\n"); lines != 1 {
		t.Errorf("the log has %d lines:\n%s", lines, &logged)
	}
}

func TestDifferencesBeyondTheLimitAreCounted(t *testing.T) {
	var set Set
	for i := range MaxDifferences + 7 {
		set.Add(Difference{Code: TypePoorer, Table: strconv.Itoa(i)})
	}
	list := Merge(set.List())
	if len(list) != MaxDifferences+1 {
		t.Fatalf("the list has %d entries", len(list))
	}
	if list[0].Code != TooMany || list[0].Count != 7 {
		t.Errorf("the first entry is %+v", list[0])
	}
}
