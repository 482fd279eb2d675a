package source

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestTiesArriveOnce(t *testing.T) {
	t.Parallel()
	for _, columns := range []string{"id INTEGER PRIMARY KEY, v INT", "id INT, v INT"} {
		db := jdbctest.SQLiteFile(t, "CREATE TABLE t ("+columns+")", "INSERT INTO t VALUES (1, 1), (5, 2)")
		job := &earlier{}
		job.expect(t, db, "1 5", "")
		job.expect(t, db, "", "")
		jdbctest.Exec(t, db, "INSERT INTO t VALUES (3, 2)")
		job.expect(t, db, "3", "")
		jdbctest.Exec(t, db, "INSERT INTO t VALUES (4, 2), (6, 3)", "DELETE FROM t WHERE id = 1")
		job.expect(t, db, "4 6", "")
		job.expect(t, db, "", "")
	}
}

func TestOnlyATargetThatUpsertsGetsTiesAgain(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v INT, note TEXT)", "INSERT INTO t VALUES (1, 1, ''), (2, 1, '')")
	keyed, appended := &earlier{overwrites: true}, &earlier{}
	keyed.expect(t, db, "1 2", "")
	appended.expect(t, db, "1 2", "")
	jdbctest.Exec(t, db, "UPDATE t SET note = 'x' WHERE id = 2")
	keyed.expect(t, db, "1 2", "")
	appended.expect(t, db, "", "")
}

func TestRowsThatChangeAfterTheClaimArriveOnce(t *testing.T) {
	t.Parallel()
	for columns, want := range map[string][]string{
		"id INTEGER PRIMARY KEY, v INT, n INT": {"1 2", "3 4", "5"},
		"id INT, v INT, n INT":                 {"1 2 3", "", "4 5"},
	} {
		db := jdbctest.SQLiteFile(t, "CREATE TABLE t ("+columns+")", "INSERT INTO t VALUES (1, 1, 0), (2, 1, 0)")
		job := &earlier{meanwhile: func() { jdbctest.Exec(t, db, "INSERT INTO t VALUES (3, 1, 0)", "UPDATE t SET n = 1 WHERE id = 2") }}
		job.expect(t, db, want[0], "")
		jdbctest.Exec(t, db, "INSERT INTO t VALUES (4, 1, 0)")
		job.meanwhile = func() { jdbctest.Exec(t, db, "INSERT INTO t VALUES (5, 1, 0)", "UPDATE t SET n = 1 WHERE id = 4") }
		job.expect(t, db, want[1], "")
		job.meanwhile = nil
		job.expect(t, db, want[2], "")
		job.expect(t, db, "", "")
	}
}

func TestTimesInATextColumnDoNotPassTheClock(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v TEXT)", "INSERT INTO t VALUES (1, '2020-01-01 10:00:00'), (2, '2999-01-01 00:00:00')")
	job := &earlier{}
	job.expect(t, db, "1 2", "")
	jdbctest.Exec(t, db, "ALTER TABLE t ADD COLUMN note TEXT", "INSERT INTO t VALUES (3, '2020-01-02 10:00:00', NULL)")
	job.expect(t, db, "3", "")
	job.expect(t, db, "", "")
}

func TestALocalTimeThatAnEarlierReleaseHasStoredHidesNoLaterRow(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v TIMESTAMP)", "INSERT INTO t VALUES (1, datetime('now', '+3 hours'))")
	keyed, appended := &earlier{overwrites: true, mixed: true}, &earlier{mixed: true}
	for _, job := range []*earlier{keyed, appended} {
		job.expect(t, db, "1", "")
		job.mixed = false
	}
	appended.expect(t, db, "", "")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (2, datetime('now'))")
	keyed.expect(t, db, "1 2", "")
	appended.expect(t, db, "2", "")
}

func TestTheFirstRunAfterAnUpgradeReadsAllNewRows(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v TIMESTAMP)", "INSERT INTO t VALUES (0, datetime('now', '-1 hour'))")
	job := &earlier{mixed: true}
	job.expect(t, db, "0", "")
	job.mixed = false
	jdbctest.Exec(t, db, jdbctest.Series("later", "id INT", 2*trailingRows, "i")...)
	jdbctest.Exec(t, db, "INSERT INTO t SELECT id, datetime('now', -id || ' seconds') FROM later")
	if got := strings.Fields(job.run(t, db, "table_path = t, incremental_column = v", false)); len(got) != 2*trailingRows {
		t.Errorf("the run reads %d rows", len(got))
	}
	job.finish()
	job.expect(t, db, "", "")
}

