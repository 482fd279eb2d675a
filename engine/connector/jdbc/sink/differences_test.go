package sink

import (
	"cmp"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// copyDifferences copies the only table of a source as a job without transforms does, and returns the differences of the run.
func copyDifferences(t *testing.T, from, reading, to, writing string) []report.Difference {
	t.Helper()
	return jobDifferences(t, jdbctest.Job(t), from, reading, to, writing)
}

func jobDifferences(t *testing.T, job plugin.Job, from, reading, to, writing string) []report.Difference {
	t.Helper()
	task, rejected := jdbctest.Tolerant(t)
	task.Completes = true
	options := jdbctest.Options(t, Spec(), to, writing)
	job.TargetSystem = System(options)
	in, err := source.New(t.Context(), job, jdbctest.Options(t, source.Spec(), from, reading))
	if err != nil {
		t.Fatal(err)
	}
	job.Source, job.Origin = in, in
	out, err := factory.New(t.Context(), job, in.Tables()[0], options)
	if err != nil {
		t.Fatal(err)
	}
	var batches []*record.Batch
	for _, split := range jdbctest.SplitsOf(t, in) {
		batches = append(batches, nextBatch(t, in, task, split))
	}
	if err := write(t, out, task, batches...); err != nil || len(*rejected) > 0 {
		t.Fatalf("%v, rejected rows %v", err, *rejected)
	}
	if err := out.(*sink).alone().Complete(t.Context(), task); err != nil {
		t.Fatal(err)
	}
	return report.Merge(job.Differences.List(), task.Differences.List())
}

// writeDifferences writes rows with the columns id and v, and returns the differences of the run.
func writeDifferences(t *testing.T, db, typ, writing string, rows ...string) []report.Difference {
	t.Helper()
	in := jdbctest.SchemaOf("id bigint", "v "+typ)
	task, _ := jdbctest.Tolerant(t)
	if err := write(t, mustSink(t, db, in, writing), task, batch(t, in, rows...)); err != nil {
		t.Fatal(err)
	}
	return task.Differences.List()
}

// wantDifference checks the column and the count of a difference, and a part of its cause.
func wantDifference(t *testing.T, d report.Difference, column string, count int64, cause string) {
	t.Helper()
	if d.Column != column || d.Count != count || !strings.Contains(d.Cause, cause) {
		t.Errorf("got %+v, want column %q, count %d and %q", d, column, count, cause)
	}
}

func TestRoundedValuesAreCountedOnceUnlessTheirRowIsRejected(t *testing.T) {
	t.Parallel()
	const long = "123456789012345678.99"
	for _, writing := range []string{generated + "rounding = ALLOW", `query = "insert into t (id, v) values (?, ?)"`} {
		db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER CHECK (id <> 3), v DECIMAL(20,2))")
		run := func() []report.Difference {
			return writeDifferences(t, db, "decimal(20,2)", writing, "+I|1|"+long, "+I|2|1.5", "+I|3|"+long, "+I|4|∅", "+I|5|"+long)
		}
		reporttest.Remedy(t, report.ValuesRounded, run(), func(d report.Difference) []report.Difference {
			wantDifference(t, d, "v", 2, "rounded")
			jdbctest.Exec(t, db, "DROP TABLE t", "CREATE TABLE t (id INTEGER, v TEXT)")
			after := run()
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT v FROM t WHERE id = 1"), long)
			return after
		})
	}
}

func TestChangesWithoutAKeyAreCounted(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t)
	changes := []string{"+I|1|1", "+I|2|1", "-U|1|1", "+U|1|2", "-D|2|1"}
	before := writeDifferences(t, db, "int", generated, changes...)
	reporttest.Remedy(t, report.ChangesAppended, before, func(d report.Difference) []report.Difference {
		wantDifference(t, d, "", 2, "no key")
		jdbctest.Exec(t, db, "DROP TABLE t")
		after := writeDifferences(t, db, "int", generated+"primary_keys = [id]", changes...)
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT * FROM t"), "1|2")
		return after
	})
}

