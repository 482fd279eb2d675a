package endtoend

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/testbed"
)

// quick returns the options for a cluster on loopback that notices a lost node soon.
func quick() testbed.Options {
	return testbed.Options{Lease: 2 * time.Second, Interval: 200 * time.Millisecond}
}

// file writes a file of the test, and returns its path.
func (c *cluster) file(name, text string) string {
	c.t.Helper()
	path := filepath.Join(c.Dir, name)
	c.check(os.WriteFile(path, []byte(text), 0o600))
	return path
}

// status returns the status of a job.
func (c *cluster) status(id string) string {
	c.t.Helper()
	return testbed.Answer(c.Cluster, func() (testbed.Job, error) { return c.Job(id) }).Status
}

func hasTasks(n api.NodeStatus) bool { return n.SlotsUsed > 0 && n.Reachable }
func isMaster(n api.NodeStatus) bool { return n.Master && n.Reachable }

const oneRow = `
env { job.retry.times = 20 }
source { FakeSource { row.num = 1, schema { fields { id = bigint } } } }
sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 1 }, { rule_type = MAX_ROW, rule_value = 1 } ] } } }`

const endless = `
env { job.mode = "STREAMING", checkpoint.interval = 200, job.retry.times = 20, read_limit.rows_per_second = 1000, job.retry.interval.seconds = 0 }
source { FakeSource { row.num = 100000000, split.num = 10000, split.read-interval = 0, schema { fields { id = bigint } } } }
sink { Console { log.print.data = false } }`

// ledger writes the ledger job and its input into dir, and returns the path of the job file. The job is held halfway until its
// gate is moved or released. env has additional settings.
func (c *cluster) ledger(dir string, to target, env ...string) (conf string, gate testbed.Gate) {
	c.t.Helper()
	in := filepath.Join(dir, "in")
	c.check(os.MkdirAll(in, 0o700))
	writeInput(c.t, in)
	env = append(env, "checkpoint.interval = 200, job.retry.times = 100, job.retry.interval.seconds = 0, read_limit.rows_per_second = 1500")
	text := strings.Replace(fmt.Sprintf(ledgerJob, in, to.sink(dir)), "checkpoint.interval = 60, read_limit.rows_per_second = 20000", strings.Join(env, ", "), 1)
	conf, gate = filepath.Join(dir, "ledger.conf"), c.Gate("ledger")
	c.check(os.WriteFile(conf, []byte(text), 0o600))
	gate.HoldAt(ledgerRows / 2)
	return conf, gate
}
