package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/labstack/echo/v4"

	"seikan/db/state"
	_ "seikan/engine/connector/jdbc"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
	_ "seikan/engine/transform/llm"
	"seikan/web/rest/resttest"
)

// editing is a cluster with one job, whose file is edited.
type editing struct {
	alone
	controller
	file      string
	submitted *submit.Job
}

type controller = Control

func (e *editing) Control() Control    { return e }
func (e *editing) Plugins() plugin.Job { return plugin.Job{} }
func (e *editing) Services() Services  { return Services{Jobs: &jobs.Service{}} }
func (e *editing) File(context.Context, string) (*job.File, error) {
	return job.Parse("job.hocon", []byte(e.file), job.Options{})
}

func (e *editing) Submit(_ context.Context, j *submit.Job) (string, error) {
	e.submitted = j
	return "1", nil
}

// ask calls an operation. The answer is that of a Problem if the error is one.
func ask(t *testing.T, b Backend, o Operation, body any) (status int, answer string) {
	t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	r := httptest.NewRequestWithContext(state.WithActor(t.Context(), state.Actor{Name: "ana"}), "POST", "/", bytes.NewReader(text))
	w := httptest.NewRecorder()
	err = o.Do(New(b, Config{}), &Call{Context: echo.New().NewContext(r, w)})
	var p *Problem
	switch {
	case errors.As(err, &p):
		return p.Status, p.Detail
	case err != nil:
		t.Fatal(err)
	}
	return w.Code, w.Body.String()
}

func TestConnectionOfAnUnfinishedJob(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/orders.csv", []byte("1"), 0o600); err != nil {
		t.Fatal(err)
	}
	others, err := net.Listen("tcp", "127.0.0.1:0") // what other blocks name
	if err != nil {
		t.Fatal(err)
	}
	var contacted atomic.Bool
	server := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { contacted.Store(true) })}
	go func() { _ = server.Serve(others) }()
	defer server.Close()
	b := &editing{alone: alone{jobs: resttest.New(t).Jobs()}}
	file := JobFile{Format: "hocon", Variables: map[string]string{"dir": dir}, Text: fmt.Sprintf(`source {
  Nonsense { a = ${b} }
  LocalFile { path = "${dir}", schema = 'wrong', file_filter_pattern = "${unset}" }
  Jdbc { url = "jdbc:sqlite:${dir}/missing.db?password=hunter22", password = "correct horse" }
  Jdbc { password = "correct horse" }
  LocalFile { path = "${nowhere}/x" }
}
transform { LLM { model_provider = CUSTOM, api_path = "http://%s/" } }
sink { Jdbc { url = "jdbc:sqlite:${dir}/new.db" } }`, others.Addr())}
	for _, c := range []struct {
		kind   string
		block  int
		status int
		want   string
	}{
		{"source", 1, 200, `"tables":["` + dir + `/orders.csv"]`},
		{"source", 2, 422, "Opening the SQLite database jdbc:sqlite:" + dir + "/missing.db: "},
		{"source", 3, 422, "Line 5: source Jdbc: There are unconfigured options"},
		{"source", 4, 422, `Line 6: variable "nowhere" has no value`},
		{"source", 0, 400, "no connection to test"},
		{"source", 9, 422, "no source number 10"},
		{"source", -1, 422, "no source number 0"},
		{"sink", 0, 200, "new file"},
		{"transform", 0, 400, "expected source or sink"},
	} {
		status, answer := ask(t, b, TestConnection, ConnectionTest{JobFile: file, Kind: c.kind, Block: c.block})
		if status != c.status || !strings.Contains(answer, c.want) || strings.Contains(answer, "hunter22") || strings.Contains(answer, "correct horse") {
			t.Errorf("%s %d: %d %s, want %d with %s", c.kind, c.block, status, answer, c.status, c.want)
		}
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 1 || contacted.Load() {
		t.Errorf("the tests left %v, %v; another block's system was contacted: %v", entries, err, contacted.Load())
	}
	events, err := b.jobs.EventsFrom(t.Context(), 0, 100)
	if err != nil {
		t.Fatal(err)
	}
	var log []string
	for _, e := range events {
		log = append(log, e.Message+" "+e.Detail)
	}
	all := strings.Join(log, "\n")
	for _, want := range []string{`"data":"LocalFile source (` + dir + `)"`, `"data":"Jdbc source (jdbc:sqlite:` + dir + `/missing.db)"`, `"data":"Jdbc sink (jdbc:sqlite:` + dir + `/new.db)"`, `"actor":"ana"`} {
		if !strings.Contains(all, want) {
			t.Errorf("the audit log lacks %s:\n%s", want, all)
		}
	}
	if strings.Contains(all, "hunter22") || len(events) != 3 {
		t.Errorf("the audit log is\n%s", all)
	}
}

// TestHiddenSecretsStayWithTheirSystem: who edits a job cannot send its password to another system.
func TestHiddenSecretsStayWithTheirSystem(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"/old.db", "/other.db"} {
		if err := os.WriteFile(dir+name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	text := func(file, password string) string {
		return fmt.Sprintf("env { shade.identifier = default }\nsource { FakeSource { row.num = 1, schema { fields { id = int } } } }\nsink { Jdbc {\n url = \"jdbc:sqlite:%s/%s\"\n password = \"%s\"\n generate_sink_sql = true, table = t } }", dir, file, password)
	}
	b := &editing{alone: alone{jobs: resttest.New(t).Jobs()}, file: text("old.db", "correct horse")}
	const why = `option \"password\" must be entered again, because \"url\" was changed`
	for _, c := range []struct {
		name string
		o    Operation
		body func(JobFile) any
	}{
		{"check", CheckJobFile, func(f JobFile) any { return f }},
		{"preview", PreviewJob, func(f JobFile) any { return f }},
		{"connection", TestConnection, func(f JobFile) any { return ConnectionTest{JobFile: f, Kind: "sink"} }},
		{"submit", SubmitJob, func(f JobFile) any { return NewJob{JobFile: f} }},
	} {
		status, answer := ask(t, b, c.o, c.body(JobFile{Format: "hocon", BasedOn: "7", Text: text("old.db", job.Masked)}))
		if status != 200 || strings.Contains(answer, "must be entered") {
			t.Errorf("%s of the same system: %d %s", c.name, status, answer)
		}
		status, answer = ask(t, b, c.o, c.body(JobFile{Format: "hocon", BasedOn: "7", Text: text("other.db", job.Masked)}))
		wrong := (status == 422 && strings.HasPrefix(answer, "Line 5: ")) || (c.name == "check" && strings.Contains(answer, `"line":5,`))
		if !wrong || !strings.Contains(strings.ReplaceAll(answer, `\"`, `"`), strings.ReplaceAll(why, `\"`, `"`)) {
			t.Errorf("%s of another system: %d %s", c.name, status, answer)
		}
		status, answer = ask(t, b, c.o, c.body(JobFile{Format: "hocon", BasedOn: "7", Text: text("other.db", "new")}))
		if status != 200 {
			t.Errorf("%s of another system with its password: %d %s", c.name, status, answer)
		}
		if c.name != "submit" && b.submitted != nil {
			t.Errorf("%s submitted a job", c.name)
		}
	}
}
