package node

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/web"
	consoleapi "seikan/web/api"
)

var (
	actOnJob  = web.APIRoute{Method: "POST", Path: "/jobs/{job}/actions"}
	jobEffect = web.APIRoute{Method: "GET", Path: "/jobs/{job}/effect"}
)

// signIn creates the admin ana, who makes all further calls.
func (c *consoleTest) signIn() {
	c.t.Helper()
	token, err := c.nodes[0].http.accounts.SetupToken(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	c.call(web.APIRoute{Method: "POST", Path: "/setup"}, "/setup", `{"token":"`+token+`","name":"ana","password":"correct horse"}`, 200)
}

// act does something with a job and waits for its new status. It returns the ID of the job that runs then.
func (c *consoleTest) act(id, body string, until state.Status) string {
	c.t.Helper()
	var out consoleapi.NewJobID
	if err := json.Unmarshal([]byte(c.call(actOnJob, "/jobs/"+id+"/actions", body, 200)), &out); err != nil || out.JobID == "" {
		c.t.Fatalf("%s: job %q, %v", body, out.JobID, err)
	}
	c.reaches(out.JobID, until)
	return out.JobID
}

func (c *consoleTest) reaches(id string, until state.Status) {
	c.t.Helper()
	wait.For(c.t, "job "+id+" is "+string(until), func() bool {
		row, err := c.nodes[0].jobs.Job(c.t.Context(), id)
		return err == nil && row.Status == until
	})
}

// effect returns the codes of what an action would do, or why it isn't allowed.
func (c *consoleTest) effect(id, query string) (codes string, lines []consoleapi.EffectLine) {
	c.t.Helper()
	var out consoleapi.Effect
	if err := json.Unmarshal([]byte(c.call(jobEffect, "/jobs/"+id+"/effect?action="+query, "", 200)), &out); err != nil {
		c.t.Fatal(err)
	}
	// The tables are named only once the history has a sample of the job, which depends on the time.
	out.Lines = slices.DeleteFunc(out.Lines, func(l consoleapi.EffectLine) bool { return l.Code == consoleapi.EffectTables })
	for _, l := range out.Lines {
		codes += l.Code + " "
	}
	return strings.TrimSpace(codes + out.Reason), out.Lines
}

func (c *consoleTest) expect(id, query, want string) []consoleapi.EffectLine {
	c.t.Helper()
	got, lines := c.effect(id, query)
	if got != want {
		c.t.Errorf("%s: the effect is %q, want %q", query, got, want)
	}
	return lines
}

// completed returns the numbers of a job's completed checkpoints and savepoints, the newest first.
func (c *consoleTest) completed(id string) (out []int64) {
	c.t.Helper()
	all, err := c.nodes[0].jobs.Checkpoints(c.t.Context(), id, 100)
	if err != nil {
		c.t.Fatal(err)
	}
	for _, k := range all {
		if k.Status == state.CheckpointCompleted {
			out = append(out, k.ID)
		}
	}
	return out
}

// TestWhatTheConsoleSaysAboutAnActionIsWhatHappens stops, restores and cancels a job, and compares each confirmation with the state
// afterwards.
func TestWhatTheConsoleSaysAboutAnActionIsWhatHappens(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := newConsoleTest(t)
	c.signIn()
	id := c.submit(`env { job.name = orders, job.mode = STREAMING, checkpoint.interval = 100 }
		source { FakeSource { row.num = 200000, split.num = 20000, split.read-interval = 20, schema { fields { id = bigint } } } }
		sink { LocalFile { path = "`+t.TempDir()+`", file_format_type = text } }`, state.Running)
	checkpoints := func(n int) func() bool { return func() bool { return len(c.completed(id)) >= n } }
	wait.For(c.t, "checkpoints", checkpoints(3))

	c.expect(id, "restore", fmt.Sprintf("State has changed: choose the checkpoint to restore job %s from: it is RUNNING.", id))
	c.expect(id, "rerun", "The job is still RUNNING. Stop it before you rerun it.")
	c.call(actOnJob, "/jobs/"+id+"/actions", `{"action":"rerun"}`, 409)
	if text := c.call(actOnJob, "/jobs/"+id+"/actions", `{"action":"cancel","status":"PENDING"}`, 409); !strings.Contains(text, "changed_meanwhile") {
		t.Errorf("a change by somebody else: %s", text)
	}
	c.expect(id, "savepoint", "in_flight_written savepoint_exact")
	c.act(id, `{"action":"savepoint","status":"RUNNING"}`, state.SavepointDone)

	// From an older checkpoint: the newer ones are deleted.
	kept := c.completed(id)
	older := kept[2]
	lines := c.expect(id, fmt.Sprintf("restore&checkpoint=%d", older), "reads_from_checkpoint rows_repeated checkpoints_deleted savepoints_deleted")
	if names := append(lines[2].Names, lines[3].Names...); !slices.Equal(names, []string{fmt.Sprint(kept[1]), fmt.Sprint(kept[0])}) {
		t.Errorf("%v are deleted, want %v", names, kept[:2])
	}
	c.act(id, fmt.Sprintf(`{"action":"restore","checkpoint":%d}`, older), state.Running)
	if row, err := c.nodes[0].jobs.Job(t.Context(), id); err != nil || row.RestoredFrom == "" {
		t.Errorf("restored from %q, %v", row.RestoredFrom, err)
	}
	wait.For(c.t, "a checkpoint after the restore", func() bool { return c.completed(id)[0] > kept[0] })
	if now := c.completed(id); slices.Contains(now, kept[0]) || slices.Contains(now, kept[1]) {
		t.Errorf("%v are still there: %v", kept[:2], now)
	}

	// From the newest, a savepoint.
	c.act(id, `{"action":"savepoint"}`, state.SavepointDone)
	savepoint := c.completed(id)[0]
	c.expect(id, "restore", "reads_from_savepoint no_rows_repeated")
	c.expect(id, "cancel", "The job is SAVEPOINT_DONE.")
	c.act(id, `{"action":"restore"}`, state.Running)

	// Canceling leaves only savepoints.
	wait.For(c.t, "a checkpoint after the restore", func() bool { return c.completed(id)[0] > savepoint })
	if got, _ := c.effect(id, "cancel"); !strings.HasPrefix(got, "written_until_checkpoint ") || !strings.HasSuffix(got, " position_lost savepoint_remains") {
		t.Errorf("canceling: %s", got)
	}
	c.act(id, `{"action":"cancel"}`, state.Canceled)
	wait.For(c.t, "the checkpoints are deleted", func() bool { return slices.Equal(c.completed(id), []int64{savepoint}) })
	c.expect(id, "restore", "reads_from_savepoint rows_repeated")

	var did []string
	events, err := c.nodes[0].jobs.Events(t.Context(), id, 0, 1000)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range events {
		var by state.AuditDetail
		if e.Kind != state.AuditKind {
			continue
		}
		if err := json.Unmarshal([]byte(e.Detail), &by); err != nil || by.Name != "ana" || by.Client != "console" {
			t.Errorf("%s by %+v, %v", e.Message, by.Actor, err)
		}
		did = append(did, e.Message)
	}
	if want := []string{state.JobSavepoint, state.JobRestored, state.JobSavepoint, state.JobRestored, state.JobCanceled}; !slices.Equal(did, want) {
		t.Errorf("audited: %v, want %v", did, want)
	}
}

// TestAFailedJobIsRerunWithItsSecrets: the new job has the same name, file and passwords.
func TestAFailedJobIsRerunWithItsSecrets(t *testing.T) {
	t.Parallel()
	c := newConsoleTest(t)
	c.signIn()
	dir := filepath.Join(t.TempDir(), "later")
	text := `env { job.name = prices, job.retry.times = 0 } # nightly
		source { FakeSource { row.num = 5, schema { table = t, fields { id = bigint } } } }
		sink { Jdbc { url = "jdbc:sqlite:` + dir + `/x.db", driver = "org.sqlite.JDBC", username = root, password = "battery staple", generate_sink_sql = true, table = t } }`
	failed := c.submit(text, state.Failed)
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	c.expect(failed, "rerun", "starts_over writes_again")
	id := c.act(failed, `{"action":"rerun","status":"FAILED"}`, state.Finished)
	row, err := c.nodes[0].jobs.Job(t.Context(), id)
	if err != nil || id == failed || row.Name != "prices" || strings.Contains(row.Text, "battery") || !strings.Contains(row.Text, job.Sealed) {
		t.Errorf("the new job is %+v, %v", row, err)
	}
	file, err := consoleControl{c.nodes[0]}.File(t.Context(), id)
	if err != nil || file.Sink[0].Get("password").Value.Text != "battery staple" {
		t.Errorf("the password is gone: %v", err)
	}
	if source, err := c.nodes[0].jobs.SourceOf(t.Context(), id); err != nil || !strings.Contains(source.Text, "# nightly") || strings.Contains(source.Text, "battery") {
		t.Errorf("its file is shown as %q, %v", source.Text, err)
	}
}
