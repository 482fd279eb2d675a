package sink

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// sqliteSamples has values of all storage classes, and texts that look like the others.
var sqliteSamples = []string{"NULL", "0", "1", "5", "-9223372036854775808", "9223372036854775807", "1.0", "-0.0", "1.005", "0.1 + 0.2", "1e21", "5e-324", "9e999", "-9e999",
	"''", "'1'", "'007'", "'1.0'", "'1e+21'", "'Inf'", "'abc'", "''''", "'''1'''", "'x''00'''", "'true'", "'2020-01-01T10:00'", "'2020-01-01 10:00:00'",
	"CAST(x'610062' AS TEXT)", "CAST(x'ff' AS TEXT)", "x''", "x'31'", "x'ff00'", "CAST(printf('%.300c', '''') AS BLOB)"}

// sqliteSource returns a source whose rows go to a SQLite file.
func sqliteSource(t *testing.T, path, text string) plugin.Source {
	t.Helper()
	j := jdbctest.Job(t)
	j.TargetSystem = System(jdbctest.Options(t, Spec(), path, "generate_sink_sql = true"))
	s, err := source.New(t.Context(), j, jdbctest.Options(t, source.Spec(), path, text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// nextBatch returns the first batch of a split.
func nextBatch(t *testing.T, s plugin.Source, task plugin.Task, split plugin.Split) *record.Batch {
	t.Helper()
	r, err := s.Reader(t.Context(), task)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if err := r.Add(t.Context(), split); err != nil {
		t.Fatal(err)
	}
	for {
		e, err := r.Poll(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if e.Batch != nil {
			return e.Batch
		}
	}
}

// copyInSteps writes the only table of a source to table t, resuming after every few rows, and returns the warnings.
func copyInSteps(t *testing.T, s plugin.Source, path, text string) string {
	t.Helper()
	task, log := plugintest.Task(t, 1), &strings.Builder{}
	task.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	task.BatchRows = 7
	var batches []*record.Batch
	for _, split := range jdbctest.SplitsOf(t, s) {
		for !split.At.Done {
			b := nextBatch(t, s, task, split)
			batches, split.At = append(batches, b), b.To
			split.At.Done = split.At.Done || !s.Traits().Replayable // it would start again
			if len(batches) > len(sqliteSamples) {
				t.Fatalf("rows are read again after %s", b.From.Token)
			}
		}
	}
	if err := write(t, mustSink(t, path, s.Tables()[0], generated+"\n"+text), task, batches...); err != nil {
		t.Fatal(err)
	}
	return log.String()
}

// storedValues returns the storage classes and bytes of some columns of table t.
func storedValues(t *testing.T, path string, columns ...string) []string {
	t.Helper()
	var terms []string
	for _, c := range columns {
		terms = append(terms, fmt.Sprintf("typeof(%[1]s) || ' ' || iif(typeof(%[1]s) = 'real', quote(%[1]s), hex(%[1]s))", c))
	}
	return jdbctest.Rows(t, path, "SELECT "+strings.Join(terms, ", ")+" FROM t ORDER BY 1")
}

func TestSQLiteToSQLiteKeepsEveryValue(t *testing.T) {
	t.Parallel()
	names := []string{"id"}
	columns := []string{"id INTEGER PRIMARY KEY"}
	for i, typ := range []string{"", "INTEGER", "int", "TINYINT", "BOOLEAN", "REAL", "NUMERIC", "DECIMAL(10, 2)", "VARCHAR(3)", "TEXT", "BLOB", "DATE", "DATETIME",
		"timestamp with time zone", "STRING", `"NOT NULL, ""x"""`} {
		names = append(names, fmt.Sprint("c", i))
		columns = append(columns, fmt.Sprint("c", i, " ", typ))
	}
	statements := []string{"CREATE TABLE t (" + strings.Join(columns, ", ") + ")", "CREATE VIEW v AS SELECT * FROM t"}
	for _, v := range sqliteSamples {
		statements = append(statements, "INSERT INTO t VALUES (NULL"+strings.Repeat(", "+v, len(names)-1)+")")
	}
	from := jdbctest.SQLiteFile(t, "BEGIN; "+strings.Join(statements, "; ")+"; COMMIT")
	const definition = "SELECT name, type, pk FROM pragma_table_info('t')"
	for _, read := range []string{"table_path = t", `query = "select * from t"`} {
		to := jdbctest.SQLiteFile(t)
		for _, mode := range []string{"", "", "data_save_mode = DROP_DATA", "schema_save_mode = RECREATE_SCHEMA"} {
			jdbctest.WantRows(t, strings.Fields(copyInSteps(t, sqliteSource(t, from, read), to, "primary_keys = [id]\n"+mode)))
			jdbctest.WantRows(t, storedValues(t, to, names...), storedValues(t, from, names...)...)
			jdbctest.WantRows(t, jdbctest.Rows(t, to, definition), jdbctest.Rows(t, from, definition)...)
		}
	}
}

func TestSQLiteToSQLiteKeepsKeysOfAllClassesApart(t *testing.T) {
	t.Parallel()
	for _, definition := range []string{"(k NOT NULL PRIMARY KEY)", "(k INT NOT NULL PRIMARY KEY)", "(k DATETIME PRIMARY KEY) WITHOUT ROWID", "(k ANY PRIMARY KEY) STRICT"} {
		from := jdbctest.SQLiteFile(t, "CREATE TABLE t "+definition, "INSERT OR IGNORE INTO t VALUES ("+strings.Join(sqliteSamples, "), (")+")")
		to := jdbctest.SQLiteFile(t)
		for _, read := range []string{`where_condition = "where k <> '2020-01-01T10:00'"`, "split.size = 10"} {
			jdbctest.WantRows(t, strings.Fields(copyInSteps(t, sqliteSource(t, from, "table_path = t\n"+read), to, "")))
		}
		jdbctest.WantRows(t, storedValues(t, to, "k"), storedValues(t, from, "k")...)
	}
}

func TestSQLiteToSQLiteKeepsCollations(t *testing.T) {
	t.Parallel()
	from := jdbctest.SQLiteFile(t, "CREATE TABLE t (a TEXT COLLATE NOCASE, b COLLATE rtrim, c TEXT, k TEXT COLLATE NOCASE, PRIMARY KEY (k COLLATE BINARY))",
		"INSERT INTO t VALUES ('a', 'b', 'c', 'k'), ('a', 'b', 'c', 'K')")
	to := jdbctest.SQLiteFile(t)
	copyInSteps(t, sqliteSource(t, from, "table_path = t"), to, "")
	jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT a = 'A', b = 'b ', c = 'C', k FROM t ORDER BY k"), "1|1|0|K", "1|1|0|k")
}

func TestSQLiteExpressionsKeepTheirSampledTypes(t *testing.T) {
	t.Parallel()
	to := jdbctest.SQLiteFile(t)
	copyInSteps(t, sqliteSource(t, jdbctest.SQLiteFile(t, "CREATE TABLE t (a)"), `query = "select count(*) as n, 0.5 as f from t"`), to, "")
	jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT type FROM pragma_table_info('t')"), "INTEGER", "DOUBLE")
}

// A source that is not verbatim writes the tables and values of a release of format 2.
func TestSQLiteRowsWithNormalizedKeysAreNotDoubled(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ declared, existing, key, want, warning string }{
		{"DATETIME", "", "'2020-01-01T10:00'", "'2020-01-01 10:00:00'", "change their form"},
		{"DATETIME", "", "'2020-01-01 10:00:00'", "'2020-01-01 10:00:00'", ""},
		{"NUMERIC", "", "1.5", "'1.500000000000000000'", "change their form"},
		{"", "", "1.0", "'1'", "change their form"},
		{"TIMESTAMP", "", "'2020-01-01T10:00'", "'2020-01-01T10:00'", "normalized form"},
		{"DATE", "", "86400000", "86400000", "normalized form"},
		{"TEXT", "", "x'61'", "X'61'", "normalized form"},
		{"DATETIME", "DATETIME", "'2020-01-01T10:00'", "'2020-01-01T10:00'", "normalized form"},
		{"DECIMAL(5,2)", "", "1.5", "1.5", ""},
		{"DECIMAL(5,2)", "NUMERIC", "1.5", "1.5", ""},
		{"BOOLEAN", "", "1", "1", ""},
	} {
		const create = "CREATE TABLE t (id INT, k %s, v INT, PRIMARY KEY (id, k))"
		from := jdbctest.SQLiteFile(t, fmt.Sprintf(create, c.declared), "INSERT INTO t VALUES (1, "+c.key+", 1)")
		to := jdbctest.SQLiteFile(t)
		if c.existing != "" {
			jdbctest.Exec(t, to, fmt.Sprintf(create, c.existing))
		}
		copyInSteps(t, mustSource(t, from, "table_path = t, integer_time_unit = MILLISECONDS"), to, "") // as a release of format 2 wrote it
		jdbctest.Exec(t, from, "UPDATE t SET v = 3000000000")
		if log := copyInSteps(t, sqliteSource(t, from, "table_path = t"), to, ""); !strings.Contains(log, c.warning) || (log == "") != (c.warning == "") {
			t.Errorf("%s %s: the log is %q", c.declared, c.key, log)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT quote(k), v FROM t"), c.want+"|3000000000")
	}
}

func TestSQLiteRowsWithRoundedKeysAreNotDoubled(t *testing.T) {
	t.Parallel()
	from := jdbctest.SQLiteFile(t, "CREATE TABLE t (a DATETIME, b DECIMAL(5,2), c BOOLEAN, PRIMARY KEY (a, b, c))", "INSERT INTO t VALUES ('2020-01-01T10:00:00.123456789', 1.126, 2)")
	to := jdbctest.SQLiteFile(t, "CREATE TABLE t (a TIMESTAMP, b DECIMAL(5,2), c BOOLEAN, PRIMARY KEY (a, b, c))", // as a release of format 2 wrote it
		"INSERT INTO t VALUES ('2020-01-01 10:00:00.123456', 1.13, 1)")
	copyInSteps(t, sqliteSource(t, from, "table_path = t"), to, "")
	jdbctest.WantRows(t, storedValues(t, to, "a", "b", "c"), storedValues(t, from, "a", "b", "c")...)
}

func TestSQLiteDoesNotRoundVerbatimValues(t *testing.T) {
	t.Parallel()
	for _, v := range []string{"9007199254740993", "'0.12345678901234567890'"} {
		s := sqliteSource(t, jdbctest.SQLiteFile(t, "CREATE TABLE t (v)", "INSERT INTO t VALUES ("+v+")"), "table_path = t")
		task := plugintest.Task(t, 1)
		sink := mustSink(t, jdbctest.SQLiteFile(t, "CREATE TABLE t (v REAL)"), s.Tables()[0], generated)
		jdbctest.WantError(t, write(t, sink, task, nextBatch(t, s, task, jdbctest.SplitsOf(t, s)[0])), "column v", "rounded")
	}
}
