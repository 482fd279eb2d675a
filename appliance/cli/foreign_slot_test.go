//go:build cdc

package cli_test

import (
	"fmt"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/wait"
)

func TestOnlySlotsOfSeikanAreDropped(t *testing.T) {
	h := newHunt(t)
	d := newPostgres(t, "foreign_slot", "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); CREATE PUBLICATION shared FOR TABLE t")
	d.exec(fmt.Sprintf("CREATE ROLE %[1]s LOGIN REPLICATION PASSWORD 'reader-secret'; GRANT SELECT ON t TO %[1]s", d.name))
	t.Cleanup(func() { d.exec(fmt.Sprintf("DROP OWNED BY %[1]s; DROP ROLE %[1]s", d.name)) })
	writeJob := func(login string) {
		h.file("job.conf", fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = 200 }
			source { Postgres-CDC { %s, table-names = [t], slot.name = %s, debezium { publication.name = shared } } }
			sink { Console {} }`, login, d.name))
	}
	slot := func(column string) string {
		return d.value("SELECT coalesce(min(" + column + "::text), 'none') FROM pg_replication_slots WHERE database = current_database()")
	}
	follow := func(id string) *process {
		wait.For(t, "the slot is idle", func() bool { return slot("active") != "true" })
		run := h.begin(h.command("run", "job.conf", "--job-id", id))
		run.waitFor("a reader of the slot", func() bool { return slot("(active_pid IN (SELECT pid FROM pg_stat_replication))") == "true" })
		return run
	}
	cancel := func(id, wantSlot string) {
		t.Helper()
		run := follow(id)
		h.output(0, "seatunnel.sh", "-m", "local", "-can", id)
		ended := run.wait()
		if got := slot("slot_name"); got != wantSlot {
			t.Fatalf("slot after job %s was canceled: got %s, want %s\n%+v", id, got, wantSlot, ended)
		}
	}
	create := "SELECT pg_create_logical_replication_slot('" + d.name + "', 'pgoutput')"

	writeJob(d.options)
	cancel("1", "none")
	d.exec(create)
	position := slot("confirmed_flush_lsn")
	h.says(0, "no record of creating it", "check", "job.conf")
	h.says(3, "(?s)no record of creating it.*pg_drop_replication_slot", "run", "job.conf")
	if got := slot("confirmed_flush_lsn"); got != position {
		t.Fatalf("position of the other program's slot: got %s, want %s", got, position)
	}
	d.exec("SELECT pg_drop_replication_slot('" + d.name + "')")

	// This user cannot write the comment of the publication.
	url, _, _ := strings.Cut(d.options, ",")
	writeJob(url + ", password = reader-secret, username = " + d.name)
	creator := follow("2")
	creator.signal(syscall.SIGKILL)
	creator.wait()
	cancel("3", "none")
	d.exec(create)
	cancel("4", d.name)
}
