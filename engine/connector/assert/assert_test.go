package assert

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func newSink(t *testing.T, job plugin.Job, s *record.Schema, options string) (plugin.Sink, error) {
	t.Helper()
	tree, err := conf.Parse("job.conf", []byte(options), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	opts, problems := spec.Parse(tree)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return open(context.Background(), job, s, opts)
}

func schema(t *testing.T, columns ...string) *record.Schema {
	t.Helper()
	s := &record.Schema{Catalog: "Cat", Path: record.TablePath{Database: "db", Table: "t"}}
	for _, c := range columns {
		name, text, _ := strings.Cut(c, " ")
		typ, err := record.ParseType(text)
		if err != nil {
			t.Fatal(err)
		}
		s.Columns = append(s.Columns, record.Column{Name: name, Type: typ})
	}
	return s.Freeze()
}

func batch(t *testing.T, s *record.Schema, json string) *record.Batch {
	t.Helper()
	data, _, err := array.RecordFromJSON(memory.DefaultAllocator, s.Arrow(), strings.NewReader(json))
	if err != nil {
		t.Fatal(err)
	}
	return record.NewBatch(s, data)
}

func TestFieldRules(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ typ, rule, good, bad string }{
		{"int", "rule_type = NOT_NULL", `1`, `null`},
		{"int", "rule_type = NULL", `null`, `1`},
		{"int", "rule_type = MIN, rule_value = 3", `3`, `2`},
		{"int", "rule_type = MIN, rule_value = 3", `3`, `null`},
		{"bigint", "rule_type = MAX, rule_value = 3.5", `3`, `4`},
		{"tinyint", "rule_type = MAX, rule_value = -1", `-1`, `0`},
		{"smallint", "rule_type = MIN, rule_value = -1", `-1`, `-2`},
		{"float", "rule_type = MIN, rule_value = 1.5", `1.5`, `1.25`},
		{"double", "rule_type = MIN, rule_value = 1e3", `1000`, `999.5`},
		{"decimal(10,2)", "rule_type = MIN, rule_value = 1.05", `"1.05"`, `"1.04"`},
		{"bigint", "rule_type = MIN, rule_value = 9007199254740993", `9007199254740993`, `9007199254740992`},
		{"int", "rule_type = MAX, rule_value = 1e300", `5`, `null`},
		{"decimal(10,2)", "rule_type = MAX, rule_value = 0.35", `"0.35"`, `"0.36"`},
		{"decimal(10,2)", "rule_type = MIN, rule_value = -0.355", `"-0.35"`, `"-0.36"`},
		{"decimal(38,0)", "rule_type = MAX, rule_value = 1e50", `"99999999999999999999999999999999999999"`, `null`},
		{"string", "rule_type = NOT_NULL, equals_to = Ulm", `"Ulm"`, `null`},
		{"string", "rule_type = NOT_NULL, equals_to = Ulm", `"Ulm"`, `"Bonn"`},
		{"string", "rule_type = MIN_LENGTH, rule_value = 2", `"é😀"`, `"a"`},
		{"string", "rule_type = MAX_LENGTH, rule_value = 2", `"😀"`, `"a😀"`},
		{"array<int>", "rule_type = MAX_LENGTH, rule_value = 1", `[1]`, `[1, 2]`},
		{"bytes", "rule_type = MIN_LENGTH, rule_value = 1", `"YQ=="`, `""`},
		{"string", "equals_to = abc", `"abc"`, `"abd"`},
		{"string", "equals_to = abc", `null`, `""`},
		{"int", "equals_to = 5", `5`, `6`},
		{"bigint", `equals_to = "5"`, `5`, `6`},
		{"boolean", "equals_to = true", `true`, `false`},
		{"float", "equals_to = 1.1", `1.1`, `1.2`},
		{"decimal(10,2)", "equals_to = 1.1", `"1.10"`, `"1.11"`},
		{"date", `equals_to = "2024-01-02"`, `"2024-01-02"`, `"2024-01-03"`},
		{"timestamp", `equals_to = "2024-01-02T03:04:05"`, `"2024-01-02 03:04:05"`, `"2024-01-02 03:04:06"`},
		{"array<string>", `equals_to = [a, null]`, `["a", null]`, `["a"]`},
		{"map<string, int>", `equals_to = { a = 1, b = 2 }`, `[{"key": "b", "value": 2}, {"key": "a", "value": 1}]`, `[{"key": "a", "value": 1}]`},
		{"{x = int, y = string}", `equals_to = { y = s, x = 1 }`, `{"x": 1, "y": "s"}`, `{"x": 1, "y": "t"}`},
	} {
		s := schema(t, "before int", "v "+c.typ)
		sink, err := newSink(t, plugin.Job{}, s, "rules { field_rules = [ { field_name = v, field_value = [ { "+c.rule+" } ] } ] }")
		if err != nil {
			t.Errorf("%s %s: %v", c.typ, c.rule, err)
			continue
		}
		w, _ := plugin.OpenWriter(context.Background(), sink, plugin.Task{}, nil)
		rows := batch(t, s, fmt.Sprintf(`[{"before": 1, "v": %s}, {"before": 2, "v": %s}, {"before": 3, "v": %s}]`, c.good, c.good, c.bad))
		if err := w.Write(context.Background(), 0, rows.Slice(0, 2)); err != nil {
			t.Errorf("%s %s: %v", c.typ, c.rule, err)
		}
		for _, b := range []*record.Batch{rows, rows.Slice(2, 3)} {
			err = w.Write(context.Background(), 0, b)
			if err == nil {
				t.Errorf("%s %s let %s pass", c.typ, c.rule, c.bad)
				continue
			}
			for _, want := range []string{"ASSERT-01", "Rule validate failed", "SeaTunnelRow{tableId=db.t, kind=+I, fields=[3, ", "failed rule: v: "} {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("%q is not in %v", want, err)
				}
			}
			if !retry.IsPermanent(err) {
				t.Error("a failed rule would be tried again")
			}
		}
	}
}

