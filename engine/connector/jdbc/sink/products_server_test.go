//go:build databases

package sink

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// The SQL of databases that imitate PostgreSQL or MySQL mostly runs on the original, too. That shows mistakes which their golden
// files cannot show.

func TestProductsWriteToPostgres(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for _, c := range []struct {
		product   jdbcurl.Product
		text      string
		guarantee plugin.Guarantee
	}{
		{jdbcurl.Kingbase, "", plugin.Idempotent},
		{jdbcurl.Kingbase, "is_exactly_once = true", plugin.Ledger},
		{jdbcurl.Greenplum, "", plugin.Idempotent},
		{jdbcurl.Greenplum, "is_exactly_once = true", plugin.Ledger},
	} {
		t.Run(string(c.product)+c.text, func(t *testing.T) {
			t.Parallel()
			plugintest.Sink(t, func(t *testing.T) plugintest.SinkCase {
				db := jdbctest.PostgresDB(t, "CREATE TABLE t (id BIGINT PRIMARY KEY, name TEXT)")
				text := fmt.Sprintf("%scompatible_mode = %s\nprimary_keys = [id]\n%s", generated, c.product, c.text)
				return plugintest.SinkCase{Guarantee: c.guarantee,
					New:   func(t *testing.T) plugin.Sink { return mustSink(t, db, plugintest.Schema(), text) },
					Names: func(t *testing.T) []string { return jdbctest.Rows(t, db, "SELECT name FROM t") }}
			})
		})
	}
}

// Without upserts, a row takes the place of the one with its key, also within a batch and among many.
func TestRowsAreDeletedBeforeTheyAreInsertedAgain(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "part string", "v int")
	for _, product := range []jdbcurl.Product{jdbcurl.Greenplum, jdbcurl.Redshift} {
		db := jdbctest.PostgresDB(t, "CREATE TABLE t (id INT, part TEXT, v INT, PRIMARY KEY (id, part))", "INSERT INTO t SELECT i, 'a', 0 FROM generate_series(1, 900) i")
		var lines []string
		for i := range 1200 {
			lines = append(lines, fmt.Sprintf("+I|%d|a|%d", i%1000, i))
		}
		text := fmt.Sprintf("%scompatible_mode = %s\nprimary_keys = [id, part]", generated, product)
		if err := write(t, mustSink(t, db, in, text), plugintest.Task(t, 1), batch(t, in, lines...), batch(t, in, "+I|5|a|-5", "+U|6|a|-6", "-D|7|a|0")); err != nil {
			t.Fatalf("%s: %v", product, err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*), sum(v), min(v) FROM t"), fmt.Sprintf("999|%d|-6", sum(200, 1199)-1005-5-1006-6-1007))
	}
}

func sum(from, to int) int { return (from + to) * (to - from + 1) / 2 }

func TestProductsReadFromPostgres(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, `CREATE DOMAIN amount AS numeric(12,3)`,
		`CREATE TABLE t (a int, "B c" varchar(20), c amount, d numeric(10,2) DEFAULT 1.5, e boolean, f date, g timestamp(3), h timestamptz, i float8, j float4, k bigint, l smallint, m time, PRIMARY KEY (a, "B c"), UNIQUE (k))`,
		`COMMENT ON TABLE t IS 'about'`, `COMMENT ON COLUMN t.c IS 'money'`,
		`INSERT INTO t SELECT i / 10, 'x' || i, i / 8.0, i / 4.0, i % 2 = 0, '2024-02-29'::date + i, '2024-02-29 01:02:03.456', '2024-02-29 01:02:03.456789+02', i / 3.0, i / 3.0, i, i, '23:59:59.5' FROM generate_series(1, 300) i`,
		`INSERT INTO t (a, "B c") VALUES (99, '')`, "ANALYZE t")
	for _, text := range []string{"table_path = t", `query = "select a, c, k from t where a > 5"`, "table_path = t\nsplit.size = 50"} {
		original := mustSource(t, db, text)
		for i := range original.Tables()[0].Columns {
			original.Tables()[0].Columns[i].Native = record.Native{} // only PostgreSQL itself has it
		}
		want := read(t, db, text)
		slices.Sort(want)
		for _, product := range []jdbcurl.Product{jdbcurl.Kingbase, jdbcurl.OpenGauss, jdbcurl.Greenplum, jdbcurl.Redshift} {
			mode := fmt.Sprintf("%s\ncompatible_mode = %s", text, product)
			s := mustSource(t, db, mode)
			if got, want := shown(t, s.Tables()[0]), shown(t, original.Tables()[0]); got != want {
				t.Errorf("%s, %s:\n%s\n%s", product, text, got, want)
			}
			got := read(t, db, mode)
			slices.Sort(got)
			if !slices.Equal(got, want) {
				t.Errorf("%s, %s: %d rows instead of %d\n%s\n%s", product, text, len(got), len(want), got[0], want[0])
			}
		}
	}
}

