//go:build cdc

package resync

import "testing"

const allVisits = "SELECT * FROM visits ORDER BY n"

// followVisits starts the job with a keyless table. It takes no periodic checkpoints, so only its ledger knows later changes.
func (j *job) followVisits() {
	j.t.Helper()
	j.source.run(users + "INSERT INTO users VALUES (1, 'a'); CREATE TABLE visits (n int); INSERT INTO visits VALUES (0)")
	j.source.run(j.source.either("ALTER TABLE visits REPLICA IDENTITY FULL", ""))
	j.tables = "users visits"
	j.env = "checkpoint.interval = 3600000"
	j.start()
	j.state("visits", "following")
	j.source.run("INSERT INTO visits VALUES (1)")
	j.equal(allVisits)
}

// hasEachVisitOnce compares the table once the job has read the log to its end.
func (j *job) hasEachVisitOnce() {
	j.t.Helper()
	j.source.run("INSERT INTO visits VALUES (100)")
	j.has("SELECT n FROM visits WHERE n = 100", "100")
	if got, want := j.target.run(allVisits), j.source.run(allVisits); got != want {
		j.t.Fatalf("the target has the visits %s, want %s", got, want)
	}
}

func TestARequestAtARestoreRepeatsNoRowsThatTheLedgerHas(t *testing.T) {
	eachWay(t, "postgres", func(j *job) {
		j.followVisits()
		j.source.run("INSERT INTO visits VALUES (2); INSERT INTO visits VALUES (3); INSERT INTO visits VALUES (4)")
		j.equal(allVisits)
		j.kill()
		j.seikan("jobs", "resync", "resync", "users", "--yes")
		j.start("--restore", "last")
		j.hasEachVisitOnce()
	})
}

func TestAJobThatReplacesOldRowsRepeatsNoTransactionOfSeveralTables(t *testing.T) {
	eachWay(t, "mysql", func(j *job) {
		j.sink = "data_save_mode = DROP_DATA"
		j.followVisits()
		j.source.run("BEGIN; INSERT INTO users VALUES (2, 'b'); INSERT INTO visits VALUES (2); COMMIT")
		j.equal(allVisits)
		j.restart()
		j.hasEachVisitOnce()
	})
}
