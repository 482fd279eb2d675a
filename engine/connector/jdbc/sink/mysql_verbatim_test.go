//go:build databases

package sink

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// copyMySQLTable copies a table as the plan of a job without transforms does, and returns the rows that the sink has rejected.
func copyMySQLTable(t *testing.T, from, sourceOptions, to, sink string) []plugin.DirtyRow {
	t.Helper()
	j := jdbctest.Job(t)
	j.TargetSystem = System(jdbctest.Options(t, Spec(), to, sink))
	s, err := source.New(t.Context(), j, jdbctest.Options(t, source.Spec(), from, sourceOptions))
	if err != nil {
		t.Fatal(err)
	}
	r, err := s.Reader(t.Context(), plugintest.Task(t, 1))
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	var batches []*record.Batch
	for _, split := range jdbctest.SplitsOf(t, s) {
		if err := r.Add(t.Context(), split); err != nil {
			t.Fatal(err)
		}
		for done := false; !done; {
			e, err := r.Poll(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if e.Batch != nil {
				done, batches = e.Batch.To.Done, append(batches, e.Batch)
			}
		}
	}
	task, bad := jdbctest.Tolerant(t)
	if err := write(t, mustSink(t, to, s.Tables()[0], sink), task, batches...); err != nil {
		t.Fatal(err)
	}
	return *bad
}

// mysqlExtremes has each type with up to four values. Those up to text can be written by LOAD DATA.
var mysqlExtremes = [][]string{
	{"tinyint(1)", "-128", "127", "2", "0"}, {"tinyint", "-128", "127"}, {"tinyint unsigned", "0", "255"}, {"smallint", "-32768", "32767"},
	{"smallint unsigned", "65535"}, {"mediumint", "-8388608", "8388607"}, {"mediumint unsigned", "16777215"}, {"int", "-2147483648", "2147483647"},
	{"int(10) unsigned zerofill", "1", "4294967295"}, {"bigint", "-9223372036854775808", "9223372036854775807"}, {"bigint unsigned", "1", "18446744073709551615"},
	{"decimal(65,30)", strings.Repeat("9", 35) + "." + strings.Repeat("9", 30), "-0." + strings.Repeat("0", 29) + "1", "0", "100"},
	{"decimal(65,0)", "-" + strings.Repeat("9", 65), "1000"}, {"decimal(38,30)", "-99999999." + strings.Repeat("9", 30)},
	{"float", "-3.4028234663852886e38", "1e-38", "0.1", "16777215"}, {"double", "1.7976931348623157e308", "5e-324", "0.1", "-0e0"},
	{"date", "'0000-00-00'", "'1985-06-00'", "'2023-02-31'", "'9999-12-31'"},
	{"datetime", "'0000-00-00'", "'0000-01-01'", "'2024-00-10 10:00:00'", "'9999-12-31 23:59:59'"},
	{"datetime(6)", "'0000-00-00 00:00:00.000001'", "'2020-10-10 10:10:10.1'", "'2020-10-10'", "'9999-12-31 23:59:59.999999'"},
	{"timestamp(6) NULL", "'0000-00-00'", "'1970-01-01 00:00:01'", "'2038-01-19 03:14:07.999999'"},
	{"time", "'-838:59:59'", "'838:59:59'", "'24:00:00'", "'00:00:00'"}, {"time(6)", "'-00:00:00.000001'", "'838:59:58.999999'", "'100:00:00'"},
	{"char(4)", "''", "' a'"}, {"varchar(9) COLLATE latin1_bin", "x'81e9ff'", "'a '"}, {"varchar(9) CHARACTER SET utf16", "'😀'"},
	{"text", `'\t\n\\N''"\0😀'`},
	{"year", "0", "1901", "2155"}, {"bit(1)", "0", "1"}, {"bit(12)", "0", "2730"}, {"bit(64)", "0", "18446744073709551615"},
	{"tinytext", "''"}, {"mediumtext", "'m'"}, {"longtext", "'l'"}, {"enum('2','1','it''s','')", "'1'", "'2'", "'it''s'", "''"}, {"set('a','b')", "''", "'a,b'"},
	{"json", `'{"a": [1, null, 18446744073709551615, "é"]}'`, "'null'"}, {"binary(4)", "x'00ff'", "''"}, {"varbinary(9)", "x'005c27ff'", "''"},
	{"tinyblob", "x'ff'"}, {"blob", "x'ff'"}, {"mediumblob", "x'ff'"}, {"longblob", "x'ff'"},
	{"geometry", "ST_GeomFromText('POLYGON((0 0,1 0,1 1,0 0))')", "ST_GeomFromText('POINT(1 2.5)', 4326)"}, {"point", "POINT(-1e300, 0.1)"},
	{"geometrycollection", "ST_GeomFromText('GEOMETRYCOLLECTION(POINT(1 2))')"},
}

// extremesTable returns the statements that create a table with five rows, and the query that shows its values.
func extremesTable(table string, types [][]string) (statements []string, query string) {
	columns := []string{"id int PRIMARY KEY"}
	shown := []string{"id"}
	values := []string{"(0", "(1", "(2", "(3", "(4"}
	for i, typ := range types {
		columns = append(columns, fmt.Sprintf("c%d %s", i, typ[0]))
		if typ[0] == "float" {
			shown = append(shown, fmt.Sprintf("c%d + 0e0", i))
		} else {
			shown = append(shown, fmt.Sprintf("HEX(CAST(c%d AS BINARY))", i))
		}
		for row := range values {
			if row+1 < len(typ) {
				values[row] += ", " + typ[row+1]
			} else {
				values[row] += ", NULL"
			}
		}
	}
	return []string{"SET sql_mode = 'ALLOW_INVALID_DATES'", "CREATE TABLE " + table + " (" + strings.Join(columns, ", ") + ") CHARACTER SET utf8mb4",
		"INSERT INTO " + table + " VALUES " + strings.Join(values, "), ") + ")"}, "SELECT " + strings.Join(shown, ", ") + " FROM "
}

func TestMySQLCopiesEveryValueVerbatim(t *testing.T) {
	t.Parallel()
	for _, pair := range [][2]string{{"mysql", "mysql"}, {"mysql", "mariadb"}, {"mariadb", "mysql"}, {"mariadb", "mariadb"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			t.Parallel()
			from, to := jdbctest.MySQLDB(t, pair[0]), jdbctest.MySQLDB(t, pair[1])
			// By single statements, by one with many rows, and by LOAD DATA.
			for _, c := range []struct{ types, copies int }{{len(mysqlExtremes), 1}, {len(mysqlExtremes), 4}, {26, 200}} {
				table := fmt.Sprint("t", c.copies)
				statements, show := extremesTable(table, mysqlExtremes[:c.types])
				if c.copies > 1 {
					var names []string
					for i := range c.types {
						names = append(names, fmt.Sprint("c", i))
					}
					statements = append(statements, fmt.Sprintf("INSERT INTO %s WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < %d) SELECT id + 5 * i, %s FROM s, %[1]s",
						table, c.copies, strings.Join(names, ", ")))
				}
				jdbctest.Exec(t, from, statements...)
				if bad := copyMySQLTable(t, from+"&serverTimezone=GMT%2B8", "table_path = "+table, to+"&serverTimezone=GMT-3", "generate_sink_sql = true"); len(bad) > 0 {
					t.Fatal(bad[0].Err)
				}
				want := jdbctest.Rows(t, from, show+table+" ORDER BY id")
				for i := range want {
					if pair[1] == "mariadb" { // it has no negative zero
						want[i] = strings.Replace(want[i], "|2D30|", "|30|", 1)
					}
				}
				jdbctest.WantRows(t, jdbctest.Rows(t, to, show+table+" ORDER BY id"), want...)
				if types := "SELECT column_type, collation_name FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = '" + table + "' ORDER BY ordinal_position"; pair[0] == pair[1] {
					jdbctest.WantRows(t, jdbctest.Rows(t, to, types), jdbctest.Rows(t, from, types)...)
				}
			}
		})
	}
}

