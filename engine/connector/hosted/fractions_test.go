package hosted

import (
	"fmt"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/report"
)

func TestOnlyTimesWithFractionsAreReported(t *testing.T) {
	schema := formattest.Schema(t, "whole timestamp", "at timestamp", "clock time", "many array<timestamp>", "name string")
	b := formattest.Batch(t, schema,
		`2024-01-01 10:00:00|1969-01-01 10:00:00.000001|10:00:00.5|["2024-01-01 10:00:00"]|0.5`,
		`2024-01-01 10:00:01|2024-01-01 10:00:00.25|10:00:00|["2024-01-01 10:00:00","2024-01-01 10:00:00.1"]|0.5`)
	defer b.Release()
	got := ""
	reportFractions(b, func(d report.Difference) { got += fmt.Sprintln(d.Column, d.Count, d.Treatment()) })
	if want := "at 2 {true true false}\nclock 1 {true true false}\nmany 1 {true true false}\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
