//go:build databases

package sink

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// checkedSink checks a sink as seikan check does, and returns its warnings.
func checkedSink(t *testing.T, db string, input *record.Schema, text string) (string, error) {
	t.Helper()
	var log bytes.Buffer
	j := jdbctest.Job(t)
	j.ID, j.Log = "", slog.New(slog.NewTextHandler(&log, nil))
	s, err := factory.New(t.Context(), j, input, jdbctest.Options(t, Spec(), db, text))
	if err == nil {
		err = s.(*sink).PrepareTable(t.Context(), plugin.Task{DryRun: true, Log: j.Log})
	}
	return log.String(), err
}

func TestMySQLWritesInAZoneThatItDoesNotKnow(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		if jdbctest.Rows(t, db, "SELECT CONVERT_TZ(NOW(), '+00:00', 'Europe/Berlin') IS NULL")[0] != "1" {
			t.Fatal("this test needs a server without time zone tables")
		}
		jdbctest.Exec(t, db, "CREATE TABLE s (at timestamp NULL)", "INSERT INTO s VALUES ('2026-01-01'), ('2026-07-01')", "CREATE TABLE t (at datetime)")
		berlin := db + "&serverTimezone=Europe/Berlin"
		copied(t, db, "table_path = s", berlin, generated)
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT at FROM t ORDER BY at"), "2026-01-01 01:00:00", "2026-07-01 02:00:00")
		input := mustSource(t, db, "table_path = s").Tables()[0]
		for _, text := range []string{"generate_sink_sql = true\n table = s", "generate_sink_sql = true\n table = created", `query = "insert into s values (?)"`} {
			err := mustSink(t, berlin, input, text).(plugin.TablePreparer).PrepareTable(t.Context(), plugintest.Task(t, 1))
			jdbctest.WantError(t, err, "mysql_tzinfo_to_sql")
		}
	})
}

func TestPostgresUsesTheZoneOfTheURL(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE s (id int PRIMARY KEY, instant timestamptz, local timestamp)",
		"INSERT INTO s SELECT n, '2025-12-31 19:00Z', '2026-01-01 03:00' FROM generate_series(1, 40) n",
		"CREATE TABLE t (id int PRIMARY KEY, instant timestamp, local timestamptz)")
	for _, zone := range []string{"Asia/Shanghai", "UTC-8", "+8"} {
		zoned := db + "&options=-c%20TimeZone=" + zone
		for _, n := range []int{1, 40} { // by INSERT and by COPY
			jdbctest.Exec(t, db, "TRUNCATE t")
			copied(t, zoned, fmt.Sprintf("table_path = s\n where_condition = \"where instant >= '2026-01-01' and id <= %d\"", n), zoned, generated)
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT instant, local, count(*) FROM t GROUP BY 1, 2"), fmt.Sprint("2026-01-01 03:00:00|2025-12-31 19:00:00+00|", n))
		}
	}
}

func TestInstantsThatStayShiftedAreAWarning(t *testing.T) {
	t.Parallel()
	from := jdbctest.MySQLDB(t, "mysql", "CREATE TABLE t (at timestamp NULL, local datetime)")
	to := jdbctest.PostgresDB(t, "CREATE TABLE t (at timestamptz PRIMARY KEY, local timestamptz)")
	for _, c := range []struct {
		source, sink string
		warnings     int
	}{
		{"&serverTimezone=Asia/Shanghai", "", 1},
		{"&serverTimezone=Asia/Shanghai", "&options=-c+TimeZone=Asia/Shanghai", 0},
		{"&serverTimezone=Asia/Shanghai", "&options=-c+TimeZone=UTC-8", 0},
		{"&serverTimezone=UTC", "&options=-c+TimeZone=Asia/Shanghai", 1},
		{"&serverTimezone=UTC", "", 0},
		{"", "", 0},
	} {
		log, err := checkedSink(t, to+c.sink, mustSource(t, from+c.source, "table_path = t").Tables()[0], generated)
		if err != nil || strings.Count(log, "source_zone") != c.warnings {
			t.Errorf("%+v: %v\n%s", c, err, log)
		}
	}
}

