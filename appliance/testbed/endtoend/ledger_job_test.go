package endtoend

import (
	"bufio"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"seikan/appliance/testbed"
)

// The ledger job: every input row has a number and a checksum, so that the output shows exactly which rows are
// missing, duplicated, or corrupt.
const (
	ledgerRows  = 60_000
	ledgerFiles = 3
)

func check(id int) int { return id*7919%104729 + 1 }

func writeInput(t testing.TB, dir string) {
	t.Helper()
	for f := range ledgerFiles {
		var b strings.Builder
		for id := f; id < ledgerRows; id += ledgerFiles {
			fmt.Fprintf(&b, "%d,\"row %d, quoted\",%d\n", id, id, check(id))
		}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("part-%d.csv", f)), []byte(b.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

const ledgerJob = `
env { job.name = "ledger", parallelism = 2, checkpoint.interval = 60, read_limit.rows_per_second = 20000 }
source {
  LocalFile {
    path = "%s"
    file_format_type = "csv"
    schema {
      table = "ledger"
      fields { id = bigint, note = string, check_value = int }
      primaryKey { name = "pk", columnNames = [id] }
    }
  }
}
sink { %s }
`

// target is a sink, and a way to read its rows back.
type target struct {
	old  func(t *testing.T, dir string) // creates what the sink replaces; may be nil
	sink func(dir string) string
	read func(t testing.TB, dir string, row func(id, check int))
}

func fileTarget() target {
	return target{
		sink: func(dir string) string {
			return fmt.Sprintf(`LocalFile { path = %q, tmp_path = %q, file_format_type = "csv" }`, filepath.Join(dir, "out"), filepath.Join(dir, "tmp"))
		},
		read: func(t testing.TB, dir string, row func(id, check int)) {
			files, err := filepath.Glob(filepath.Join(dir, "out", "*.csv"))
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range files {
				f, err := os.Open(name)
				if err != nil {
					t.Fatal(err)
				}
				for lines := bufio.NewScanner(f); lines.Scan(); {
					parts := strings.Split(lines.Text(), ",")
					id, err1 := strconv.Atoi(parts[0])
					sum, err2 := strconv.Atoi(parts[len(parts)-1])
					if err1 != nil || err2 != nil {
						t.Fatalf("%s: a damaged line %q", name, lines.Text())
					}
					row(id, sum)
				}
				if err := f.Close(); err != nil {
					t.Fatal(err)
				}
			}
		},
	}
}

func sqliteTarget() target {
	return target{
		sink: func(dir string) string {
			return fmt.Sprintf(`Jdbc { url = "jdbc:sqlite:%s", driver = "org.sqlite.JDBC", generate_sink_sql = true, database = "main",
				table = "ledger", enable_upsert = false, is_exactly_once = true }`, filepath.Join(dir, "out.db"))
		},
		read: func(t testing.TB, dir string, row func(id, check int)) {
			db, err := sql.Open("sqlite", "file:"+filepath.Join(dir, "out.db")+"?_pragma=busy_timeout(5000)")
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			rows, err := db.Query("SELECT id, check_value FROM ledger")
			if err != nil {
				t.Fatal(err)
			}
			defer rows.Close()
			for rows.Next() {
				var id, sum int
				if err := rows.Scan(&id, &sum); err != nil {
					t.Fatal(err)
				}
				row(id, sum)
			}
			if err := rows.Err(); err != nil {
				t.Fatal(err)
			}
		},
	}
}

// killAndRestore kills a job four times, each time after at most that many milliseconds. Then it releases the gate that has kept
// the job from ending, and restores the job. flags are asked for at each start.
func killAndRestore(t *testing.T, dir, conf string, gate testbed.Gate, random *rand.Rand, most int, flags func() []string) {
	t.Helper()
	run := func() underway { // --restore last starts the job if it was killed before it was recorded
		return start(t, command(t, filepath.Join(dir, "state"), append([]string{"run", conf, "--restore", "last"}, flags()...)...))
	}
	for kills := range 4 {
		job := run()
		select {
		case err := <-job.ended:
			t.Fatalf("after %d kills, the job has ended at its gate: %v", kills, err)
		case <-time.After(time.Duration(80+random.IntN(most)) * time.Millisecond):
			job.kill()
		}
	}
	gate.Release()
	run().finish()
}

func count(t testing.TB, to target, dir, label string) {
	t.Helper()
	seen := make([]int, ledgerRows)
	to.read(t, dir, func(id, sum int) {
		if id < 0 || id >= ledgerRows || sum != check(id) {
			t.Fatalf("%s: a damaged row: id %d, check %d", label, id, sum)
		}
		seen[id]++
	})
	missing, doubled := 0, 0
	for _, n := range seen {
		switch {
		case n == 0:
			missing++
		case n > 1:
			doubled++
		}
	}
	if missing+doubled > 0 {
		t.Fatalf("%s: %d rows are missing and %d doubled, of %d", label, missing, doubled, ledgerRows)
	}
}
