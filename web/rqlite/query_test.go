package rqlite

import (
	"errors"
	"log/slog"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"seikan/db/query"
	"seikan/db/views"
)

// newServer returns a server with a history of one event.
func newServer(t *testing.T) *Server {
	t.Helper()
	file := filepath.Join(t.TempDir(), views.File)
	w, err := views.Create(file, "1.2.3", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	b := views.Batch{AsOf: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Events: []views.Event{{N: 1, AtMS: 1000, Type: "job_started", Severity: "info", Attrs: "{}"}}}
	if err := errors.Join(w.Put(t.Context(), b), w.Close()); err != nil {
		t.Fatal(err)
	}
	g, err := query.New(query.Config{File: file, Limits: query.Limits{Time: time.Minute, Rows: 3, Bytes: 1 << 20, Memory: 64 << 20}, PerUser: 2, AtOnce: 2})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = g.Close() })
	return &Server{SQL: func() *query.Gateway { return g }, Addr: func() string { return "10.0.0.1:5801" }, Version: func() string { return "1.2.3" }}
}

// send sends a request: a GET if body is "".
func (s *Server) send(t *testing.T, path, body string) (*httptest.ResponseRecorder, error) {
	t.Helper()
	method := "GET"
	if body != "" {
		method = "POST"
	}
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	w := httptest.NewRecorder()
	for _, route := range Routes {
		if route.Path == r.URL.Path {
			return w, route.Do(s, &Call{W: w, Request: r, By: query.Asker{User: "ana", Client: "rqlite"}})
		}
	}
	t.Fatalf("no route %s", path)
	return nil, nil
}

// TestAnswersHaveRqlitesForm has answers that rqlite 8.43 gives to the same queries.
func TestAnswersHaveRqlitesForm(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	for _, test := range []struct{ path, body, want string }{
		{"/db/query?q=" + url.QueryEscape("SELECT 1 AS a, 'x' AS b, 2.5 AS c, NULL AS d, x'0aff' AS e"), "",
			`{"results":[{"columns":["a","b","c","d","e"],"types":["integer","text","real","","blob"],"values":[[1,"x",2.5,null,"Cv8="]]}]}`},
		{"/db/query?blob_array", `["SELECT x'0aff' AS e"]`, `{"results":[{"columns":["e"],"types":["blob"],"values":[[[10,255]]]}]}`},
		{"/db/query?level=strong", `["SELECT event_type FROM events WHERE false", "SELECT 2 AS b"]`,
			`{"results":[{"columns":["event_type"],"types":["text"]},{"columns":["b"],"types":["integer"],"values":[[2]]}]}`},
		{"/db/query", `[["SELECT ? AS a, ? AS b", "x", 7], ["SELECT :a AS a", {"a": 5}]]`,
			`{"results":[{"columns":["a","b"],"types":["text","integer"],"values":[["x",7]]},{"columns":["a"],"types":["integer"],"values":[[5]]}]}`},
		{"/db/query?associative", `["SELECT 1 AS b, 'x' AS a"]`, `{"results":[{"types":{"a":"text","b":"integer"},"rows":[{"a":"x","b":1}]}]}`},
		{"/db/query?timings", `["SELECT 1 AS a"]`, `{"results":[{"columns":["a"],"types":["integer"],"values":[[1]],"time":T}],"time":T}`},
		{"/db/execute?transaction", `["WITH a(b) AS (VALUES (1)) SELECT b FROM a"]`, `{"results":[{"columns":["b"],"types":["integer"],"values":[[1]]}]}`},
		{"/db/query?pretty", `["SELECT 1 AS a"]`, "{\n    \"results\": [\n        {\n            \"columns\": [\n                \"a\"\n            ],\n            \"types\": [\n                \"integer\"\n            ],\n" +
			"            \"values\": [\n                [\n                    1\n                ]\n            ]\n        }\n    ]\n}"},
	} {
		w, err := s.send(t, test.path, test.body)
		got := regexp.MustCompile(`"time":[0-9.e-]+`).ReplaceAllString(w.Body.String(), `"time":T`)
		if err != nil || got != test.want {
			t.Errorf("%s %s:\n got %s, %v\nwant %s", test.path, test.body, got, err, test.want)
		}
		if asOf := w.Header().Get("Seikan-Data-As-Of"); asOf != "2026-01-02T03:04:05.000Z" {
			t.Errorf("%s: the data is of %q", test.path, asOf)
		}
	}
}

func TestErrorsOfStatementsAreInTheAnswer(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	for _, test := range []struct{ path, body, want string }{
		{"/db/request", `["DELETE FROM event"]`, `^\{"results":\[\{"error":"[^"]+"\}\]\}$`},
		{"/db/execute", `["INSERT INTO event(n) VALUES (1)", "SELECT 1 AS a"]`, `^\{"results":\[\{"error":"[^"]+"\},\{"columns":\["a"\]`},
		{"/db/query?associative", `["SELECT missing"]`, `^\{"results":\[\{"rows":\[\],"error":"[^"]*missing[^"]*"\}\]\}$`},
		{"/db/query", `["SELECT value FROM json_each('[1,2,3,4]')"]`, `"values":\[\[1\],\[2\],\[3\]\],"error":"The result is larger than this node allows: there are more than 3 rows\.`},
		{"/db/query?level=none&freshness=1s", `["SELECT 1"]`, `^\{"results":\[\{"error":"stale read: the data is [^"]+ old"\}\]\}$`},
	} {
		if w, err := s.send(t, test.path, test.body); err != nil || !regexp.MustCompile(test.want).MatchString(w.Body.String()) {
			t.Errorf("%s %s: %s, %v", test.path, test.body, w.Body, err)
		}
	}
}

func TestWrongRequests(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	for path, body := range map[string]string{"/db/query": "", "/db/query?q=": "", "/db/query?": "SELECT 1", "/db/query?db_timeout=5": "[]", "/db/request": "[1]", "/db/execute": `["` + strings.Repeat("x", maxBody) + `"]`} {
		var f *Failure
		if w, err := s.send(t, path, body); !errors.As(err, &f) || f.Status < 400 || f.Status >= 500 || w.Body.Len() > 0 {
			t.Errorf("%s %.20s: %v", path, body, err)
		}
	}
}

func TestDiscoveryKeepsTheAddressOfTheClient(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	for path, want := range map[string]string{
		"/nodes":       `{"10.0.0.1:5801":{"id":"10.0.0.1:5801","api_addr":"http://example.com","addr":"10.0.0.1:5801","version":"v8","voter":true,"reachable":true,"leader":true}}`,
		"/nodes?ver=2": `{"nodes":[{"id":"10.0.0.1:5801","api_addr":"http://example.com","addr":"10.0.0.1:5801","version":"v8","voter":true,"reachable":true,"leader":true}]}`,
		"/readyz":      "[+]node ok\n[+]leader ok\n[+]store ok",
	} {
		if w, err := s.send(t, path, ""); err != nil || w.Body.String() != want {
			t.Errorf("%s: %s, %v", path, w.Body, err)
		}
	}
	s.SQL = func() *query.Gateway { return nil }
	var f *Failure
	if _, err := s.send(t, "/readyz", ""); !errors.As(err, &f) || f.Status != 503 {
		t.Errorf("without a history: %v", err)
	}
}
