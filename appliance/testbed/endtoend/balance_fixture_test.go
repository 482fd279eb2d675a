//go:build cdc

package endtoend

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// mirrors is a cluster whose jobs each copy the changes of the table origin to a table of their own, in one PostgreSQL database.
type mirrors struct {
	*cluster
	env      map[string]string // of the server
	database string
	jobs     []string
	spare    *testbed.Node // not a member before join
	writer   sync.WaitGroup
}

// newMirrors creates the database and configures the nodes, without starting them.
func newMirrors(t testing.TB, env map[string]string, nodes int, o testbed.Options) *mirrors {
	t.Helper()
	m := &mirrors{cluster: newCluster(t, nodes+1, o), env: env, database: uniqueName("balance")}
	m.spare = m.Nodes[nodes]
	m.Nodes = m.Nodes[:nodes]
	for _, n := range m.Nodes {
		n.Home.Ports = n.Home.Ports[:nodes]
		m.check(n.Home.Write())
	}
	_, err := m.psqlIn(env["POSTGRES_DB"], "CREATE DATABASE "+m.database)
	m.check(err)
	m.psql("CREATE TABLE origin (id int PRIMARY KEY, value text); ALTER TABLE origin REPLICA IDENTITY FULL; CREATE TABLE enough ()")
	t.Cleanup(func() {
		m.KillAll()
		m.stopWriting()
		wait.NoError(t, "the slots are inactive", func() error {
			_, err := m.psqlIn(env["POSTGRES_DB"], "DROP DATABASE "+m.database+" WITH (FORCE)")
			return err
		})
	})
	return m
}

func (m *mirrors) psqlIn(database, sql string) (string, error) {
	url := fmt.Sprintf("postgresql://%s:%s@%s/%s", m.env["POSTGRES_USER"], m.env["POSTGRES_PASSWORD"], m.env["POSTGRES_ADDR"], database)
	out, err := exec.Command("psql", "-XAtq", url, "-c", sql).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", sql, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func (m *mirrors) psql(sql string) string {
	m.t.Helper()
	out, err := m.psqlIn(m.database, sql)
	m.check(err)
	return out
}

// changeOrigin commits five times a second. Each transaction keeps a row, so that a lost one shows at the end.
const changeOrigin = `DO $$ DECLARE n int := 0; BEGIN
	WHILE NOT EXISTS (SELECT FROM enough) LOOP
		n := n + 3;
		INSERT INTO origin VALUES (n, 'kept'), (n + 1, 'to update'), (n + 2, 'to delete');
		UPDATE origin SET value = md5(n::text) WHERE id = n - 2;
		DELETE FROM origin WHERE id = n - 1;
		COMMIT;
		PERFORM pg_sleep(0.2);
	END LOOP; END $$`

// start starts the nodes, the changes and the jobs, and returns when all targets have rows.
func (m *mirrors) start(jobs int) {
	m.t.Helper()
	m.StartAll()
	m.writer.Go(func() {
		if _, err := m.psqlIn(m.database, changeOrigin); err != nil {
			m.t.Error(err)
		}
	})
	url := "jdbc:postgresql://" + m.env["POSTGRES_ADDR"] + "/" + m.database
	for i := range jobs {
		m.psql(fmt.Sprintf("CREATE TABLE mirror%d (id int PRIMARY KEY, value text, arrived timestamptz DEFAULT clock_timestamp())", i))
		m.jobs = append(m.jobs, m.Submit(m.Nodes[0], fmt.Sprintf(`
env { job.mode = STREAMING, checkpoint.interval = 10000, job.retry.times = 0 }
source { Postgres-CDC { base-url = %[1]q, username = %[2]q, password = %[3]q, table-names = ["%[4]s.public.origin"], slot.name = "%[4]s_%[5]d" } }
sink { Jdbc { url = %[1]q, user = %[2]q, password = %[3]q, generate_sink_sql = true, table = "public.mirror%[5]d" } }`,
			url, m.env["POSTGRES_USER"], m.env["POSTGRES_PASSWORD"], m.database, i)))
	}
	m.waitForNewRows()
}