// shown returns everything about a table but the name of the database.
func shown(t *testing.T, s *record.Schema) string {
	out, err := json.Marshal([]any{s.Columns, s.Comment, dialect.KeysOf(s)})
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

// A split that continues reads the rest, also if the database cannot compare several columns at once.
func TestColumnsAreComparedOneByOne(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, jdbctest.PostgresSeries("t", "a int, b int, c int, PRIMARY KEY (a, b, c)", 900, "i / 50, i / 10 % 5, i % 10")...)
	plugintest.Source(t, plugintest.SourceCase{Rows: 900,
		New: func(t *testing.T) plugin.Source {
			return mustSource(t, db, "table_path = t\ncompatible_mode = redshift")
		}})
}

// Without transactions, the rows that a server refuses are found, and the others stay.
func TestRefusedRowsWithoutTransactions(t *testing.T) {
	in := jdbctest.SchemaOf("id int", "v string")
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id INT, v VARCHAR(5) CHECK (v <> 'bad'))")
		s := mustSink(t, db, in, generated).(*sink)
		doris := *s.c.Target
		doris.Product = jdbcurl.Doris
		s.Dialect = finalDialect{mysql.New(&doris), s.Dialect}
		task, bad := jdbctest.Tolerant(t)
		var lines []string
		for i := range 300 {
			v := "good"
			if i%100 == 50 {
				v = "too long"
			}
			lines = append(lines, fmt.Sprintf("+I|%d|%s", i, v))
		}
		if err := write(t, s, task, batch(t, in, lines...), batch(t, in, "+I|300|last")); err != nil {
			t.Fatal(err)
		}
		if len(*bad) != 3 || (*bad)[1].At.Rows != 151 {
			t.Errorf("rejected: %+v", *bad)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT COUNT(*), COUNT(DISTINCT id) FROM t"), "298|298")
	})
}

// finalDialect writes to MySQL as if it had no transactions.
type finalDialect struct {
	dialect.Dialect
	real dialect.Dialect
}

func (d finalDialect) Abilities() *dialect.Abilities {
	return &dialect.Abilities{BulkWriter: d.Dialect.Abilities().BulkWriter}
}

func (d finalDialect) Describe(ctx context.Context, conn *sql.Conn, path record.TablePath) (*dialect.TableInfo, error) {
	return d.real.Describe(ctx, conn, path)
}

func TestProductsReplaceTables(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "v string")
	in.Constraints = []record.ConstraintKey{{Name: "by_v", Kind: record.IndexKey, Columns: []record.KeyColumn{{Name: "v"}}}}
	for _, c := range []struct {
		product jdbcurl.Product
		mode    string
	}{
		{jdbcurl.Kingbase, "data_save_mode = DROP_DATA"},
		{jdbcurl.Kingbase, "schema_save_mode = RECREATE_SCHEMA"},
		{jdbcurl.Greenplum, "data_save_mode = DROP_DATA"},
	} {
		db := jdbctest.PostgresDB(t, "CREATE TABLE t (id INT PRIMARY KEY, v TEXT)", "INSERT INTO t VALUES (1, 'old'), (2, 'old')")
		s := mustSink(t, db, in, fmt.Sprintf("%scompatible_mode = %s\nprimary_keys = [id]\n%s", generated, c.product, c.mode))
		for _, v := range []string{"new", "newer"} {
			if err := write(t, s, plugintest.Task(t, 1), batch(t, in, "+I|2|"+v, "+I|3|"+v)); err != nil {
				t.Fatalf("%s, %s: %v", c.product, c.mode, err)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id, v FROM t ORDER BY id"), "2|"+v, "3|"+v)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM pg_tables WHERE schemaname = current_schema()"), "1")
	}
}