// TestTypeIsThatOfTheValue: a null has no type but null, as in SeaTunnel.
func TestTypeIsThatOfTheValue(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ column, typ, good, bad string }{
		{"string", "string", `"a"`, `null`},
		{"string", `"null"`, `null`, `"a"`},
		{"null", `"null"`, `null`, ""},
		{"array<int>", `"array<int>"`, `[null]`, `null`},
		{"{x = int, y = string}", `{ x = int, y = string }`, `{"x": 1, "y": "a"}`, `{"x": 1, "y": null}`},
		{"{x = int, y = string}", `{ x = int, y = "null" }`, `{"x": 1, "y": null}`, `{"x": 1, "y": "a"}`},
		{"{x = int, y = string}", `{ x = int, y = "null" }`, `{"x": 1, "y": null}`, `null`},
	} {
		s := schema(t, "v "+c.column)
		sink, err := newSink(t, plugin.Job{}, s, "rules { field_rules = [ { field_name = v, field_type = "+c.typ+" } ] }")
		if err != nil {
			t.Errorf("%s on %s: %v", c.typ, c.column, err)
			continue
		}
		w, _ := plugin.OpenWriter(context.Background(), sink, plugin.Task{}, nil)
		if err := w.Write(context.Background(), 0, batch(t, s, `[{"v": `+c.good+`}]`)); err != nil {
			t.Errorf("%s on %s: %v", c.typ, c.column, err)
		}
		if c.bad == "" {
			continue
		}
		rows := batch(t, s, fmt.Sprintf(`[{"v": %s}, {"v": %s}]`, c.good, c.bad))
		for _, b := range []*record.Batch{rows, rows.Slice(1, 2)} {
			if err := w.Write(context.Background(), 0, b); err == nil || !strings.Contains(err.Error(), "failed rule: v: field_type = ") {
				t.Errorf("%s on %s, %s: %v", c.typ, c.column, c.bad, err)
			}
		}
	}
}

func TestColumnOfTypeNullHasNoValues(t *testing.T) {
	t.Parallel()
	s := schema(t, "v null")
	for rule, ok := range map[string]bool{"NULL": true, "NOT_NULL": false, "MAX_LENGTH, rule_value = 9": false} {
		sink, err := newSink(t, plugin.Job{}, s, "rules { field_rules = [ { field_name = v, field_value = [ { rule_type = "+rule+" } ] } ] }")
		if err != nil {
			t.Fatal(err)
		}
		w, _ := plugin.OpenWriter(context.Background(), sink, plugin.Task{}, nil)
		if err := w.Write(context.Background(), 0, batch(t, s, `[{"v": null}]`)); (err == nil) != ok || (err != nil && !strings.Contains(err.Error(), "fields=[null]")) {
			t.Errorf("%s: %v", rule, err)
		}
	}
}

