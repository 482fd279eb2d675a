package verify

import (
	"testing"

	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

func TestVerbatimValuesOfOtherTypes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ logical, value, targetLogical, targetRead, same, other string }{
		{"decimal(38,18)", `"12.5"`, "decimal(10,2)", "decimal(10,2)", `"12.50"`, `"12.51"`},
		{"decimal(38,18)", `"100.00"`, "int", "int", `100`, `1`},
		{"decimal(38,18)", `"0.33333333333333333333"`, "decimal(38,20)", "string", `"0.333333333333333333330"`, `"0.333333333333333333"`},
		{"decimal(38,18)", `"1.10"`, "double", "double", `1.1`, `1.2`},
		{"date", `"2024-12-31"`, "timestamp", "string", `"2024-12-31 00:00:00"`, `"2024-12-31 00:00:01"`},
		{"date", `"2024-12-31"`, "timestamp", "timestamp", `"2024-12-31 00:00:00"`, `null`},
		{"date", `"infinity"`, "timestamp", "string", `"infinity"`, `"-infinity"`},
		{"date", `"infinity"`, "timestamp", "string", `"infinity"`, `null`},
		{"timestamp_tz", `"2024-12-31 08:00:00+08"`, "timestamp_tz", "string", `"2024-12-31 00:00:00+00"`, `"2024-12-31 08:00:00+00"`},
	} {
		source := transformtest.Schema(t, "v string")
		target := transformtest.Schema(t, "v "+c.targetRead)
		own := transformtest.Schema(t, "v "+c.logical)
		other := transformtest.Schema(t, "v "+c.targetLogical)
		own.Columns[0].Source = c.logical
		other.Columns[0].Source = c.targetLogical
		for _, value := range []string{c.same, c.other} {
			table, err := New(source, target, nil, nil, false, 10)
			if err != nil {
				t.Fatal(err)
			}
			table.compareByMeaning(own, other)
			got := compared(t, table, []*record.Batch{transformtest.Batch(t, source, `[{"v":`+c.value+`}]`)}, []*record.Batch{transformtest.Batch(t, target, `[{"v":`+value+`}]`)})
			if (got == "") != (value == c.same) {
				t.Errorf("%s %s and %s %s: %q", c.logical, c.value, c.targetLogical, value, got)
			}
		}
	}
}
