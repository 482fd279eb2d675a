//go:build databases

package wholedatabase

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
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
