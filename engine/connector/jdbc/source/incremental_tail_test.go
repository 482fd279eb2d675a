package source

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

const appeared = "rows have appeared below the cursor"

func TestRowsThatAppearBelowTheCursorStayReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ change, warning string }{
		"other data":       {"UPDATE t SET v = v - 1", appeared},
		"a late row":       {"INSERT INTO t VALUES (0, 1501)", appeared},
		"a late tie":       {"INSERT INTO t VALUES (0, 1500)", appeared},
		"deleted old rows": {"DELETE FROM t WHERE id < 150", ""},
		"deleted new rows": {"DELETE FROM t WHERE id BETWEEN 90 AND 199", ""},
		"updated rows":     {"UPDATE t SET v = 5000 WHERE id BETWEEN 150 AND 160", ""},
		"the same rows":    {"CREATE TABLE old AS SELECT * FROM t; DELETE FROM t; INSERT INTO t SELECT * FROM old", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const options = "table_path = t, incremental_column = v"
			db := jdbctest.SQLiteFile(t, jdbctest.Series("t", "id INTEGER PRIMARY KEY, v INT", 2*trailingRows, "i, i * 10")...)
			jobs := []*earlier{{overwrites: true}, {}}
			for run := range 3 {
				if run == 1 {
					jdbctest.Exec(t, db, strings.Split(c.change, ";")...)
				}
				jdbctest.Exec(t, db, fmt.Sprintf("INSERT INTO t VALUES (%d, %d)", 1000+run, 2001+run*5000))
				for _, job := range jobs {
					job.run(t, db, options, true)
					job.finish()
					log, isExpected := job.log.String(), run > 0 && c.warning != ""
					if (log != "") != isExpected || (isExpected && !strings.Contains(log, c.warning)) {
						t.Errorf("run %d warns %q", run, log)
					}
				}
			}
		})
	}
}

func TestRowsThatReturnBelowTheCursorAreNoGap(t *testing.T) {
	t.Parallel()
	const rows = "INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)"
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v INT)", rows)
	job := &earlier{}
	job.expect(t, db, "1 2 3", "")
	jdbctest.Exec(t, db, "DELETE FROM t WHERE id < 3")
	job.expect(t, db, "", "")
	jdbctest.Exec(t, db, "DELETE FROM t", rows)
	job.expect(t, db, "", "")
}

func TestReplacedRowsWithTheSameIDsAreReportedInEveryRun(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"INTEGER PRIMARY KEY", "INTEGER PRIMARY KEY AUTOINCREMENT", "INT NOT NULL PRIMARY KEY"} {
		db := jdbctest.SQLiteFile(t, "CREATE TABLE t (v "+key+", n INT)", "INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)")
		job := &earlier{}
		job.expect(t, db, "1 2 3", "")
		jdbctest.Exec(t, db, "DELETE FROM t", "INSERT INTO t VALUES (1, 1), (2, 1), (3, 1), (4, 1)")
		for _, rows := range []string{"4", ""} {
			job.expect(t, db, rows, "or the IDs have restarted")
			if found := job.differences.List(); len(found) != 1 || found[0].Treatment().Fails {
				t.Errorf("%s: got %+v", key, found)
			}
		}
	}
}
