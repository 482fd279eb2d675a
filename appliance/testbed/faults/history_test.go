//go:build faults

package faults

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"github.com/apache/arrow-go/v18/arrow/memory"
	pq "github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"seikan/appliance/testbed"
	"seikan/engine/foundation/failpoint"
)

// TestAMasterMayDieWhileHistoryLeaves kills the master at every failpoint at which expired runs move from the
// state to the archive, in turn with and without tasks on it. Each run must be archived exactly once, and the job's
// rows must be there exactly once. (P1, P5)
func TestAMasterMayDieWhileHistoryLeaves(t *testing.T) {
	t.Parallel()
	o := calm()
	o.Seikan = append(o.Seikan, "history: {max-jobs: 1}")
	c := testbed.StartCluster(t, 3, o)
	ledgerJob{Rows: stepRows}.Write(t, c.Nodes[0].Data)
	next := 1000
	for i, point := range failpoint.HistoryPoints {
		if isLeftOut(point) {
			continue
		}
		for _, who := range inTurn(i, []part{master, both}) {
			if !c.Subtest(t, fmt.Sprintf("%s/%s", point, who), func(t *testing.T) {
				leader := c.WaitMaster()
				dies := c.Others(leader)[0]
				l := ledgerJob{Rows: stepRows, Rate: 300, Target: fileTarget(), Dir: fmt.Sprint("leaving-", next), Every: 100 * time.Millisecond, Place: c.Others(leader, dies)[0]}
				if who == both {
					l.Place, l.Target = dies, sqliteTarget()
				}
				if err := os.Mkdir(filepath.Join(c.Nodes[0].Data, l.Dir), 0o755); err != nil {
					t.Fatal(err)
				}
				c.Gate("ledger").HoldAt(stepRows - fileRows)
				job := c.Submit(leader, l.Text())
				dies.Arm(point)
				a := testbed.Answer(c, dies.About)
				var ended []string
				for dies.Running() { // the previous master may have been faster
					for range 2 {
						next++
						id := fmt.Sprint(next)
						if err := leader.Submit(id, oneRow); err != nil {
							t.Fatal(err)
						}
						wait.For(t, "job "+id+" ends", func() bool {
							j, err := leader.Job(id)
							return j.Status == "FINISHED" || errors.Is(err, testbed.ErrUnknownJob) // it may have been archived
						})
						ended = append(ended, id)
					}
					wait.NoError(t, "the leader hears the node that has just started", func() error {
						if err := leader.Transfer(a.Node); dies.Running() && err != nil && strings.Contains(err.Error(), "does not answer") {
							return err
						}
						return nil // any other failure is retried by the loop
					})
					// A new master archives at once, so one that lives for ten seconds had nothing left to archive.
					began := time.Now()
					wait.For(t, "the new master dies", func() bool { return !dies.Running() || time.Since(began) > 10*time.Second })
					if dies.Running() {
						c.Lead(leader)
					}
				}
				c.WaitMaster(c.Others(dies)...)
				dies.Start()
				c.WaitHealthy()
				wait.Equal(t, "the archive has each run once", func() string { return archiveDifference(t, c, ended) })
				c.Gate("ledger").Release()
				l.Count(t, c.Nodes[0].Data, c.WaitStatus(job, "FINISHED"))
			}) {
				return
			}
		}
	}
}

