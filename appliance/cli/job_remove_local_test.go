//go:build cdc

package cli_test

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// expectHeld checks the slots and the publications of a database, each sorted and separated by spaces.
func (d postgresDatabase) expectHeld(slots, publications string) {
	d.t.Helper()
	got := d.value(`SELECT (SELECT coalesce(string_agg(slot_name, ' ' ORDER BY slot_name), '') FROM pg_replication_slots WHERE database = current_database())
		|| ' | ' || (SELECT coalesce(string_agg(pubname, ' ' ORDER BY pubname), '') FROM pg_publication)`)
	if want := slots + " | " + publications; got != want {
		d.t.Fatalf("slots and publications: got %s, want %s", got, want)
	}
}

// pausedWith stops a job with a signal, and returns the arguments of the command that it names for its removal.
func pausedWith(p *process, signal os.Signal) []string {
	p.b.t.Helper()
	p.signal(signal)
	r := p.wait()
	named := regexp.MustCompile(`To end the job for good: seikan (.*)`).FindStringSubmatch(r.err)
	if r.code != 6 || named == nil {
		p.b.t.Fatalf("exit code %d:\n%s", r.code, r.err)
	}
	return strings.Fields(named[1])
}

func TestRemoveEndsALocalMirror(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	source := newPostgres(t, "ended", "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2); CREATE PUBLICATION admins FOR TABLE t")
	target := newPostgres(t, "ended_copy", "")
	foreign, own := "a_"+source.name, "b_"+source.name
	source.exec("SELECT pg_create_logical_replication_slot('" + foreign + "', 'pgoutput')")
	address, err := url.Parse(source.url)
	if err != nil {
		t.Fatal(err)
	}
	password, _ := address.User.Password()
	rows := func() string { return target.value("SELECT string_agg(id::text, ' ' ORDER BY id) FROM t") }
	mirror := func() *process {
		p := h.begin(h.command("copy", source.url, target.url, "--follow"))
		p.waitPrinted("Following the changes")
		return p
	}
	h.file("job.conf", fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = 200 }
		source { Postgres-CDC { %s, table-names = [t], slot.name = ${slot}, debezium { publication.name = admins } } }
		sink { Console {} }`, source.options))
	beside := h.begin(h.command("run", "job.conf", "-i", "slot="+own))
	running := mirror()
	beside.waitPrinted("rowIndex=2")
	removeBeside := pausedWith(beside, syscall.SIGTERM)
	slot := source.value("SELECT pubname FROM pg_publication WHERE pubname <> 'admins'")
	all := foreign + " " + own + " " + slot
	listed := regexp.MustCompile(`(\d+) +(copy .* --follow) +RUNNING`).FindStringSubmatch(h.output(0, "jobs"))
	id, name := listed[1], listed[2]

	h.env = []string{"PGPASSWORD=" + password}
	h.says(1, "is running.*seikan jobs stop "+id, "jobs", "remove", name)
	removeMirror := pausedWith(running, os.Interrupt)
	h.says(0, "--follow +PAUSED", "jobs")
	h.says(1, "swap the source and the target", "copy", target.url, source.url, "--follow") // leaves a run without a job file
	if shown := h.output(0, "jobs", "show", id); !strings.Contains(shown, "STREAMING  PAUSED") || strings.Contains(shown, "FAIL") {
		t.Errorf("a paused job:\n%s", shown)
	}
	h.says(0, `"status": "FAILED",\s+"paused": true`, "jobs", "show", id, "-o", "json")
	h.says(1, "already ended: PAUSED.*seikan jobs remove "+id, "jobs", "stop", id)
	h.says(0, "publication "+slot+".*released", "jobs", "remove", name, "--dry-run")
	h.env = []string{"PGPASSWORD=" + marker}
	h.says(1, "(?s)slot remains.*PGPASSWORD", removeMirror...)
	source.expectHeld(all, "admins "+slot)

	h.env = []string{"PGPASSWORD=" + password}
	source.exec("DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (3)")
	h.says(0, "job "+id+" removed", removeMirror...)
	source.expectHeld(foreign+" "+own, "admins")
	h.says(0, "(?s)CANCELED.*Report of run 1", "jobs", "report", id)
	h.says(0, `FAILED +2\s+CANCELED +0\s`, "sql", "-c", "SELECT status, run_sink_rows FROM job_runs WHERE job_id = '"+id+"' ORDER BY run_no")
	if got := rows(); got != "1 2" {
		t.Errorf("the target has %s after the removal", got)
	}

	h.env = nil // a named connection or the job file has the login
	running = mirror()
	running.waitFor("a new copy", func() bool { return rows() == "2 3" })
	if strings.Contains(running.err.String(), "resuming") {
		t.Errorf("a removed job is resumed:\n%s", running.err.String())
	}
	h.says(0, "removed", removeBeside...)
	source.expectHeld(foreign+" "+slot, "admins "+slot)

	// The same copy from another state directory takes the slot over.
	removeMirror = pausedWith(running, syscall.SIGTERM)
	other := h.start("copy", source.url, target.url, "--follow")
	other.waitPrinted("Following the changes")
	removeOther := pausedWith(other, syscall.SIGTERM)
	jdbc := strings.Replace(source.url, "postgres:", "jdbc:postgresql:", 1)
	h.output(0, "connection", "set", "shop", "--type", "Jdbc", "url="+jdbc)
	h.says(0, "was not dropped: it belongs to job", removeMirror...)
	source.expectHeld(foreign+" "+slot, "admins "+slot)

	// A publication is released although its slot was lost.
	wait.For(t, "the slot is idle", func() bool {
		return source.value("SELECT active::text FROM pg_replication_slots WHERE slot_name = '"+slot+"'") == "false"
	})
	source.exec("SELECT pg_drop_replication_slot('" + slot + "')")
	h.output(0, removeMirror...)
	source.expectHeld(foreign, "admins "+slot)
	h.file("copy.conf", "source { Postgres-CDC { base-url = "+strconv.Quote(jdbc)+" } }\nsink { Console {} }")
	h.run(append(removeOther, "--file", filepath.Join(h.dir, "copy.conf"))...).check(t, 0, nil, []string{"publication " + slot})
	source.expectHeld(foreign, "admins")
}
