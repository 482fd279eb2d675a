//go:build databases

package wholedatabase

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// checkedTable has no key, and a row that no copy has written.
const checkedTable = "CREATE TABLE t (id bigint, n bigint CHECK (n >= 0)) %s; INSERT INTO t VALUES (0, 0)"

const countIDs = "SELECT count(*), count(DISTINCT id) FROM t"

// loader returns a function that copies the same file to table t, with new rows whose last one has the value n.
func loader(t *testing.T, d database) func(code, first, last, n int, flags ...string) string {
	url, _, _ := strings.Cut(d.url, "?")
	state := t.TempDir()
	file := csvFile(t, "")
	return func(code, first, last, n int, flags ...string) string {
		t.Helper()
		text := []byte("id,n\n")
		for id := first; id < last; id++ {
			text = fmt.Appendf(text, "%d,1\n", id)
		}
		if err := os.WriteFile(file, fmt.Appendf(text, "%d,%d\n", last, n), 0o600); err != nil {
			t.Fatal(err)
		}
		out := seikan(t, state, code, append([]string{"copy", "-q", file, url + "/t"}, flags...)...)
		if strings.Contains(out, "Resume job") {
			t.Errorf("the advice is to resume a job that has no file: %s", out)
		}
		return out
	}
}

func TestAFailedLoadAddsNoRows(t *testing.T) {
	t.Parallel()
	for _, kind := range kinds {
		t.Run(kind, func(t *testing.T) {
			if kind == "mysql" { // MariaDB stands for its family
				seeds.Variation(t)
			}
			t.Parallel()
			d := newDatabase(t, kind, fmt.Sprintf(checkedTable, ""))
			load := loader(t, d)
			contains(t, load(1, 1, 40_000, -1), "run the same command again")
			d.expect(countIDs, "1 1")
			load(0, 1, 40_000, -1, "--set", "dirty.max-count=1") // repeating the last step must keep the earlier ones
			d.expect(countIDs, "40000 40000")
		})
	}
}

func TestALoadIsRefusedOnlyIfItWouldDoubleRows(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, kind, engine string
		flags              []string
	}{
		{"without_transactions", "mariadb", "ENGINE = MyISAM", nil},
		{"failure_after_the_commit", "sqlite", "", []string{"--strict", "--set", "dirty.max-count=1"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, c.kind, fmt.Sprintf(checkedTable, c.engine))
			load := loader(t, d)
			contains(t, load(1, 1, 5, -1, c.flags...), "the copy has left", "--yes")
			left := strings.TrimSpace(d.run("SELECT count(*) FROM t"))
			contains(t, load(1, 1, 5, 1), "nothing was written", "--yes")
			d.expect("SELECT count(*) FROM t", left)
			d.run("DELETE FROM t WHERE id > 0")
			load(0, 1, 5, 1)
			d.expect(countIDs, "6 6")

			load(1, 11, 15, -1, c.flags...)
			load(0, 11, 15, 1, "--yes")
			load(1, 21, 25, -1, c.flags...)
			load(0, 31, 35, 1) // other data under the same name
			d.expect("SELECT count(*) FROM t WHERE id IN (0, 15, 35)", "3")
		})
	}
}

func TestALoadWithoutALedgerIsRecognizedUnderAnotherName(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, "sqlite", fmt.Sprintf(checkedTable, ""))
	url, _, _ := strings.Cut(d.url, "?")
	state := t.TempDir()
	load := func(code int, rows string, flags ...string) string {
		t.Helper()
		return seikan(t, state, code, append([]string{"copy", csvFile(t, "id,n\n"+rows), url + "/t", "--set", "is_exactly_once=false"}, flags...)...)
	}
	const corrected = "1,1\n2,1\n3,1\n4,1\n"
	contains(t, load(1, "1,1\n2,1\n3,1\n4,-1\n", "--strict", "--set", "dirty.max-count=1"), "the copy has left")
	contains(t, load(1, corrected), "nothing was written", "--yes")
	load(0, "11,1\n")
	d.expect(countIDs, "5 5")
	d.run("DELETE FROM t WHERE id > 0")
	load(0, corrected)
	d.expect(countIDs, "5 5")
}

func TestARefusedBatchIsNotRepeatedWithoutRollback(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, "mariadb", fmt.Sprintf(checkedTable, "ENGINE = MyISAM"))
	load := loader(t, d)
	for _, rows := range []int{100, 2000} { // INSERT and LOAD DATA
		contains(t, load(1, rows, 2*rows, -1, "--set", "dirty.max-count=1"), "ENGINE = InnoDB")
		d.expect("SELECT count(*) - count(DISTINCT id) FROM t", "0")
	}
	d.run("DELETE FROM t; ALTER TABLE t ENGINE = InnoDB")
	load(0, 1, 2000, -1, "--set", "dirty.max-count=1")
	d.expect(countIDs, "1999 1999")
}

