//go:build databases

package wholedatabase

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

func TestAJobThatAddsLocalTimesKeepsItsCompatibility(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, "postgres", `CREATE TABLE events (at timestamptz); INSERT INTO events VALUES ('2024-01-01 00:00Z');
		CREATE TABLE added (at timestamp); CREATE TABLE replaced (at timestamp); CREATE TABLE instants (at timestamptz)`)
	home := t.TempDir()
	if err := os.Mkdir(filepath.Join(home, "config"), 0o700); err != nil {
		t.Fatal(err)
	}
	settings := []byte("seatunnel: {seikan: {compatibility: seatunnel}}")
	if err := os.WriteFile(filepath.Join(home, "config", "seatunnel.yaml"), settings, 0o600); err != nil {
		t.Fatal(err)
	}
	const kept = "keeps their time zone"
	runTwice := func(table, mode string) string {
		state := t.TempDir()
		job := jobFile(t, fmt.Sprintf(`env {}
source { Jdbc { %[1]s, table_path = events } }
sink { Jdbc { %[1]s, generate_sink_sql = true, table = %[2]s, data_save_mode = %[3]s } }`, d.jdbc(), table, mode))
		seikan(t, state, 0, "run", job)
		c := testbed.Command(t, state, "run", job)
		c.Env = append(c.Env, "TZ=Asia/Shanghai", "SEATUNNEL_HOME="+home)
		out, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	contains(t, runTwice("added", "APPEND_DATA"), kept)
	d.expect("SELECT DISTINCT at FROM added", "2024-01-01 00:00:00")
	lacksAll(t, runTwice("replaced", "DROP_DATA")+runTwice("instants", "APPEND_DATA"), kept)
	d.expect("TABLE replaced", "2024-01-01 08:00:00")
	d.expect("SELECT count(DISTINCT at) FROM instants", "1")
}

func TestAJobFileCannotAddLocalTimesOfAnotherZone(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	d := newDatabase(t, "postgres", `CREATE TABLE events (at timestamptz); INSERT INTO events VALUES ('2024-01-01 00:00Z');
		CREATE TABLE added (at timestamp)`)
	state := t.TempDir()
	run := func(zone, forms string) (string, error) {
		job := jobFile(t, fmt.Sprintf(`env { job.name = events, compatibility = %[2]s }
source { Jdbc { %[1]s, table_path = events } }
sink { Jdbc { %[1]s, generate_sink_sql = true, table = added } }`, d.jdbc(), forms))
		c := testbed.Command(t, state, "run", job)
		c.Env = append(c.Env, "TZ="+zone)
		out, err := c.CombinedOutput()
		return string(out), err
	}
	for _, forms := range []string{"seikan", "seatunnel", "seikan"} {
		if out, err := run("UTC", forms); err != nil {
			t.Fatalf("%s in UTC: %v: %s", forms, err, out)
		}
	}
	out, err := run("Asia/Shanghai", "seatunnel")
	if err == nil {
		t.Error("the job has run")
	}
	contains(t, out, "local times of Asia/Shanghai", "those of UTC")
	d.expect("SELECT DISTINCT at FROM added", "2024-01-01 00:00:00")
	d.run("DELETE FROM added")
	if out, err := run("Asia/Shanghai", "seatunnel"); err != nil {
		t.Fatalf("into the empty table: %v: %s", err, out)
	}
	d.expect("TABLE added", "2024-01-01 08:00:00")
}
