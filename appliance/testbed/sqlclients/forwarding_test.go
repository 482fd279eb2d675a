//go:build sqlclients

package sqlclients_test

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/wait"
	"seikan/db/views"
)

// startWithoutReplica starts five masters without an HTTP port, and a worker that has a history of its own.
func startWithoutReplica(t *testing.T) (*testbed.Cluster, *node) {
	t.Helper()
	free, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	c := testbed.NewCluster(t, 6, testbed.Options{Masters: 5, Programs: []string{testbed.Seikan(t)},
		Seikan: []string{"sql: { postgres-port: 0 }"}})
	n := &node{Node: c.Nodes[5], postgres: free[0], url: fmt.Sprint("http://127.0.0.1:", c.Nodes[5].Home.HTTP)}
	configure(t, n.Node, "postgres-port: 0", fmt.Sprint("postgres-port: ", n.postgres))
	for _, master := range c.Nodes[:5] {
		configure(t, master, "enable-http: true", "enable-http: false")
	}
	file := filepath.Join(n.Path("state"), views.File)
	w, err := views.Create(file, "test", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	yesterday := time.Now().Add(-30 * time.Hour).UnixMilli()
	old := views.Batch{Events: []views.Event{{N: 1 << 30, AtMS: yesterday, Type: "only_here", Attrs: "{}"}}}
	if err := errors.Join(w.Put(t.Context(), old), w.Close()); err != nil {
		t.Fatal(err)
	}
	c.StartAll()
	wait.For(t, "the worker has handed its history over", func() bool {
		_, err := os.Stat(file)
		return errors.Is(err, fs.ErrNotExist)
	})
	return c, n
}

func configure(t *testing.T, n *testbed.Node, from, to string) {
	t.Helper()
	path := n.Path("config/seatunnel.yaml")
	text, err := os.ReadFile(path)
	if err != nil || !strings.Contains(string(text), from) {
		t.Fatalf("%s lacks %q (%v)", path, from, err)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(string(text), from, to, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
}

// awaitAnswer waits until a call succeeds with a body that matches a pattern.
func (n *node) awaitAnswer(t *testing.T, method, path string, body any, pattern string) {
	t.Helper()
	wait.NoError(t, path+" has "+pattern, func() error {
		status, text := n.call(t, method, path, body)
		if status >= 300 || !regexp.MustCompile(pattern).Match(text) {
			return fmt.Errorf("%d %.1500s", status, text)
		}
		return nil
	})
}

func (n *node) awaitValue(t *testing.T, query, want string) {
	t.Helper()
	n.awaitAnswer(t, "POST", "/db/query", []string{query}, regexp.QuoteMeta("[["+want+"]]"))
}

func TestANodeWithoutAReplicaAnswersAllClients(t *testing.T) {
	t.Parallel()
	c, n := startWithoutReplica(t)
	n.signInAs(t, "admin")
	const job = `env { job.name = forwarded, job.mode = STREAMING }
		source { FakeSource { row.num = 137, schema { fields { id = bigint } } } }
		sink { Console { log.print.data = false } }`
	n.awaitAnswer(t, "POST", "/api/v1/jobs", map[string]any{"text": job, "format": "hocon"}, "job_id")
	const written = "SELECT sum(rows_out) FROM metrics_5s WHERE vertex_id = 2"
	n.awaitValue(t, written, "137")
	n.awaitValue(t, "SELECT sink_rows FROM job_runs", "137")
	n.awaitAnswer(t, "POST", "/api/v1/sql", map[string]string{"sql": written}, `\[137\]`)
	if out := n.Run("seikan", "sql", "-c", written); !strings.Contains(out, "137") {
		t.Errorf("seikan sql prints %s", out)
	}
	id := n.onlyJob(t)
	for path, pattern := range map[string]string{
		"/running-jobs":          "forwarded",
		"/api/v1/jobs":           "forwarded",
		"/api/v1/sql/history.db": "^SQLite format 3",
		"/db/backup":             "^SQLite format 3",
		"/api/v1/jobs/" + id + "/metrics?range=15m": `"sink_rows_per_s":\[[^\]]*27\.4(,0)+\]`,
	} {
		n.awaitAnswer(t, "GET", path, nil, pattern)
	}
	nodePort := &node{url: "http://" + n.Addr, token: n.token}
	nodePort.awaitAnswer(t, "GET", "/hazelcast/rest/maps/running-jobs", nil, "forwarded")
	n.checkStream(t)
	n.awaitAnswer(t, "PUT", "/api/v1/nodes/"+n.Addr+"/tags", map[string]any{"tags": map[string]string{"a": "b"}}, "")
	const downloads = "SELECT DISTINCT actor, client_ip FROM events WHERE attrs_json LIKE '%-- down' || 'load%'"
	n.awaitValue(t, downloads, `"ana","127.0.0.1"`)

	n.awaitAnswer(t, "POST", "/api/v1/jobs", map[string]any{"text": job, "format": "hocon", "based_on": id, "latest_run": 1}, "job_id")
	n.awaitValue(t, written, "274")
	status, text := n.call(t, "POST", "/api/v1/jobs", map[string]any{"text": job, "format": "hocon", "based_on": id, "latest_run": 1})
	if status != http.StatusConflict {
		t.Errorf("submitting an outdated edit: %d %s", status, text)
	}

	holders := c.Nodes[:1]
	if os.Getenv("SEIKAN_RELEASE_CHECK") != "" {
		holders = c.Nodes[:5] // one of them is the worker's first choice
	}
	for _, holder := range holders {
		holder.Kill()
		n.awaitValue(t, "SELECT count(*) FROM events WHERE event_type = 'only_here'", "1")
		n.awaitAnswer(t, "GET", "/api/v1/jobs", nil, "forwarded")
		holder.Start()
		c.WaitHealthy()
	}
}

// onlyJob returns the ID of the only job, as a PostgreSQL client reads it.
func (n *node) onlyJob(t *testing.T) (id string) {
	t.Helper()
	client, err := pgx.Connect(t.Context(), fmt.Sprintf("postgres://ana:%s@127.0.0.1:%d/history", n.token, n.postgres))
	if err != nil {
		t.Fatal(err)
	}
	err = client.QueryRow(t.Context(), "SELECT job_id FROM job_runs WHERE job_name = $1", "forwarded").Scan(&id)
	if err := errors.Join(err, client.Close(t.Context())); err != nil {
		t.Fatal(err)
	}
	return id
}

// checkStream reads the beginning of the console's stream, which requires a login whatever a client says of itself.
func (n *node) checkStream(t *testing.T) {
	t.Helper()
	for token, want := range map[string]string{n.token: "retry:", "": "not_signed_in"} {
		r, err := http.NewRequestWithContext(t.Context(), "GET", n.url+"/api/v1/stream?topics=overview", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+token)
		r.Header.Set("Seikan-Caller", `{"user":{"Name":"ana","Role":"admin"}}`)
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		line, err := bufio.NewReader(answer.Body).ReadString('\n')
		_ = answer.Body.Close() // it is only read
		if !strings.Contains(line, want) {
			t.Errorf("the stream begins with %q, want %q (%v)", line, want, err)
		}
	}
}