func TestAFoldedDeleteThatWouldCascadeIsADifference(t *testing.T) {
	t.Parallel()
	db := "jdbc:sqlite:" + t.TempDir() + "/a.db?foreign_keys=on"
	jdbctest.Exec(t, db, "CREATE TABLE t (id INTEGER PRIMARY KEY, v INT)", "INSERT INTO t VALUES (1, 0), (2, 0)",
		"CREATE TABLE child (id INTEGER PRIMARY KEY, v INT REFERENCES t ON DELETE CASCADE)", "INSERT INTO child VALUES (7, 1)")
	changes := []string{"-D|1|0", "+I|1|1", "-U|2|0", "+U|2|1"}
	before := writeDifferences(t, db, "int", generated+"primary_keys = [id]", changes...)
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM child"), "7")
	reporttest.Remedy(t, report.ChangesMissed, before, func(d report.Difference) []report.Difference {
		wantDifference(t, d, "", 1, "ON DELETE action of table child")
		in := jdbctest.SchemaOf("id bigint", "v int")
		parent := mustSink(t, db, in, generated+"primary_keys = [id]")
		child := mustSink(t, db, in, "generate_sink_sql = true, table = child, primary_keys = [id]")
		task, _ := jdbctest.Tolerant(t)
		w, err := parent.Join([]plugin.Sink{parent, child}).Writer(t.Context(), task, make([][]plugin.State, 2))
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		if err := w.Write(t.Context(), 0, batch(t, in, changes...)); err != nil {
			t.Fatal(err)
		}
		if err := w.(*writer).flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM child"))
		return task.Differences.List()
	})
}

func TestDifferencesOfACopyHaveRemedies(t *testing.T) {
	t.Parallel()
	const (
		table       = "table_path = t"
		constraints = generated + "create_constraints = true"
		recreated   = generated + "schema_save_mode = RECREATE_SCHEMA"
		computed    = `query = "select * from t"`
	)
	for name, c := range map[string]struct {
		source, target   string // statements
		reading, writing string
		code             report.Code
		column           string
		count            int64
		cause            string
		// The remedy. Empty options stay as they were.
		repair, thenReading, thenWriting string
		check, want                      string
	}{
		"defaults": {
			source:  "CREATE TABLE t (v INT DEFAULT 7); INSERT INTO t VALUES (1)",
			reading: table, writing: recreated,
			code: report.ObjectOmitted, cause: "without the defaults",
			repair: "DROP TABLE t", thenWriting: constraints,
			check: "SELECT dflt_value FROM pragma_table_info('t')", want: "7",
		},
		"user_version": {
			source:  "PRAGMA user_version = 42; CREATE TABLE t (v INT PRIMARY KEY); INSERT INTO t VALUES (1)",
			reading: `table_path = ".*", use_regex = true`, writing: constraints,
			code: report.ObjectOmitted, cause: "lacks PRAGMA user_version = 42",
			repair: "PRAGMA user_version = 42",
			check:  "PRAGMA user_version", want: "42",
		},
		"triggers of the target": {
			source:  "CREATE TABLE t (v INT PRIMARY KEY); INSERT INTO t VALUES (1)",
			target:  "CREATE TABLE t (v INT PRIMARY KEY); CREATE TRIGGER undo AFTER INSERT ON t BEGIN DELETE FROM t; END",
			reading: table, writing: constraints,
			code: report.ValuesChanged, cause: "trigger undo",
			repair: "DROP TRIGGER undo",
			check:  "SELECT v FROM t", want: "1",
		},
		"changed form": {
			source:  "CREATE TABLE t (v DATETIME); INSERT INTO t VALUES ('2020-01-01T10:00'), ('2020-01-02 10:00:00')",
			target:  "CREATE TABLE t (v TIMESTAMP)",
			reading: table, writing: generated,
			code: report.ValuesChanged, column: "v", count: 1, cause: "change their form",
			repair: "DROP TABLE t",
			check:  "SELECT quote(min(v)) FROM t", want: "'2020-01-01T10:00'",
		},
		"keys in several forms": {
			source:  "CREATE TABLE t (v PRIMARY KEY); INSERT INTO t VALUES (1), ('1')",
			target:  "CREATE TABLE t (v TEXT PRIMARY KEY)",
			reading: table, writing: `query = "insert or replace into t (v) values (?)"`,
			code: report.KeysMayMerge, column: "v", cause: "several forms",
			repair: "DELETE FROM t", thenReading: `query = "select quote(v) v from t"`,
			check: "SELECT count(*) FROM t", want: "2",
		},
		"time of day in a date column": {
			source:  "CREATE TABLE t (v DATE); INSERT INTO t VALUES (1717200000), (1717203600)",
			target:  "CREATE TABLE t (v TEXT)",
			reading: table, writing: `query = "insert into t (v) values (?)"`,
			code: report.ValuesChanged, column: "v", count: 1, cause: "time of day",
			repair: "DELETE FROM t", thenReading: `query = "select datetime(v, 'unixepoch') v from t"`,
			check: "SELECT max(v) FROM t", want: "2024-06-01 01:00:00",
		},
		"integers in several units": {
			source:  "CREATE TABLE t (v DATE); INSERT INTO t VALUES (86400000), (1717200000000), (-31536000000)",
			target:  "CREATE TABLE t (v TEXT)",
			reading: computed, writing: `query = "insert into t (v) values (?)"`,
			code: report.TimesShifted, column: "v", count: 1, cause: "look like SECONDS",
			repair: "DELETE FROM t", thenReading: computed + ", integer_time_unit = MILLISECONDS",
			check: "SELECT count(*) FROM t WHERE v = '1970-01-02'", want: "1",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			from, to := jdbctest.SQLiteFile(t, c.source), jdbctest.SQLiteFile(t, cmp.Or(c.target, "SELECT 1"))
			before := copyDifferences(t, from, c.reading, to, c.writing)
			reporttest.Remedy(t, c.code, before, func(d report.Difference) []report.Difference {
				wantDifference(t, d, c.column, c.count, c.cause)
				jdbctest.Exec(t, to, c.repair)
				after := copyDifferences(t, from, cmp.Or(c.thenReading, c.reading), to, cmp.Or(c.thenWriting, c.writing))
				jdbctest.WantRows(t, jdbctest.Rows(t, to, c.check), c.want)
				return after
			})
		})
	}
}