func TestMySQLSessionsOverrideSettingsThatChangeResults(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		modes := "PAD_CHAR_TO_FULL_LENGTH,NO_ZERO_DATE"
		if strings.Contains(jdbctest.Rows(t, db, "SELECT version()")[0], "MariaDB") {
			modes += ",EMPTY_STRING_IS_NULL"
		}
		s := mustSink(t, db+"&sessionVariables=FOREIGN_KEY_CHECKS=0,unique_checks=0;sql_mode='"+modes+"'", plugintest.Schema(), generated).(*sink)
		// These run where the server's defaults apply: before the settings.
		s.c.Target.Variables = append(s.c.Target.Variables, []jdbcurl.Variable{{Name: "autocommit", Value: "0"}, {Name: "sql_select_limit", Value: "0"}}...)
		lease, conn, err := connection.Open(t.Context(), s.Dialect, s.c)
		if err != nil {
			t.Fatal(err)
		}
		defer lease.Close()
		defer connection.Release(conn, false)
		var got string
		err = conn.QueryRowContext(t.Context(), "SELECT CONCAT_WS(' ', @@foreign_key_checks + 0, @@unique_checks + 0, @@autocommit + 0, @@sql_mode)").Scan(&got)
		if want := "0 1 1 NO_AUTO_VALUE_ON_ZERO,STRICT_ALL_TABLES,NO_ZERO_DATE"; err != nil || got != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	})
}

func TestMySQLDefinitionsKeepTheirBackslashesInEveryMode(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, `CREATE TABLE s (id int PRIMARY KEY, one enum('a\\b','c\nd'), many set('e\\','f') COMMENT 'C:\\data')`,
			"INSERT INTO s VALUES (1, 1, 3), (2, 2, 1)")
		copied(t, db, "table_path = s", db+"&sessionVariables=sql_mode='NO_BACKSLASH_ESCAPES'", generated)
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT HEX(one), HEX(many) FROM t ORDER BY id"), "615C62|655C2C66", "630A64|655C")
		const columns = "SELECT column_type, column_comment FROM information_schema.columns " +
			"WHERE table_schema = DATABASE() AND column_name <> 'id' AND table_name = '%s' ORDER BY ordinal_position"
		jdbctest.WantRows(t, jdbctest.Rows(t, db, fmt.Sprintf(columns, "t")), jdbctest.Rows(t, db, fmt.Sprintf(columns, "s"))...)
	})
}

func TestMySQLRunsTheSQLOfAJobInTheModeOfTheServer(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE s (id int PRIMARY KEY)", "INSERT INTO s VALUES (1)", "CREATE TABLE t (id int, path text)")
		const query = `query = """insert into t values (?, 'a\n')"""`
		copied(t, db, "table_path = s", db+"&sessionVariables=sql_mode='NO_BACKSLASH_ESCAPES'", query+"\n table = t")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT HEX(path) FROM t"), "615C6E")
	})
}

func TestMySQLRunsSeveralStatementsOfCustomSQL(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE s (id int PRIMARY KEY)", "INSERT INTO s VALUES (1)", "CREATE TABLE t LIKE s", "INSERT INTO t VALUES (8), (9)")
		const custom = generated + "\n data_save_mode = CUSTOM_PROCESSING\n custom_sql = \"delete from t where id = 8; delete from %s where id = 9\""
		copied(t, db, "table_path = s", db+"&allowMultiQueries=true", fmt.Sprintf(custom, "t"))
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM t"), "1")
		s := mustSink(t, db+"&allowMultiQueries=true", mustSource(t, db, "table_path = s").Tables()[0], fmt.Sprintf(custom, "missing")+"\n is_exactly_once = false")
		jdbctest.WantError(t, s.(plugin.TablePreparer).PrepareTable(t.Context(), plugintest.Task(t, 1)), "missing")
	})
}

func TestPostgresIgnoresTheStatementTimeoutOfARole(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t)
	role := "timeout_" + db[strings.LastIndexByte(db, '=')+1:]
	jdbctest.Exec(t, db, "CREATE ROLE "+role+" LOGIN PASSWORD 'secret'", "ALTER ROLE "+role+" SET statement_timeout = '1h'")
	t.Cleanup(func() { jdbctest.Exec(t, db, "DROP ROLE "+role) })
	const ask = `query = "select current_setting('statement_timeout') v"`
	jdbctest.WantRows(t, read(t, db+"&password=secret&user="+role, ask), "+I|0")
	jdbctest.WantRows(t, read(t, db+"&password=secret&options=-c%20statement_timeout=2h&user="+role, ask), "+I|2h")
}
