package web_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"seikan/db/query"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/db/views/viewstest"
	"seikan/web"
	"seikan/web/api"
	"seikan/web/auth"
	"seikan/web/rest"
	"seikan/web/rest/resttest"
)

// withHistory is the backend of a node with a history.
type withHistory struct {
	nothing
	gateway *query.Gateway
}

func (h withHistory) SQL() *query.Gateway { return h.gateway }

// analysts is a node with a history that analysts query over HTTP.
type analysts struct {
	*httptest.Server
	past     *viewstest.History
	accounts *auth.Accounts
	token    string            // of the analyst ana
	ended    chan query.Record // the first queries
}

func newAnalysts(t *testing.T, change ...func(*query.Config)) *analysts {
	t.Helper()
	path := filepath.Join(t.TempDir(), views.File)
	past, err := viewstest.Write(path, viewstest.Small(time.Now()))
	if err != nil {
		t.Fatal(err)
	}
	s := &analysts{past: past, ended: make(chan query.Record, 100)}
	cfg := query.Config{File: path, Limits: query.DefaultLimits, PerUser: 10, AtOnce: 10, Ended: func(r query.Record) {
		select {
		case s.ended <- r:
		default: // nobody waits for it
		}
	}}
	for _, c := range change {
		c(&cfg)
	}
	gateway, err := query.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = gateway.Close() })
	b, quiet := resttest.New(t), slog.New(slog.DiscardHandler)
	s.accounts = auth.NewAccounts(b.Jobs(), func() []byte { return []byte("key") }, func() string { return "cluster" }, quiet)
	console := api.New(withHistory{nothing{b, nil}, gateway}, api.Config{Log: quiet, Accounts: s.accounts})
	s.Server = httptest.NewServer(web.Handler(web.Config{Log: quiet, Login: s.accounts.Login}, rest.New(b, rest.Config{Log: quiet, Location: time.UTC}), console))
	t.Cleanup(s.Close)
	s.token = s.newToken(t, "ana", auth.Analyst)
	return s
}

func (s *analysts) newToken(t *testing.T, user string, role auth.Role) string {
	t.Helper()
	if err := s.accounts.AddUser(t.Context(), state.Actor{}, user, role, "correct horse"); err != nil {
		t.Fatal(err)
	}
	_, secret, err := s.accounts.NewToken(httptest.NewRequest("POST", "/", nil), &auth.Login{Name: user, Role: role}, "test", role, 1)
	if err != nil {
		t.Fatal(err)
	}
	return secret
}

// ask sends a request with the token of ana.
func (s *analysts) ask(t *testing.T, method, path, body string, header ...string) (*http.Response, string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, s.URL+"/api/v1"+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.SetBasicAuth("anything", s.token)
	for i := 0; i+1 < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer, string(text)
}

