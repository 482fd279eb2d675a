//go:build databases

package sink

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

func TestALooseKeyIsReported(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id string", "n int")
	everywhere(t, func(t *testing.T, db string) {
		column := "varchar(20) CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci"
		exact := ""
		switch {
		case strings.HasPrefix(db, "jdbc:postgresql:"):
			jdbctest.Exec(t, db, "CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level2', deterministic = false)")
			column = "varchar(20) COLLATE loose"
		case !strings.HasPrefix(db, "jdbc:"):
			column = "varchar(20) COLLATE NOCASE"
		case strings.Contains(jdbctest.Rows(t, db, "SELECT version()")[0], "MariaDB"):
			exact = "COLLATE utf8mb4_nopad_bin"
		default:
			exact = "COLLATE utf8mb4_0900_bin"
		}
		jdbctest.Exec(t, db, "CREATE TABLE loose (id "+column+" PRIMARY KEY, n int)")
		run := func(table string) []report.Difference {
			task := plugintest.Task(t, 1)
			task.Differences = new(report.Set)
			s := mustSink(t, db, in, "generate_sink_sql = true\n primary_keys = [id]\n table = "+table)
			if err := write(t, s, task, batch(t, in, "+I|anna|1", "+I|Anna|2")); err != nil {
				t.Fatal(err)
			}
			return task.Differences.List()
		}
		for _, table := range []string{"loose", "created", "created"} { // the engine counts a table that was empty
			if got := run(table); len(got) > 0 {
				t.Errorf("table %s has the differences %+v", table, got)
			}
		}
		reporttest.Remedy(t, report.KeysMayMerge, run("loose"), func(d report.Difference) []report.Difference {
			if d.Column != "id" {
				t.Errorf("the difference is %+v", d)
			}
			jdbctest.Exec(t, db, "DROP TABLE loose", "CREATE TABLE loose (id varchar(20) "+exact+" PRIMARY KEY, n int)",
				"INSERT INTO loose VALUES ('anna', 0)")
			after := run("loose")
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT n FROM loose ORDER BY n"), "1", "2")
			return after
		})
	})
}

func TestTablesOfOneNameAreReportedInAContinuousJob(t *testing.T) {
	t.Parallel()
	plan := func(streaming bool, option string) []report.Difference {
		var sinks []plugin.Sink
		j, path := jdbctest.Job(t), t.TempDir()+"/out.db"
		j.Streaming = streaming
		j.Differences = new(report.Set)
		for _, schema := range []string{"eu", "us"} {
			in := &record.Schema{Path: record.TablePath{Schema: schema, Table: "orders"}, Columns: jdbctest.SchemaOf("id int").Columns}
			text := "generate_sink_sql = true\n primary_keys = [id]\n" + strings.ReplaceAll(option, "${schema_name}", schema)
			s, err := factory.New(t.Context(), j, in.Freeze(), jdbctest.Options(t, Spec(), path, text))
			if err != nil {
				t.Fatal(err)
			}
			sinks = append(sinks, s)
		}
		for _, s := range sinks {
			s.(plugin.SharedTargetSink).ShareTarget(sinks)
		}
		return j.Differences.List()
	}
	if got := append(plan(false, ""), plan(true, "table = all_orders")...); len(got) > 0 {
		t.Errorf("a batch job and a table that is shared on purpose have the differences %+v", got)
	}
	reporttest.Remedy(t, report.KeysMayMerge, plan(true, ""), func(d report.Difference) []report.Difference {
		if !strings.Contains(d.Example, "eu.orders, us.orders") {
			t.Errorf("the difference is %+v", d)
		}
		return plan(true, `table = "${schema_name}_orders"`)
	})
}

func TestAMissingSchemaIsCreated(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int")
	onServers(t, func(t *testing.T, db string) {
		schema := fmt.Sprintf("t%d_%d", os.Getpid(), jdbctest.Schemas.Add(1))
		option := "generate_sink_sql = true\n table = \"" + schema + ".t\"\n"
		jdbctest.WantError(t, write(t, mustSink(t, db, in, option+"schema_save_mode = "+savemode.ErrorIfMissing), plugintest.Task(t, 1)), "not exist")
		if err := write(t, mustSink(t, db, in, option), plugintest.Task(t, 1), batch(t, in, "+I|1")); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM "+schema+".t"), "1")
		jdbctest.Exec(t, db, "DROP TABLE "+schema+".t", "DROP SCHEMA "+schema)
	})
}

func TestDotsAndLongNames(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("é", 70)
	in := (&record.Schema{Path: record.TablePath{Table: "log.2026"}, Columns: jdbctest.SchemaOf("id int", long+" int").Columns}).Freeze()
	everywhere(t, func(t *testing.T, db string) {
		for _, line := range []string{"+I|1|1", "+I|1|2"} {
			if err := write(t, mustSink(t, db, in, "generate_sink_sql = true\n primary_keys = [id]"), plugintest.Task(t, 1), batch(t, in, line)); err != nil {
				t.Fatal(err)
			}
		}
		table := `"log.2026"`
		if strings.HasPrefix(db, "jdbc:m") {
			table = "`log.2026`"
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT * FROM "+table), "1|2")
		jdbctest.WantRows(t, read(t, db, "table_path = \"`log.2026`\""), "+I|1|2")
		if !strings.HasPrefix(db, "jdbc:postgresql:") { // where a pattern finds the tables of other tests
			jdbctest.WantRows(t, read(t, db, "use_regex = true\n table_path = \"log.2.*\""), "+I|1|2")
		}
		if strings.HasPrefix(db, "jdbc:") {
			_, err := openSink(t, db, jdbctest.SchemaOf(long+"a int", long+"b int"), generated)
			jdbctest.WantError(t, err, "too long", "rename")
		}
	})
}

func TestEscapesInAQuery(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int")
	onServers(t, func(t *testing.T, db string) {
		value := `'it\'s ''?'`
		if strings.HasPrefix(db, "jdbc:postgresql:") {
			value = `CASE WHEN '{"a": 1}'::jsonb ?? 'a' THEN E` + value + " END"
		}
		jdbctest.Exec(t, db, "CREATE TABLE t (id int, v text)")
		s := mustSink(t, db, in, `generate_sink_sql = true, query = """insert into t values (?, `+value+`)"""`)
		if err := write(t, s, plugintest.Task(t, 1), batch(t, in, "+I|1")); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id, v FROM t"), "1|it's '?")
	})
}

func TestARejectedRowNamesItsColumn(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "label string", "amount string")
	onServers(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int, label varchar(3), amount int)")
		for _, more := range []int{0, 30} { // statements, and the bulk path
			lines := []string{"+I|1|long|1", "+I|2|a|none"}
			for range more {
				lines = append(lines, "+I|3|a|1")
			}
			task, bad := jdbctest.Tolerant(t)
			if err := write(t, mustSink(t, db, in, generated), task, batch(t, in, lines...)); err != nil || len(*bad) != 2 {
				t.Fatal(err, *bad)
			}
			for i, column := range []string{"label", "amount"} {
				if text := (*bad)[i].Err.Error(); !strings.Contains(text, column) || strings.Contains(text, "INSERT") || strings.Contains(text, "COPY") {
					t.Errorf("among %d other rows: %s", more, text)
				}
			}
		}
	})
}
