//go:build databases

package sink

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// fewAndMany runs a test with so few rows that statements write them, and with so many that COPY does.
func fewAndMany(t *testing.T, test func(t *testing.T, n int)) {
	t.Helper()
	for _, n := range []int{2, minBulk + 2} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			test(t, n)
		})
	}
}

func TestPostgresConvertsFewAndManyRowsAlike(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	fewAndMany(t, func(t *testing.T, n int) {
		db := jdbctest.PostgresDB(t)
		for i, c := range []struct {
			verbatim        bool
			value, to, want string
		}{
			{false, "true", "smallint", "1"},
			{false, "false", "text", "false"},
			{false, "0.1::real", "float8", "0.1"},
			{false, "ARRAY[1, 2]", "jsonb", "[1, 2]"},
			{false, "'{}'::bytea", "jsonb", "{}"},
			{false, "'0044-03-15 BC'::date", "date", "0044-03-15 BC"},
			{true, "'-infinity'::date", "timestamp", "-infinity"},
			{true, "'NaN'::numeric(5,2)", "text", "NaN"},
			{true, "1234.5::money", "numeric", "1234.50"},
			{true, "'10:00+05'::timetz", "time", "column v: 10:00:00+05 would lose its offset"},
		} {
			jdbctest.Exec(t, db, fmt.Sprintf("CREATE TABLE t%d (v %s)", i, c.to))
			source := mustSource(t, db, fmt.Sprintf(`query = "SELECT %s AS v FROM generate_series(1, %d)"`, c.value, n))
			if c.verbatim {
				source = pgVerbatim(t, db, fmt.Sprintf(`query = "SELECT %s AS v FROM generate_series(1, %d)"`, c.value, n))
			}
			rejected, _ := pgCopyTo(t, source, db, fmt.Sprint("generate_sink_sql = true\n", "table = t", i))
			got := append(jdbctest.Rows(t, db, fmt.Sprint("SELECT v::text FROM t", i)), rejected...)
			if len(got) != n || (got[0] != c.want && (len(rejected) < n || !strings.Contains(got[0], c.want))) {
				t.Errorf("%s into %s: %q, want %s", c.value, c.to, got, c.want)
			}
		}
	})
}

func TestPostgresUpsertsIntoTablesWithRestrictions(t *testing.T) {
	t.Parallel()
	fewAndMany(t, func(t *testing.T, n int) {
		db := jdbctest.PostgresDB(t, "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'not this one'; END $$")
		for i, c := range []struct{ columns, then, rejected, want string }{
			{"k int PRIMARY KEY, n int GENERATED ALWAYS AS IDENTITY, v text", "", "column n is GENERATED ALWAYS", "1:7:old 2:2:new"},
			{"k int PRIMARY KEY DEFERRABLE INITIALLY DEFERRED, n int, v text", "", "", "1:1:new 2:2:new"},
			{"k int PRIMARY KEY, n int, v text", "CREATE TRIGGER r BEFORE INSERT ON t2 FOR EACH ROW WHEN (NEW.k = 1) EXECUTE FUNCTION refuse()", "not this one", "1:7:old 2:2:new"},
		} {
			table := fmt.Sprint("t", i)
			jdbctest.Exec(t, db, "CREATE TABLE "+table+" ("+c.columns+"); INSERT INTO "+table+" OVERRIDING SYSTEM VALUE VALUES (1, 7, 'old'), (2, 2, 'old'); "+c.then)
			source := mustSource(t, db, fmt.Sprintf(`query = "SELECT i AS k, i AS n, 'new' AS v FROM generate_series(1, %d) i"`, n))
			rejected, _ := pgCopyTo(t, source, db, "generate_sink_sql = true\nprimary_keys = [k]\ntable = "+table)
			if len(rejected) != min(len(c.rejected), 1) || !strings.Contains(strings.Join(rejected, ""), c.rejected) {
				t.Errorf("%s: rejected %q, want %q", c.columns, rejected, c.rejected)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*), string_agg(concat_ws(':', k, n, v), ' ' ORDER BY k) FILTER (WHERE k < 3) FROM "+table), fmt.Sprint(n, "|", c.want))
		}
	})
}

func TestPostgresTypesTheParametersOfAQuery(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY, v text, j jsonb)")
	source := mustSource(t, db, `query = "SELECT 1 AS id, '2' AS v"`)
	for _, c := range [][2]string{
		{"MERGE INTO t USING (SELECT ? AS id, ? AS v) s ON t.id = s.id WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.v)", "(1,2,)"},
		{"UPDATE t SET j = :id WHERE v = :v", "(1,2,1)"},
		{"UPDATE t SET j = :v FROM (VALUES (:id)) s(id) WHERE t.id = s.id", "(1,2,2)"},
		{"UPDATE t SET v = concat(?, ?)", "(1,12,2)"},
	} {
		pgCopyTo(t, source, db, `query = "`+c[0]+`"`)
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT t::text FROM t"), c[1])
	}
}

func TestPostgresInheritingTables(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE log (id int); CREATE TABLE child () INHERITS (log); INSERT INTO log VALUES (1); INSERT INTO child VALUES (2)")
	alone := mustSource(t, db, "table_path = log")
	both := mustSource(t, db, "table_list = [{ table_path = log }, { table_path = child }]")
	for _, s := range []plugin.Source{alone, both} {
		got, err := jdbctest.ReadAll(t, s, plugintest.Task(t, 1), jdbctest.SplitsOf(t, s)...)
		if err != nil || len(got) != 2 {
			t.Errorf("rows %q, %v; want each once", got, err)
		}
	}
	const sink = "generate_sink_sql = true\ntable = log"
	written, err := mustSink(t, db, both.Tables()[0], sink).(plugin.ReadableSink).ReadBack(jdbctest.Options(t, Spec(), db, sink))
	if err != nil {
		t.Fatal(err)
	}
	opts, _ := source.Spec().Parse(written.Block)
	comparison := jdbctest.Job(t)
	comparison.Inherited = written.Inherited
	target, err := source.New(t.Context(), comparison, opts)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := jdbctest.ReadAll(t, target, plugintest.Task(t, 1), jdbctest.SplitsOf(t, target)...); err != nil || len(got) != 1 {
		t.Errorf("verify would read %q, %v; want the parent's row", got, err)
	}
	jdbctest.WantRows(t, []string{jdbctest.SplitsOf(t, both)[0].ID}, jdbctest.SplitsOf(t, alone)[0].ID)
	pgCopyTo(t, mustSource(t, db, `query = "SELECT 3 AS id"`), db, "generate_sink_sql = true\ndata_save_mode = DROP_DATA\ntable = log")
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM log ORDER BY id"), "2", "3")
}
