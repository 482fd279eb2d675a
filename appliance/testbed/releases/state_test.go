//go:build releases

package releases

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"
)

// stateSample is what a release leaves on disk: configuration, a killed node with its backups, local jobs, their
// checkpoints and output, and an encrypted job file. recordState describes the jobs.
const stateSample = "state.tar.zst"

// orderCount is the number of rows in the sample's in/orders.csv.
const orderCount = 6000

func TestStoredConfigurationAndBackupsOpen(t *testing.T) {
	t.Parallel()
	eachSite(t, stateSample, func(t *testing.T, s *site) {
		s = s.onNode()
		s.run("config", "check")
		s.run("backup", "verify")
		if !strings.Contains(s.run("decrypt", "jobs/sealed.conf"), "stored-secret") {
			t.Error("seikan decrypt does not show the password")
		}
		must(t, os.RemoveAll(s.path(nodeState)))
		s.run("restore", "--from", s.path("backups"), "--cluster", "kept", "--to", s.path("restored.db"))
		sameRows(t, "jobs in the restored backup", s.sqlite("restored.db").rows("SELECT id FROM job"), numbered("%d", 201, 206))
	})
}

func TestStoredClusterJobsResume(t *testing.T) {
	t.Parallel()
	eachSite(t, stateSample, func(t *testing.T, s *site) {
		s = s.onNode()
		s.startNode()
		checkEndedJobs(s, "expected-node")
		var kept []struct{ Checkpoint string }
		s.decode(&kept, "checkpoint", "list", "204", "-m", "cluster") // the other jobs run, and delete their checkpoints
		for _, c := range kept {
			s.run("checkpoint", "verify", c.Checkpoint, "-m", "cluster")
		}
		s.run("job", "restore", "204")
		waitForIdleNode(s)
		for id, rows := range map[string]int{"204": orderCount, "205": orderCount, "206": 2 * orderCount} {
			if j := s.waitForJob(id, "has ended", job.ended); j.Status != "FINISHED" || j.Read != rows || j.Written != rows {
				t.Errorf("job %s %s; expected FINISHED %d %[3]d", j, j.Error, rows)
			}
		}
		for _, folder := range []string{"out/node/stopped", "out/node/killed"} {
			sameRows(t, folder, s.csvRows(folder), orders(s))
		}
		db := s.sqlite("out/orders.db")
		sameRows(t, "out/orders.db", db.rows("SELECT id, city, printf('%.2f', amount) FROM orders"), orders(s))
		sameRows(t, "rows that the ledger counts", db.rows("SELECT sum(written_rows) FROM seikan_ledger"), []string{fmt.Sprint(orderCount)})
		fake := slices.Sorted(slices.Values(s.csvRows("out/node/fake")))
		if all, distinct := len(fake), len(slices.Compact(fake)); all != orderCount || distinct != orderCount {
			t.Errorf("out/node/fake has %d rows, %d of them distinct; expected %d", all, distinct, orderCount)
		}
	})
}

func TestStoredLocalJobsResume(t *testing.T) {
	t.Parallel()
	eachSite(t, stateSample, func(t *testing.T, s *site) {
		checkEndedJobs(s, "expected-local")
		s.run("checkpoint", "verify")
		running := map[string]*process{}
		for name, id := range map[string]string{"stopped": "104", "killed": "105"} {
			running[name] = s.start("run", "-q", "jobs/"+name+".conf", "--restore", id, "-i", "by=local")
		}
		for name, p := range running {
			if code := p.exitCode(); code != 0 {
				t.Errorf("job %s: exit code %d", name, code)
			}
			sameRows(t, "out/local/"+name, s.csvRows("out/local/"+name), orders(s))
		}
	})
}

// waitForIdleNode waits for as long as the jobs write rows, because thousands of splits take minutes on a busy machine.
// It polls by REST, which needs far less CPU time than commands do.
func waitForIdleNode(s *site) {
	s.t.Helper()
	var running []struct {
		Metrics struct{ SinkWriteCount string }
	}
	for {
		before := fmt.Sprint(running)
		wait.For(s.t, "the jobs write rows or end", func() bool {
			_, answer := s.call(nil, "", address(s.http, "/running-jobs"), "")
			must(s.t, json.Unmarshal([]byte(answer), &running))
			return len(running) == 0 || fmt.Sprint(running) != before
		})
		if len(running) == 0 {
			return
		}
	}
}

// checkEndedJobs checks that the jobs in a file are listed as the release listed them.
func checkEndedJobs(s *site, file string) {
	s.t.Helper()
	var listed []string
	for _, j := range s.jobs() {
		listed = append(listed, j.String())
	}
	for _, want := range lines(s.read(file)) {
		if !slices.Contains(listed, want) {
			s.t.Errorf("job %q is not among %q", want, listed)
		}
	}
}

func orders(s *site) []string { return lines(s.read("in/orders.csv"))[1:] }