func TestASplitResumesAmongIdenticalRows(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v INT)", "INSERT INTO t VALUES (1, 1), (1, 1), (1, 1)")
	job := &earlier{}
	job.expect(t, db, "1 1 1", "")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (1, 1), (1, 1), (2, 1)")
	s, task := mustSource(t, db, "table_path = t, incremental_column = v"), plugintest.Task(t, 1)
	task.History = job
	task.Notes = runNotes{}
	task.BatchRows = 1
	e, err := s.Enumerator(t.Context(), task, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	found, err := e.Discover(t.Context())
	if err != nil || len(found.Splits) != 1 {
		t.Fatalf("%d splits: %v", len(found.Splits), err)
	}
	var rows int
	for split := found.Splits[0]; !split.At.Done; { // each reader reads one batch
		r, err := s.Reader(t.Context(), task)
		if err != nil {
			t.Fatal(err)
		}
		err = r.Add(t.Context(), split)
		var event record.Event
		for err == nil && event.Batch == nil {
			event, err = r.Poll(t.Context())
		}
		if err := errors.Join(err, r.Close()); err != nil {
			t.Fatal(err)
		}
		rows += event.Batch.Rows()
		split.At = event.Batch.To
		event.Batch.Release()
	}
	if rows != 3 {
		t.Errorf("the readers deliver %d of 3 new rows", rows)
	}
}

func TestAChangedRowWithoutAKeyIsNotAppendedAgain(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v INT)", "INSERT INTO t VALUES (1, 1), (2, 1)")
	job := &earlier{}
	job.expect(t, db, "1 2", "")
	jdbctest.Exec(t, db, "UPDATE t SET id = 3 WHERE id = 2")
	job.expect(t, db, "", "were changed or replaced")
	jdbctest.Exec(t, db, "UPDATE t SET id = 4 WHERE id = 3", "INSERT INTO t VALUES (5, 1), (6, 2)")
	job.expect(t, db, "6", "could not be told")
	job.expect(t, db, "", "could not be told")
}

func TestRowsThatReplaceAllDeliveredTiesAreReported(t *testing.T) {
	t.Parallel()
	for source, rows := range map[string]string{
		"table_path = t":                "(3, 1), (4, 1)",
		`query = "SELECT * FROM t"`:     "(3, 1)",
		`query = "SELECT id, v FROM t"`: "(3, 1), (4, 1)",
		`query = "SELECT id, v, random() FROM t WHERE v < unixepoch()"`: "(3, 1), (4, 1)",
	} {
		db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v INT)", "INSERT INTO t VALUES (1, 1), (2, 1)")
		job := &earlier{}
		job.expectWith(t, db, source+", incremental_column = v", "1 2", "")
		jdbctest.Exec(t, db, "DELETE FROM t", "INSERT INTO t VALUES "+rows)
		job.expectWith(t, db, source+", incremental_column = v", "", "were changed or replaced")
	}
}

func TestACursorRecognizesItsRowsInWiderColumns(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v TIMESTAMP, n DECIMAL(6,2))",
		"INSERT INTO t VALUES (1, '2020-01-01 10:00:00', 1.5), (2, '2999-01-01 00:00:00', 2.5)")
	job := &earlier{}
	job.expect(t, db, "1 2", "")
	jdbctest.Exec(t, db, "ALTER TABLE t RENAME TO old", "CREATE TABLE t (id BIGINT, v TIMESTAMP, n DECIMAL(12,2))",
		"INSERT INTO t SELECT * FROM old", "INSERT INTO t VALUES (3, '2020-01-01 10:00:00', 1), (4, '2020-01-02 10:00:00', 1)")
	job.expect(t, db, "3 4", "")
	job.expect(t, db, "", "")
}

func TestAVolatileColumnNeitherRepeatsNorHidesRows(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v INT)", "INSERT INTO t VALUES (1, 1), (2, 2)")
	const options = `query = "SELECT id, v, CASE WHEN id > 1 THEN hex(randomblob(8)) END AS token FROM t", incremental_column = v`
	job := &earlier{}
	job.expectWith(t, db, options, "1 2", "")
	job.expectWith(t, db, options, "", "")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (3, 3), (4, 4)")
	job.expectWith(t, db, options, "3 4", "")
}

func TestTiesPastTheLimitAreReportedIfAnyIsMissed(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, jdbctest.Series("t", "id INTEGER PRIMARY KEY, v INT", maxRemembered+1, "i, 1")...)
	job := &earlier{}
	if got := job.run(t, db, "table_path = t, incremental_column = v", false); len(strings.Fields(got)) != maxRemembered+1 {
		t.Errorf("the first run reads %d rows", len(strings.Fields(got)))
	}
	job.finish()
	job.expect(t, db, "", "")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (-1, 1), (-2, 2)")
	job.expect(t, db, "-2", "could not be told")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (-3, 2)")
	job.expect(t, db, "-3", "could not be told")
}

