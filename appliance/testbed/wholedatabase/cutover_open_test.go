//go:build cdc

package wholedatabase

import (
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// begin runs statements in a transaction of PostgreSQL, which stays open until commit is called.
func (d database) begin(statements string) (commit func()) {
	d.t.Helper()
	c := exec.CommandContext(d.t.Context(), d.client[0], d.client[1:]...)
	in, err := c.StdinPipe()
	if err == nil {
		err = c.Start()
	}
	if err == nil {
		_, err = io.WriteString(in, "BEGIN; "+statements+"; SELECT 'begun';\n")
	}
	if err != nil {
		d.t.Fatal(err)
	}
	d.arrives("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND query = 'SELECT ''begun'';'", "1")
	return func() {
		_, _ = io.WriteString(in, "COMMIT;\n\\q\n") // Wait reports a client that has ended
		if err := c.Wait(); err != nil {
			d.t.Fatal(err)
		}
	}
}

func TestACutoverSaysThatItWaitsForALockedTable(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const waits = "waiting for an open transaction that has locked a table"
	for _, kind := range []string{"postgres", "sqlite"} { // another engine makes the command read the catalog before the job
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, "postgres", "CREATE TABLE t (id serial PRIMARY KEY); INSERT INTO t VALUES (1)")
			target := newDatabase(t, kind, "")
			output := filepath.Join(t.TempDir(), "output")
			commit := source.begin("TRUNCATE t; INSERT INTO t VALUES (2)")
			c := testbed.StartBackground(t, t.TempDir(), output, "copy", source.url, target.url, "--follow", "--cutover", "-o", "summary")
			wait.Equal(t, "the warning", func() string {
				if text := read(t, output); !strings.Contains(text, waits) {
					return "the output is: " + text
				}
				return ""
			})
			commit()
			<-c.Ended
			contains(t, read(t, output), "The cutover is complete")
			target.expect("SELECT id FROM t", "2")
		})
	}
}

func TestARepeatedCutoverFailsForRecreatedTables(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for _, kind := range []string{"mysql", "mariadb", "sqlite"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, "postgres", usersTable+"INSERT INTO users VALUES (1), (2)")
			target, state := newDatabase(t, kind, ""), t.TempDir()
			repeat := func(code int) {
				t.Helper()
				contains(t, seikan(t, state, code, "copy", source.url, target.url, "--follow", "--cutover"), "was cut over")
			}
			seikan(t, state, 0, "copy", source.url, target.url, "--follow", "--cutover")
			target.run("DELETE FROM users WHERE id = 2")
			repeat(0)
			if kind != "sqlite" { // the time of a table has whole seconds
				target.arrives("SELECT create_time < now() FROM information_schema.tables WHERE table_schema = database() AND table_name = 'users'", "1")
			}
			target.run("INSERT INTO users VALUES (3); ALTER TABLE users ADD name text")
			repeat(0)
			target.run("DROP TABLE users;" + usersTable + "INSERT INTO users VALUES (1)") // as an installer does
			repeat(1)
		})
	}
}