func TestRowsAreCountedOverAllSubtasksAtTheEnd(t *testing.T) {
	t.Parallel()
	s := schema(t, "id int")
	for _, c := range []struct {
		rules string
		ok    bool
	}{
		{"{ rule_type = MIN_ROW, rule_value = 6 }, { rule_type = MAX_ROW, rule_value = 6 }", true},
		{"{ rule_type = MIN_ROW, rule_value = 7 }", false},
		{"{ rule_type = MAX_ROW, rule_value = 5 }", false},
	} {
		sink, err := newSink(t, plugin.Job{}, s, "rules { row_rules = [ "+c.rules+" ] }")
		if err != nil {
			t.Fatal(err)
		}
		var early, last []plugin.State
		for subtask := range 3 {
			w, _ := plugin.OpenWriter(context.Background(), sink, plugin.Task{Subtask: subtask}, nil)
			for i, kind := range []record.BarrierKind{record.Checkpoint, record.CompletedPoint} {
				if err := w.Write(context.Background(), 0, batch(t, s, `[{"id": 1}]`)); err != nil {
					t.Fatal(err)
				}
				p, err := plugintest.Prepare(context.Background(), w, record.Barrier{Checkpoint: int64(i + 1), Kind: kind})
				if err != nil {
					t.Fatal(err)
				}
				if i == 0 {
					early = append(early, p.Commits...)
				} else {
					last = append(last, p.Commits...)
				}
			}
		}
		committer, err := sink.Committer(context.Background(), plugin.Task{})
		if err != nil {
			t.Fatal(err)
		}
		if err := committer.Commit(context.Background(), early); err != nil {
			t.Errorf("%s was judged before the end: %v", c.rules, err)
		}
		for range 2 {
			err = committer.Commit(context.Background(), append(early, last...))
			if (err == nil) != c.ok {
				t.Errorf("%s: %v", c.rules, err)
			}
			if err != nil && !strings.Contains(err.Error(), "table db.t has 6 rows in total") {
				t.Error(err)
			}
		}
	}
}

func TestCountContinuesAfterARestore(t *testing.T) {
	t.Parallel()
	s := schema(t, "id int")
	sink, err := newSink(t, plugin.Job{}, s, "rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 3 }, { rule_type = MAX_ROW, rule_value = 3 } ] }")
	if err != nil {
		t.Fatal(err)
	}
	var states []plugin.State
	for subtask := range 2 { // restore the states of two writers in one
		w, _ := plugin.OpenWriter(context.Background(), sink, plugin.Task{Subtask: subtask}, nil)
		_ = w.Write(context.Background(), 0, batch(t, s, `[{"id": 1}]`))
		p, _ := plugintest.Prepare(context.Background(), w, record.Barrier{Checkpoint: 1, Kind: record.Savepoint})
		states = append(states, p.Writer)
	}
	w, err := plugin.OpenWriter(context.Background(), sink, plugin.Task{}, states)
	if err != nil {
		t.Fatal(err)
	}
	_ = w.Write(context.Background(), 0, batch(t, s, `[{"id": 1}]`))
	p, _ := plugintest.Prepare(context.Background(), w, record.Barrier{Checkpoint: 2, Kind: record.CompletedPoint})
	c, _ := sink.Committer(context.Background(), plugin.Task{})
	if err := c.Recover(context.Background(), p.Commits); err != nil {
		t.Error(err)
	}
	if err := w.Write(context.Background(), 0, batch(t, s, `[{"id": 1}]`)); err == nil || !retry.IsPermanent(err) {
		t.Errorf("a subtask went over MAX_ROW unnoticed: %v", err)
	}
}

func TestRulesOfATable(t *testing.T) {
	t.Parallel()
	s := schema(t, "id int", "name string")
	const configs = `rules { row_rules = [ { rule_type = MAX_ROW, rule_value = 0 } ], tables_configs = [
  { table_path = db.t, row_rules = [ { rule_type = MAX_ROW, rule_value = 1 } ] } ] }`
	one := batch(t, s, `[{"id": 1}]`)
	for path, ok := range map[string]bool{"t": true, "other": false} {
		table := *s
		table.Path.Table = path
		sink, err := newSink(t, plugin.Job{Tables: []string{"db.t", "db.other"}}, &table, configs)
		if err != nil {
			t.Fatal(err)
		}
		w, _ := plugin.OpenWriter(context.Background(), sink, plugin.Task{}, nil)
		if err := w.Write(context.Background(), 0, one); (err == nil) != ok {
			t.Errorf("table %s: %v", path, err)
		}
	}
}

