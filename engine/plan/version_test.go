package plan_test

import (
	"database/sql"
	"fmt"
	"log/slog"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	_ "seikan/engine/transform/tablerename"
)

const incrementalJob = `
env { }
source { Jdbc { url = "jdbc:sqlite:DIR/in.db", table_list = [
  { table_path = a, incremental_column = changed }
  { table_path = b, incremental_column = changed }
] } }
transform { }
sink { Jdbc { url = "jdbc:sqlite:DIR/out.db", generate_sink_sql = true, table = "${table_name}", data_save_mode = UPSERT_DATA } }`

// storedVersion plans a job whose files are in dir, and returns its version as a later run reads it.
func storedVersion(t *testing.T, dir, text string) change.Version {
	t.Helper()
	f, err := job.Parse("job.conf", []byte(strings.ReplaceAll(text, "DIR", dir)), job.Options{})
	if err != nil {
		t.Fatal(err)
	}
	p, err := plan.Build(t.Context(), f, plugin.Job{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	data, err := p.Version().Encode()
	if err != nil {
		t.Fatal(err)
	}
	v, err := change.Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// changedTables describes the tables that a change affects.
func changedTables(p change.Plan) []string {
	var lines []string
	for _, c := range p {
		if c.Kind == change.Unchanged {
			continue
		}
		line := fmt.Sprint(c.Table, " ", c.Kind, " ", c.Aspects)
		for _, d := range c.Deletions {
			line += " " + d.ID()
		}
		lines = append(lines, line)
	}
	return lines
}

func TestP13EditsAffectOnlyTheirTables(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	db, err := sql.Open("sqlite", filepath.Join(dir, "in.db"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a", "b", "c"} {
		if _, err := db.Exec("CREATE TABLE " + name + " (id INTEGER PRIMARY KEY, changed INTEGER NOT NULL, ssn TEXT)"); err != nil {
			t.Fatal(err)
		}
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	const entryOfB = "{ table_path = b, incremental_column = changed }"
	const noTransform = "transform { }"
	before := storedVersion(t, dir, incrementalJob)
	for name, c := range map[string]struct {
		old, new string
		want     []string
	}{
		"a batch size":          {"generate_sink_sql = true", "generate_sink_sql = true, batch_size = 7", nil},
		"a default written out": {"table_list", "int_type_narrowing = true, table_list", nil},
		"the same target name":  {`table = "${table_name}"`, `table = "${table_name}", tablePrefix = ""`, nil},
		"an added table":        {entryOfB, "{ table_path = c, incremental_column = id }\n" + entryOfB, []string{"c added []"}},
		"a removed table":       {entryOfB, "", []string{"b removed [] table:b"}},
		"a cursor":              {entryOfB, "{ table_path = b, incremental_column = id }", []string{"b copied_again [cursor]"}},
		"a prefix": {`"${table_name}"`, `"raw_${table_name}"`,
			[]string{"a copied_again [target] table:a", "b copied_again [target] table:b"}},
		"another database": {"out.db", "other.db", []string{"a copied_again [target]", "b copied_again [target]"}},
		"a renamed table": {noTransform, `transform { TableRename { table_match_regex = b, prefix = "raw_" } }`,
			[]string{"b copied_again [target] table:b"}},
		"an excluded column": {noTransform, "transform { Filter { table_transform = [{ table_path = b, exclude_fields = [ssn] }] } }",
			[]string{"b copied_again [columns] column:b.ssn"}},
		"a filter": {noTransform, `transform { Sql { table_match_regex = a, query = "select * from a where id > 5" } }`,
			[]string{"a copied_again [transform] rows:a"}},
		"a constant filter": {noTransform, `transform { Sql { table_match_regex = a, query = "select * from a where 1 = 0" } }`,
			[]string{"a copied_again [transform] rows:a"}},
		"a computed column": {noTransform, `transform { Sql { table_match_regex = a, query = "select *, id + 1 as n from a" } }`,
			[]string{"a copied_again [transform]"}},
		"a computed key": {noTransform,
			`transform { Sql { table_match_regex = a, query = "select id + 1 as id, changed, ssn from a" } }`,
			[]string{"a copied_again [transform] rows:a"}},
	} {
		t.Run(name, func(t *testing.T) {
			after := storedVersion(t, dir, strings.Replace(incrementalJob, c.old, c.new, 1))
			if got := changedTables(change.Compare(before, after)); !reflect.DeepEqual(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestP13AnotherValueOfAVariableIsNoChangeToAnOldCheckpoint(t *testing.T) {
	t.Parallel()
	parse := func(table string) *job.File {
		const text = `env {}
source { FakeSource { schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:%s", generate_sink_sql = true, table = %q } }`
		data := fmt.Appendf(nil, text, filepath.Join(t.TempDir(), "out.db"), table)
		f, err := job.Parse("job.conf", data, job.Options{Variables: map[string]string{"day": "2"}})
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	old := parse("t_1")
	p, err := plan.Build(t.Context(), old, plugin.Job{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	for table, want := range map[string]bool{"t_1": true, "t_${day}": true, "t_2": false} {
		if got := p.WriteAlike(old, parse(table)); got != want {
			t.Errorf("%s: got %t, want %t", table, got, want)
		}
	}
}

func TestEditedComparesWithTheFileOfAnEarlierRun(t *testing.T) {
	t.Parallel()
	const text = `env {}
source { FakeSource { schema { fields { id = int } } } }
transform { Sql { query = "select * from dual where id < 4" } }
sink { Jdbc { url = "jdbc:sqlite:DIR/out.db", generate_sink_sql = true, table = t_1, batch_size = 1 } }`
	parse := func(old, edited string) *job.File {
		data := strings.NewReplacer("DIR", t.TempDir(), old, edited).Replace(text)
		f, err := job.Parse("job.conf", []byte(data), job.Options{Variables: map[string]string{"n": "2"}})
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	earlier := parse("t_1", "t_1")
	for edit, want := range map[[2]string]bool{
		{"batch_size = 1", "batch_size = 2"}: false,
		{"t_1", `"t_${n}"`}:                  false,
		{"< 4", "< ${n}"}:                    false,
		{"t_1", "other"}:                     true,
		{"< 4", "< 5"}:                       true,
		{"id = int", "id = bigint"}:          true,
	} {
		p, err := plan.Build(t.Context(), parse(edit[0], edit[1]), plugin.Job{Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Edited(p.Pipelines[0], earlier); got != want {
			t.Errorf("%q: got %t, want %t", edit, got, want)
		}
	}
}
