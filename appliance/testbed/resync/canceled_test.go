//go:build cdc

package resync

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/db/state"
	"seikan/db/state/statetest"
)

// cancelAndRestore cancels the job, changes the source, and restores the job, which then has no checkpoint.
func (j *job) cancelAndRestore(changes string) {
	j.t.Helper()
	id := j.stop()
	j.source.run(changes)
	j.start("--restore", id)
}

// reportsGap waits until the report of the job has input_skipped, or until it does not.
func (j *job) reportsGap(want bool) {
	j.t.Helper()
	j.await("the report", func() string {
		out, err := testbed.Command(j.t, j.dir, "jobs", "report", "resync").CombinedOutput()
		if err != nil || strings.Contains(string(out), "input_skipped") != want {
			return fmt.Sprintf("want a gap: %v, got %v\n%s", want, err, out)
		}
		return ""
	})
}

// awaitIdleSlot waits until the slot has passed the ledgers, which only changes of the job's tables advance.
func (j *job) awaitIdleSlot() {
	j.t.Helper()
	idle := j.source.run("CREATE TABLE unfollowed (n int); SELECT pg_current_wal_lsn()")
	j.await("the slot has passed the ledgers", func() string {
		return j.source.run("SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE database = current_database() AND confirmed_flush_lsn < '" + idle + "'")
	})
}

const missedChanges = "UPDATE users SET mail = 'new' WHERE id = 1; DELETE FROM users WHERE id = 2"

func TestARestoreAfterACancelCopiesAgainAndReportsMissedDeletes(t *testing.T) {
	eachWay(t, "postgres", func(j *job) {
		j.source.run(users + "INSERT INTO users VALUES (1, 'a'), (2, 'b'), (3, 'c')")
		j.tables = "users"
		j.start()
		j.state("users", "following")

		j.cancelAndRestore(missedChanges)
		if line := j.state("users", "out of sync"); !strings.Contains(line, "canceled") {
			j.t.Errorf("the state does not name the cause: %s", line)
		}
		j.has("SELECT * FROM users ORDER BY id", "1 new, 2 b, 3 c")

		j.seikan("jobs", "resync", "resync", "users", "--yes")
		j.equal("SELECT * FROM users ORDER BY id")
		j.state("users", "following")
	})
}

func TestAMirrorEqualsItsSourceAfterEachCancel(t *testing.T) {
	eachWay(t, "mysql", func(j *job) {
		const all = "SELECT * FROM users ORDER BY id; SELECT * FROM visits ORDER BY n"
		j.source.run(users + "INSERT INTO users VALUES (1, 'a'), (2, 'b'); CREATE TABLE visits (n int); INSERT INTO visits VALUES (1)")
		j.source.run(j.source.either("ALTER TABLE visits REPLICA IDENTITY FULL", ""))
		j.tables = "users visits"
		j.env = "mirror = true"
		j.start()
		j.state("users", "following")
		j.source.run("INSERT INTO users VALUES (3, 'c')") // gives the ledger a position in the log
		j.equal(all)

		for _, changes := range []string{missedChanges, "DELETE FROM users WHERE id = 3"} {
			j.cancelAndRestore(changes)
			j.equal(all)
			j.state("users", "following")
			j.state("visits", "out of sync") // it has no key, so it is not copied again
			j.source.run("INSERT INTO visits VALUES (2)")
			j.equal(all)
		}
	})
}

func TestARestoreAfterACancelRepeatsNoRowsThatItsLedgerKnows(t *testing.T) {
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run("CREATE TABLE visits (id int PRIMARY KEY); INSERT INTO visits VALUES (1)")
	j.target.run("CREATE TABLE visits (id int)")
	j.tables = "visits"
	j.sink = "primary_keys = [], enable_upsert = false"
	j.start()
	j.state("visits", "following")
	j.source.run("INSERT INTO visits VALUES (2)")
	j.equal("SELECT * FROM visits ORDER BY id")

	j.cancelAndRestore("INSERT INTO visits VALUES (3)")
	j.state("visits", "out of sync")
	j.equal("SELECT * FROM visits ORDER BY id")
}

func TestAJobThatStartsAtTheEndOfTheLogReportsTheGapAfterACancel(t *testing.T) {
	seeds.Variation(t)
	eachWay(t, "mysql", func(j *job) {
		j.source.run(users)
		j.tables = "users"
		j.options = "startup.mode = latest"
		j.start()
		j.state("users", "following")
		j.source.run("INSERT INTO users VALUES (1, 'a')")
		j.equal("SELECT * FROM users")

		j.cancelAndRestore("INSERT INTO users VALUES (2, 'b')")
		j.state("users", "out of sync")
		j.source.run("INSERT INTO users VALUES (3, 'c')")
		j.has("SELECT * FROM users WHERE id = 3", "3 c")

		j.seikan("jobs", "resync", "resync", "users", "--yes")
		j.equal("SELECT * FROM users ORDER BY id")
		j.state("users", "following")
	})
}

