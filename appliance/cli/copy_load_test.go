package cli_test

import (
	"database/sql"
	"path/filepath"
	"testing"
)

func TestALoadThatWasKilledAfterItsCommitIsNotRepeated(t *testing.T) {
	b := newBench(t)
	args := []string{"copy", b.file("in.csv", "id\n1\n2\n"), "sqlite:" + b.dir + "/shop.db/t"}
	b.run(args...).check(t, 0, nil, nil)
	jobs, err := sql.Open("sqlite", filepath.Join(b.state, "local.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer jobs.Close()
	if _, err := jobs.Exec("UPDATE job SET status = 'FAILED'"); err != nil { // as a killed job is recorded
		t.Fatal(err)
	}
	b.run(args...).check(t, 1, nil, []string{"nothing was written", "--yes"})
	b.wantSQLite("SELECT count(*) FROM t", "2")
}