func TestACursorOfAnEarlierReleaseRepeatsNoTie(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v INT)", "INSERT INTO t VALUES (1, 1), (2, 2)")
	job := &earlier{mixed: true}
	job.expect(t, db, "1 2", "")
	if got := job.known["column|t|v"]; got != `["i","2"]` {
		t.Errorf("release 0.5.0 cannot read the cursor %s", got)
	}
	job.expect(t, db, "", "")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (3, 2)")
	job.mixed = false
	job.expect(t, db, "", "is not unique")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (4, 2)")
	job.expect(t, db, "4", "")
}

func TestStoredFingerprintsStayValid(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v TIMESTAMP, d DATE, n DECIMAL(8,2), f DOUBLE, s TEXT, b BLOB, y BOOLEAN, z TEXT)",
		"INSERT INTO t VALUES (1, '2020-01-02 03:04:05', '2020-01-02', 1.5, 0.1, 'é', x'00ff', 1, NULL)")
	job := &earlier{}
	job.expect(t, db, "1", "")
	rows, err := withNoted(&rowSet{}, job.known["noted|column|t|v"])
	if err != nil {
		t.Fatal(err)
	}
	if got := hex.EncodeToString(rows.Sorted); got != "21fef3682c36fa7884ca9d442c1d2aec" {
		t.Errorf("the fingerprint is %s, so stored cursors no longer recognize their rows", got)
	}
}

func TestANewColumnIsFilledOrReportedUntilItIs(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT, v INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1, 1), (2, 2)")
	keyed, appended := &earlier{overwrites: true}, &earlier{}
	keyed.expect(t, db, "1 2", "")
	appended.expect(t, db, "1 2", "")
	jdbctest.Exec(t, db, "ALTER TABLE t ADD COLUMN note TEXT", "INSERT INTO t VALUES (3, 3, 'only new rows have one')")
	keyed.expect(t, db, "3", "")
	appended.expect(t, db, "3", "")
	jdbctest.Exec(t, db, "ALTER TABLE t ADD COLUMN state TEXT DEFAULT 'open'")
	keyed.expect(t, db, "1 2 3", "")
	keyed.expect(t, db, "", "")
	appended.expect(t, db, "", "column=state")
	appended.expect(t, db, "", "column=state")
}

func TestManyRowsInTheNearFutureHideNoOther(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, jdbctest.Series("t", "id INTEGER PRIMARY KEY, v TIMESTAMP", 3*trailingRows, "i, datetime('now', '+8 hours', i || ' seconds')")...)
	keyed, appended := &earlier{overwrites: true}, &earlier{}
	for _, job := range []*earlier{keyed, appended} {
		job.run(t, db, "table_path = t, incremental_column = v", false)
		job.finish()
	}
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (0, datetime('now'))")
	keyed.expect(t, db, "0 300", "") // the newest row may still change
	appended.expect(t, db, "0", "")
	appended.expect(t, db, "", "")
}

func TestManyRecentRowsLetNoFutureRowHideAnother(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		past, future      int
		appended, warning string
	}{
		{past: maxRecentRows, appended: "0"},
		{past: maxRecentRows, future: 3 * trailingRows, appended: "0"},
		{future: maxRecentRows + trailingRows, warning: "in the future of their zone"},
	} {
		t.Run(fmt.Sprint(c.past, " and ", c.future), func(t *testing.T) {
			t.Parallel()
			values := fmt.Sprintf("i, datetime('now', CASE WHEN i > %d THEN '+5 hours' ELSE '-4 hours' END, i || ' seconds')", c.past)
			db := jdbctest.SQLiteFile(t, jdbctest.Series("t", "id INTEGER PRIMARY KEY, v TIMESTAMP", c.past+c.future+1, values)...)
			const options = "table_path = t, incremental_column = v"
			keyed, appended := &earlier{overwrites: true}, &earlier{}
			for _, job := range []*earlier{keyed, appended} {
				job.run(t, db, options, false)
				job.finish()
			}
			jdbctest.Exec(t, db, "INSERT INTO t VALUES (0, datetime('now'))", "DELETE FROM t WHERE id = 5")
			if got := keyed.run(t, db, options, false); !strings.HasPrefix(got, "0 ") || keyed.log.Len() > 0 {
				t.Errorf("the run upserts %.20q and warns %q", got, keyed.log.String())
			}
			appended.expect(t, db, c.appended, c.warning)
		})
	}
}

