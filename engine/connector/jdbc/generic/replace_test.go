//go:build connectors

package generic_test

import (
	"cmp"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
)

func (s server) replace(t *testing.T) {
	sh := contract.NewShell(t)
	sh.Must(s.exec(`CREATE TABLE "live" ("id" INTEGER NOT NULL PRIMARY KEY, "name" VARCHAR(5) CHECK ("name" <> 'bad'), `+
		`"kept" INTEGER DEFAULT 7 NOT NULL)`, `INSERT INTO "live" ("id") VALUES (1)`))
	sink := s.block("generate_sink_sql = true, table = live, primary_keys = [id], data_save_mode = DROP_DATA, batch_size = 1")
	replacing := func(rows string) string {
		return sh.Job("job.retry.times = 0, strict = true", sh.Input(contract.SimpleSchema, rows), sink)
	}
	holds := func(rows string) {
		t.Helper()
		sh.Must(s.holds(`SELECT "id", "kept" FROM "live"`, rows))
		sh.Must(s.holds(s.stagingTables(), ""))
	}
	sh.Fails("(?i)constraint", sh.Run("run", replacing(`{"id":2,"name":"bad"}`))) // only the target refuses it
	holds(`{"id":1,"kept":7}`)

	job := replacing(`{"id":2,"name":"a"}` + "\n" + `{"id":3,"name":"too long"}`)
	sh.Fails("name", sh.Run("run", job))
	holds(`{"id":1,"kept":7}`)
	sh.Must(s.exec(s.widen()))
	sh.Must(sh.KilledAt("switch.after", 0, "run", job, "--restore", "last")) // the ledger must not skip the first row
	sh.Must(sh.Run("run", job, "--restore", "last"))
	holds(`{"id":2,"kept":7} {"id":3,"kept":7}`)

	sh.Must(s.exec(`CREATE TABLE "child" ("id" INTEGER, FOREIGN KEY ("id") REFERENCES "live" ("id") ON DELETE CASCADE)`))
	sh.Must(sh.Run("check", job))
	sh.Says("deletes first: .*a foreign key refers to the table")
	if seeds.ReleaseCheck() {
		sh.Must(cmp.Or(s.exec(`DROP TABLE "child"`), sh.KilledAt("switch.before", 0, "run", job), sh.Run("run", replacing(""))))
		holds("")
	}
}

func (s server) isDerby() bool { return strings.HasPrefix(s.url, "jdbc:derby:") }

// stagingTables returns the query for the staging tables of the table live.
func (s server) stagingTables() string {
	if s.isDerby() {
		return "SELECT TABLENAME FROM SYS.SYSTABLES WHERE TABLENAME LIKE 'live_%'"
	}
	return "SELECT TABLE_NAME FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_NAME LIKE 'live_%'"
}

// widen returns the statement that lets the table live take longer names.
func (s server) widen() string {
	if strings.HasPrefix(s.url, "jdbc:mysql:") {
		return `ALTER TABLE "live" MODIFY "name" VARCHAR(20)`
	}
	return `ALTER TABLE "live" ALTER COLUMN "name" SET DATA TYPE VARCHAR(20)`
}
