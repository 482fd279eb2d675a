//go:build cdc

package resync

import (
	"path/filepath"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/db/state/statetest"
	"seikan/engine/foundation/notekey"
)

const (
	accounts         = "CREATE TABLE accounts (id int PRIMARY KEY, pin int, age int); INSERT INTO accounts VALUES (1, 1234, 30)"
	excludePin       = `debezium { column.exclude.list = ".*[.]pin" }`
	accountsInTarget = "SELECT * FROM accounts ORDER BY id"
)

func TestANewRunExcludesARenamedColumn(t *testing.T) {
	seeds.Variation(t)
	eachWay(t, "mysql", func(j *job) {
		resubmit := func(changes string) {
			j.stop()
			j.source.run(changes)
			j.target.run("DROP TABLE accounts")
			j.start()
		}
		j.source.run(accounts)
		j.tables = "accounts"
		j.options = "schema-changes.enabled = true, " + excludePin
		j.start()
		j.has(accountsInTarget, "1 30")

		resubmit("ALTER TABLE accounts RENAME COLUMN pin TO code; ALTER TABLE accounts ADD level int DEFAULT 7")
		j.has(accountsInTarget, "1 30 7")
		j.logs("taken the place of an excluded one")
		j.state("accounts", "following")
		j.restart()
		// Only the log shows that this is the same column.
		j.source.run("ALTER TABLE accounts RENAME COLUMN code TO word; INSERT INTO accounts VALUES (2, 1234, 40, 8);" +
			j.source.either("ALTER TABLE accounts ALTER word TYPE text;", "ALTER TABLE accounts MODIFY word text;") +
			"INSERT INTO accounts VALUES (3, '1234', 50, 9)")
		j.has(accountsInTarget, "1 30 7, 2 40 8, 3 50 9")

		resubmit("DELETE FROM accounts WHERE id > 1")
		j.has(accountsInTarget, "1 30 7")

		j.stop("--savepoint")
		j.target.run("ALTER TABLE accounts ADD word text")
		repairs := func() {
			j.seikan("verify", j.file(), "--wait", "0s")
			j.target.run("DELETE FROM accounts")
			j.seikan("verify", j.file(), "--wait", "0s", "--repair", "--yes")
			j.has(accountsInTarget, "1 30 7 NULL")
		}
		repairs()
		j.forgetExclusionNotes()
		repairs()
	})
}

// forgetExclusionNotes leaves the renamed columns only in the checkpoints, as release 0.5.0 does.
func (j *job) forgetExclusionNotes() {
	j.t.Helper()
	jobs := statetest.Open(j.t, filepath.Join(j.dir, "local.db"))
	none := map[string]string{}
	for run, err := range jobs.EachRun(j.t.Context(), "resync", "") {
		if err != nil {
			j.t.Fatal(err)
		}
		none[run.ID] = ""
	}
	if err := jobs.SetNotesOf(j.t.Context(), notekey.ExcludedColumns(1), none); err != nil {
		j.t.Fatal(err)
	}
}

func TestANewSnapshotExcludesARenamedColumn(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	j.source.run(accounts)
	j.tables = "accounts"
	j.env = "job.mode = BATCH"
	copies := func(options, want string) {
		t.Helper()
		j.options = "startup.mode = snapshot-only, " + options
		j.target.run("DROP TABLE IF EXISTS accounts")
		out, err := testbed.Command(t, j.dir, "run", j.file()).CombinedOutput()
		if got, _ := j.target.try(accountsInTarget); got != want || err != nil {
			t.Fatalf("the target has %q, want %q: %v\n%s", got, want, err, out)
		}
	}
	copies(excludePin, "1 30")
	j.source.run("ALTER TABLE accounts RENAME COLUMN pin TO code")
	copies(excludePin, "1 30")
	j.source.run("ALTER TABLE accounts RENAME COLUMN code TO word; ALTER TABLE accounts ALTER word TYPE text")
	copies(excludePin, "1 30")

	const excludeAge = `debezium { column.exclude.list = ".*[.]age" }`
	copies(excludeAge, "1 1234")
	j.source.run("ALTER TABLE accounts DROP age")
	copies(excludeAge, "1 1234")
	j.source.run("ALTER TABLE accounts ADD level int DEFAULT 7")
	copies(excludeAge, "1 1234 7")
}