// archiveDifference returns "" if the state has only the run of the last job, and the archive has each of the others
// exactly once.
func archiveDifference(t *testing.T, c *testbed.Cluster, jobs []string) string {
	names, err := filepath.Glob(filepath.Join(c.Nodes[0].Data, "checkpoint/seikan/history/runs/*/*.parquet"))
	if err != nil {
		return err.Error()
	}
	times := map[string]int{}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			return err.Error()
		}
		table, err := pqarrow.ReadTable(t.Context(), bytes.NewReader(text), pq.NewReaderProperties(nil), pqarrow.ArrowReadProperties{}, memory.DefaultAllocator)
		if err != nil {
			return fmt.Sprintf("%s: %v", name, err)
		}
		for _, chunk := range table.Column(table.Schema().FieldIndices("job_id")[0]).Data().Chunks() {
			for k := range chunk.Len() {
				times[chunk.ValueStr(k)]++
			}
		}
		table.Release()
	}
	for i, id := range jobs {
		var runs []struct{ JobID string }
		if err := c.WaitMaster().Call("job.runs", fmt.Sprintf(`{"id":%q}`, id), &runs); err != nil {
			return err.Error()
		}
		if times[id]+len(runs) != 1 || (i < len(jobs)-1 && times[id] != 1) {
			return fmt.Sprintf("of job %s there are %d runs in the archive and %d in the state", id, times[id], len(runs))
		}
	}
	return ""
}

// TestANodeMayDieWhileItRestoresTheCluster deletes every node's disk while a job runs, and kills the node that
// restores the cluster from the newest backup at every failpoint of the restore. The job must resume from its
// newest checkpoint, which is newer than the backup, without losing or duplicating rows. (P1)
func TestANodeMayDieWhileItRestoresTheCluster(t *testing.T) {
	t.Parallel()
	o := calm()
	o.Backups = testbed.LocalStorage(testbed.IsolatedData + "/backup")
	c := testbed.NewCluster(t, 3, o)
	backups := filepath.Join(c.Nodes[0].Data, "backup")
	if err := os.Mkdir(backups, 0o755); err != nil { // required if there is a key before the first start
		t.Fatal(err)
	}
	c.StartAll()
	ledgerJob{Rows: stepRows}.Write(t, c.Nodes[0].Data)
	founder := c.Nodes[0]
	for i, point := range failpoint.RestorePoints {
		if isLeftOut(point) {
			continue
		}
		if !c.Subtest(t, point, func(t *testing.T) {
			l := ledgerJob{Rows: stepRows, Rate: 1000, Target: []Target{fileTarget(), sqliteTarget()}[i/2], Dir: fmt.Sprint("restored-", i), Every: 100 * time.Millisecond,
				Place: c.Nodes[i%2]} // the node that forms the cluster, or the other one
			if err := os.Mkdir(filepath.Join(founder.Data, l.Dir), 0o755); err != nil {
				t.Fatal(err)
			}
			gate := c.Gate("ledger")
			gate.HoldAt(stepRows / 3)
			job := c.Submit(c.Nodes[1], l.Text())
			c.WaitTasks(job, 3)
			wait.NoError(t, "there is a backup", func() error {
				return founder.Call("cluster.backup", "{}", nil)
			})
			aside(t, backups) // so that there are checkpoints newer than the newest backup
			gate.HoldAt(stepRows - fileRows)
			wait.For(t, "rows are committed after the backup", func() bool {
				n, _ := l.Committed(founder.Data)
				return n > stepRows/3
			})
			seen := newest(t, founder, job)
			wait.NoError(t, "there are checkpoints that the backup does not know", func() error {
				if now := newest(t, founder, job); now < seen+2 {
					return fmt.Errorf("the newest is %d, it was %d", now, seen)
				}
				return nil
			})
			c.KillAll()
			for _, n := range c.Nodes {
				n.Wipe()
			}
			back(t, backups)
			founder.Arm(point)
			for _, n := range c.Nodes {
				n.Start()
			}
			founder.WaitExit()
			founder.Start()
			c.WaitHealthy()
			gate.Release()
			l.Count(t, founder.Data, c.WaitStatus(job, "FINISHED"))
		}) {
			return
		}
	}
}

// newest returns the number of the newest checkpoint of a job's pipeline on the storage.
func newest(t *testing.T, n *testbed.Node, job string) (number int) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(n.Data, "checkpoint/seikan", job, "1/*.manifest"))
	if err != nil {
		t.Fatal(err)
	}
	if len(names) > 0 {
		if _, err := fmt.Sscanf(filepath.Base(names[len(names)-1]), "%d-", &number); err != nil {
			t.Fatal(err)
		}
	}
	return number
}