func TestHowAQueryIsSent(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t)
	const result = `"rows":[[5,"a"]]`
	for _, c := range []struct{ method, path, body, kind, want string }{
		{"POST", "/sql", `{"sql":"SELECT ? + 1 AS n, ? AS t","params":[4,"a"]}`, "application/json", result},
		{"POST", "/sql", `{"sql":"SELECT :n AS n, @t AS t","params":{"n":5,"@t":"a"}}`, "", result},
		{"POST", "/sql", `{"sql":"SELECT 5 AS n, 'a' AS t","format":"csv"}`, "", "n,t\n5,a\n"},
		{"POST", "/sql", `SELECT 5 AS n, 'a' AS t`, "text/plain", result},
		{"POST", "/sql", "-- a comment\nSELECT 5 AS n, 'a' AS t;\n", "application/sql", result},
		{"POST", "/sql", `SELECT 5 AS n, 'a' AS t`, "application/x-www-form-urlencoded", result},           // curl -d
		{"POST", "/sql", `sql=SELECT+5+AS+n%2C+%27a%27+AS+t`, "application/x-www-form-urlencoded", result}, // curl --data-urlencode
		{"POST", "/sql?params=%5B5%5D", `SELECT ? AS n, 'a' AS t`, "", result},
		{"POST", "/sql?format=objects", `SELECT 5 AS n, 'a' AS t`, "", `[{"n":5,"t":"a"}]`},
		{"GET", "/sql?sql=SELECT+5+AS+n", "", "", "n\n5\n"},
		{"GET", "/sql?sql=SELECT+5+AS+n&format=json", "", "", `"rows":[[5]]`},
	} {
		answer, text := s.ask(t, c.method, c.path, c.body, "Content-Type", c.kind)
		if answer.StatusCode != http.StatusOK || !strings.Contains(text, c.want) {
			t.Errorf("%s %s %s: %s %s, want %s", c.method, c.path, c.body, answer.Status, text, c.want)
		}
		if at, err := time.Parse(time.RFC3339, answer.Header.Get("Seikan-Data-As-Of")); err != nil || time.Since(at) > time.Hour {
			t.Errorf("%s: the data is as of %q", c.path, answer.Header.Get("Seikan-Data-As-Of"))
		}
	}
	for accept, want := range map[string]string{"text/csv": "text/csv", "*/*": "application/json", "application/x-ndjson; q=1, */*": "application/x-ndjson", "text/plain": "text/plain", "text/html,*/*;q=0.8": "application/json"} {
		if answer, _ := s.ask(t, "POST", "/sql", "SELECT 1", "Accept", accept); !strings.HasPrefix(answer.Header.Get("Content-Type"), want) {
			t.Errorf("Accept: %s: got %s, want %s", accept, answer.Header.Get("Content-Type"), want)
		}
	}
}

func TestRejectedQueries(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t)
	for _, c := range []struct {
		method, path, body string
		status             int
		want               string
	}{
		{"POST", "/sql", "", 400, `"code":"bad_sql"`},
		{"GET", "/sql", "", 400, `"code":"bad_sql"`},
		{"POST", "/sql", `{"query":"SELECT 1"}`, 400, `unknown field \"query\"`},
		{"POST", "/sql", `{"sql":"SELECT ?","params":[[1]]}`, 400, `"code":"bad_params"`},
		{"POST", "/sql", `{"sql":"SELECT ?","params":[99999999999999999999]}`, 400, "Send it as text"},
		{"POST", "/sql", `{"sql":"SELECT ?","params":"x"}`, 400, "expected an array"},
		{"POST", "/sql?format=xml", "SELECT 1", 400, `format: expected json, objects, table, csv, ndjson, markdown, parquet or xlsx, not \"xml\".`},
		{"POST", "/sql?max_rows=x", "SELECT 1", 400, "max_rows"},
		{"POST", "/sql?exact=x", "SELECT 1", 400, "exact: expected true or false"},
		{"POST", "/sql", "SELECT 1" + strings.Repeat(" ", 1<<20), 413, "1 MiB"},
		{"POST", "/sql", "SELECT *\n FORM jobs", 400, `"code":"bad_sql"`},
		{"POST", "/sql", "SELECT '订单',\n'订单', job_nam FROM jobs", 400, `"line":2,"column":7}`},
		{"GET", "/sql?sql=SELECT+1&token=x", "", 400, `Send an API token: as the header`},
		{"GET", "/sql?sql=SELECT+1&x=" + s.token, "", 400, `"code":"token_in_address"`},
	} {
		answer, text := s.ask(t, c.method, c.path, c.body)
		if answer.StatusCode != c.status || !strings.Contains(text, c.want) || answer.Header.Get("Content-Type") != "application/problem+json" {
			t.Errorf("%s %s %.60s: %s %s, want %d with %s", c.method, c.path, c.body, answer.Status, text, c.status, c.want)
		}
	}
}

