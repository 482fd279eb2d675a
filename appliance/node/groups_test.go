package node

import (
	"bufio"
	"bytes"
	"database/sql"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/appliance/joblog"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/web"
	"seikan/web/auth"
)

const (
	refusal  = "belongs to group finance; sign in"
	rowValue = "salary-of-ana" // is in a row of the connection ledger, and in no job file
	withKey  = "the cluster key"

	anySink   = "\nsink { Console {} }"
	anyEnv    = "env { job.mode = BATCH }\n"
	plainJob  = anyEnv + `source { FakeSource { row.num = 1, schema { fields { id = bigint } } } }` + anySink
	ledgerJob = anyEnv + `source { Jdbc { connection = ledger, query = "SELECT id FROM entries" } }` + anySink
)

// teamTest is a node with the group finance, its connection ledger, and its saved job books, whose run has failed with an error that
// quotes rowValue. The users are named in-ROLE and out-ROLE.
type teamTest struct {
	*testCluster
	base   string
	run    string
	tokens map[string]string
}

func (c *teamTest) ok(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func newTeamTest(t *testing.T, change ...func(*config.Config)) *teamTest {
	c := &teamTest{tokens: map[string]string{}, testCluster: startCluster(t, 1, func(cfg *config.Config) {
		cfg.HTTP = config.HTTP{Enabled: true, BindAddress: "127.0.0.1", MaxBodyBytes: 1 << 20}
		cfg.RESTV1.Enabled = true
		cfg.RESTV1.Groups = map[string]bool{"DATA": true}
		for _, f := range change {
			f(cfg)
		}
	})}
	s, ctx := c.nodes[0], t.Context()
	c.base = "http://" + s.HTTPAddr + web.APIPrefix
	logs, err := joblog.Open(config.Logs{Dir: t.TempDir(), FileName: "server"}, nil)
	c.ok(err)
	t.Cleanup(func() { _ = logs.Close() })
	s.logs = logs
	for _, role := range auth.Roles {
		for side, group := range map[string]string{"in-": "finance", "out-": "sales"} {
			name := side + string(role)
			c.ok(s.jobs.AddUser(ctx, state.Actor{}, state.User{Name: name, Role: string(role)}, false))
			c.ok(s.http.accounts.SetGroups(ctx, state.Actor{}, name, []string{group}))
			_, c.tokens[name], err = s.http.accounts.NewToken(httptest.NewRequest("POST", "/", nil), &auth.Login{Name: name, Role: role}, "test", role, 1)
			c.ok(err)
		}
	}
	c.addConnection("ledger", "finance")
	failing := `env { job.retry.times = 0 }
		source { Jdbc { connection = ledger, query = "SELECT CAST(json_extract('{}', note) AS TEXT) AS note, id FROM entries" } }` + anySink
	_, err = s.services.Saved.Save(ctx, savedjob.Request{Name: "books", Text: failing})
	c.ok(err)
	c.run = c.start("books").ID
	logs.Logger().Info(rowValue, "job", c.run)
	c.ok(s.jobs.SaveAlertRule(ctx, state.AlertRule{Name: "books", Kind: "failed", Job: "books"}))
	_, err = s.jobs.SaveJob(ctx, "books", func(j *state.SavedJob) error {
		j.Job += " " // cleanups are stored with a new version
		return nil
	}, state.Cleanup{ID: "7", Job: "books", Kind: state.CleanupTable, Status: state.CleanupStopped})
	c.ok(err)
	wait.For(t, "a member sees the error in the history", func() bool {
		_, answer := c.send("in-operator", "GET", c.base+"/jobs/$ID/exceptions", "")
		return strings.Contains(answer, rowValue)
	})
	return c
}

// addConnection adds a SQLite database with a table.
func (c *teamTest) addConnection(name, group string) {
	path := filepath.Join(c.t.TempDir(), name+".db")
	database, err := sql.Open("sqlite", path)
	c.ok(err)
	_, err = database.ExecContext(c.t.Context(), "CREATE TABLE entries (id INTEGER PRIMARY KEY, note TEXT); INSERT INTO entries VALUES (1, '"+rowValue+"')")
	c.ok(errors.Join(err, database.Close()))
	r := connection.Request{Name: name, Plugin: "Jdbc", Options: map[string]any{"url": "jdbc:sqlite:" + path}, Group: &group, Force: true}
	wait.NoError(c.t, "the connection is saved", func() error {
		_, err := c.nodes[0].services.Connections.Save(c.t.Context(), r)
		return err
	})
}

// start runs a saved job to its end.
func (c *teamTest) start(name string) state.Job {
	c.t.Helper()
	started, err := c.nodes[0].services.Saved.Act(c.t.Context(), savedjob.Action{Name: name, Action: savedjob.Run})
	c.ok(err)
	return c.ended(started.JobID)
}

// fill replaces the placeholders of an attempt.
func (c *teamTest) fill(text string) string {
	const dirty = `env { dirty { max-count = 1, sink { Jdbc { connection = ledger, generate_sink_sql = true, table = rejected } } } }` + "\n"
	const masked = `source { Jdbc { url = "jdbc:sqlite::memory:", user = a, password = "******", query = "SELECT 1" } }`
	const copied = `env { job.name = copy }
		source { Jdbc { connection = ledger, table_path = entries } }
		sink { Jdbc { connection = ledger, generate_sink_sql = true, table = copies } }`
	return strings.NewReplacer("$ID", c.run, "$RAW", ledgerJob, "$LEDGER", strconv.Quote(ledgerJob), "$PLAIN", strconv.Quote(plainJob),
		"$DIRTY", strconv.Quote(dirty+plainJob), "$MASKED", strconv.Quote(anyEnv+masked+anySink), "$COPY", strconv.Quote(copied),
		"$NAMED", strconv.Quote("env { job.name = books }\n"+plainJob),
		"$VARIABLE", strconv.Quote(strings.Replace(ledgerJob, "ledger", `"${name}"`, 1)),
		"$JSON", `"env":{"job.mode":"BATCH"},"source":[{"plugin_name":"FakeSource","schema":{"fields":{"id":"int"}}}],"sink":[{"plugin_name":"Console"}]`,
	).Replace(text)
}

// open sends a request as a user, as withKey, or without a login.
func (c *teamTest) open(user, method, url, body string) *http.Response {
	c.t.Helper()
	body = c.fill(body)
	r, err := http.NewRequestWithContext(c.t.Context(), method, c.fill(url), strings.NewReader(body))
	c.ok(err)
	if strings.HasSuffix(url, "/upload") {
		r.Header.Set("Content-Type", "multipart/form-data; boundary=b")
	}
	if user == withKey {
		r.Header.Set(api.ProofHeader, api.Proof(bytes.TrimSpace(c.nodes[0].Guard.Key()), method, r.URL.Path, []byte(body), time.Now()))
	} else if user != "" {
		r.Header.Set("Authorization", "Bearer "+c.tokens[user])
	}
	answer, err := http.DefaultClient.Do(r)
	c.ok(err)
	return answer
}

func (c *teamTest) send(user, method, url, body string) (status int, text string) {
	c.t.Helper()
	answer := c.open(user, method, url, body)
	defer answer.Body.Close()
	all, err := io.ReadAll(answer.Body)
	c.ok(err)
	return answer.StatusCode, string(all)
}

// expect posts to the console's API, and requires a part of the answer.
func (c *teamTest) expect(user, path, body, want string) string {
	c.t.Helper()
	_, answer := c.send(user, "POST", c.base+path, body)
	if !strings.Contains(answer, want) {
		c.t.Errorf("%s %s by %s: %.400s, want %s", path, body, user, answer, want)
	}
	return answer
}

func (c *teamTest) groupOfRun(id string) string {
	run, err := c.nodes[0].jobs.OwnedRun(c.t.Context(), id)
	c.ok(err)
	return run.Group
}

func TestNoJobLeadsAroundAGroup(t *testing.T) {
	t.Parallel()
	c := newTeamTest(t)
	s, ctx := c.nodes[0], t.Context()

	// A run that is not saved takes the group of its connection, and so does its name.
	var submitted struct {
		ID string `json:"job_id"`
	}
	adHoc := strconv.Quote("env { job.name = once }\n" + ledgerJob)
	c.ok(json.Unmarshal([]byte(c.expect("in-operator", "/jobs", `{"format":"hocon","text":`+adHoc+`}`, "job_id")), &submitted))
	if run := c.ended(submitted.ID); run.Status != state.Finished || c.groupOfRun(run.ID) != "finance" {
		t.Errorf("the run of a member is %s in group %q: %s", run.Status, c.groupOfRun(run.ID), run.Error)
	}
	c.expect("out-operator", "/saved-jobs", `{"name":"once","text":$PLAIN}`, refusal)

	// Saved jobs without a group start nothing of the group, and share no position with it.
	c.expect("out-operator", "/saved-jobs", `{"name":"open","text":$PLAIN}`, "created")
	c.expect("in-operator", "/saved-jobs", `{"name":"books","after":"open"}`, "cannot run after open")
	c.expect("in-operator", "/saved-jobs", `{"name":"books","group":""}`, "but job books does not")
	c.expect("in-operator", "/jobs", `{"format":"hocon","text":`+strconv.Quote("env { job.name = open }\n"+ledgerJob)+`}`, "saved job open does not")
	c.ok(s.jobs.ChangeGroups(ctx, state.GroupChange{Group: "finance", Jobs: []string{"day-2020-01-01"}}))
	c.expect("out-operator", "/saved-jobs", `{"name":"day-${run_date}","text":$PLAIN}`, "created")
	disguised := savedjob.Action{Name: "day-${run_date}", Action: savedjob.Run, Parameters: map[string]string{"run_date": "2020-01-01"}}
	if _, err := s.services.Saved.Act(ctx, disguised); !errors.Is(err, state.ErrConflict) {
		t.Errorf("a job whose parameter gives it the name of the group's job: %v", err)
	}

	// A connection gains a group while a job uses it.
	c.addConnection("shop", "")
	c.expect("out-operator", "/saved-jobs", `{"name":"orders","text":`+strconv.Quote(strings.Replace(ledgerJob, "ledger", "shop", 1))+`}`, "created")
	earlier := c.start("orders")
	move := connection.GroupRequest{Names: []string{"shop"}, Group: "finance"}
	if _, err := s.services.Connections.SetGroup(ctx, move); !errors.Is(err, state.ErrConflict) {
		t.Errorf("a group for a connection that another job uses: %v", err)
	}
	c.ok(s.jobs.ChangeGroups(ctx, state.GroupChange{Group: "finance", Connections: move.Names}))                          // as if the job had been saved meanwhile
	c.expect("out-operator", "/saved-jobs", `{"name":"orders","dry_run":true,"text":$PLAIN}`, "connection shop "+refusal) // of the last run
	if run := c.start("orders"); run.Status != state.Failed || !strings.Contains(run.Error, "connection shop belongs to group finance") {
		t.Errorf("a job outside the group of its connection is %s: %s", run.Status, run.Error)
	}
	move.MoveJobs = true
	_, err := s.services.Connections.SetGroup(ctx, move)
	c.ok(err)
	if run := c.start("orders"); run.Status != state.Finished || c.groupOfRun(run.ID) != "finance" || c.groupOfRun(earlier.ID) != "finance" {
		t.Errorf("the moved job is %s, and its runs are in %q and %q", run.Status, c.groupOfRun(earlier.ID), c.groupOfRun(run.ID))
	}
	c.expect("out-operator", "/saved-jobs/orders/actions", `{"action":"run"}`, refusal)

	// Listeners of one topic get different events.
	for _, user := range []string{"in-operator", "out-operator"} {
		stream := c.open(user, "GET", c.base+"/stream?topics=job:$ID", "")
		defer stream.Body.Close()
		lines := bufio.NewScanner(stream.Body)
		for lines.Scan() && !strings.HasPrefix(lines.Text(), "data: {") {
		}
		if !strings.Contains(lines.Text(), `"group":"finance"`) || strings.Contains(lines.Text(), rowValue) != (user == "in-operator") {
			t.Errorf("the stream of %s: %s", user, lines.Text())
		}
	}
	if status, _ := c.send("", "GET", "http://"+s.HTTPAddr+"/log/server.log", ""); status != http.StatusForbidden {
		t.Errorf("the log of the node, without a login: %d", status)
	}
	s.logs.Logger().Info(rowValue)
	if _, answer := c.send("", "POST", "http://"+s.Addr()+api.Path+"job.logs", `{"id":""}`); strings.Contains(answer, rowValue) {
		t.Errorf("the log of no job, without the cluster key: %s", answer)
	}

	// Nodes without the cluster key are kept out, also by a node that has just started and has no state.
	wait.For(t, "the node notes the groups", s.hadGroups.Load)
	restarted := &Server{core: &core{Env: s.Env}}
	c.ok(restarted.recallGroups())
	if !restarted.usesGroups() {
		t.Error("nodes without the cluster key are admitted after a restart")
	}

	// A user who leaves the group loses access at once.
	c.ok(s.http.accounts.SetGroups(ctx, state.Actor{}, "in-operator", nil))
	c.expect("in-operator", "/connections/ledger/test", "", refusal)
}

func TestGroupsWaitForTheUpgradeOfAllNodes(t *testing.T) {
	t.Parallel()
	older := memberRelease{addr: "n2:5801", release: "0.2.0", online: true}
	settings := savedjob.Settings{Group: new("finance")}
	for _, err := range []error{older.admit(settings.Additions()), older.admit(submit.GroupAddition("a connection"))} {
		if !errors.Is(err, state.ErrConflict) {
			t.Errorf("a group with a node of 0.2.0: %v", err)
		}
	}
}