func TestPlanIsChecked(t *testing.T) {
	t.Parallel()
	length := int64(7)
	s := &record.Schema{
		Catalog: "Cat", Path: record.TablePath{Database: "db", Table: "t"},
		Columns:     []record.Column{{Name: "id", Type: record.Of(record.BigInt), NotNull: true}, {Name: "at", Type: record.Type{Kind: record.Timestamp, Scale: 9}}, {Name: "name", Type: record.Of(record.String), Length: &length, Default: "x", Comment: "c"}},
		PrimaryKey:  &record.PrimaryKey{Name: "pk", Columns: []string{"id", "name"}},
		Constraints: []record.ConstraintKey{{Name: "u", Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: "name"}, {Name: "id", Sort: "DESC"}}}},
	}
	catalog := func(rule string) string { return "rules { catalog_table_rule { " + rule + " } }" }
	field := func(rule string) string { return "rules { field_rules = [ { " + rule + " } ] }" }
	for _, c := range []struct{ rules, want string }{
		{"", `"rules"`},
		{"rules { }", "no rule is given"},
		{"rules { row_rules = [], field_rules = [] }", "no rule is given"},
		{"rules { field_rule = [ { field_name = id } ] }", "no rule is given"},
		{"rules { table-names = [db.t] }", ""},
		{"rules { table-names = [db.t, db.u] }", "the tables that arrive are db.t"},
		{"rules { tables_configs = [ { table_path = db.u } ] }", `no table "db.u" arrives`},
		{field("field_name = nam"), `did you mean "name"?`},
		{field("field_name = id, field_type = bigint"), ""},
		{field("field_name = at, field_type = timestamp"), ""},
		{field("field_name = id, field_type = int"), "the column is BIGINT"},
		{field("field_name = id, field_type = number"), "unknown type"},
		{field("field_name = name, field_value = [ { rule_type = MIN, rule_value = 1 } ]"), "MIN cannot be checked"},
		{field("field_name = name, field_value = [ { rule_type = MIN_LENGTH } ]"), "rule_value"},
		{field("field_name = id, field_value = [ { equals_to = x } ]"), "equals_to"},
		{field("field_name = id, field_value = [ { rule_value = 3 } ]"), "at least one of the options"},
		{field("field_name = id, field_value = [ { } ]"), "at least one of the options"},
		{field("field_name = id, field_value = [ { rule_type = BIG } ]"), "BIG"},
		{catalog("table_identifier_rule { catalog_name = Cat, table = db.t }"), ""},
		{catalog("table_identifier_rule { catalog_name = Dog }"), `the catalog must be "Dog"`},
		{catalog("table_identifier_rule { table = db.u }"), `the table must be "db.u"`},
		{catalog("primary_key_rule { primary_key_name = pk, primary_key_columns = [name, id] }"), ""},
		{catalog("primary_key_rule { primary_key_name = key }"), `must be called "key"`},
		{catalog("primary_key_rule { primary_key_columns = [id] }"), "its columns are id, name"},
		{catalog("constraint_key_rule = [ { constraint_key_name = u, constraint_key_type = UNIQUE_KEY, constraint_key_columns = [ { constraint_key_column_name = id, constraint_key_sort_type = DESC }, { constraint_key_column_name = name, constraint_key_sort_type = ASC } ] } ]"), ""},
		{catalog("constraint_key_rule = [ { constraint_key_name = u, constraint_key_type = INDEX_KEY } ]"), "must have the constraint key u"},
		{catalog("column_rule = [ { name = name, type = string, column_length = 7, nullable = true, default_value = x, comment = c }, { name = id, nullable = false } ]"), ""},
		{catalog("column_rule = [ { name = nme } ]"), `must have a column "nme"`},
		{catalog("column_rule = [ { name = id, nullable = true } ]"), "it is false"},
		{catalog("column_rule = [ { name = name, column_length = 8 } ]"), "it is 7"},
		{catalog("column_rule = [ { name = name, type = int } ]"), "the column is STRING"},
	} {
		_, err := newSink(t, plugin.Job{Tables: []string{"db.t"}}, s, c.rules)
		switch {
		case c.want == "" && err != nil:
			t.Errorf("%s: %v", c.rules, err)
		case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
			t.Errorf("%s gave %v, want %s", c.rules, err, c.want)
		}
	}
}
