package datavalidator

import (
	"context"
	"strings"
	"testing"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

func TestConformance(t *testing.T) {
	t.Parallel()
	transformtest.Conformance(t, "DataValidator", transformtest.Schema(t, "id bigint", "name string"),
		"field_rules = [ { field_name = name, rule_type = NOT_NULL } ]\nrow_error_handle_way = SKIP",
		`[{"id": 1, "name": "a"}, {"id": 2, "name": null}, {"id": 3, "name": ""}]`, record.Insert, record.UpdateAfter, record.Delete)
}

func TestRules(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ typ, rule, good, bad, message string }{
		{"int", "rule_type = NOT_NULL", `1`, `null`, `column "v": must not be null`},
		{"null", "rule_type = NOT_NULL", ``, `null`, `column "v": must not be null`},
		{"int", "rule_type = range, min_value = 1, max_value = 5", `5`, `6`, `column "v": must be at least 1 and at most 5`},
		{"int", "rule_type = RANGE, min_value = 1, max_value = 5", `null`, `0`, `at least 1 and at most 5`},
		{"int", "rule_type = RANGE, min_value = 1, min_inclusive = false", `2`, `1`, `column "v": must be greater than 1`},
		{"decimal(4,2)", "rule_type = RANGE, max_value = 1.5, max_inclusive = false", `"1.49"`, `"1.50"`, `column "v": must be less than 1.5`},
		{"date", `rule_type = RANGE, min_value = "2024-01-31"`, `"2024-01-31"`, `"2024-01-30"`, `at least 2024-01-31`},
		{"string", "rule_type = LENGTH, min_length = 1, max_length = 2", `"é"`, `""`, `column "v": must have at least 1 and at most 2 characters`},
		{"string", "rule_type = LENGTH, min_length = 1, max_length = 2", `null`, `"abc"`, `at most 2 characters`},
		{"array<int>", "rule_type = LENGTH, exact_length = 2", `[1, null]`, `[1]`, `column "v": must have exactly 2 elements`},
		{"string", `rule_type = REGEX, pattern = "[a-z]+"`, `"abc"`, `"abc1"`, `column "v": must match [a-z]+`},
		{"string", `rule_type = REGEX, pattern = "[a-z]+", case_sensitive = false`, `"ABC"`, `"1"`, `must match`},
		{"int", `rule_type = REGEX, pattern = "\\d\\d"`, `12`, `123`, `must match`},
		{"string", `rule_type = UDF, function_name = EMAIL`, `"a.b+c@example.org"`, `"a@b"`, `column "v": must be an email address`},
		{"string", `rule_type = UDF, function_name = email`, `null`, `"Ann <ann@example.org>"`, `an email address`},
		{"int", `rule_type = NOT_NULL, custom_message = "who is it?"`, `1`, `null`, `column "v": who is it?`},
	} {
		input := transformtest.Schema(t, "id int", "v "+c.typ)
		rows := `[{"id": 1, "v": ` + c.bad + `}, {"id": 2, "v": ` + c.good + `}, {"id": 3, "v": ` + c.bad + `}]`
		want := "+I|2|"
		if c.good == "" {
			rows, want = `[{"id": 1, "v": `+c.bad+`}]`, ""
		}
		for _, rule := range []string{c.rule, "rules = [ { " + c.rule + " } ]"} {
			tr := transformtest.MustOpen(t, "DataValidator", input, "field_rules = [ { field_name = v, "+rule+" } ]")
			task := plugintest.Task(t, 1)
			var rejected []plugin.DirtyRow
			task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
				rejected = append(rejected, row)
				return nil
			}
			got := transformtest.Apply(t, tr, task, transformtest.Batch(t, input, rows))
			if !strings.HasPrefix(got, want) || strings.Contains(got, "\n") || len(rejected) != strings.Count(rows, "id")-len(want)/5 {
				t.Errorf("%s: %q stay of %s, %d are rejected", rule, got, rows, len(rejected))
				continue
			}
			if !strings.Contains(rejected[0].Err.Error(), c.message) || !strings.HasPrefix(string(rejected[0].Raw), `{"id":1,"v":`) {
				t.Errorf("%s: %v for %s", rule, rejected[0].Err, rejected[0].Raw)
			}
		}
	}
}

func TestRowsThatBreakSeveralRules(t *testing.T) {
	t.Parallel()
	input := transformtest.Schema(t, "a int", "b string")
	const rules = "field_rules = [ { field_name = a, rule_type = RANGE, min_value = 5 }, { field_name = b, rule_type = NOT_NULL, rules = [ { rule_type = LENGTH, min_length = 2 } ] } ]\nrow_error_handle_way = "
	in := transformtest.Batch(t, input, `[{"a": 1, "b": null}, {"a": 9, "b": "xy"}, {"a": 1, "b": "x"}]`)
	task := plugintest.Task(t, 1)
	var reasons []string
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		reasons = append(reasons, row.Err.Error())
		return nil
	}
	for _, way := range []string{skip, fail} {
		if got := transformtest.Apply(t, transformtest.MustOpen(t, "DataValidator", input, rules+way), task, in); got != "+I|9|xy" {
			t.Errorf("%s: %q", way, got)
		}
	}
	want := "column \"a\": must be at least 5; column \"b\": must not be null, column \"a\": must be at least 5; column \"b\": must have at least 2 characters"
	if got := strings.Join(reasons, ", "); got != want {
		t.Errorf("%q", got)
	}
}

