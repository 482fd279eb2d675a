//go:build lifecycle

package lifecycle

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
	"seikan/engine/runtime/rpc"
)

// cluster runs the job on a node of its own, as a saved job or by REST.
type cluster struct {
	*play
	nodes   *testbed.Cluster
	node    *testbed.Node
	known   history
	saved   bool
	drained bool
	refusal error // of the last start
}

func newCluster(p *play) *cluster {
	// An overloaded machine must add no events of its own, such as an expired lease or a stop that runs out of time.
	options := testbed.Options{Programs: []string{p.site.program}, Lease: time.Minute, Timeout: wait.Timeout, Seikan: []string{"drain-seconds: 150"}}
	if slices.ContainsFunc(p.steps, func(s step) bool { return among(s.event, "restore-state", "restore-disk") }) {
		options.Backups = testbed.LocalStorage(filepath.Join(p.dir, "backups"))
	}
	c := &cluster{play: p, nodes: testbed.NewCluster(p.trial, 1, options)}
	c.node = c.nodes.Nodes[0]
	c.empty("backups")
	c.revive()
	return c
}

// empty replaces a folder of the play by an empty one.
func (c *cluster) empty(folder string) {
	path := filepath.Join(c.dir, folder)
	c.check(os.RemoveAll(path))
	c.check(os.MkdirAll(path, 0o755))
}

func (c *cluster) seikan(args ...string) error {
	return c.execute(c.node.Home.Command("seikan", args...), nil)
}

func (c *cluster) jobs(args ...string) error { return c.seikan(append([]string{"job"}, args...)...) }

// ask repeats a call of the command line's API until it succeeds. That is much faster than a command.
func (c *cluster) ask(operation, body string, answer any) {
	var text json.RawMessage
	wait.NoError(c.trial, "the node answers "+operation, func() error { return c.node.Call(operation, body, &text) })
	c.check(json.Unmarshal(text, answer))
}

func (c *cluster) save(flags ...string) {
	c.check(c.jobs(append([]string{"save", c.jobFile()}, flags...)...))
	c.saved = true
}

func (c *cluster) edit() {
	if c.starter == "saved" {
		c.save()
	}
}

func (c *cluster) start(how remedy) {
	if c.starter == "saved" {
		c.refusal = c.startSaved(how)
		return
	}
	if how.restore == "" && !how.startOver && among(c.last.Status, "FAILED", "SAVEPOINT_DONE", "RUNNING") {
		how.restore = c.last.ID
	}
	path := "/submit-job?format=hocon"
	if how.restore != "" {
		path += "&isStartWithSavePoint=true&jobId=" + how.restore
	}
	c.Logf("POST %s", path)
	c.refusal = c.node.REST(http.MethodPost, path, c.readFile(c.jobFile()), nil)
}

func (c *cluster) startSaved(how remedy) error {
	if !c.saved {
		c.save()
	}
	switch {
	case how.restore != "":
		return c.jobs("restore", how.restore)
	case how.startOver:
		return c.jobs("run", c.name, "--start-over")
	case c.last.Status == "SAVEPOINT_DONE" && !c.continuous():
		return c.jobs("restore", c.last.ID)
	}
	return c.jobs("run", c.name)
}

func (c *cluster) runs() []run {
	var page struct{ Jobs []run }
	c.ask("jobs", `{"limit":100}`, &page)
	return c.known.without(page.Jobs)
}

// savedJob is the state of a saved job.
type savedJob struct {
	Pending bool `json:"start_pending"`
	Queued  int  `json:"queued_starts"`
	Problem string
}

func (c *cluster) savedJob() savedJob {
	var all []savedJob
	c.ask("saved.list", "{}", &all)
	if len(all) == 0 {
		return savedJob{}
	}
	return all[0]
}

func (c *cluster) ended() bool {
	if slices.ContainsFunc(c.runs(), run.active) {
		return false
	}
	job := c.savedJob() // a start that resumes a failed run is followed by a new one
	return !job.Pending && job.Queued == 0 && !slices.ContainsFunc(c.runs(), run.active)
}

func (c *cluster) outcome() (runs []run, output string) {
	runs = c.runs()
	for i := range runs {
		wait.NoError(c.trial, "the node returns the report", func() error {
			err := c.node.Call("job.report", fmt.Sprintf(`{"id":%q,"run":%d}`, runs[i].ID, runs[i].RunNo), &runs[i].Report)
			if err != nil && strings.Contains(err.Error(), `"no_report"`) { // the run has ended before its first row
				return nil
			}
			return err
		})
		output += runs[i].Error
	}
	c.known.add(runs)
	if c.refusal != nil {
		return runs, c.refusal.Error()
	}
	return runs, output + c.savedJob().Problem
}

func (c *cluster) kill() { c.node.Kill() }

func (c *cluster) terminate() { c.node.Stop() }

// drain returns when the node has no tasks. They move to the same node when it is revived.
func (c *cluster) drain() {
	c.setDrained(true)
	wait.For(c.trial, "the drained node has no tasks", func() bool {
		tasks := testbed.Answer(c.nodes, c.node.Status).Nodes[0].Tasks
		return !slices.ContainsFunc(tasks, func(t rpc.TaskReport) bool { return among(t.State, rpc.Starting, rpc.Running) })
	})
}

func (c *cluster) setDrained(on bool) {
	c.ask("node.drain", fmt.Sprintf(`{"node":%q,"on":%t}`, c.node.Addr, on), new(any))
	c.drained = on
}

func (c *cluster) stop(id string, savepoint bool) error {
	c.Logf("POST /stop-job for %s, savepoint: %t", id, savepoint)
	return c.node.REST(http.MethodPost, "/stop-job", fmt.Sprintf(`{"jobId":%s,"isStopWithSavePoint":%t}`, id, savepoint), nil)
}

func (c *cluster) wipeCheckpoints() { c.empty("data/checkpoint") }

// wipeState leaves only the checkpoint storage.
func (c *cluster) wipeState() {
	c.node.Wipe()
	c.empty("backups")
	c.saved, c.known = false, nil
}

func (c *cluster) wipe() {
	c.wipeState()
	c.wipeCheckpoints()
}

func (c *cluster) revive() {
	if !c.node.Running() {
		c.node.Start()
		wait.NoError(c.trial, "the node is healthy", func() error {
			if !c.node.Running() {
				log := c.node.Log()
				c.fail("stuck", "the node does not start: %s", log[max(0, len(log)-500):])
			}
			return c.nodes.Healthy()
		})
	}
	if c.drained {
		c.setDrained(false)
	}
}
