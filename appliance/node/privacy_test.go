package node

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/config"
	"seikan/appliance/joblog"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/web"
	"seikan/web/auth"
)

const planted = "PLANTED"

// privacyTest is a node with a token for each role.
type privacyTest struct {
	consoleTest
	tokens map[auth.Role]string
}

func newPrivacyTest(t *testing.T) *privacyTest {
	logs, err := joblog.Open(config.Logs{Dir: t.TempDir(), FileName: "server"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = logs.Close() })
	c := &testCluster{t: t, dir: t.TempDir(), ports: freePorts(t, 1), cfg: usual(), nodes: make([]*Server, 1), also: logs.Logger().Handler()}
	c.cfg.HTTP = config.HTTP{Enabled: true, BindAddress: "127.0.0.1", MaxBodyBytes: 1 << 20}
	c.start(0)
	s := c.nodes[0]
	t.Cleanup(func() { s.Stop(context.Background()) })
	c.waitReady(1)
	s.logs = logs
	p := &privacyTest{consoleTest{testCluster: c}, map[auth.Role]string{}}
	if err := s.http.accounts.AddUser(t.Context(), state.Actor{}, "ada", auth.Admin, "a long password 17"); err != nil {
		t.Fatal(err)
	}
	for _, role := range auth.Roles {
		admin := &auth.Login{Name: "ada", Role: auth.Admin}
		_, p.tokens[role], err = s.http.accounts.NewToken(httptest.NewRequest("POST", "/", nil), admin, string(role), role, 1)
		if err != nil {
			t.Fatal(err)
		}
	}
	return p
}