// killDuringCommit kills a load while the server waits in its commit. The commit succeeds once the table hold is empty.
func killDuringCommit(t *testing.T, d database, state string, args []string) {
	t.Helper()
	d.run(`CREATE TABLE hold (); INSERT INTO hold DEFAULT VALUES; CREATE SEQUENCE seen;
CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
  WHILE EXISTS (SELECT FROM hold) LOOP PERFORM nextval('seen'), pg_sleep(0.02); END LOOP; RETURN NULL; END$$;
CREATE CONSTRAINT TRIGGER slow AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION pass()`)
	load := testbed.StartBackground(t, state, filepath.Join(t.TempDir(), "output"), args...)
	wait.For(t, "the load commits", func() bool { return d.run("SELECT is_called FROM seen") == "t" })
	load.Kill()
}

func TestP16ARepeatedLoadSeesTheCommitOfAKilledOne(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for _, machine := range []string{"same", "other"} {
		t.Run(machine, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, "postgres", fmt.Sprintf(checkedTable, ""))
			const rows = "id,n\n1,1\n2,1\n"
			state := t.TempDir()
			args := []string{"copy", csvFile(t, rows), d.url + "/t"}
			killDuringCommit(t, d, state, args)
			if machine == "other" {
				state = t.TempDir()
				args[1] = csvFile(t, rows)
			}
			output := filepath.Join(t.TempDir(), "output")
			repeated := testbed.StartBackground(t, state, output, args...)
			const blocked = "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
			wait.For(t, "the second load waits for the commit", func() bool { return d.run(blocked) == "1" })
			d.run("DELETE FROM hold")
			<-repeated.Ended
			contains(t, read(t, output), "nothing was written")
			d.expect(countIDs, "3 3")

			d.run("DELETE FROM t WHERE id > 0")
			seikan(t, state, 0, args...)
			seikan(t, state, 0, args...) // a finished load is repeated on purpose
			d.expect(countIDs, "5 3")
		})
	}
}

func TestP16ALoadThatWasKilledBeforeItsCommitIsRepeated(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, "postgres", fmt.Sprintf(checkedTable, ""))
	state := t.TempDir()
	args := []string{"copy", csvFile(t, "id,n\n1,1\n2,1\n"), d.url + "/t"}
	killDuringCommit(t, d, state, args)
	d.run(`SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid();
		DELETE FROM hold; INSERT INTO t VALUES (9, 9)`)
	seikan(t, state, 0, args...)
	d.expect(countIDs, "4 4")
}

func TestP15ARestartEmptiesOnlyTheRowsOfItsCopy(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"postgres", "mariadb", "sqlite"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, kind, `CREATE TABLE audit (n int); INSERT INTO audit VALUES (1), (2);
				CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)`)
			target := newDatabase(t, kind, "CREATE TABLE t (id int PRIMARY KEY CHECK (id > 1))")
			args := []string{"copy", source.url, target.url, "--set", "dirty.max-count=1", "--set", "parallelism=1"}
			seikan(t, t.TempDir(), 1, append(args, "--strict")...) // with one writer, it fails after its last row
			target.run("INSERT INTO audit VALUES (9)")
			contains(t, seikan(t, t.TempDir(), 1, args...), "another program may have written", "--replace")
			target.expect("SELECT n FROM audit ORDER BY n", "1, 2, 9")

			target.run("DELETE FROM audit WHERE n = 9")
			contains(t, seikan(t, t.TempDir(), 0, args...), "its rows are deleted and copied again")
			target.expect("SELECT n FROM audit ORDER BY n", "1, 2")
		})
	}
}

func TestP16ALoadWithoutALedgerIsInDoubtOnlyFromItsCommitOn(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, "postgres", fmt.Sprintf(checkedTable, ""))
	state := t.TempDir()
	args := []string{"copy", csvFile(t, "id,n\n1,1\n2,1\n"), d.url + "/t", "--set", "is_exactly_once=false"}
	killDuringCommit(t, d, state, args)
	contains(t, seikan(t, state, 1, args...), "while it committed", "--yes")
	d.run("DELETE FROM hold")
	d.arrives(countIDs, "3 3")
	contains(t, seikan(t, state, 1, args...), "while it committed", "--yes")
	seikan(t, state, 0, append(args, "--yes")...)
	d.expect(countIDs, "5 3")

	args[1] = csvFile(t, "id,n\n"+strings.Repeat("7,1\n", 200_000))
	slow := append(slices.Clip(args), "--set", "read_limit.rows_per_second=10000")
	d.run("CREATE SEQUENCE begun; ALTER TABLE t ADD CHECK (id <> 7 OR nextval('begun') > 0)")
	load := testbed.StartBackground(t, state, filepath.Join(t.TempDir(), "output"), slow...)
	d.arrives("SELECT is_called FROM begun", "t")
	load.Kill()
	if err := os.WriteFile(args[1], []byte("id,n\n7,1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	seikan(t, state, 0, args...)
	d.expect(countIDs, "6 4")
}