func TestATableThatDropsRowsIsReportedUnlessItIsCounted(t *testing.T) {
	t.Parallel()
	const oldRow = "; INSERT INTO t VALUES (0, 'z')"
	from := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT PRIMARY KEY, v TEXT); INSERT INTO t VALUES (1, 'a'), (2, 'a')")
	for definition, want := range map[string]bool{
		"(id INT PRIMARY KEY, v TEXT UNIQUE ON CONFLICT REPLACE)" + oldRow:                                                   true,
		"(id INT PRIMARY KEY, v TEXT, UNIQUE (v) ON CONFLICT IGNORE)" + oldRow:                                               true,
		"(id INT PRIMARY KEY, v TEXT UNIQUE ON CONFLICT REPLACE)":                                                            false,
		"(id INT PRIMARY KEY ON CONFLICT REPLACE, v TEXT)" + oldRow:                                                          false,
		"(id INT, v TEXT, PRIMARY KEY (id) ON CONFLICT REPLACE)" + oldRow:                                                    false,
		"(id INT PRIMARY KEY, v TEXT NOT NULL ON CONFLICT REPLACE)" + oldRow:                                                 false,
		"(id INT PRIMARY KEY, v TEXT)" + oldRow + "; CREATE TRIGGER skip BEFORE INSERT ON t BEGIN SELECT RAISE(IGNORE); END": true,
	} {
		found := copyDifferences(t, from, "table_path = t", jdbctest.SQLiteFile(t, "CREATE TABLE t "+definition), generated)
		if reported := len(found) == 1 && found[0].Code == report.TargetDiscards; reported != want || (!want && len(found) > 0) {
			t.Errorf("%s: the differences are %+v", definition, found)
		}
	}
}

func TestObjectsThatThePatternsLeaveOutAreNoDifferences(t *testing.T) {
	t.Parallel()
	from := jdbctest.SQLiteFile(t, "CREATE TABLE t (v INT PRIMARY KEY); INSERT INTO t VALUES (1); CREATE VIEW tv AS SELECT * FROM t")
	for reading, want := range map[string]int{
		`table_path = ".*"`:                        1,
		`table_path = "t.*"`:                       1,
		`table_path = "t"`:                         0,
		`table_path = ".*", exclude_tables = [tv]`: 0,
	} {
		to := jdbctest.SQLiteFile(t, "SELECT 1")
		found := copyDifferences(t, from, reading+", use_regex = true", to, generated+"create_constraints = true")
		if len(found) != want {
			t.Errorf("%s: the differences are %+v, want %d", reading, found, want)
		}
	}
}
