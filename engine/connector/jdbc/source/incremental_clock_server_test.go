//go:build databases

package source

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
)

func eachDatabase(t *testing.T, test func(t *testing.T, part string, newDatabase func() string)) {
	for _, part := range seeds.Plus([]string{"postgres", "mysql"}, "mariadb", "sqlite") {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			test(t, part, func() string {
				switch part {
				case "sqlite":
					return jdbctest.SQLiteFile(t)
				case "postgres":
					return jdbctest.PostgresDB(t)
				}
				return jdbctest.MySQLDB(t, part)
			})
		})
	}
}

func TestAFutureRowArrivesOnceAndHidesNoOther(t *testing.T) {
	t.Parallel()
	eachDatabase(t, func(t *testing.T, part string, newDatabase func() string) {
		local, instant := "datetime(6)", "timestamp(6) NULL"
		if part == "postgres" {
			local, instant = "timestamp", "timestamptz"
		}
		for _, c := range []struct {
			kind        string
			zone, ahead time.Duration
		}{
			{instant, 0, 30 * 24 * time.Hour},
			{instant, 0, time.Hour},
			{local, 9 * time.Hour, 30 * 24 * time.Hour},
			{local, -8 * time.Hour, 5 * time.Hour}, // could be the present in another zone
			{"date", 0, 30 * 24 * time.Hour},
		} {
			db := newDatabase()
			// The rows are older than the transactions of other tests, which would only make this one wait.
			insert := func(id int, after time.Duration) {
				text := time.Now().UTC().Add(c.zone + after - time.Hour/4).Format(time.DateTime)
				if c.kind == "date" {
					text = text[:len(time.DateOnly)]
				}
				jdbctest.Exec(t, db, fmt.Sprintf("INSERT INTO t VALUES (%d, '%s')", id, text))
			}
			jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, v "+c.kind+")")
			insert(1, 0)
			insert(2, c.ahead)
			const options = "table_path = t, incremental_column = v"
			keyed, appended := &earlier{overwrites: true}, &earlier{}
			for i, want := range []string{"1 2", "", "3", "4", ""} {
				if len(want) == 1 {
					insert(i+1, time.Duration(i)*time.Minute)
				}
				if got := appended.run(t, db, options, false); got != want {
					t.Errorf("%+v: run %d appends %q, want %q", c, i+1, got, want)
				}
				got := keyed.run(t, db, options, false) // with the newest rows that are not known to be in the future
				if repeatsFuture := i > 0 && c.zone >= 0 && strings.Contains(got, "2"); !strings.Contains(got, want) || (repeatsFuture && c.ahead > time.Hour) {
					t.Errorf("%+v: run %d upserts %q, want %q", c, i+1, got, want)
				}
				appended.finish()
				keyed.finish()
			}
		}
	})
}

func TestAStoredCursorInTheFutureIsLowered(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t)
	jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, v timestamptz)", "INSERT INTO t VALUES (1, '2020-01-01'), (2, '2999-01-01')")
	keyed, appended := &earlier{overwrites: true, mixed: true}, &earlier{mixed: true}
	keyed.expect(t, db, "1 2", "")
	appended.expect(t, db, "1", "held back until that time")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (3, '2020-01-03')")
	for _, job := range []*earlier{keyed, appended} {
		for key := range job.known {
			if strings.HasPrefix(key, "column|") {
				job.known[key] = `["s","Mjk5OS0wMS0wMSAwMDowMDowMCswMA=="]` // 2999-01-01 00:00:00+00, as 0.5.0 has stored it
			}
		}
		job.mixed = false
	}
	keyed.expect(t, db, "1 2 3", "")
	appended.expect(t, db, "", "a time in the future")
	jdbctest.Exec(t, db, "INSERT INTO t VALUES (4, '2020-01-04')")
	keyed.expect(t, db, "3 4", "")
	appended.expect(t, db, "4", "a time in the future")
}

func TestRestartedIDsAreReportedAndDeletedOnesAreNot(t *testing.T) {
	t.Parallel()
	eachDatabase(t, func(t *testing.T, part string, newDatabase func() string) {
		serial, restart := "int AUTO_INCREMENT PRIMARY KEY", []string{"TRUNCATE t"}
		switch part {
		case "sqlite":
			serial, restart = "INTEGER PRIMARY KEY AUTOINCREMENT", []string{"DELETE FROM t", "DELETE FROM sqlite_sequence"}
		case "postgres":
			serial, restart = "serial PRIMARY KEY", []string{"TRUNCATE t RESTART IDENTITY"}
		}
		db := newDatabase()
		jdbctest.Exec(t, db, "CREATE TABLE t (v "+serial+", n int)", "INSERT INTO t (n) VALUES (0), (0), (0)")
		job := &earlier{mixed: true} // whose cursor no transaction of another test holds
		job.expect(t, db, "1 2 3", "")
		job.mixed = false
		jdbctest.Exec(t, db, "DELETE FROM t WHERE v = 3")
		job.expect(t, db, "", "")
		jdbctest.Exec(t, db, restart...)
		job.expect(t, db, "", "")
		jdbctest.Exec(t, db, "INSERT INTO t (n) VALUES (1)")
		job.expect(t, db, "", "have restarted below the cursor")
		jdbctest.Exec(t, db, "INSERT INTO t (n) VALUES (1), (1), (1)")
		job.expect(t, db, "4", "have restarted below the cursor")
	})
}

