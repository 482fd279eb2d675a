//go:build databases

package sink

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestNumbersInMySQLJSONAreNotRounded(t *testing.T) {
	t.Parallel()
	const document = `JSON_OBJECT('a "b', JSON_ARRAY(12345678901234567890.123456789, 3.4028234663852886e38, 1e0, -7, TRUE, NULL), 'it''s', 'é\n\\', 'price', 1.10)`
	from := jdbctest.MySQLDB(t, "mysql", "CREATE TABLE t (j json)", "INSERT INTO t VALUES ("+document+"), (CAST(0.100000000000000000001 AS JSON))")
	to := jdbctest.MySQLDB(t, "mysql")
	if bad := copyMySQLTable(t, from, "table_path = t", to, "generate_sink_sql = true"); len(bad) > 0 {
		t.Fatal(bad[0].Err)
	}
	const show = "SELECT CAST(j AS CHAR), JSON_TYPE(j->'$.price') FROM t ORDER BY 1"
	jdbctest.WantRows(t, jdbctest.Rows(t, to, show), jdbctest.Rows(t, from, show)...)

	in := jdbctest.SchemaOf("j string")
	task, bad := jdbctest.Tolerant(t)
	err := write(t, mustSink(t, to, in, generated), task, batch(t, in, "+I|[0."+strings.Repeat("3", 31)+"]", "+I|[1e400]", "+I|[1e0,"))
	if err != nil || len(*bad) != 3 {
		t.Fatalf("%d rejected rows: %v", len(*bad), err)
	}
	jdbctest.WantError(t, (*bad)[0].Err, "column j", "would round")
}

func TestNegativeZeroKeepsItsSignInMySQL(t *testing.T) {
	t.Parallel()
	// With short bytes, the driver writes the values into the statement.
	db := jdbctest.MySQLDB(t, "mysql", "CREATE TABLE t (f float, d double, b binary(1))", "INSERT INTO t VALUES (-0e0, -0e0, 'a')")
	copyMySQLTable(t, db, "table_path = t", db, "generate_sink_sql = true\n table = copy")
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT CONCAT(f), CONCAT(d) FROM copy"), "-0|-0")
}

func TestArrayIsAKeyInMySQL(t *testing.T) {
	t.Parallel()
	from := jdbctest.PostgresDB(t, "CREATE TABLE t (k int[] PRIMARY KEY)", "INSERT INTO t VALUES ('{1,2}'), ('{12}')")
	to := jdbctest.MySQLDB(t, "mysql")
	copyMySQLTable(t, from, "table_path = t", to, "generate_sink_sql = true")
	jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT k FROM t ORDER BY k"), "[1,2]", "[12]")
}

// TestPostgresResumesAfterKeysWhoseBytesAreNoText also checks that these values are read as the server prints them.
func TestPostgresResumesAfterKeysWhoseBytesAreNoText(t *testing.T) {
	t.Parallel()
	for typ, values := range map[string][]string{`"char"`: {"", "a", `\303`}, "jsonb": {"1", "2", "3"}} {
		db := jdbctest.PostgresDB(t, fmt.Sprintf("CREATE TABLE t (k %s PRIMARY KEY); INSERT INTO t VALUES ('%s')", typ, strings.Join(values, "'), ('")))
		s := mustSource(t, db, "table_path = t")
		task := plugintest.Task(t, 1)
		task.BatchRows = 1
		split := jdbctest.SplitsOf(t, s)[0]
		var got []string
		for range values {
			b := pgBatches(t, s, task, split)[0]
			got = append(got, b.Data.Column(0).ValueStr(0))
			split.At = record.Position{Rows: b.To.Rows, Token: b.To.Token}
		}
		jdbctest.WantRows(t, got, values...)
	}
}

func TestRangesBeginAtKeysThatAreNoOrdinaryArguments(t *testing.T) {
	t.Parallel()
	for name, db := range map[string]string{
		"composite": jdbctest.PostgresDB(t, "CREATE TYPE pair AS (a int, b text); CREATE TABLE t (k pair PRIMARY KEY); INSERT INTO t SELECT ROW(i, 'x')::pair FROM generate_series(1, 4) i; ANALYZE t"),
		"regtype":   jdbctest.PostgresDB(t, "CREATE TABLE t (k regtype PRIMARY KEY); INSERT INTO t VALUES ('int'), ('text'), ('date'), ('uuid'); ANALYZE t"),
		"no pad":    jdbctest.MySQLDB(t, "mariadb", "CREATE TABLE t (k char(2) COLLATE utf8mb4_nopad_bin PRIMARY KEY)", `INSERT INTO t VALUES (''), ('\t'), ('\n'), ('a')`),
		"zero year": jdbctest.MySQLDB(t, "mysql", "CREATE TABLE t (k year PRIMARY KEY)", "INSERT INTO t VALUES (0), (1901), (2000), (2155)"),
		"zero date": jdbctest.MySQLDB(t, "mysql", "SET sql_mode = ''", "CREATE TABLE t (k date PRIMARY KEY)", "INSERT INTO t VALUES (0), ('2024-01-01'), ('2024-01-02'), ('2024-01-03')"),
	} {
		s := mustSource(t, db, "table_path = t\n split.size = 1\n split.even-distribution.factor.upper-bound = 1000")
		task, bad := jdbctest.Tolerant(t)
		splits := jdbctest.SplitsOf(t, s)
		if got, err := jdbctest.ReadAll(t, s, task, splits...); err != nil || len(got)+len(*bad) != 4 {
			t.Errorf("%s: %d ranges, %d rows, %d rejected: %v", name, len(splits), len(got), len(*bad), err)
		}
	}
}

func TestWideDecimalsArriveInAnotherKindOfDatabase(t *testing.T) {
	t.Parallel()
	pg := jdbctest.PostgresDB(t, "CREATE TABLE t (k numeric PRIMARY KEY, n numeric, s numeric(38,35)); INSERT INTO t VALUES (1.5, 1/3.0, 1e-35), (2, 1e-31, 0)",
		"CREATE TABLE existing (k text, n numeric, i bigint)")
	my := jdbctest.MySQLDB(t, "mysql", "CREATE TABLE existing (k decimal(65,30), n decimal(65,30), i decimal(65,30))", "INSERT INTO existing VALUES (1.5, 1e-30, 7)")
	if bad := copyMySQLTable(t, pg, "table_path = t", my, "generate_sink_sql = true"); len(bad) != 1 || !strings.Contains(bad[0].Err.Error(), "column n:") {
		t.Errorf("rejected rows: %v", bad)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, my, "SELECT k = 1.5, n, s FROM t"), "1|0.333333333333333333330000000000|0."+strings.Repeat("0", 34)+"1")
	if bad := copyMySQLTable(t, my, "table_path = existing", pg, "generate_sink_sql = true"); len(bad) > 0 {
		t.Fatal(bad[0].Err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, pg, "SELECT k, n = 1e-30, i FROM existing"), "1.500000000000000000|true|7") // the text of a DECIMAL(38, 18)
}