func TestALateRowWithinTheOverlapIsNoGap(t *testing.T) {
	t.Parallel()
	const options = "table_path = t, incremental_column = v, incremental_overlap = 60"
	db := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v TIMESTAMP)", "INSERT INTO t VALUES (1, datetime('now', '-1 hour'))")
	job := &earlier{}
	job.expectWith(t, db, options, "1", "")
	jdbctest.Exec(t, db, "INSERT INTO t SELECT 2, datetime(v, '-30 seconds') FROM t WHERE id = 1")
	job.expectWith(t, db, options, "1 2", "")
	jdbctest.Exec(t, db, "INSERT INTO t SELECT 3, datetime(v, '-1 hour') FROM t WHERE id = 1")
	job.expectWith(t, db, options, "1 2", "in the future of their zone")
}

func TestReusedIDsOfSQLiteArriveOrAreReported(t *testing.T) {
	t.Parallel()
	const rows = "INSERT INTO t (n) VALUES (1), (2), (3), (4), (5)"
	const reuse = "DELETE FROM t WHERE v > 3; INSERT INTO t (n) VALUES (6), (7), (8)"
	for _, c := range []struct{ key, change, upserted, appended, warning string }{
		{"", reuse, "3 4 5 6", "6", "has reused their IDs"},
		{"", "UPDATE t SET n = 0 WHERE v < 5", "", "", ""},
		{"", "ALTER TABLE t ADD COLUMN note TEXT; DELETE FROM t WHERE v = 1", "", "", ""},
		{"AUTOINCREMENT", reuse, "6 7 8", "6 7 8", ""},
		{"AUTOINCREMENT", "UPDATE t SET n = 0 WHERE v > 1", "", "", ""},
	} {
		db := jdbctest.SQLiteFile(t, "CREATE TABLE t (v INTEGER PRIMARY KEY "+c.key+", n INT)", rows)
		keyed, appended := &earlier{overwrites: true}, &earlier{}
		keyed.expect(t, db, "1 2 3 4 5", "")
		appended.expect(t, db, "1 2 3 4 5", "")
		jdbctest.Exec(t, db, strings.Split(c.change, ";")...)
		keyed.expect(t, db, c.upserted, "")
		appended.expect(t, db, c.appended, c.warning)
		keyed.expect(t, db, "", "")
		appended.expect(t, db, "", "")
	}
}

func TestARefilledTableOfSQLiteOverwritesNoDeliveredRows(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ rows, delivered, change, upserted, warning string }{
		{"(1), (2), (3)", "1 2 3", "DELETE FROM t; INSERT INTO t (n) VALUES (9)", "", "the values have restarted"},
		{"(1)", "1", "UPDATE t SET n = 9", "1", ""},
	} {
		db := jdbctest.SQLiteFile(t, "CREATE TABLE t (v INTEGER PRIMARY KEY, n INT)", "INSERT INTO t (n) VALUES "+c.rows)
		keyed := &earlier{overwrites: true}
		keyed.expect(t, db, c.delivered, "")
		jdbctest.Exec(t, db, strings.Split(c.change, ";")...)
		keyed.expect(t, db, c.upserted, c.warning)
	}
}

func TestAColumnThatAnEarlierReleaseHasNotFilledIsReported(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ column, warning string }{
		{"note TEXT DEFAULT 'open'", "column=note"},
		{"note TEXT", ""},
	} {
		db := jdbctest.SQLiteFile(t, "CREATE TABLE t (v INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2)")
		keyed, appended := &earlier{overwrites: true, mixed: true}, &earlier{mixed: true}
		for _, job := range []*earlier{keyed, appended} {
			job.expect(t, db, "1 2", "")
			job.mixed = false
			job.empty = []string{"note"}
		}
		jdbctest.Exec(t, db, "ALTER TABLE t ADD COLUMN "+c.column, "INSERT INTO t VALUES (3, 'new')")
		keyed.expect(t, db, "3", c.warning)
		appended.expect(t, db, "3", c.warning)
		keyed.expect(t, db, "", "")
	}
}

func TestAVolatileColumnOfOneViewCountsInOtherTables(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, "CREATE TABLE a (note INT, v INT)", "INSERT INTO a VALUES (2, 1)",
		"CREATE TABLE empty (v INT)", "CREATE VIEW b AS SELECT random() AS note, v FROM empty")
	const options = "table_list = [{ table_path = a, incremental_column = v }, { table_path = b, incremental_column = v }]"
	job := &earlier{}
	job.expectWith(t, db, options, "2", "")
	jdbctest.Exec(t, db, "INSERT INTO a (rowid, note, v) VALUES (0, 1, 1)")
	job.expectWith(t, db, options, "1", "")
}
