package verify

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

// compared gives both sides to a table until it needs no more rounds, and returns the differences as text.
func compared(t *testing.T, table *Table, source, target []*record.Batch) string {
	t.Helper()
	for more := true; more; more = table.Next() {
		for _, b := range source {
			table.Source(b)
		}
		for _, b := range target {
			table.Target(b)
		}
	}
	r := table.Result()
	var lines []string
	for _, row := range r.Rows {
		line := ""
		for _, k := range row.Key {
			line += textOrEmpty(k) + " "
		}
		line += row.Only
		for _, c := range row.Changes {
			line += fmt.Sprintf("%s %s|%s", c.Column, textOrEmpty(Value{Text: c.Source}), textOrEmpty(Value{Text: c.Target}))
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "; ")
}

func TestFindsTheRowsThatDiffer(t *testing.T) {
	t.Parallel()
	s := transformtest.Schema(t, "id bigint", "city string")
	const rows = `[{"id":1,"city":"Osaka"},{"id":2,"city":"Nara"},{"id":3,"city":null}]`
	for _, c := range []struct {
		name, source, target string
		keys                 []string
		updates              bool
		want                 string
	}{
		{"same in another order", rows, `[{"id":3,"city":null},{"id":2,"city":"Nara"},{"id":1,"city":"Osaka"}]`, []string{"id"}, true, ""},
		{"changed", rows, `[{"id":1,"city":"Osaka"},{"id":2,"city":"Kobe"},{"id":3,"city":""}]`, []string{"id"}, true, "2 city Nara|Kobe; 3 city |"},
		{"missing and added", rows, `[{"id":1,"city":"Osaka"},{"id":2,"city":"Nara"},{"id":10,"city":"Otsu"}]`, []string{"id"}, true, "3 source; 10 target"},
		{"loaded twice", rows, rows[:len(rows)-1] + "," + rows[1:], []string{"id"}, false, "1 target; 2 target; 3 target"},
		{"without a key", rows, `[{"id":1,"city":"Osaka"},{"id":2,"city":"Kobe"},{"id":3,"city":null}]`, nil, false, "2 Kobe target; 2 Nara source"},
		{"the last row of a key is valid", `[{"id":1,"city":"a"},{"id":1,"city":"b"}]`, `[{"id":1,"city":"b"}]`, []string{"id"}, true, ""},
		{"the first one is not", `[{"id":1,"city":"a"},{"id":1,"city":"b"}]`, `[{"id":1,"city":"a"}]`, []string{"id"}, true, "1 city b|a"},
		{"empty", "[]", rows, []string{"id"}, true, "1 target; 2 target; 3 target"},
	} {
		table, err := New(s, s, nil, c.keys, c.updates, 10)
		if err != nil {
			t.Fatal(err)
		}
		if got := compared(t, table, []*record.Batch{transformtest.Batch(t, s, c.source)}, []*record.Batch{transformtest.Batch(t, s, c.target)}); got != c.want {
			t.Errorf("%s: %q, not %q", c.name, got, c.want)
		}
	}
}

func TestADeletedRowMustBeGone(t *testing.T) {
	t.Parallel()
	s := transformtest.Schema(t, "id bigint")
	table, err := New(s, s, nil, []string{"id"}, true, 10)
	if err != nil {
		t.Fatal(err)
	}
	source := transformtest.Batch(t, s, `[{"id":1},{"id":2},{"id":2},{"id":1}]`, record.Insert, record.Insert, record.Delete, record.UpdateBefore)
	if got := compared(t, table, []*record.Batch{source}, []*record.Batch{transformtest.Batch(t, s, `[{"id":1}]`)}); got != "" {
		t.Error(got)
	}
}

// TestManyDifferences: only the first ones are returned, but all are counted.
func TestManyDifferences(t *testing.T) {
	t.Parallel()
	s := transformtest.Schema(t, "id bigint", "n int")
	var source, target []string
	for i := range 5000 {
		source = append(source, fmt.Sprintf(`{"id":%d,"n":0}`, i))
		target = append(target, fmt.Sprintf(`{"id":%d,"n":%d}`, i, i%2))
	}
	table, err := New(s, s, nil, []string{"id"}, true, 3)
	if err != nil {
		t.Fatal(err)
	}
	compared(t, table, []*record.Batch{transformtest.Batch(t, s, "["+strings.Join(source, ",")+"]")}, []*record.Batch{transformtest.Batch(t, s, "["+strings.Join(target, ",")+"]")})
	if r := table.Result(); r.Differing != 2500 || len(r.Rows) != 3 || r.More || r.Source != 5000 || r.Target != 5000 {
		t.Errorf("%d differ, %d shown, more: %t", r.Differing, len(r.Rows), r.More)
	}
	for limit, more := range map[int]bool{3: true, 4000: false} { // with room for few rows, it needs many rounds
		table, err := New(s, s, nil, []string{"id"}, true, limit)
		if err != nil {
			t.Fatal(err)
		}
		table.maxRows = 1000
		compared(t, table, []*record.Batch{transformtest.Batch(t, s, "["+strings.Join(source, ",")+"]")}, []*record.Batch{transformtest.Batch(t, s, "["+strings.Join(target, ",")+"]")})
		if r := table.Result(); r.More != more || len(r.Rows) != min(limit, 2500) || (!more && r.Differing != 2500) {
			t.Errorf("limit %d: %d differ, %d shown, more: %t", limit, r.Differing, len(r.Rows), r.More)
		}
	}
}

// TestEqualValuesOfOtherTypes: databases and files do not have all types of the source.
func TestEqualValuesOfOtherTypes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ source, value, target, same, other string }{
		{"boolean", `true`, "tinyint", `1`, `0`},
		{"int", `7`, "bigint", `7`, `8`},
		{"int", `70`, "decimal(10,2)", `"70.00"`, `"70.01"`},
		{"decimal(10,2)", `"12.50"`, "decimal(38,18)", `"12.500000000000000000"`, `"12.500000000000000001"`},
		{"decimal(10,2)", `"-0.50"`, "double", `-0.5`, `-0.51`},
		{"decimal(10,2)", `"1.50"`, "decimal(12,3)", `"1.500"`, `"14.000"`},
		{"bigint", `null`, "bigint", `null`, `7640891576956012809`},
		{"double", `"NaN"`, "double", `"NaN"`, `5e-324`},
		{"double", `1.1`, "float", `1.1`, `1.2`},
		{"bigint", `5`, "string", `"5"`, `"05"`},
		{"date", `"2024-12-31"`, "timestamp", `"2024-12-31 00:00:00"`, `"2024-12-31 00:00:01"`},
		{"date", `"2024-12-31"`, "string", `"2024-12-31"`, `"2024-12-30"`},
		{"timestamp", `"1969-12-31 23:59:59"`, "timestamp_tz", `"1969-12-31 23:59:59Z"`, `"1969-12-31 23:59:58Z"`},
		{"array<int>", `[1,2]`, "string", `"[1, 2]"`, `"[2, 1]"`},
		{"{a = int, b = int}", `{"a":1,"b":2}`, "string", `"{\"b\": 2, \"a\": 1}"`, `"{\"a\": 1}"`},
		{"bytes", `"YQ=="`, "string", `"a"`, `"b"`},
	} {
		source := transformtest.Schema(t, "v "+c.source)
		target := transformtest.Schema(t, "V "+c.target)
		for _, value := range []string{c.same, c.other} {
			table, err := New(source, target, nil, nil, false, 10)
			if err != nil {
				t.Fatal(err)
			}
			got := compared(t, table, []*record.Batch{transformtest.Batch(t, source, `[{"v":`+c.value+`}]`)}, []*record.Batch{transformtest.Batch(t, target, `[{"V":`+value+`}]`)})
			if (got == "") != (value == c.same) {
				t.Errorf("%s %s and %s %s: %q", c.source, c.value, c.target, value, got)
			}
		}
	}
}