func TestANewRunThatStartsAtTheEndOfTheLogReportsTheGap(t *testing.T) {
	eachWay(t, "mysql", func(j *job) {
		j.source.run(users)
		j.target.run(users) // a created table would have another difference
		j.tables = "users"
		j.env = "strict = true"
		j.options = "startup.mode = latest"
		j.start("--restore", "last")
		j.state("users", "following")
		j.source.run("INSERT INTO users VALUES (1, 'a')")
		j.equal("SELECT * FROM users")
		j.stop()
		if strings.Contains(j.log(), "input_skipped") {
			j.t.Errorf("the first run reports a gap:\n%s", j.log())
		}

		j.source.run("INSERT INTO users VALUES (2, 'b')")
		j.start("--restore", "last")
		j.logs("input_skipped", "starts at the end")
		j.state("users", "following")

		j.restart()
		j.source.run("INSERT INTO users VALUES (3, 'c')")
		j.has("SELECT id FROM users ORDER BY id", "1, 3")
		j.reportsGap(true)

		j.seikan("jobs", "resync", "resync", "users", "--yes")
		j.equal("SELECT * FROM users ORDER BY id")
		j.reportsGap(false)
	})
}

func TestFailedStartsDoNotHideAGap(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run(users)
	j.tables = "users"
	j.options = "startup.mode = latest"
	j.start()
	j.state("users", "following")
	j.source.run("INSERT INTO users VALUES (1, 'a')")
	j.equal("SELECT * FROM users")
	j.stop()

	j.source.run("INSERT INTO users VALUES (2, 'b')")
	statetest.FailStarts(t, statetest.Open(t, filepath.Join(j.dir, "local.db")), state.Submit{Name: "resync", Mode: "STREAMING"})
	j.start()
	j.logs("input_skipped", "starts at the end")
	j.reportsGap(true)
}

func TestAJobThatStartsAtItsSlotMissesNothingAfterACancel(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "postgres", "mysql")
	j.source.run(users)
	j.tables = "users"
	j.options = "startup.mode = earliest"
	j.start()
	j.state("users", "following")
	j.source.run("INSERT INTO users VALUES (1, 'a')")
	j.equal("SELECT * FROM users")
	j.awaitIdleSlot()

	j.cancelAndRestore("INSERT INTO users VALUES (2, 'b')")
	j.source.run("INSERT INTO users VALUES (3, 'c')")
	j.equal("SELECT * FROM users ORDER BY id")
	j.state("users", "following")
}

func TestAnAppendOnlyTableFollowsTheNewSlotAfterACancel(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "mysql")
	j.source.run("CREATE TABLE visits (n int); ALTER TABLE visits REPLICA IDENTITY FULL; INSERT INTO visits VALUES (1)")
	j.tables = "visits"
	j.start()
	j.state("visits", "following")
	j.source.run("INSERT INTO visits VALUES (2)")
	j.equal("SELECT * FROM visits ORDER BY n")

	j.cancelAndRestore("INSERT INTO visits VALUES (3)")
	j.state("visits", "out of sync")
	j.source.run("INSERT INTO visits VALUES (4)")
	j.has("SELECT * FROM visits ORDER BY n", "1, 2, 4")
}

func TestAnIdleJobWithAKeylessTableContinuesAtItsSlotAfterACancel(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "postgres", "mysql")
	j.source.run("CREATE TABLE visits (n int); ALTER TABLE visits REPLICA IDENTITY FULL")
	j.tables = "visits"
	j.options = "startup.mode = earliest, schema-changes.enabled = true"
	j.start()
	j.state("visits", "following")
	j.source.run("INSERT INTO visits VALUES (1); ALTER TABLE visits ADD m int; INSERT INTO visits VALUES (2)")
	j.equal("SELECT * FROM visits ORDER BY n")
	j.awaitIdleSlot()

	j.env = "checkpoint.interval = 600000" // the ledger is ahead of the slot at the next cancel
	j.cancelAndRestore("INSERT INTO visits VALUES (3)")
	j.equal("SELECT * FROM visits ORDER BY n")

	j.cancelAndRestore("INSERT INTO visits VALUES (4)")
	j.equal("SELECT * FROM visits ORDER BY n")
}

// A job has several ledgers only if its one sink writes to several databases.
func TestLedgersOnBothSidesOfTheSlotGetEachRowOnceAfterACancel(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "mysql")
	quiet := newDatabase(t, "mysql", "")
	busyTable, quietTable := j.target.name, quiet.name
	for _, table := range []string{busyTable, quietTable} {
		j.source.run(fmt.Sprintf("CREATE TABLE %[1]s (n int); ALTER TABLE %[1]s REPLICA IDENTITY FULL", table))
	}
	insert := func(table string, n int) string { return fmt.Sprintf("INSERT INTO %s VALUES (%d);", table, n) }
	rows := func(table string) string { return "SELECT * FROM " + table + " ORDER BY n" }
	j.tables = busyTable + " " + quietTable
	j.options = "startup.mode = earliest"
	j.sinks = "Jdbc { " + strings.Replace(j.target.login, busyTable, "${table_name}", 1) + ", generate_sink_sql = true, is_exactly_once = true }"
	j.start()
	j.state(busyTable, "following")
	j.source.run(insert(quietTable, 1) + insert(busyTable, 2))
	j.equal(rows(busyTable))
	j.awaitIdleSlot()

	j.env = "checkpoint.interval = 600000" // only the busy ledger passes the slot
	j.restart()
	j.source.run(insert(busyTable, 3))
	j.equal(rows(busyTable))

	j.cancelAndRestore(insert(busyTable, 4) + insert(quietTable, 5) + insert(busyTable, 6))
	j.equal(rows(busyTable))
	j.has("SELECT * FROM "+quiet.name+"."+quietTable+" ORDER BY n", "1, 5")
}