// TestNoStatementWrites sends generated statements that would write, create files or change settings.
func TestNoStatementWrites(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t)
	dir := t.TempDir()
	lead := rapid.SampledFrom([]string{"", " \n", "-- a comment\n", "/* SELECT */", "WITH a AS (SELECT 1) ", "SELECT 1; ", ";", "\uFEFF"})
	table := rapid.SampledFrom([]string{"jobs", "run", "main.run", `"run"`, "sqlite_schema", "sqlite_master", "schema_info", "temp.x", "new_one"})
	statement := rapid.SampledFrom([]string{
		"DELETE FROM %s", "INSERT INTO %s DEFAULT VALUES", "REPLACE INTO %s VALUES (1)", "UPDATE %s SET rowid = 1", "DROP TABLE %s", "DROP VIEW %s", "CREATE TABLE %s AS SELECT 1",
		"CREATE TEMP TABLE %s (a)", "CREATE VIRTUAL TABLE %s USING fts5(a)", "ALTER TABLE %s ADD COLUMN a", "ANALYZE %s", "DELETE FROM %s RETURNING *",
		"ATTACH '" + dir + "/%s' AS a", "VACUUM INTO '" + dir + "/%s'", "PRAGMA writable_schema = %s", "PRAGMA journal_mode = %s", "PRAGMA temp_store_directory = '" + dir + "/%s'", "SAVEPOINT %s", "DETACH %s",
	})
	cases := rapid.SampledFrom([]func(string) string{func(s string) string { return s }, strings.ToLower})
	rapid.Check(t, func(r *rapid.T) {
		sql := lead.Draw(r, "lead") + cases.Draw(r, "case")(fmt.Sprintf(statement.Draw(r, "statement"), table.Draw(r, "table")))
		answer, text := s.ask(t, "POST", "/sql", sql, "Content-Type", "text/plain")
		if answer.StatusCode != http.StatusBadRequest && answer.StatusCode != http.StatusForbidden {
			r.Fatalf("%q: %s %s", sql, answer.Status, text)
		}
	})
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("there are new files: %v %v", files, err)
	}
	first := views.Questions()[0]
	_, text := s.ask(t, "POST", "/sql", first.SQL)
	if err := s.past.Answer(first.ID).Check(readers["json"](t, text)); err != nil {
		t.Errorf("the history has changed: %v", err)
	}
}

// TestRowsAreNeverMissingUnnoticed cuts results off, in formats that can say so and in others.
func TestRowsAreNeverMissingUnnoticed(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t, func(c *query.Config) { c.Limits.Rows = 10 })
	const many = "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 11) SELECT i FROM n"
	for _, c := range []struct {
		query  string
		status int
		want   string
	}{
		{"format=json", 200, `[10]],"truncated":true`},
		{"format=table", 200, "\n10\n\nThese are the first 10 rows. There are more.\n"},
		{"format=csv", 422, "set max_rows=10 to get only the first rows"},
		{"format=ndjson", 422, `"code":"result_too_large"`},
		{"format=csv&max_rows=100", 422, `"code":"result_too_large"`},
		{"format=csv&max_rows=10", 200, "i\n1\n2\n3\n4\n5\n6\n7\n8\n9\n10\n"},
		{"format=csv&max_rows=2", 200, "i\n1\n2\n"},
	} {
		answer, text := s.ask(t, "POST", "/sql?"+c.query, many)
		if answer.StatusCode != c.status || !strings.Contains(text, c.want) || (answer.StatusCode == 200 && answer.Header.Get("Seikan-Truncated") != "true") {
			t.Errorf("%s: %s %s (%v), want %d with %s", c.query, answer.Status, text, answer.Header, c.status, c.want)
		}
	}
	if answer, _ := s.ask(t, "POST", "/sql", "SELECT 1"); answer.Header.Get("Seikan-Truncated") != "false" {
		t.Errorf("a complete result has %v", answer.Header)
	}
}