// overMirrors returns the union of a query, which has a %s for the table, over all targets.
func (m *mirrors) overMirrors(query string) string {
	var all []string
	for i := range m.jobs {
		all = append(all, fmt.Sprintf(query, fmt.Sprint("mirror", i)))
	}
	return "(" + strings.Join(all, " UNION ALL ") + ") AS mirrors"
}

// waitForNewRows waits until each target has a row that was inserted after this call.
func (m *mirrors) waitForNewRows() {
	m.t.Helper()
	newest := m.psql("SELECT coalesce(max(id), 0) FROM origin")
	query := "SELECT min(id) > " + newest + " FROM " + m.overMirrors("SELECT coalesce(max(id), 0) AS id FROM %s")
	wait.Arrived(m.t, "all jobs write new rows", func() bool { return m.psql(query) == "t" })
}

func (m *mirrors) stopWriting() {
	m.psql("INSERT INTO enough DEFAULT VALUES")
	m.writer.Wait()
}

// compare ends the changes, and waits until each target equals the source.
func (m *mirrors) compare() {
	m.t.Helper()
	m.stopWriting()
	differing := m.overMirrors("SELECT '%[1]s', id, o.value AS want, m.value FROM origin o FULL JOIN %[1]s m USING (id) WHERE o.value IS DISTINCT FROM m.value")
	wait.Equal(m.t, "the targets equal the source", func() string { return m.psql("SELECT * FROM " + differing + " LIMIT 10") })
}

// join starts the spare node.
func (m *mirrors) join() {
	m.t.Helper()
	m.Nodes = append(m.Nodes, m.spare)
	m.spare.Start()
	m.WaitHealthy()
}

// homes waits until the subtasks of all jobs run, and returns the address of each one's node, by job.
func (m *mirrors) homes() map[string]string {
	m.t.Helper()
	homes := map[string]string{}
	wait.For(m.t, "all jobs run", func() bool {
		clear(homes)
		s, err := m.Status()
		for _, n := range s.Nodes {
			for _, task := range n.Tasks {
				if n.Reachable && task.Role == rpc.Subtask && task.State == rpc.Running {
					homes[task.JobID] = n.Addr
				}
			}
		}
		return err == nil && len(homes) == len(m.jobs)
	})
	return homes
}

func (m *mirrors) jobsOn(n *testbed.Node) []string {
	m.t.Helper()
	homes := m.homes()
	return slices.DeleteFunc(slices.Clone(m.jobs), func(id string) bool { return homes[id] != n.Addr })
}

// spread returns how many more subtasks the fullest node runs than the emptiest.
func (m *mirrors) spread() int {
	m.t.Helper()
	counts := make([]int, len(m.Nodes))
	for _, addr := range m.homes() {
		counts[m.NodeAt(addr).Index]++
	}
	return slices.Max(counts) - slices.Min(counts)
}

// interruptions returns the messages of the events that have ended attempts during do, by job.
func (m *mirrors) interruptions(do func()) map[string][]string {
	m.t.Helper()
	before := map[string]int{}
	for _, id := range m.jobs {
		before[id] = len(m.endedAttempts(id))
	}
	do()
	m.waitForNewRows()
	during := map[string][]string{}
	for _, id := range m.jobs {
		if added := m.endedAttempts(id)[before[id]:]; len(added) > 0 {
			during[id] = added
		}
	}
	return during
}

func (m *mirrors) endedAttempts(id string) (messages []string) {
	m.t.Helper()
	read := func(n *testbed.Node) (events []state.Event, err error) {
		err = n.Call("job.events", fmt.Sprintf(`{"id":%q,"limit":1000}`, id), &events)
		return events, err
	}
	events := testbed.Answer(m.Cluster, func() ([]state.Event, error) { return testbed.FromAnyNode(m.Cluster, nil, read) })
	for _, e := range events {
		switch state.FailureReason(e.Kind) {
		case state.ReasonFailure, state.ReasonOffline, state.ReasonMoved:
			messages = append(messages, e.Message)
		}
	}
	return messages
}

// restartAll restarts one node after the other, each as soon as the previous one is back.
func (m *mirrors) restartAll() {
	m.t.Helper()
	for _, n := range m.Nodes {
		n.Restart()
		m.WaitHealthy()
	}
}
