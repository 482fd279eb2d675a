//go:build databases

package source

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

func TestEachRunReadsOnlyNewRows(t *testing.T) {
	t.Parallel()
	eachDatabase(t, func(t *testing.T, part string, newDatabase func() string) {
		db, zoned := newDatabase(), "timestamp"
		if part == "postgres" {
			zoned = "timestamptz"
		}
		for name, c := range map[string]struct{ kind, one, two, three, overlap string }{
			"number":  {"bigint", "1", "2", "3", "1"},
			"decimal": {"decimal(10,2)", "1.5", "2.25", "10", "8"},
			"text":    {"varchar(20)", "'a'", "'b'", "'c'", ""},
			"date":    {"date", "'2024-02-28'", "'2024-02-29'", "'2024-03-01'", "86400"},
			"moment":  {zoned, "'2024-02-28 23:59:59'", "'2024-02-29 00:00:01'", "'2024-02-29 00:00:03'", "2"},
		} {
			table := name + "s"
			jdbctest.Exec(t, db, "CREATE TABLE "+table+" (id int PRIMARY KEY, v "+c.kind+" NULL)", "INSERT INTO "+table+" VALUES (1, "+c.one+"), (2, "+c.two+"), (3, NULL)")
			options := "table_path = " + table + "\nincremental_column = v\n"
			job := &earlier{mixed: c.kind != "date" && c.kind != zoned} // the transactions of other tests would hold IDs
			expect := func(more, want string) {
				t.Helper()
				if got := job.run(t, db, options+more, false); got != want {
					t.Errorf("%s: the run reads %q, not %q", name, got, want)
				}
			}
			expect("", "1 2 3")
			expect("", "1 2 3") // the first run has not finished
			job.finish()
			expect("", "")
			jdbctest.Exec(t, db, "INSERT INTO "+table+" VALUES (4, "+c.three+")")
			job.taken = true
			expect("", "")
			job.taken = false
			expect("", "4")
			job.finish()
			if c.overlap == "" {
				continue
			}
			jdbctest.Exec(t, db, "INSERT INTO "+table+" VALUES (5, "+c.two+")") // committed late
			expect("incremental_overlap = "+c.overlap, "2 4 5")
		}
	})
}

func TestOtherDataBelowACursorOfTimesIsReported(t *testing.T) {
	t.Parallel()
	eachDatabase(t, func(t *testing.T, _ string, newDatabase func() string) {
		db := newDatabase()
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, v timestamp NULL)",
			"INSERT INTO t VALUES (1, '2020-01-01 10:00:00'), (2, '2020-01-02 10:00:00'), (3, '2020-01-03 10:00:00')")
		job := &earlier{}
		job.expect(t, db, "1 2 3", "")
		jdbctest.Exec(t, db, "DELETE FROM t WHERE id = 1")
		job.expect(t, db, "", "")
		jdbctest.Exec(t, db, "UPDATE t SET v = '2020-01-02 11:00:00' WHERE id = 2")
		job.expect(t, db, "", appeared)
	})
}
