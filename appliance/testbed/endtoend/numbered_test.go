package endtoend

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// numberedJob is a STREAMING job whose rows have a number and a checksum. The cluster assumes that only one
// node can access its files.
type numberedJob struct {
	id  string
	dir string
	to  target
}

const (
	numberedRows = 200_000
	numberedRate = 100 // rows per second, for more than half an hour
)

// numbered submits n jobs. env are additional lines for their env block.
func (c *cluster) numbered(client *api.Client, n int, env ...string) []numberedJob {
	c.t.Helper()
	in := filepath.Join(c.Dir, "in")
	if err := os.MkdirAll(in, 0o700); err != nil {
		c.t.Fatal(err)
	}
	var b strings.Builder
	for id := range numberedRows {
		fmt.Fprintf(&b, "%d,\"row %d, quoted\",%d\n", id, id, check(id))
	}
	if err := os.WriteFile(filepath.Join(in, "part.csv"), []byte(b.String()), 0o600); err != nil {
		c.t.Fatal(err)
	}
	var jobs []numberedJob
	for i := range n {
		j := numberedJob{id: fmt.Sprint(5000 + i), dir: filepath.Join(c.Dir, fmt.Sprint("job-", i)), to: fileTarget()}
		if i%2 == 1 {
			j.to = sqliteTarget()
		}
		if err := os.MkdirAll(j.dir, 0o700); err != nil {
			c.t.Fatal(err)
		}
		text := fmt.Sprintf(ledgerJob, in, j.to.sink(j.dir))
		text = strings.Replace(text, "parallelism = 2, checkpoint.interval = 60, read_limit.rows_per_second = 20000",
			strings.Join(append(env, fmt.Sprintf(`job.mode = "STREAMING", parallelism = 1, checkpoint.interval = 500, read_limit.rows_per_second = %d`, numberedRate)), ", "), 1)
		if _, err := client.Submit(c.t.Context(), submit.Request{Text: text, Format: "hocon", ID: j.id, Op: j.id}); err != nil {
			c.t.Fatalf("submit job %s: %v", j.id, err)
		}
		jobs = append(jobs, j)
	}
	return jobs
}

// moving returns the jobs whose tasks are all running according to the workers.
func moving(ctx context.Context, client *api.Client) (jobs map[string]bool, err error) {
	var s api.ClusterStatus
	if err := client.Ask(ctx, "cluster.status", struct{}{}, &s); err != nil {
		return nil, err
	}
	head, chain := map[string]bool{}, map[string]bool{}
	for _, n := range s.Nodes {
		for _, t := range n.Tasks {
			switch {
			case t.State != rpc.Running || t.Pipeline == 0:
			case t.Role == rpc.Coordinator:
				head[t.JobID] = true
			case t.Role == rpc.Subtask:
				chain[t.JobID] = true
			}
		}
	}
	maps.DeleteFunc(head, func(id string, _ bool) bool { return !chain[id] })
	return head, nil
}

func (c *cluster) waitMoving(client *api.Client, jobs []numberedJob) {
	c.t.Helper()
	wait.For(c.t, fmt.Sprintf("all %d jobs run", len(jobs)), func() bool {
		m, err := moving(c.t.Context(), client)
		return err == nil && len(m) == len(jobs)
	})
}

// rows returns the number of rows in a job's target. They must be the first ones, each exactly once.
func (j numberedJob) rows(t testing.TB) (n int) {
	t.Helper()
	seen := map[int]int{}
	j.to.read(t, j.dir, func(id, sum int) {
		if sum != check(id) {
			t.Fatalf("job %s: a damaged row: id %d, check %d", j.id, id, sum)
		}
		n++
		seen[id]++
	})
	missing, doubled := 0, n-len(seen)
	for id := range len(seen) {
		if seen[id] == 0 {
			missing++
		}
	}
	if missing+doubled > 0 {
		t.Errorf("job %s: %d rows are missing and %d doubled, of %d", j.id, missing, doubled, n)
	}
	return n
}

// finish lets the jobs run for a while and stops them with a savepoint, which commits all rows read so far. The
// target must have exactly these.
func (c *cluster) finish(client *api.Client, jobs []numberedJob) {
	c.t.Helper()
	for _, j := range jobs {
		before := j.rows(c.t)
		wait.For(c.t, "job "+j.id+" writes rows again", func() bool { return j.rows(c.t) > before })
	}
	for _, j := range jobs {
		if _, err := client.SetDesired(c.t.Context(), j.id, state.WantSavepoint); err != nil {
			c.t.Fatal(err)
		}
	}
	for _, j := range jobs {
		var row state.Job
		wait.For(c.t, "job "+j.id+" has its savepoint", func() (ended bool) {
			var err error
			row, err = client.Job(c.t.Context(), j.id)
			return err == nil && row.Status.Ended()
		})
		counters := map[string]int64{}
		if err := json.Unmarshal([]byte(row.Metrics), &counters); err != nil || row.Status != state.SavepointDone {
			c.t.Fatalf("job %s has ended %s: %s (%v)", j.id, row.Status, row.Error, err)
		}
		if n, written := j.rows(c.t), task.Sum(counters, "SinkWriteCount"); int64(n) != written {
			c.t.Errorf("job %s: the target holds %d rows, the job counts %d", j.id, n, written)
		}
	}
	if out := c.Nodes[0].Run("seikan", "checkpoint", "verify", "-m", "cluster"); !strings.Contains(out, " 0 bad") || strings.Contains(out, "\n0 good") {
		c.t.Errorf("checkpoints after the recovery: %s", out)
	}
	var list []struct{ Checkpoint, Kind string }
	out := c.Nodes[0].Run("seikan", "checkpoint", "list", jobs[0].id, "-m", "cluster", "-o", "json")
	if err := json.Unmarshal([]byte(out), &list); err != nil || len(list) == 0 || list[0].Kind != "savepoint" {
		c.t.Fatalf("checkpoint list: %v, %s", err, out)
	}
	if out := c.Nodes[0].Run("seikan", "checkpoint", "show", list[0].Checkpoint, "-m", "cluster"); !strings.Contains(out, "left to read") {
		c.t.Errorf("checkpoint show: %s", out)
	}
	if out, err := c.Nodes[0].Try("seikan", "checkpoint", "delete", list[0].Checkpoint, "-m", "cluster"); err == nil || !strings.Contains(out, "--force") {
		c.t.Errorf("the newest savepoint is deleted: %v, %s", err, out)
	}
	c.Nodes[0].Run("seikan", "checkpoint", "delete", list[0].Checkpoint, "-m", "cluster", "--force")
}
