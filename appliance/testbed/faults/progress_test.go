//go:build faults

package faults

import (
	"database/sql"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/task"
)

// replacement is a ledger job without checkpoint.interval whose target has one old row.
type replacement struct {
	ledgerJob
	t                   *testing.T
	name, dir, text, id string
}

func (r *replacement) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatalf("%s: %v", r.name, err)
	}
}

// query returns the first value of a statement's result, or "".
func (r *replacement) query(statement string) (value string) {
	db, err := sql.Open("sqlite", "file:"+r.dir+"/out.db?_pragma=busy_timeout(30000)")
	r.must(err)
	defer db.Close()
	if err := db.QueryRow(statement).Scan(&value); err != sql.ErrNoRows {
		r.must(err)
	}
	return value
}

func (r *replacement) stagingTable() string {
	return r.query("SELECT name FROM sqlite_master WHERE type = 'table' AND name LIKE '%seikan_new%'")
}

func startReplacement(t *testing.T, c *testbed.Cluster, name string, to Target) *replacement {
	r := &replacement{ledgerJob: ledgerJob{Rows: 1000, Target: to}, t: t, name: name, dir: filepath.Join(c.Dir, name)}
	r.Write(t, r.dir)
	r.must(os.Mkdir(r.dir+"/out", 0o755))
	r.must(os.WriteFile(r.dir+"/out/old.csv", []byte("-1,old,0\n"), 0o644))
	r.query("CREATE TABLE ledger (id bigint, note text, check_value int)")
	r.query("INSERT INTO ledger VALUES (-1, 'old', 0)")
	r.text = fmt.Sprintf(`env { job.name = %q, parallelism = 2, read_limit.rows_per_second = 500, job.retry.interval.seconds = 0 }
source { LocalFile { plugin_output = rows, path = "%s/in", file_format_type = csv
  schema { table = ledger, fields { id = bigint, note = string, check_value = int } } } }
sink { %s, data_save_mode = DROP_DATA } }`, name, r.dir, strings.TrimSuffix(to.sink(r.dir), "}"))
	c.Gate(name).HoldAt(500)
	r.id = c.Submit(c.Nodes[0], r.text)
	return r
}

// waitSaved waits until an attempt has recorded the rows before the gate, which the manifest of its next checkpoint proves.
func (r *replacement) waitSaved(n *testbed.Node, attempt int64) {
	seen := map[int64]bool{}
	wait.For(r.t, r.name+" has saved its progress", func() bool {
		names, err := filepath.Glob(filepath.Join(n.Data, "checkpoint", "seikan", r.id, "1", "*.manifest"))
		r.must(err)
		for _, name := range names {
			data, _ := os.ReadFile(name) // retention may have deleted it
			if m, err := checkpoint.Decode(data); err == nil && m.Attempt >= attempt && task.Sum(m.Counters, "SinkWriteCount") == 500 {
				seen[m.Checkpoint] = true
			}
		}
		return len(seen) > 1
	})
}

func (r *replacement) expectOldData() {
	r.t.Helper()
	if rows, err := r.Committed(r.dir); rows != 1 || err != nil {
		r.t.Errorf("%s: the target has %d rows instead of the old one: %v", r.name, rows, err)
	}
}

func (r *replacement) expectNothingLeft(j testbed.Job) {
	r.t.Helper()
	r.expectOldData()
	files, err := filepath.Glob(r.dir + "/tmp/seatunnel/*/*/T_*")
	r.must(err)
	if table := r.stagingTable(); len(files) > 0 || table != "" || strings.Contains(j.ErrorMsg, "rows are") {
		r.t.Errorf("%s has left %v %s: %s", r.name, files, table, j.ErrorMsg)
	}
}

func TestABatchJobKeepsItsProgressAndPublishesOnlyAtItsEnd(t *testing.T) {
	t.Parallel()
	c := testbed.NewCluster(t, 1, testbed.Options{Lease: longLease, Retained: 3})
	n := c.Nodes[0]
	start := func() {
		n.StartWith(func(cmd *exec.Cmd) error {
			cmd.Env = append(cmd.Env, "SEIKAN_PROGRESS_INTERVAL=300ms")
			return cmd.Start()
		})
		c.WaitHealthy()
	}
	start()
	var all []*replacement
	both := func(name string) []*replacement {
		pair := []*replacement{startReplacement(t, c, name+"-files", fileTarget()), startReplacement(t, c, name+"-table", sqliteTarget())}
		all = append(all, pair...)
		return pair
	}
	resumed, wiped := both("resumed"), both("wiped")
	canceled, failed := both("canceled"), both("failed")
	for _, r := range all {
		r.waitSaved(n, 1)
	}

	n.Kill()
	for _, r := range resumed { // a job that starts again lacks these rows
		r.must(os.Remove(r.dir + "/in/part-000000.csv"))
	}
	wiped[0].must(os.RemoveAll(wiped[0].dir + "/tmp"))
	wiped[1].query("DROP TABLE " + wiped[1].stagingTable())
	for _, r := range failed {
		r.must(os.WriteFile(r.dir+"/in/part-000900.csv", []byte("no,row,at all\n"), 0o644))
	}
	start()
	for _, r := range all {
		r.waitSaved(n, 2)
		r.expectOldData()
	}
	n.Stop() // at the checkpoint of a move
	for _, r := range all {
		r.expectOldData()
	}
	start()

	for _, r := range canceled {
		c.WaitTasks(r.id, 3)
		r.must(n.REST(http.MethodPost, "/stop-job", `{"jobId":`+r.id+`}`, nil))
		r.expectNothingLeft(c.WaitStatus(r.id, "CANCELED"))
	}
	for _, r := range all {
		c.Gate(r.name).Release()
	}
	for _, r := range failed {
		r.expectNothingLeft(c.WaitStatus(r.id, "FAILED"))
		r.Write(t, r.dir)
		r.must(n.Restore(r.id, r.text))
		r.Count(t, r.dir, c.WaitStatus(r.id, "FINISHED"))
	}
	for _, r := range append(resumed, wiped...) {
		r.Count(t, r.dir, c.WaitStatus(r.id, "FINISHED"))
	}
}