// get returns what a role gets for a path. The empty role sends no login.
func (p *privacyTest) get(role auth.Role, path, language string) string {
	q, err := http.NewRequestWithContext(p.t.Context(), "GET", "http://"+p.nodes[0].HTTPAddr+path, nil)
	if err != nil {
		p.t.Fatal(err)
	}
	if role != "" {
		q.Header.Set("Authorization", "Bearer "+p.tokens[role])
	}
	q.Header.Set("Seikan-Wording", language)
	answer, err := http.DefaultClient.Do(q)
	if err != nil {
		p.t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode == http.StatusInternalServerError {
		p.t.Fatal(path, err, string(text))
	}
	return string(text)
}

func (p *privacyTest) sees(role auth.Role, text string, paths ...string) {
	p.t.Helper()
	for _, path := range paths {
		if got := p.get(role, path, ""); !strings.Contains(got, text) {
			p.t.Errorf("%s of role %q lacks %s: %.2000q", path, role, text, got)
		}
	}
}

func sqlPath(query string) string { return web.APIPrefix + "/sql?sql=" + url.QueryEscape(query) }

// readablePaths returns every path with which the jobs can be read.
func readablePaths(jobs ...string) []string {
	paths := []string{"/finished-jobs?page=1", sqlPath("WITH events AS (SELECT * FROM withheld) SELECT * FROM events")}
	for _, v := range views.Describe() {
		paths = append(paths, sqlPath("SELECT * FROM "+v.Name))
	}
	for _, id := range jobs {
		paths = append(paths, "/logs/job-"+id+".log", "/log/job-"+id+".log", "/jobs/checkpoints/history/"+id)
		for _, r := range web.APIRoutes {
			if r.Method == "GET" && r.Path != "/stream" && auth.Analyst.Includes(r.Role) {
				paths = append(paths, web.APIPrefix+strings.Replace(r.Path, "{job}", id, 1))
			}
		}
		for _, r := range web.Routes {
			if r.Method == "GET" && r.Name != "" {
				paths = append(paths, "/"+r.Name, "/"+r.Name+"/"+id)
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

func TestViewersAndAnalystsSeeNoRowData(t *testing.T) {
	t.Cleanup(state.DisableSearch()) // new errors must not need it
	p := newPrivacyTest(t)
	dir := t.TempDir()
	input := filepath.Join(dir, "in.json")
	target, err := sql.Open("sqlite", dir+"/out.db")
	if err != nil {
		t.Fatal(err)
	}
	_, err = target.Exec(`CREATE TABLE t (name TEXT);
		CREATE TRIGGER refuse BEFORE INSERT ON t BEGIN SELECT RAISE(ABORT, 'unquoted ' || new.name); END`)
	if err := errors.Join(err, target.Close(), os.WriteFile(input, []byte(`{"name":"`+planted+`"}`), 0o600)); err != nil {
		t.Fatal(err)
	}
	run := func(env, kind, sink string, until state.Status) string {
		return p.submit(fmt.Sprintf(`env { job.retry.times = 0, %s }
			source { LocalFile { path = %q, file_format_type = json, schema { fields { name = %s } } } }
			sink { %s }`, env, input, kind, sink), until)
	}
	jdbc := func(url string) string {
		return fmt.Sprintf(`Jdbc { url = %q, database = main, table = t, generate_sink_sql = true }`, url)
	}
	printed := run("", "string", "Console {}", state.Finished)
	rejected := run("dirty.max-count = 1", "int", "Console {}", state.Finished)
	unreadable := run("", "int", "Console {}", state.Failed)
	refused := run("", "string", jdbc("jdbc:sqlite:"+dir+"/out.db"), state.Failed)
	unopened := run("", "string", jdbc("jdbc:sqlite:"+input), state.Failed)
	wait.For(t, "the history has the failures", func() bool {
		const complete = `SELECT 'com' || 'plete' WHERE (SELECT count(*) FROM events WHERE event_type = 'job_failed') = 3
			AND (SELECT count(*) FROM tasks WHERE instr(error_summary, 'unquoted')) > 0`
		return strings.Contains(p.get(auth.Operator, sqlPath(complete), ""), "complete")
	})

	// The value can be guessed from the hash of an error that does not quote it.
	exceptions := web.APIPrefix + "/jobs/" + refused + "/exceptions"
	fingerprint := regexp.MustCompile(`"fingerprint":"(\w{16})"`).FindStringSubmatch(p.get(auth.Operator, exceptions, ""))[1]
	for _, path := range []string{exceptions, sqlPath("SELECT * FROM exceptions"), web.APIPrefix + "/sql/history.db"} {
		p.sees(auth.Operator, fingerprint, path)
		if shown := p.get(auth.Analyst, path, ""); strings.Contains(shown, fingerprint) || !strings.Contains(shown, "fingerprint") {
			t.Errorf("%s does not give an analyst another fingerprint", path)
		}
	}
	p.checkCommands(refused, rejected, unreadable)
	for _, path := range readablePaths(printed, rejected, unreadable, refused) {
		for role, language := range map[auth.Role]string{auth.Viewer: "zh", auth.Analyst: ""} {
			if before, _, found := strings.Cut(p.get(role, path, language), planted); found {
				t.Errorf("%s shows the value to a %s after %q", path, role, before[max(0, len(before)-300):])
			}
		}
	}
	errorPaths := func(id string) []string {
		job := web.APIPrefix + "/jobs/" + id
		const of = " WHERE job_id = '%s'"
		return []string{"/job-info/" + id, "/logs/job-" + id + ".log", job, job + "/exceptions", job + "/logs", job + "/runs",
			sqlPath(fmt.Sprintf("SELECT error_summary FROM job_runs"+of, id)),
			sqlPath(fmt.Sprintf("SELECT message FROM events"+of+" AND event_type = 'job_failed'", id))}
	}
	download := web.APIPrefix + "/sql/history.db"
	p.sees(auth.Operator, planted, errorPaths(refused)...)
	p.sees(auth.Operator, planted, download, "/logs/job-"+printed+".log", "/logs/job-"+rejected+".log", sqlPath("SELECT * FROM pipelines"))
	p.sees("", planted, "/job-info/"+unreadable, "/logs/job-"+printed+".log")
	p.sees(auth.Analyst, "in.json", errorPaths(unreadable)...)
	p.sees(auth.Analyst, "not a database", append(errorPaths(unopened), download)...)
	p.sees(auth.Viewer, `"events":[]`, web.APIPrefix+"/events?q="+planted)
	p.sees(auth.Viewer, `"lines":[]`, web.APIPrefix+"/jobs/"+printed+"/logs?q="+planted)
}
