package plan_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	_ "seikan/engine/transform/datavalidator"
	_ "seikan/engine/transform/jsonpath"
	_ "seikan/engine/transform/metadata"
	_ "seikan/engine/transform/replace"
	_ "seikan/engine/transform/tablerename"
)

// planOfTwoTables plans a transform of the tables d.t and d.u, each with the columns a and ab.
func planOfTwoTables(t *testing.T, transform string, common plugin.Job) (*plan.Plan, error) {
	t.Helper()
	file, err := job.Parse("job.conf", []byte(`env {}
		source { FakeSource { tables_configs = [
			{ schema { table = "d.t", fields { a = string, ab = string } } }
			{ schema { table = "d.u", fields { a = string, ab = string } } } ] } }
		transform { `+transform+` }
		sink { Console {} }`), job.Options{})
	if err != nil {
		t.Fatal(err)
	}
	common.Log = slog.New(slog.DiscardHandler)
	return plan.Build(t.Context(), file, common)
}

func tablesAtTheSink(p *plan.Plan, err error) (text string) {
	if err != nil {
		return err.Error()
	}
	for _, table := range p.Pipelines[0].Sinks[0].Tables {
		text += fmt.Sprint(table.Schema.Path.Table, table.Schema.Names())
	}
	return text
}

var begunByOlderRelease = plugin.Job{EarlierRuns: plugin.EarlierRuns{OldTableNames: func(context.Context) (bool, error) { return true, nil }}}

func TestOnlyNewJobsApplyOptionsThatWereIgnored(t *testing.T) {
	t.Parallel()
	const thrice = `table_transform = [{ table_path = "d.t", suffix = 1 }, { table_path = "d.t", suffix = 2 }, { table_path = "d.t", suffix = 3 }]`
	for _, c := range []struct{ transform, now, before string }{
		{`FieldRename { prefix = p, specific = [{ field_name = a, target_name = x }] }`, "t[x pab]u[x pab]", "t[pa pab]u[pa pab]"},
		{`FieldRename { replacements_with_regex = [{ replace_from = a, replace_to = x, is_regex = false }] }`, "t[x ab]u[x ab]", "t[x xb]u[x xb]"},
		{`FieldRename { rule_match_mode = FIRST_MATCH, ` + thrice + ` }`, "t[a1 ab1]u[a ab]", "t[a3 ab3]u[a ab]"},
		{`FieldRename { rule_match_mode = ALL_MATCH, prefix = p, ` + thrice + ` }`, "t[a123 ab123]u[pa pab]", "t[a3 ab3]u[pa pab]"},
		{`TableRename { rule_match_mode = ALL_MATCH, ` + thrice + ` }`, "t123[a ab]u[a ab]", "t3[a ab]u[a ab]"},
		{`TableMerge { rule_match_mode = ALL_MATCH, table_transform = [{ table_path = "d.t", database = d, table = u }, { table_path = "d.t", table = v }] }`,
			"has merged the table with others", "v[a ab]u[a ab]"},
		{`DataValidator { row_error_handle_way = ROUTE_TO_TABLE, row_error_handle_way.error_table = bad
			table_transform = [{ table_path = "d.t", field_rules = [{ field_name = a, rule_type = NOT_NULL }] }] }`, "bad[", "t[a ab]u[a ab]"},
	} {
		if got := tablesAtTheSink(planOfTwoTables(t, c.transform, plugin.Job{})); !strings.Contains(got, c.now) {
			t.Errorf("%s: got %s, want %s", c.transform, got, c.now)
		}
		old, err := planOfTwoTables(t, c.transform, begunByOlderRelease)
		if got := tablesAtTheSink(old, err); got != c.before {
			t.Fatalf("%s in an old job: got %s, want %s", c.transform, got, c.before)
		}
		if !slices.ContainsFunc(old.Warnings, func(w conf.Diagnostic) bool { return errors.Is(w.Cause, plan.ErrOldTarget) }) {
			t.Errorf("%s: an old job only warns of %v", c.transform, old.Warnings)
		}
	}
}

func TestAnOptionThatStaysIgnoredDoesNotChangeTheVersion(t *testing.T) {
	t.Parallel()
	with, err := planOfTwoTables(t, `FieldRename { prefix = p, specific = [{ field_name = a, target_name = x }] }`, begunByOlderRelease)
	without, other := planOfTwoTables(t, `FieldRename { prefix = p }`, begunByOlderRelease)
	if err := errors.Join(err, other); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(with.Version(), without.Version()) {
		t.Error("the upgrade would copy the tables again")
	}
}

func TestLaterOptionsThatCannotBeFollowedAreRefused(t *testing.T) {
	t.Parallel()
	const (
		paths = `JsonPath { columns = [{ src_field = a, path = ["$.x", "$.y"], dest_field = [x, y], dest_type = [%s] }] }`
		stamp = `Metadata { metadata_fields { SourceTimestamp = at } }`
		both  = `Replace { replace_field = a, replace_fields = [ab], pattern = x, replacement = y }`
	)
	for _, c := range []struct {
		transform string
		job       plugin.Job
		want      string
	}{
		{fmt.Sprintf(paths, "int, date"), plugin.Job{}, "t[a ab x y]"},
		{fmt.Sprintf(paths, "int"), plugin.Job{}, "1 values for 2 paths"},
		{stamp, plugin.Job{}, "t[a ab at]"},
		{both, plugin.Job{}, "replace_fields is given too"},
		{both, begunByOlderRelease, "t[a ab]"},
		{`FieldRename { specific = [{ field_name = a, target_name = ab }] }`, plugin.Job{}, "both become ab"},
	} {
		if got := tablesAtTheSink(planOfTwoTables(t, c.transform, c.job)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.transform, got, c.want)
		}
	}
}