func TestMySQLCopiesExpressionsAndKeysVerbatim(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "SET sql_mode = ''", "CREATE TABLE t (d date PRIMARY KEY, flag tinyint(1), n decimal(60,25), c time, at timestamp NULL)",
			"INSERT INTO t VALUES ('0000-00-00', 2, 1e-25, '-100:00', '0000-00-00')")
		for table, source := range map[string]string{"a": "table_path = t", "b": `query = "select max(d) d, max(flag) flag, sum(n) n, max(c) c, max(at) at from t"`} {
			copyMySQLTable(t, db, source, db, "generate_sink_sql = true\n table = "+table)
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT d, flag + 0, n, TIME_TO_SEC(c) = -360000, LEFT(at, 10) FROM "+table), "0000-00-00|2|0.0000000000000000000000001|1|0000-00-00")
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT column_type FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 'a' AND column_name = 'd'"), "date")
		jdbctest.Exec(t, db, "SET sql_mode = 'ALLOW_INVALID_DATES'", "INSERT INTO t (d) VALUES ('1985-06-00'), ('1985-00-00'), ('1985-06-01'), ('2023-02-31'), ('2024-01-00'), ('2024-01-01')")
		copyMySQLTable(t, db, "table_path = t\n split.size = 2", db, "generate_sink_sql = true\n table = a")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT d FROM a ORDER BY d"), jdbctest.Rows(t, db, "SELECT d FROM t ORDER BY d")...)
	})
}

