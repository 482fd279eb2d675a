//go:build cdc

package endtoend

import (
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/api"
	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
)

// copies is a cluster whose batch jobs each copy the table origin to a table of their own. They log in with a role of their own, which
// has the name of their PostgreSQL database.
type copies struct {
	*cluster
	env  map[string]string // of the server
	name string
	rows int // of origin
	jobs []string
}

// newCopies starts the nodes. The role may have so many connections, or any number for -1.
func newCopies(t testing.TB, nodes int, o testbed.Options, connections, rows int) *copies {
	t.Helper()
	env := parts.Env(t, "postgres", "POSTGRES_ADDR", "POSTGRES_DB", "POSTGRES_USER", "POSTGRES_PASSWORD")
	o.Lease = 20 * time.Second // outlasts a change of master on a busy machine
	c := &copies{cluster: startCluster(t, nodes, o), env: env, name: uniqueName("crowd"), rows: rows}
	c.psql(env["POSTGRES_DB"], fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD 'copies-secret' CONNECTION LIMIT %d", c.name, connections))
	c.psql(env["POSTGRES_DB"], fmt.Sprintf("CREATE DATABASE %[1]s OWNER %[1]s", c.name))
	t.Cleanup(func() {
		c.KillAll()
		c.psql(env["POSTGRES_DB"], "DROP DATABASE "+c.name+" WITH (FORCE)")
	})
	c.psql(c.name, fmt.Sprintf("SET ROLE %s; CREATE TABLE origin (id int PRIMARY KEY); INSERT INTO origin SELECT generate_series(1, %d)", c.name, rows))
	return c
}

// psql runs statements as the administrator, for whom the role's limit does not count.
func (c *copies) psql(database, sql string) string {
	c.t.Helper()
	url := fmt.Sprintf("postgresql://%s:%s@%s/%s", c.env["POSTGRES_USER"], c.env["POSTGRES_PASSWORD"], c.env["POSTGRES_ADDR"], database)
	out, err := exec.Command("psql", "-XAtq", url, "-c", sql).CombinedOutput()
	if err != nil {
		c.t.Fatalf("%s: %v: %s", sql, err, out)
	}
	return strings.TrimSpace(string(out))
}

func (c *copies) url() string { return "jdbc:postgresql://" + c.env["POSTGRES_ADDR"] + "/" + c.name }

func (c *copies) login() string {
	return fmt.Sprintf("url = %q, user = %s, password = copies-secret", c.url(), c.name)
}

// submit starts further jobs, with options of env and of both connectors.
func (c *copies) submit(count int, env, login string) {
	c.t.Helper()
	for range count {
		c.jobs = append(c.jobs, c.Submit(c.Nodes[0], fmt.Sprintf(`env { %s }
source { Jdbc { %s, table_path = public.origin } }
sink { Jdbc { %[2]s, generate_sink_sql = true, table = public.copy_%d } }`, env, login, len(c.jobs))))
	}
}

// failures waits for the end of all jobs, checks the targets of those that have finished, and returns the errors of the others.
func (c *copies) failures() (errors []string) {
	c.t.Helper()
	for i, id := range c.jobs {
		wait.For(c.t, "job "+id+" ends", func() bool { return state.Status(c.status(id)).Ended() })
		if j := testbed.Answer(c.Cluster, func() (testbed.Job, error) { return c.Job(id) }); j.Status != "FINISHED" {
			errors = append(errors, j.ErrorMsg)
			continue
		}
		if got := c.psql(c.name, fmt.Sprintf("SELECT count(*) || ' ' || count(DISTINCT id) FROM copy_%d", i)); got != fmt.Sprint(c.rows, c.rows) {
			c.t.Errorf("job %s has written %s rows and keys", id, got)
		}
	}
	return errors
}

func (c *copies) mustFinish() {
	c.t.Helper()
	if errors := c.failures(); errors != nil {
		c.t.Fatalf("%d jobs have failed: %s", len(errors), errors[0])
	}
}

// waitFor waits until a job gives a reason for waiting.
func (c *copies) waitFor(id, reason string) {
	c.t.Helper()
	wait.NoError(c.t, "the job waits", func() error {
		var progress api.JobProgress
		if err := c.Nodes[0].Call("job.progress", fmt.Sprintf(`{"id":%q}`, id), &progress); err != nil {
			return err
		}
		if !strings.Contains(progress.Waiting, reason) {
			return fmt.Errorf("job %s is %s and says %q", id, c.status(id), progress.Waiting)
		}
		return nil
	})
}

// cutOff returns a cluster of three in which one node cannot reach the database.
func cutOff(t testing.TB, isMaster bool) (c *copies, bad *testbed.Node) {
	c = newCopies(t, 3, testbed.Options{Isolated: true}, -1, 100)
	bad = c.WaitMaster()
	if !isMaster {
		bad = c.Others(bad)[0]
	}
	for _, n := range c.Others(bad) {
		n.Reach(c.env["POSTGRES_ADDR"])
	}
	return c, bad
}

// The node is the master, so planning needs another node, too.
func TestJobsAvoidANodeThatCannotReachTheirServer(t *testing.T) {
	t.Parallel()
	c, bad := cutOff(t, true)
	blamed := func() (addrs []string) {
		for _, n := range testbed.Answer(c.Cluster, func() (api.ClusterStatus, error) { return c.Status() }).Nodes {
			if slices.Contains(n.Unreachable, c.env["POSTGRES_ADDR"]) {
				addrs = append(addrs, n.Addr)
			}
		}
		return addrs
	}
	c.submit(3, "job.retry.times = 1, job.retry.interval.seconds = 0", c.login())
	c.mustFinish()
	wait.For(t, "the node is blamed", func() bool { return slices.Equal(blamed(), []string{bad.Addr}) })
	c.submit(3, "job.retry.times = 0", c.login())
	c.mustFinish()
	bad.Reach(c.env["POSTGRES_ADDR"])
	wait.For(t, "a probe succeeds", func() bool { return blamed() == nil })
}

// The node is the master, so its plans are refused, too.
func TestJobsAvoidANodeThatTheirServerRefuses(t *testing.T) {
	t.Parallel()
	c := newCopies(t, 2, testbed.Options{Isolated: true}, -1, 100)
	server := c.env["POSTGRES_ADDR"]
	refused := c.WaitMaster()
	admitted := c.Others(refused)[0]
	refused.ReachFrom(net.IPv4(127, 0, 0, 2), server) // not in pg_hba.conf
	admitted.Reach(server)
	warned := func() bool {
		status := testbed.Answer(c.Cluster, func() (api.ClusterStatus, error) { return c.Status() })
		return strings.Contains(strings.Join(status.Warnings, "\n"), refused.Addr+" was refused by "+server)
	}
	c.submit(1, "job.retry.times = 0", c.login())
	c.mustFinish()
	wait.For(t, "the status names the node", warned)

	c.Lead(admitted) // the new master has to find out again, from the tasks
	c.WaitHealthy()
	c.submit(2, "job.retry.times = 0, parallelism = 2", c.login())
	c.mustFinish()
	wait.For(t, "the status names the node again", warned)
}

func TestJobsWaitForAFullServerAndForTheirConnection(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := newCopies(t, 1, testbed.Options{}, 1, 100)
	occupant, err := pgx.Connect(t.Context(), fmt.Sprintf("postgres://%[1]s:copies-secret@%s/%[1]s", c.name, c.env["POSTGRES_ADDR"]))
	c.check(err)
	defer occupant.Close(t.Context())
	c.submit(1, "job.retry.times = 0", c.login())
	c.waitFor(c.jobs[0], "too many connections")
	c.psql(c.name, "ALTER ROLE "+c.name+" CONNECTION LIMIT -1")
	c.mustFinish()

	set := func(options ...string) {
		c.Nodes[0].Run("seikan", append([]string{"connection", "set", "shop", "-m", "cluster"}, options...)...)
	}
	set("--type", "Jdbc", "url="+c.url(), "user="+c.name, "password=copies-secret")
	set("max_batch_runs=1")
	c.psql(c.name, "INSERT INTO origin SELECT generate_series(101, 10000)")
	c.submit(1, "read_limit.rows_per_second = 1", "connection = shop")
	slow := c.jobs[1]
	c.WaitStatus(slow, "RUNNING")
	c.submit(2, "", "connection = shop")
	for _, id := range c.jobs[2:] {
		c.waitFor(id, "waiting for other runs that use connection shop (max_batch_runs = 1)")
	}
	set("max_batch_runs=2")
	for _, id := range c.jobs[2:] {
		c.WaitStatus(id, "FINISHED")
	}
	if got := c.status(slow); got != "RUNNING" {
		t.Errorf("the first run is %s", got)
	}
}
