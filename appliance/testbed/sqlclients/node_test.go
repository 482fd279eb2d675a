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
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/ports"
	"seikan/db/views"
	"seikan/db/views/viewstest"
)

// node is a running node with a history.
type node struct {
	*testbed.Node
	url      string // of the HTTP port
	postgres int    // port for PostgreSQL clients
	token    string // API token of an analyst
	known    *viewstest.History
	history  *sql.DB // the node's own file, read directly
}

// start starts a node for a test.
func start(t testing.TB) *node {
	t.Helper()
	free, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	c := testbed.NewCluster(t, 1, testbed.Options{Programs: []string{testbed.Seikan(t)},
		Seikan: []string{fmt.Sprintf("sql: { postgres-port: %d, max-seconds: 4, max-queries: 50, max-queries-per-user: 50 }", free[0])}})
	n := &node{Node: c.Nodes[0], postgres: free[0], url: fmt.Sprint("http://127.0.0.1:", c.Nodes[0].Home.HTTP)}
	file := filepath.Join(n.Path("state"), views.File)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if n.known, err = viewstest.Write(file, viewstest.Small(time.Now())); err != nil {
		t.Fatal(err)
	}
	if n.history, err = views.Open(file); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.history.Close() }) // it is only read
	c.StartAll()
	n.signInAs(t, "analyst")
	return n
}

// signInAs adds a user with a role and creates an API token.
func (n *node) signInAs(t testing.TB, role string) {
	t.Helper()
	const password = "correct horse battery"
	add := n.Home.Command("seikan", "user", "add", "ana", "--role", role, "--at", n.Addr)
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
	session := `{"name":"ana","password":"` + password + `"}`
	for _, call := range [][2]string{{"/session", session}, {"/tokens", `{"name":"tests","role":"` + role + `","days":1}`}} {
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
			row := make([]any, len(a.Columns))
			to := make([]any, len(a.Columns))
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