func TestInvalidRulesAreRejected(t *testing.T) {
	t.Parallel()
	for rule, want := range map[string]string{
		"":                                     "field_name",
		"field_name = V, rule_type = NOT_NULL": `did you mean "v"?`,
		"field_name = v":                       "at least one of the options",
		"field_name = v, rules = []":           `column "v" has no rule`,
		"field_name = v, rules = [ { } ]":      "rule_type",
		"field_name = v, rule_type = RANGE, min_value = 1":                   "values of type STRING have no limits",
		"field_name = i, rule_type = RANGE":                                  "RANGE has no limits",
		"field_name = i, rule_type = RANGE, max_value = many":                `"many" is not a number`,
		"field_name = i, rule_type = LENGTH, min_length = 1":                 `column "i" of type INT has no length`,
		"field_name = v, rule_type = LENGTH":                                 "LENGTH has no limits",
		"field_name = v, rule_type = REGEX":                                  `"pattern"`,
		"field_name = v, rules = [ { rule_type = REGEX, pattern = \"(\" } ]": `"pattern"`,
		"field_name = v, rule_type = UDF, function_name = org.a.Phone":       "Java classes cannot be called",
	} {
		if _, err := transformtest.Open(t, "DataValidator", transformtest.Schema(t, "v string", "i int"), "field_rules = [ { "+rule+" } ]"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", rule, err)
		}
	}
	if _, err := transformtest.Open(t, "DataValidator", transformtest.Schema(t, "v string"), "field_rules = []"); err == nil || !strings.Contains(err.Error(), "the list is empty") {
		t.Error(err)
	}
}

func TestBrokenRowsGoToAnotherTable(t *testing.T) {
	t.Parallel()
	input := transformtest.Schema(t, "id int", "v string")
	input.Path = record.TablePath{Database: "shop", Table: "people"}
	tr := transformtest.MustOpen(t, "DataValidator", input, "field_rules = [ { field_name = v, rules = [ { rule_type = NOT_NULL }, { rule_type = LENGTH, min_length = 2, custom_message = \"too \\\"short\\\"\" } ] } ]\n"+
		"row_error_handle_way = ROUTE_TO_TABLE\n\"row_error_handle_way.error_table\" = bad").(plugin.Router)
	task := plugintest.Task(t, 1)
	task.Now = func() time.Time { return time.Date(2024, 1, 31, 12, 0, 0, 0, time.Local) }
	in := transformtest.Batch(t, input, `[{"id": 1, "v": null}, {"id": 2, "v": "xy"}, {"id": 3, "v": "x"}]`, record.Insert, record.Delete, record.Delete)
	out, err := tr.Route(t.Context(), task, in)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"-D|2|xy", `+I|shop.people|shop.people|{"id":1,"v":null}|[{"field_name":"v","error_message":"must not be null"}]|2024-01-31T12:00:00` + "\n" +
		`+I|shop.people|shop.people|{"id":3,"v":"x"}|[{"field_name":"v","error_message":"too \"short\""}]|2024-01-31T12:00:00`}
	for i, b := range out {
		if got := strings.Join(plugintest.Rows(b), "\n"); got != want[i] {
			t.Errorf("%s\nwant %s", got, want[i])
		}
		if s := tr.Schemas()[i]; b.Schema != s || s.Table() != [...]string{"shop.people", "shop.bad"}[i] || !b.Data.Schema().Equal(s.Arrow()) {
			t.Errorf("table %s has %s", s.Table(), b.Data.Schema())
		}
		if b.Split != "s" || b.From.Rows != in.From.Rows || b.To.Rows != in.To.Rows || b.Ordinal(b.Rows()-1) != int64(102+i) {
			t.Errorf("%+v", b)
		}
		b.Release()
	}
	for _, in := range []*record.Batch{in.Slice(1, 2), in.Slice(0, 0), plugintest.End(input, "s", 5)} {
		if out, err = tr.Route(t.Context(), task, in); err != nil || len(out) != 2 || out[1].Rows() != 0 || out[1].To.Rows != in.To.Rows || out[1].To.Done != in.To.Done || out[0].Rows() != in.Rows() {
			t.Errorf("%+v, %v", out, err)
		}
	}
}

func TestErrorTableIsAnotherOne(t *testing.T) {
	t.Parallel()
	const rules = "field_rules = [ { field_name = v, rule_type = NOT_NULL } ]\nrow_error_handle_way = ROUTE_TO_TABLE\n"
	for name, want := range map[string]string{"": "row_error_handle_way.error_table", "t": "is the table with the valid rows", "a.b.c.d": "names no table"} {
		options := rules
		if name != "" {
			options += "row_error_handle_way.error_table = \"" + name + "\""
		}
		if _, err := transformtest.Open(t, "DataValidator", transformtest.Schema(t, "v string"), strings.Replace(options, "row_error_handle_way.error_table", `"row_error_handle_way.error_table"`, 1)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