func TestMySQLUpsertsLeaveKeysUnchanged(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		for i, key := range [][2]string{{"bit(12)", "2730"}, {"enum('2','1')", "'1'"}, {"year", "0"}, {"binary(2)", "x'ff00'"}, {"decimal(65,30)", "1e-30"}} {
			table := fmt.Sprint("t", i)
			jdbctest.Exec(t, db, "CREATE TABLE "+table+" (k "+key[0]+" PRIMARY KEY)", "INSERT INTO "+table+" VALUES ("+key[1]+")")
			const show = "SELECT HEX(CAST(k AS BINARY)) FROM "
			want := jdbctest.Rows(t, db, show+table)
			if bad := copyMySQLTable(t, db, "table_path = "+table, db, "generate_sink_sql = true"); len(bad) > 0 {
				t.Fatal(bad[0].Err)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, show+table), want...)
		}
	})
}

func TestMySQLZeroDatesBecomeNullOnRequest(t *testing.T) {
	t.Parallel()
	db := jdbctest.MySQLDB(t, "mysql", "SET sql_mode = ''", "CREATE TABLE t (id int PRIMARY KEY, d datetime NOT NULL, at timestamp NOT NULL)", "INSERT INTO t VALUES (1, 0, 0)")
	for _, to := range []string{db, jdbctest.SQLiteFile(t)} {
		copyMySQLTable(t, db+"&zeroDateTimeBehavior=convertToNull", "table_path = t", to, "generate_sink_sql = true\n table = copy")
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT * FROM copy"), "1|∅|∅")
	}
	if _, system := mustSource(t, db+"&zeroDateTimeBehavior=convertToNull", "table_path = t").(*source.Source).Logical("t"); system != "" {
		t.Errorf("the table counts as read verbatim for %s", system)
	}
}

func TestMySQLTinyIntIsNotCoercedToTrue(t *testing.T) {
	t.Parallel()
	db := jdbctest.MySQLDB(t, "mysql", "CREATE TABLE t (id int PRIMARY KEY, status tinyint(1))", "INSERT INTO t VALUES (1, 1), (2, 2)")
	s := mustSource(t, db, "table_path = t")
	_, err := jdbctest.ReadAll(t, s, plugintest.Task(t, 1), jdbctest.SplitsOf(t, s)...)
	jdbctest.WantError(t, err, "column status", "int_type_narrowing")
	jdbctest.WantRows(t, read(t, db, "table_path = t\n int_type_narrowing = false"), "+I|1|1", "+I|2|2")
}

func TestMariaDBRejectsRowAbovePacketSize(t *testing.T) {
	t.Parallel()
	db := jdbctest.MySQLDB(t, "mariadb")
	var size int
	if err := jdbctest.Pool(t, db).QueryRow("SELECT @@max_allowed_packet").Scan(&size); err != nil {
		t.Fatal(err)
	}
	schema := jdbctest.SchemaOf("id int", "name string")
	task, bad := jdbctest.Tolerant(t)
	if err := write(t, mustSink(t, db, schema, generated), task, batch(t, schema, "+I|1|a", "+I|2|"+strings.Repeat("x", size+1), "+I|3|c")); err != nil || len(*bad) != 1 {
		t.Fatalf("%d rejected rows: %v", len(*bad), err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM t ORDER BY id"), "1", "3")
}
