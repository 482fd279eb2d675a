//go:build sqlclients

package sqlclients_test

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/ports"
	"seikan/db/views"
	"seikan/db/views/viewstest"
)

// node is a running node with a history.
type node struct {
	home     testbed.Home
	url      string // of the HTTP port
	port     int    // the HTTP port
	postgres int    // port for clients of PostgreSQL
	token    string // API token of an analyst
	known    *viewstest.History
	history  *sql.DB // the node's own file, read directly
	process  *exec.Cmd
	log      string
}

// running is the node that all tests share.
var running struct {
	sync.Once
	node *node
}

// start returns the node, and starts it for the first test.
func start(t testing.TB) *node {
	t.Helper()
	running.Do(func() {
		dir, err := os.MkdirTemp("", "sqlclients-")
		if err != nil {
			t.Fatal(err)
		}
		free, err := ports.Free(4)
		if err != nil {
			t.Fatal(err)
		}
		n := &node{port: free[1], postgres: free[3], url: fmt.Sprintf("http://127.0.0.1:%d", free[1]), log: filepath.Join(dir, "node.log")}
		n.home = testbed.Home{Dir: dir, Shared: dir, Bin: testbed.Seikan(t), Cluster: "sqlclients", Ports: free[:1], Port: free[0], HTTP: n.port, Interval: 10_000,
			Seikan: []string{fmt.Sprintf("sql: { postgres-port: %d, max-seconds: 4, max-queries: 50, max-queries-per-user: 50 }", n.postgres)}}
		n.begin(t)
		running.node = n
	})
	if running.node == nil {
		t.Fatal("the node did not start, see the first test")
	}
	return running.node
}

// stop ends the node and deletes its files.
func (n *node) stop() {
	_ = n.process.Process.Kill() // it may have ended already
	_ = n.process.Wait()
	_ = n.history.Close()
	_ = os.RemoveAll(n.home.Dir)
}

func (n *node) begin(t testing.TB) {
	t.Helper()
	if err := n.home.Write(); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(n.home.Dir, "state", views.File)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	var err error
	if n.known, err = viewstest.Write(file, viewstest.Small(time.Now())); err != nil {
		t.Fatal(err)
	}
	if n.history, err = views.Open(file); err != nil {
		t.Fatal(err)
	}
	log, err := os.Create(n.log)
	if err != nil {
		t.Fatal(err)
	}
	n.process = n.home.Command("seatunnel-cluster.sh")
	n.process.Stdout, n.process.Stderr = log, log
	if err := n.process.Start(); err != nil {
		t.Fatal(err)
	}
	wait.NoError(t, "the node is ready", func() error {
		if answer, err := http.Get(n.url + "/-/ready"); err == nil {
			_ = answer.Body.Close()
			if answer.StatusCode == http.StatusOK {
				return nil
			}
		}
		text, _ := os.ReadFile(n.log)
		return fmt.Errorf("its log is\n%s", text)
	})
	n.signIn(t)
}

// signIn adds an analyst and creates an API token.
func (n *node) signIn(t testing.TB) {
	t.Helper()
	const password = "correct horse battery"
	add := n.home.Command("seikan", "user", "add", "ana", "--role", "analyst", "--at", fmt.Sprintf("127.0.0.1:%d", n.home.Port))
	add.Stdin = strings.NewReader(password + "\n")
	if out, err := add.CombinedOutput(); err != nil {
		t.Fatalf("add a user: %v\n%s", err, out)
	}
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	browser := &http.Client{Jar: jar}
	var token struct{ Secret string }
	for _, call := range [][2]string{{"/session", `{"name":"ana","password":"` + password + `"}`}, {"/tokens", `{"name":"tests","role":"analyst","days":1}`}} {
		answer, err := browser.Post(n.url+"/api/v1"+call[0], "application/json", strings.NewReader(call[1]))
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(answer.Body)
		_ = answer.Body.Close()
		if err != nil || answer.StatusCode >= 300 || json.Unmarshal(body, &token) != nil {
			t.Fatalf("%s: %s %s %v", call[0], answer.Status, body, err)
		}
	}
	n.token = token.Secret
}

// call sends a request with the API token, and returns its status and body.
func (n *node) call(t testing.TB, method, path string, body any) (int, []byte) {
	t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	r, err := http.NewRequestWithContext(t.Context(), method, n.url+path, bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+n.token)
	r.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	out, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer.StatusCode, out
}

// answers returns what the history answers now to the sample questions. The node adds itself and what it measures, so these
// are not exactly the known answers.
func (n *node) answers(t testing.TB) (out []viewstest.Answer) {
	t.Helper()
	for _, q := range views.Questions() {
		rows, err := n.history.QueryContext(t.Context(), q.SQL)
		if err != nil {
			t.Fatal(err)
		}
		a := viewstest.Answer{}
		if a.Columns, err = rows.Columns(); err != nil {
			t.Fatal(err)
		}
		for rows.Next() {
			row, to := make([]any, len(a.Columns)), make([]any, len(a.Columns))
			for i := range row {
				to[i] = &row[i]
			}
			if err := rows.Scan(to...); err != nil {
				t.Fatal(err)
			}
			a.Rows = append(a.Rows, row)
		}
		if err := rows.Err(); err != nil {
			t.Fatal(err)
		}
		out = append(out, a)
	}
	return out
}