func TestIDsThatRestartAndPassTheCursorAreReported(t *testing.T) {
	t.Parallel()
	eachDatabase(t, func(t *testing.T, part string, newDatabase func() string) {
		serial, restart := "int AUTO_INCREMENT PRIMARY KEY", "TRUNCATE t"
		switch part {
		case "sqlite":
			serial, restart = "INTEGER PRIMARY KEY", "DELETE FROM t"
		case "postgres":
			serial, restart = "serial PRIMARY KEY", "TRUNCATE t RESTART IDENTITY"
		}
		db := newDatabase()
		jdbctest.Exec(t, db, "CREATE TABLE t (v "+serial+", n int)", "INSERT INTO t (n) VALUES (0), (0), (0)")
		job := &earlier{}
		job.expect(t, db, "1 2 3", "")
		jdbctest.Exec(t, db, "UPDATE t SET n = 1 WHERE v < 3")
		job.expect(t, db, "", "")
		jdbctest.Exec(t, db, restart, "INSERT INTO t (n) VALUES (2), (2), (2), (2)")
		job.expect(t, db, "4", "or the IDs have restarted")
	})
}

func TestRowsBelowACursorOfLocalTimesAreFound(t *testing.T) {
	t.Parallel()
	eachDatabase(t, func(t *testing.T, part string, newDatabase func() string) {
		db, local := newDatabase(), "datetime(6)"
		if part == "postgres" {
			local = "timestamp"
		}
		row := func(id int, after time.Duration) string {
			return fmt.Sprintf("(%d, '%s')", id, time.Now().UTC().Add(after).Format(time.DateTime))
		}
		rows := []string{row(1, -5*time.Hour)}
		for i := range 2 * trailingRows {
			rows = append(rows, row(1000+i, 8*time.Hour+time.Duration(i)*time.Minute))
		}
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, v "+local+")", "INSERT INTO t VALUES "+strings.Join(rows, ", "))
		const options = "table_path = t, incremental_column = v, incremental_overlap = 60"
		job := &earlier{overwrites: true}
		job.run(t, db, options, false)
		job.finish()
		if got := job.run(t, db, options, false); strings.Contains(got, "1000") {
			t.Errorf("an idle run reads %s", got)
		}
		job.finish()
		jdbctest.Exec(t, db, "INSERT INTO t VALUES "+row(0, 0))
		if got := job.run(t, db, options, false); !strings.HasPrefix(got, "0 1000 ") {
			t.Errorf("the run reads %.20s", got)
		}
	})
}

func TestARecentCursorOfAnEarlierReleaseContinues(t *testing.T) {
	t.Parallel()
	eachDatabase(t, func(t *testing.T, part string, newDatabase func() string) {
		db, local := newDatabase(), "datetime(6)"
		if part == "postgres" {
			local = "timestamp"
		}
		recent := time.Now().UTC().Add(-time.Hour).Format(time.DateTime)
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, v "+local+")", "INSERT INTO t VALUES (1, '"+recent+"')")
		job := &earlier{overwrites: true, mixed: true}
		job.expect(t, db, "1", "")
		job.mixed = false
		job.expect(t, db, "1", "")
		job.expect(t, db, "1", "")
	})
}

func TestAViewWithAClockGetsItsTiesAndReportsReplacedOnes(t *testing.T) {
	t.Parallel()
	eachDatabase(t, func(t *testing.T, part string, newDatabase func() string) {
		db, clock := newDatabase(), "CURRENT_TIMESTAMP(6)"
		if part == "sqlite" {
			clock = "julianday('now')"
		}
		jdbctest.Exec(t, db, "CREATE TABLE stored_rows (id int, v int)", "INSERT INTO stored_rows VALUES (1, 1), (2, 1)",
			"CREATE VIEW timed AS SELECT id, v, "+clock+" AS seen FROM stored_rows", "CREATE VIEW t AS SELECT id, v, seen AS loaded FROM timed")
		job := &earlier{}
		job.expect(t, db, "1 2", "")
		job.expect(t, db, "", "")
		jdbctest.Exec(t, db, "INSERT INTO stored_rows VALUES (3, 1)")
		job.expect(t, db, "3", "")
		jdbctest.Exec(t, db, "DELETE FROM stored_rows", "INSERT INTO stored_rows VALUES (4, 1), (5, 1), (6, 1)")
		job.expect(t, db, "", "were changed or replaced")
	})
}
