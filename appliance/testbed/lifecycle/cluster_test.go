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
	"seikan/appliance/testbed/lifecycle/model"
	"seikan/appliance/testbed/wait"
	"seikan/engine/runtime/rpc"
)

// cluster runs the job on one or three nodes of its own, as a saved job or by REST.
type cluster struct {
	*play
	nodes      *testbed.Cluster
	node       *testbed.Node // the one that is asked, and that the last event has hit
	known      history
	saved      bool
	drained    bool
	refusal    error         // of the last start
	nextPeriod int           // the first that no start has included
	backfilled int           // the first period of the last backfill
	ahead      time.Duration // of the nodes' clocks
}

func newCluster(p *play) *cluster {
	// An overloaded machine must add no events of its own, such as an expired lease or a stop that runs out of time.
	options := testbed.Options{Programs: []string{p.site.program}, Lease: time.Minute, Timeout: wait.Timeout, Seikan: []string{"drain-seconds: 150"}}
	if slices.ContainsFunc(p.steps, func(s step) bool { return among(s.event, "restore-state", "restore-disk") }) {
		options.Backups = testbed.LocalStorage(filepath.Join(p.dir, "backups"))
	}
	size := 1
	if p.has("nodes") {
		size = 3
	}
	c := &cluster{play: p, nodes: testbed.NewCluster(p.trial, size, options)}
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

func (c *cluster) setConnection(args []string) error {
	return c.seikan(append([]string{"connection", "set", "-m", "cluster"}, args...)...)
}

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
	c.setConnections()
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
	c.leg.Restores = how.restore != ""
	c.Logf("POST %s", path)
	c.refusal = c.node.REST(http.MethodPost, path, c.readFile(c.jobFile()), nil)
}

func (c *cluster) startSaved(how remedy) error {
	if !c.saved && c.scheduledPeriods() {
		c.save("--schedule", c.periods.schedule())
	} else if !c.saved {
		c.save()
	}
	if how.restore == "" && !how.startOver && c.last.Status == "SAVEPOINT_DONE" && among(c.mode, model.Full, model.Incremental) {
		how.restore = c.last.ID
	}
	c.leg.Restores = how.restore != ""
	switch {
	case c.scheduledPeriods() && how.flags != nil:
		return c.jobs(append([]string{"run", c.jobName}, how.flags...)...)
	case c.scheduledPeriods():
		c.tick()
		return nil
	case c.mode == model.Periods:
		return c.backfill()
	case how.restore != "":
		return c.jobs("restore", how.restore)
	case how.startOver:
		return c.jobs("run", c.jobName, "--start-over")
	case c.has("schedule") && c.unfinished && how.flags == nil:
		return c.awaitSchedule()
	}
	return c.jobs(append([]string{"run", c.jobName}, how.flags...)...)
}

// awaitSchedule leaves one start to a schedule. That takes up to a minute, so only the starts after an unfinished run use it.
func (c *cluster) awaitSchedule() error {
	before := c.savedJob().Problem
	c.check(c.jobs("save", "-n", c.jobName, "--schedule", "* * * * *"))
	wait.For(c.trial, "the schedule starts the job", func() bool {
		problem := c.savedJob().Problem
		return len(c.runs()) > 0 || (problem != "" && problem != before)
	})
	return c.jobs("save", "-n", c.jobName, "--trigger", "manual")
}

// backfill resumes the backfill that has stopped, or loads the days that have got rows since the last one.
func (c *cluster) backfill() error {
	if c.savedJob().Backfill.Status == "stopped" {
		return c.jobs("backfill", c.jobName, "--resume")
	}
	first := c.nextPeriod
	c.backfilled = first
	c.nextPeriod = max(first+1, (c.revision+dayRows-1)/dayRows)
	c.revision = c.nextPeriod * dayRows // later rows belong to later days
	// A day is the period of the next day's run.
	date := func(day int) string { return firstDay.AddDate(0, 0, day+1).Format(time.DateOnly) }
	return c.jobs("backfill", c.jobName, "--from", date(first), "--to", date(c.nextPeriod-1))
}

func (c *cluster) runs() []run {
	var page struct{ Jobs []run }
	c.ask("jobs", `{"limit":100}`, &page)
	return c.known.without(page.Jobs)
}

// savedJob is the state of a saved job.
type savedJob struct {
	Pending      bool  `json:"start_pending"`
	Queued       int   `json:"queued_starts"`
	NextStart    int64 `json:"next_start_ms"`
	MissingSince int64 `json:"missing_since_ms"`
	Problem      string
	Backfill     struct {
		Status, Problem string
		Done            int
	}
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
	isIdle := !job.Pending && job.Queued == 0 && job.Backfill.Status != "running"
	return isIdle && !slices.ContainsFunc(c.runs(), run.active)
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
	job := c.savedJob()
	return runs, output + job.Problem + job.Backfill.Problem
}

// working returns the nodes that have tasks.
func (c *cluster) working() (nodes []*testbed.Node) {
	for _, n := range testbed.Answer(c.nodes, c.node.Status).Nodes {
		if slices.ContainsFunc(n.Tasks, func(t rpc.TaskReport) bool { return among(t.State, rpc.Starting, rpc.Running) }) {
			nodes = append(nodes, c.nodes.NodeAt(n.Addr))
		}
	}
	return nodes
}

// aim chooses the node that an event hits: one with tasks, if there is any.
func (c *cluster) aim() *testbed.Node {
	if !c.has("nodes") {
		return c.node
	}
	if working := c.working(); working != nil {
		c.node = working[0]
	}
	c.Logf("the event hits node %d", c.node.Index)
	return c.node
}

func (c *cluster) kill() { c.aim().Kill() }

func (c *cluster) terminate() { c.aim().Stop() }

// drain returns when a node has no tasks. If it is the only one, it gets them back when it is revived.
func (c *cluster) drain() {
	drained := c.aim()
	c.setDrained(true)
	wait.For(c.trial, "the drained node has no tasks", func() bool { return !slices.Contains(c.working(), drained) })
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
	c.connected = nil
}

func (c *cluster) wipe() {
	c.wipeState()
	c.wipeCheckpoints()
}

func (c *cluster) revive() {
	stopped := slices.DeleteFunc(slices.Clone(c.nodes.Nodes), (*testbed.Node).Running)
	for _, n := range stopped {
		c.startNode(n)
	}
	if len(stopped) > 0 {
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
