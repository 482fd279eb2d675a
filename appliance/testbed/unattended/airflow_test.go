//go:build processes

package unattended

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/manual"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// salesTables has a target without a key, which would show repeated rows. Its row 5000 waits for the session's lock.
const salesTables = `
CREATE TABLE sales AS SELECT generate_series(1, 10000) AS id;
CREATE TABLE loaded (id int);
CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NEW; END';
CREATE TRIGGER hold BEFORE INSERT ON loaded FOR EACH ROW WHEN (NEW.id = 5000) EXECUTE FUNCTION hold();
SELECT pg_advisory_lock(1)`

const salesJob = `env { job.name = sales, checkpoint.timeout = 600000 }
source { Jdbc { %[1]s, query = "SELECT id FROM sales" } }
sink { Jdbc { %[1]s, query = "INSERT INTO loaded VALUES (?)" } }`

// recordingSeikan notes the process IDs of the command and of Airflow's task, and the command's output, for each try.
const recordingSeikan = `#!/bin/bash
try=%q/try-$AIRFLOW_CTX_TRY_NUMBER
echo $$ $PPID >"$try.pids"
exec %q "$@" > >(tee "$try.out") 2>&1
`

func operatorToken(t *testing.T, n *testbed.Node) string {
	add := n.Home.Command("seikan", "user", "add", "ana", "--role", "admin")
	add.Stdin = strings.NewReader("correct horse\n")
	run(t, add)
	jar, err := cookiejar.New(nil)
	must(t, err)
	client := &http.Client{Jar: jar, Timeout: wait.Timeout}
	var token struct{ Secret string }
	post := func(path, body string) {
		response, err := client.Post("http://"+httpAddr(n)+"/api/v1"+path, "application/json", strings.NewReader(body))
		must(t, err)
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s", path, response.Status)
		}
		must(t, json.NewDecoder(response.Body).Decode(&token))
	}
	post("/session", `{"name": "ana", "password": "correct horse"}`)
	post("/tokens", `{"name": "airflow", "role": "operator", "days": 1}`)
	return token.Secret
}

// startAirflow runs a scheduler with the manual's DAG and one run of it, "once". It returns a function that makes further commands.
func startAirflow(t *testing.T, home string, n *testbed.Node) (airflow func(args ...string) *exec.Cmd) {
	_, rest, found := strings.Cut(manual.Page(t, "orchestrate.md"), "```python\n")
	if !found {
		t.Fatal("the page has no DAG")
	}
	dag, _, _ := strings.Cut(rest, "```")
	write(t, home, "dags/sales.py", dag)
	write(t, home, "bin/seikan", fmt.Sprintf(recordingSeikan, home, testbed.Seikan(t)))
	port := freePort(t)
	env := append(os.Environ(),
		"PATH="+home+"/bin:"+os.Getenv("PATH"),
		"AIRFLOW_HOME="+home,
		"AIRFLOW__API__HOST=127.0.0.1",
		"AIRFLOW__API__PORT="+port,
		"AIRFLOW__API__BASE_URL=http://127.0.0.1:"+port,
		"AIRFLOW__CORE__EXECUTION_API_SERVER_URL=http://127.0.0.1:"+port+"/execution/",
		"AIRFLOW__CORE__LOAD_EXAMPLES=False",
		"AIRFLOW__CORE__DAGS_ARE_PAUSED_AT_CREATION=False",
		"AIRFLOW__CORE__PARALLELISM=1",
		"AIRFLOW__SCHEDULER__USE_JOB_SCHEDULE=False", // the time of day must not add a run
		"AIRFLOW_VAR_SEIKAN_URL=http://"+httpAddr(n),
		"AIRFLOW_VAR_SEIKAN_TOKEN="+operatorToken(t, n))
	airflow = func(args ...string) *exec.Cmd {
		c := parts.Command("airflow", append([]string{"run"}, args...)...)
		c.Env = env
		return c
	}
	run(t, airflow("db", "migrate"))
	serve(t, airflow("api-server"))
	run(t, airflow("dags", "reserialize"))
	run(t, airflow("dags", "trigger", "sales", "--run-id", "once"))
	wait.NoError(t, "Airflow's API", func() error {
		_, err := get("http://127.0.0.1:" + port + "/api/v2/monitor/health")
		return err
	})
	serve(t, airflow("scheduler", "--skip-serve-logs"))
	return airflow
}

func TestAKilledAirflowTaskLoadsEveryRowOnce(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	conn, env := startPostgres(t, salesTables)
	count := func(query string) (n int) {
		must(t, conn.QueryRow(t.Context(), query).Scan(&n))
		return n
	}
	c := newCluster(t, 1)
	c.StartAll()
	login := fmt.Sprintf("url = %q, user = %q, password = %q", env["POSTGRES_JDBC_URL"], env["POSTGRES_USER"], env["POSTGRES_PASSWORD"])
	save(t, c.Nodes[0], fmt.Sprintf(salesJob, login))
	home := t.TempDir()
	airflow := startAirflow(t, home, c.Nodes[0])

	wait.For(t, "the run is halfway", func() bool {
		return count("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted") > 0
	})
	var command, task int
	_, err := fmt.Sscan(read(t, filepath.Join(home, "try-1.pids")), &command, &task)
	must(t, err)
	must(t, syscall.Kill(task, syscall.SIGKILL))
	_ = syscall.Kill(command, syscall.SIGKILL) // Airflow may have been faster
	wait.For(t, "the second try has an answer", func() bool {
		out, _ := os.ReadFile(filepath.Join(home, "try-2.out")) // missing until Airflow retries
		return len(out) > 0
	})
	_, err = conn.Exec(t.Context(), "SELECT pg_advisory_unlock(1)")
	must(t, err)
	wait.For(t, "the DAG run has succeeded", func() bool {
		out, err := airflow("dags", "state", "sales", "once").Output()
		return err == nil && strings.Contains("\n"+string(out), "\nsuccess")
	})

	t.Log(read(t, filepath.Join(home, "try-2.out")))
	if _, err := os.Stat(filepath.Join(home, "try-3.pids")); err == nil {
		t.Error("the second try has failed")
	}
	rows := count("SELECT count(*) FROM loaded")
	distinct := count("SELECT count(DISTINCT id) FROM loaded JOIN sales USING (id)")
	if rows != 10000 || distinct != 10000 {
		t.Errorf("the target has %d rows, with %d of the source's 10000", rows, distinct)
	}
}
