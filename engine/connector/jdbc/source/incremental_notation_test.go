package source

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

func TestLaterTimesThatSQLiteSortsBelowTheCursorAreReadOrReported(t *testing.T) {
	t.Parallel()
	for later, again := range map[string]string{
		"'2020-01-10 11:00:00'":       "2 3",
		"'2020-01-09T23:30:00-11:00'": "2 3",
		"1578654000":                  "1 2 3",
	} {
		db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v TIMESTAMP)",
			"INSERT INTO t VALUES (1, '2020-01-01T10:00:00'), (2, '2020-01-10T10:00:00')")
		keyed, appended := &earlier{overwrites: true}, &earlier{}
		keyed.expect(t, db, "1 2", "")
		appended.expect(t, db, "1 2", "")
		jdbctest.Exec(t, db, "INSERT INTO t VALUES (3, "+later+")")
		for _, want := range []string{again, "2"} {
			if got := keyed.run(t, db, "table_path = t, incremental_column = v", true); got != want || len(keyed.differences.List()) > 0 {
				t.Errorf("%s: the run upserts %q and reports %v, want %q", later, got, keyed.differences.List(), want)
			}
			keyed.finish()
			appended.expect(t, db, "", "in another notation")
		}
	}
}

func TestDeliveredTimesInAnotherNotationAreNoGap(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v TIMESTAMP)",
		"INSERT INTO t VALUES (1, '2020-01-10T10:00:00'), (2, '2020-01-10 11:00:00')")
	for _, isUpgraded := range []bool{false, true} {
		job := &earlier{mixed: isUpgraded}
		job.expect(t, db, "1 2", "")
		job.mixed = false
		job.expect(t, db, "", "")
		job.expect(t, db, "", "")
	}
}
