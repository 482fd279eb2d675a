//go:build processes

package growth

import (
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/testbed"
	"seikan/appliance/testbed/testlog"
	"seikan/appliance/testbed/wait"
	"seikan/db"
	"seikan/db/raft"
	"seikan/engine/foundation/keyring"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/rpc"
	"seikan/storage"
	"seikan/storage/local"
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

const masters = 3

// hollowCluster is a cluster of masters, with hollow workers in this process.
type hollowCluster struct {
	*testbed.Cluster
	t        testing.TB
	about    api.About      // of the first node
	config   *config.Config // of the first node
	key      []byte
	blobs    storage.Store
	warnings *testlog.Log // of all workers
	workers  []*hollowWorker
	jobs     int // submitted so far

	started, ended atomic.Int64 // coordinators and subtasks
	barriers       atomic.Int64 // see countedSource
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startHollow returns when the master knows all workers.
func startHollow(t testing.TB, workers int, o testbed.Options) *hollowCluster {
	o.Masters = masters
	c := &hollowCluster{Cluster: testbed.StartCluster(t, masters, o), t: t, warnings: testlog.New()}
	first := c.Nodes[0]
	c.about = testbed.Answer(c.Cluster, first.About)
	cfg, problems := config.Load(config.Options{Role: config.Master, Home: first.Home.Dir})
	check(t, problems.Err())
	c.config = cfg
	keyFile, err := cluster.ReadKey(cfg.ClusterKeyFile)
	check(t, err)
	keys, err := keyring.Parse(keyFile)
	check(t, err)
	c.key = keys[0]
	c.blobs, err = local.Open(first.Home.Checkpoints["namespace"])
	check(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the first warnings of the workers:\n%.8000s", c.warnings)
		}
		check(t, c.blobs.Close())
	})
	for i := range workers {
		c.workers = append(c.workers, c.startWorker(fmt.Sprint("hollow-", i)))
	}
	c.waitAdopted(0)
	return c
}

func (c *hollowCluster) countTask(task rpc.TaskSpec, begun bool) {
	switch {
	case task.Role != rpc.Coordinator && task.Role != rpc.Subtask:
	case begun:
		c.started.Add(1)
	default:
		c.ended.Add(1)
	}
}

func (c *hollowCluster) runningJobs() int { return int(c.started.Load()-c.ended.Load()) / tasksPerJob }

// Jobs are submitted by so many clients at once, which wait while so many jobs have yet to start.
const (
	clients = 16
	backlog = 500
)

// startJobs submits jobs of a kind, and waits until the tasks of all jobs run.
func (c *hollowCluster) startJobs(kind string, count int) {
	submits, ctx := errgroup.WithContext(c.t.Context())
	submits.SetLimit(clients)
	for i := 0; i < count && ctx.Err() == nil; i++ {
		c.waitRunning(c.jobs - backlog)
		c.jobs++
		id := fmt.Sprint(c.jobs)
		request := submit.Request{ID: id, Op: "submit-" + id, Format: "hocon", Text: jobText(kind, c.jobs, "")} // Op allows retries
		submits.Go(func() error {
			return wait.Poll(func() error { return api.MethodJobSubmit.Call(ctx, c.workers[0].ToMaster(), request, nil) })
		})
		if c.jobs%1000 == 0 && testing.Verbose() {
			log.Printf("%d jobs submitted, %d running; %d tasks ended, %d leases expired",
				c.jobs, c.runningJobs(), c.ended.Load(), c.expiries())
		}
	}
	check(c.t, submits.Wait())
	c.waitRunning(c.jobs)
}

func (c *hollowCluster) waitRunning(jobs int) { c.waitCount("running jobs", jobs, c.runningJobs) }

// resting returns nil if the workers have told the master that no subtask has work, and that the idle jobs skip checkpoints.
func (c *hollowCluster) resting(idleJobs int) error {
	if got, want := c.sessions().resting, c.jobs+idleJobs; got < want {
		return fmt.Errorf("%d of %d tasks are at rest", got, want)
	}
	return nil
}

// waitAdopted waits until a master after an epoch has renewed the leases of all workers, and knows their tasks.
func (c *hollowCluster) waitAdopted(epoch int64) {
	c.waitCount("adopted workers", len(c.workers), func() (adopted int) {
		for _, w := range c.workers {
			if seen := w.tap.observation(); seen.renewed.epoch > epoch && seen.known.epoch > epoch {
				adopted++
			}
		}
		return adopted
	})
}

func (c *hollowCluster) waitCount(what string, want int, count func() int) {
	wait.NoError(c.t, what, func() error {
		if got := count(); got < want {
			return fmt.Errorf("%d of %d", got, want)
		}
		return nil
	})
}

// sessions combines the counts of all taps.
func (c *hollowCluster) sessions() (all observation) {
	for _, w := range c.workers {
		seen := w.tap.observation()
		all.reports += seen.reports
		all.taskEntries += seen.taskEntries
		all.resting += seen.resting
		all.largestBare = max(all.largestBare, seen.largestBare)
	}
	return all
}

// expiries returns how often a worker has paused its tasks.
func (c *hollowCluster) expiries() int {
	return strings.Count(c.warnings.String(), `msg="lease expired`)
}

// raftEntries returns the leader's commit index.
func (c *hollowCluster) raftEntries() int64 {
	return testbed.Answer(c.Cluster, func() (int64, error) {
		peers, err := c.workers[0].Raft.Nodes(c.t.Context(), 5*time.Second)
		i := slices.IndexFunc(peers, func(p raft.Peer) bool { return p.Leader && p.Reachable })
		if i < 0 {
			return 0, errors.Join(errors.New("no leader responds"), err)
		}
		return int64(peers[i].CommitIndex), nil
	})
}

// checkpoints returns the sum of the numbers of the jobs' newest checkpoints, which grows by one for each that is stored.
func (c *hollowCluster) checkpoints() int64 {
	query := db.S(`SELECT coalesce(sum(id), 0) FROM (SELECT max(id) AS id FROM checkpoint WHERE status = 'COMPLETED' GROUP BY job_id)`)
	rows := testbed.Answer(c.Cluster, func() (*db.Rows, error) { return c.workers[0].Raft.Forwarding().Query(c.t.Context(), query) })
	return rows.Values[0][0].(int64)
}

// killMaster kills the master, and returns its epoch and the time of its death.
func (c *hollowCluster) killMaster(master *testbed.Node) (epoch int64, at time.Time) {
	epoch = testbed.Answer(c.Cluster, func() (int64, error) { return c.workers[0].jobs.Epoch(c.t.Context()) })
	at = time.Now()
	master.Kill()
	return epoch, at
}
