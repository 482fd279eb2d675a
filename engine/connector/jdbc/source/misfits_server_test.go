//go:build databases

package source

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

// The invalid dates are at both ends of the table and at the bounds of its ranges. That of e is only in the last range, and its default.
func TestInvalidDatesAreFoundInEveryRangeOfALargeTable(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		const valid = " date NOT NULL DEFAULT '2000-01-01', "
		jdbctest.Exec(t, db, "SET sql_mode = ''", "CREATE TABLE digits (n int)", "INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5)",
			"CREATE TABLE t (id int PRIMARY KEY, a"+valid+"b"+valid+"c"+valid+"d"+valid+"e date NOT NULL DEFAULT '0000-00-00')",
			"INSERT INTO t (id, e) SELECT ROW_NUMBER() OVER () - 1, '2000-01-01' "+
				"FROM digits a, digits b, digits c, digits d, digits e, digits f, digits g LIMIT 120001",
			"UPDATE t SET a = 0 WHERE id = 90000", "UPDATE t SET b = 0 WHERE id IN (59999, 70000)", "UPDATE t SET c = 0 WHERE id = 30000",
			"UPDATE t SET d = 0 WHERE id = 0", "UPDATE t SET e = 0 WHERE id = 120000", "ANALYZE TABLE t")
		job := jdbctest.Job(t)
		job.Surveys, job.NativeTypes = true, true
		job.TargetSystem = "PostgreSQL"
		_, err := New(t.Context(), job, jdbctest.Options(t, Spec(), db, "table_path = t"))
		jdbctest.WantError(t, err, "t.a, ", "t.b, ", "t.c, ", "t.d, ", "t.e; ")
	})
}

// Each invalid date is the only suspect value of its row, so no other one leads the scan to it.
func TestEveryInvalidDateIsFound(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		const valid = " NOT NULL DEFAULT '2000-01-01'"
		jdbctest.Exec(t, db, "SET sql_mode = ''",
			"CREATE TABLE t (a date"+valid+", b date"+valid+", c datetime(3)"+valid+", d timestamp"+valid+", e date"+valid+")",
			"INSERT INTO t (a) VALUES ('0000-00-00')", "INSERT INTO t (b) VALUES ('1985-06-00')",
			"INSERT INTO t (c) VALUES ('1985-00-10 10:00:00.5')", "INSERT INTO t (d) VALUES (0)", "INSERT INTO t (e) VALUES ('0000-01-01')")
		for _, mode := range []string{"ANSI_QUOTES", "TRADITIONAL", "ALLOW_INVALID_DATES"} {
			job := jdbctest.Job(t)
			job.Surveys, job.NativeTypes = true, true
			job.TargetSystem = "PostgreSQL"
			_, err := New(t.Context(), job, jdbctest.Options(t, Spec(), db+"&sessionVariables=sql_mode="+mode, "table_path = t"))
			jdbctest.WantError(t, err, "t.a, ", "t.b, ", "t.c, ", "t.d; ")
		}
	})
}