func TestRowsThatTheTargetLacksAreNeverEqual(t *testing.T) {
	t.Parallel()
	s := transformtest.Schema(t, "id bigint", "n int")
	const a, b, nulls = `{"id":1,"n":1}`, `{"id":1,"n":2}`, `{"id":null,"n":1},{"id":null,"n":2},{"id":null,"n":2}`
	id := []string{"id"}
	for _, c := range []struct {
		name, source, target string
		keys                 []string
		kinds                []record.RowKind
		repeated, differing  int64
	}{
		{"repeated key", a + "," + b, b, id, nil, 1, 0},
		{"updated row", a + "," + b, b, id, []record.RowKind{record.Insert, record.UpdateAfter}, 0, 0},
		{"inserted again", a + "," + a + "," + b, b, id, []record.RowKind{record.Insert, record.Delete, record.Insert}, 0, 0},
		{"null keys", nulls + "," + a, a + "," + nulls, id, nil, 0, 0},
		{"lost null key", nulls, `{"id":null,"n":1},{"id":null,"n":2}`, id, nil, 0, 1},
		{"many copies", strings.Repeat(a+",", 20) + a, strings.Repeat(a+",", 19) + a, nil, nil, 0, 1},
	} {
		table, err := New(s, s, nil, c.keys, true, 10)
		if err != nil {
			t.Fatal(err)
		}
		compared(t, table, []*record.Batch{transformtest.Batch(t, s, "["+c.source+"]", c.kinds...)}, []*record.Batch{transformtest.Batch(t, s, "["+c.target+"]")})
		if r := table.Result(); r.Repeated != c.repeated || r.Differing != c.differing || r.Equal() != (c.repeated+c.differing == 0) {
			t.Errorf("%s: %+v", c.name, r)
		}
	}
}