// TestProgramsAreAskedForAPassword asks as Excel does: first without a login.
func TestProgramsAreAskedForAPassword(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t)
	for _, c := range []struct{ method, path, mode, want string }{
		{"GET", "/sql?sql=SELECT+1", "", "Basic realm="},
		{"GET", "/sql?sql=SELECT+1", "navigate", "Basic realm="},
		{"GET", "/sql?sql=SELECT+1", "cors", ""}, // the console's own calls
		{"POST", "/sql", "", ""},
		{"GET", "/jobs", "", ""},
	} {
		answer, text := s.ask(t, c.method, c.path, "", "Authorization", "", "Sec-Fetch-Mode", c.mode)
		if got := answer.Header.Get("WWW-Authenticate"); answer.StatusCode != 401 || !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%v: %s %s, %q", c, answer.Status, text, got)
		}
	}
}

func TestAnalystsShareSavedQueries(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t)
	expect := func(user, method, path, body string, status int, want string) string {
		t.Helper()
		answer, text := s.ask(t, method, "/sql/queries"+path, body, "Authorization", "Bearer "+user)
		if answer.StatusCode != status || !strings.Contains(text, want) {
			t.Errorf("%s %s %s: %s %s, want %d with %s", method, path, body, answer.Status, text, status, want)
		}
		return text
	}
	ana := s.token
	bob := s.newToken(t, "bob", auth.Analyst)
	admin := s.newToken(t, "eva", auth.Admin)
	expect(ana, "GET", "", "", 200, "[]")
	var saved api.SavedQuery
	if err := json.Unmarshal([]byte(expect(ana, "POST", "", `{"name":" 慢任务 ","sql":"SELECT 1"}`, 200, `"name":"慢任务","sql":"SELECT 1","user":"ana"`)), &saved); err != nil {
		t.Fatal(err)
	}
	expect(bob, "GET", "", "", 200, `"own":false`)
	expect(bob, "POST", "", `{"id":"`+saved.ID+`","name":"x","sql":"SELECT 2"}`, 404, "belongs to somebody else")
	expect(bob, "DELETE", "/"+saved.ID, "", 404, "belongs to somebody else")
	expect(admin, "POST", "", `{"id":"`+saved.ID+`","name":"x","sql":"SELECT 2"}`, 200, `"name":"x","sql":"SELECT 2","user":"ana"`)
	expect(ana, "POST", "", `{"name":"","sql":"SELECT 1"}`, 400, "1 to 100 characters")
	expect(ana, "POST", "", `{"name":"x","sql":"`+strings.Repeat("x", 20_001)+`"}`, 400, "20000 bytes")
	expect(ana, "DELETE", "/"+saved.ID, "", 204, "")
	expect(ana, "GET", "", "", 200, "[]")
}
func TestAQueryEndsWhenItsClientDisconnects(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t)
	for pause := 100 * time.Millisecond; pause < 5*time.Second; pause *= 2 { // on a busy machine, the first requests may not arrive
		ctx, disconnect := context.WithTimeout(t.Context(), pause)
		r, err := http.NewRequestWithContext(ctx, "POST", s.URL+"/api/v1/sql", strings.NewReader("WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n"))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+s.token)
		answer, err := http.DefaultClient.Do(r)
		disconnect()
		if err == nil {
			_ = answer.Body.Close()
			t.Fatalf("an endless query has a result: %s", answer.Status)
		}
		select {
		case ended := <-s.ended:
			if ended.Took > query.DefaultLimits.Time/2 {
				t.Errorf("it ended after %s", ended.Took)
			}
			return
		case <-time.After(query.DefaultLimits.Time / 6):
		}
	}
	t.Error("the query still runs")
}

func TestLargeResult(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t)
	_, text := s.ask(t, "POST", "/sql?format=csv", "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 100000) SELECT i, 'a text' AS t FROM n")
	if lines := strings.Count(text, "\n"); lines != 100_001 || !strings.HasSuffix(text, "\n100000,a text\n") {
		t.Errorf("%d lines, the end is %s", lines, text[max(0, len(text)-40):])
	}
}
