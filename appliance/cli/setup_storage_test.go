package cli_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

func TestACursorMovesWithTheCheckpointStorage(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	node := h.startNode()
	console := h.signIn()
	source := h.sqlite("source.db")
	source("CREATE TABLE s (id INTEGER PRIMARY KEY); INSERT INTO s VALUES (1)")
	h.sqlite("target.db")("CREATE TABLE t (id INTEGER)")
	h.file("ids.conf", `env { job.name = ids }
source { Jdbc { url = "jdbc:sqlite:source.db", table_path = s, incremental_column = id } }
sink { Jdbc { url = "jdbc:sqlite:target.db", generate_sink_sql = true, table = t, enable_upsert = false } }`)
	h.output(0, "job", "submit", "ids.conf", "--wait")
	moved := filepath.Join(h.dir, "moved")
	setup := []string{"setup", "--force", "--namespace", moved}
	stop := func() {
		node.signal(syscall.SIGTERM)
		node.wait()
	}
	editByHand := func(keys map[string]string) {
		h.home.Checkpoints = keys
		if err := h.home.Write(); err != nil {
			t.Fatal(err)
		}
	}
	h.says(1, "no files were written.*Stop all nodes", setup...)

	stop()
	editByHand(testbed.LocalStorage(moved))
	h.says(2, "PROBLEM +storage: .*was changed to", "doctor")
	node = h.serve()
	node.waitFor("the condition", func() bool {
		_, overview := console("GET", "/overview", "")
		return strings.Contains(overview, `"kind":"storage_mismatch"`)
	})
	h.says(anyCode, "takes no jobs: .*put the previous storage back", "cluster", "status")

	editByHand(nil)
	stop()
	h.says(0, `copied \d+ object`, setup...)
	if err := os.RemoveAll(filepath.Join(h.dir, "checkpoints")); err != nil {
		t.Fatal(err)
	}
	node = h.serve()
	source("INSERT INTO s VALUES (2)")
	h.output(0, "job", "submit", "ids.conf", "--wait")
	h.expect("target.db", "SELECT group_concat(id) FROM t", "1,2")
	stop()
	if strings.Contains(node.out.String(), "has lost the job's cursors") {
		t.Errorf("the cursor was not copied:\n%s", node.out.String())
	}

	if err := os.RemoveAll(moved); err != nil {
		t.Fatal(err)
	}
	setup = []string{"setup", "--force", "--namespace", filepath.Join(h.dir, "third")}
	h.says(1, "add --leave-checkpoints", setup...)
	h.output(0, append(setup, "--leave-checkpoints")...)
	node = h.serve()
	h.output(0, "job", "submit", "ids.conf", "--wait")
	h.expect("target.db", "SELECT group_concat(id) FROM t", "1,2")
	stop()
}

func TestNodesThatDisagreeAboutTheStorageSaySo(t *testing.T) {
	t.Parallel()
	c := testbed.NewCluster(t, 2, testbed.Options{Programs: []string{testbed.Seikan(t)}})
	shared := filepath.Join(c.Dir, "shared")
	for i, dir := range []string{shared, filepath.Join(c.Dir, "other")} {
		c.Nodes[i].Home.Checkpoints = testbed.LocalStorage(dir)
		if err := c.Nodes[i].Home.Write(); err != nil {
			t.Fatal(err)
		}
	}
	c.StartAll()
	wait.NoError(t, "doctor finds the disagreement", func() error {
		out, _ := c.Nodes[0].Try("seikan", "doctor") // it exits with 2 after any problem
		if !strings.Contains(out, "the nodes have different checkpoint storages") {
			return errors.New(out)
		}
		return nil
	})
	c.KillAll()
	c.Nodes[1].Run("seikan", "setup", "--force", "--namespace", shared)
	c.StartAll()
	wait.For(t, "the nodes agree", func() bool {
		s, err := c.Status()
		return err == nil && s.StorageDisagreement == "" && s.Nodes[0].CheckpointFolder != "" && s.Nodes[0].CheckpointFolder == s.Nodes[1].CheckpointFolder
	})
}
