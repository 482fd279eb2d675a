package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"seikan/appliance/local"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
	rows "seikan/engine/record"
	"seikan/web"
)

// sectionSource is a source with the trait Resyncs and without rows. Like change data capture, it reads one section at a time, which a
// request ends. Its table shop.orders fails until it has been stopped or, if the source is stubborn, every time.
type sectionSource struct{ stubborn bool }

func init() {
	plugin.RegisterSource(&plugin.SourceFactory{
		Spec: &option.Spec{Name: "Sections", Options: []option.Option{{Key: "stubborn", Type: option.Bool, Default: false}}},
		New: func(_ context.Context, _ plugin.Job, o *option.Values) (plugin.Source, error) {
			return sectionSource{o.Bool("stubborn")}, nil
		}})
}

func (sectionSource) Tables() (out []*rows.Schema) {
	for _, name := range []string{"orders", "users"} {
		out = append(out, &rows.Schema{Path: rows.TablePath{Database: "shop", Table: name}, Columns: []rows.Column{{Name: "id", Type: rows.Type{Kind: rows.BigInt}}}})
	}
	return out
}

func (sectionSource) Traits() plugin.SourceTraits {
	return plugin.SourceTraits{Unbounded: true, Stored: true, Resyncs: true}
}

type sectionEnumerator struct {
	Report  plugin.TableReport
	Section int
	Open    bool
}

func (sectionSource) Enumerator(_ context.Context, _ plugin.Task, s *plugin.State) (plugin.Enumerator, error) {
	e := &sectionEnumerator{Report: plugin.TableReport{Tables: []plugin.TableStatus{
		{Table: "shop.orders", State: plugin.TableFollowing, Prunes: []string{"orders_copy"}}, {Table: "shop.users", State: plugin.TableFollowing}}}}
	if s == nil {
		return e, nil
	}
	return e, json.Unmarshal(s.Data, e)
}

func (e *sectionEnumerator) Discover(context.Context) (plugin.Discovery, error) {
	if e.Open {
		return plugin.Discovery{Again: time.Minute}, nil
	}
	e.Section, e.Open = e.Section+1, true
	data, err := json.Marshal(e.Report)
	return plugin.Discovery{Splits: []plugin.Split{{ID: fmt.Sprint(e.Section), Data: data}}}, err
}

func (e *sectionEnumerator) SplitsRead(_ context.Context, splits []plugin.Split) error {
	e.Open, e.Report = false, plugin.TableReport{}
	return json.Unmarshal(splits[0].At.Token, &e.Report)
}

func (e *sectionEnumerator) Snapshot() (plugin.State, error) {
	data, err := json.Marshal(e)
	return plugin.State{Version: 1, Data: data}, err
}

func (e *sectionEnumerator) TableReport() plugin.TableReport { return e.Report }
func (e *sectionEnumerator) Close() error                    { return nil }

func (*sectionEnumerator) LaterWrites(context.Context) (map[string]int64, error) { return nil, nil }

var _ plugin.ChangeEnumerator = (*sectionEnumerator)(nil)

type sectionReader struct {
	sectionSource
	requests func() []plugin.TableRequest
	split    string
	report   plugin.TableReport
}

func (s sectionSource) Reader(_ context.Context, task plugin.Task) (plugin.Reader, error) {
	return &sectionReader{sectionSource: s, requests: task.Requests}, nil
}

func (r *sectionReader) Add(_ context.Context, s plugin.Split) error {
	r.split, r.report = s.ID, plugin.TableReport{}
	return json.Unmarshal(s.Data, &r.report)
}

func (r *sectionReader) Poll(ctx context.Context) (rows.Event, error) {
	requests, orders := r.requests(), &r.report.Tables[0]
	switch last := len(requests) - 1; {
	case r.stubborn || (last < 0 && r.report.Handled == 0):
		return rows.Event{}, retry.Permanent(&plugin.TableError{Table: "shop.orders", Err: errors.New("refused for password=hunter2")})
	case last >= 0 && requests[last].Number > r.report.Handled:
		q := requests[last]
		r.report.Handled = q.Number
		orders.State = plugin.TableFailed
		orders.Reason = q.Failure
		if q.Failure == "" {
			orders.State = plugin.TableCopying
			orders.Reason = fmt.Sprint("prune ", q.Prune)
		}
	case orders.State == plugin.TableCopying:
		orders.State, orders.Reason = plugin.TableFollowing, ""
	default:
		return rows.Event{}, clock.Sleep(ctx, 10*time.Millisecond)
	}
	token, err := json.Marshal(r.report)
	return rows.Event{Batch: &rows.Batch{Split: r.split, To: rows.Position{Token: token, Done: true}}}, err
}

func (r *sectionReader) Close() error { return nil }

func sectionsJob(mirror, stubborn bool) string {
	return fmt.Sprintf(`env { job.mode = STREAMING, parallelism = 2, checkpoint.interval = 200, job.retry.times = 0, mirror = %v }
		source { Sections { stubborn = %v } }
		sink { Console {} }`, mirror, stubborn)
}

// checkTables runs jobs with a table that fails. start returns the ID of a new job; resync gets the job while that table is stopped.
func checkTables(t *testing.T, jobs *state.Jobs, start func(text string) string, resync func(id string)) {
	events := func(id string) (out string) {
		all, _ := jobs.Events(t.Context(), id, 0, 100)
		for _, e := range all {
			if strings.HasPrefix(e.Kind, "TABLE_") || e.Kind == string(state.ReasonFailure) || e.Kind == string(state.ReasonMoved) {
				out += e.Kind + " "
			}
			if strings.Contains(e.Message+e.Detail, "hunter2") {
				t.Errorf("the password is in %+v", e)
			}
			if e.Kind == state.TableResyncKind && e.Message != "shop.orders: prune true" {
				t.Errorf("the request has arrived as %q", e.Message)
			}
		}
		return out
	}
	reaches := func(id string, status state.Status, want string) {
		t.Helper()
		wait.NoError(t, "job "+id, func() error {
			if row, err := jobs.Job(t.Context(), id); err != nil || row.Status != status || events(id) != want {
				return fmt.Errorf("it is %s (%s, %v) with the events %q, want %s with %q", row.Status, row.Error, err, events(id), status, want)
			}
			return nil
		})
	}
	plain := start(sectionsJob(false, false))
	stubborn := start(sectionsJob(true, true))
	mirror := start(sectionsJob(true, false))
	reaches(plain, state.Failed, "FAILURE ")
	reaches(stubborn, state.Failed, "MOVED FAILURE ")
	reaches(mirror, state.Running, "MOVED TABLE_FAILED ")
	resync(mirror)
	reaches(mirror, state.Running, "MOVED TABLE_FAILED TABLE_RESYNC_STARTED TABLE_IN_SYNC ")
	if pending, err := jobs.TableRequests(t.Context(), mirror, 1); err != nil || len(pending) > 0 {
		t.Errorf("handled requests are kept: %+v, %v", pending, err)
	}
}

func TestAFailedTableStopsAloneOnACluster(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := newConsoleCluster(t, 2)
	c.signIn()
	s := c.nodes[0]
	start := func(text string) string {
		j, err := s.services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: text})
		if err != nil {
			t.Fatal(err)
		}
		return j.ID
	}
	checkTables(t, s.jobs, start, func(id string) {
		for path, want := range map[string]string{
			"/jobs":                           `"tables_failed":1`,
			"/jobs/{job}/tables?state=failed": `refused for password=******","prunes":["orders_copy"]}],`,
			"/jobs/{job}/tables?state=failed&limit=9": `"total":1,`,
		} {
			route, _, _ := strings.Cut(path, "?")
			wait.For(t, path+" has "+want, func() bool {
				return strings.Contains(c.call(web.APIRoute{Method: "GET", Path: route}, strings.Replace(path, "{job}", id, 1), "", 200), want)
			})
		}
		wait.For(t, "the metrics of the master have the failed table", func() bool {
			return restBackend{s}.Facts(t.Context()).Tables[id][state.TableFailed]+restBackend{c.nodes[1]}.Facts(t.Context()).Tables[id][state.TableFailed] == 1
		})
		route := web.APIRoute{Method: "POST", Path: "/jobs/{job}/resyncs"}
		c.call(route, "/jobs/"+id+"/resyncs", `{"table":"none"}`, 404)
		if got := c.call(route, "/jobs/"+id+"/resyncs", `{"table":"orders","prune":true}`, 200); !strings.Contains(got, `{"table":"shop.orders","prunes":["orders_copy"]}`) {
			t.Errorf("the answer is %s", got)
		}
	})
}

func TestAFailedTableStopsAloneWithoutACluster(t *testing.T) {
	t.Parallel()
	l, err := local.Open(t.Context(), t.TempDir(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	start := func(text string) string {
		file, err := job.Parse("job.conf", []byte(text), job.Options{Specs: submit.Specs})
		if err != nil {
			t.Fatal(err)
		}
		run, _, release, err := l.Submit(t.Context(), submit.Request{}, file)
		if err != nil {
			t.Fatal(err)
		}
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			_, _ = run.Wait(t.Context())
		}()
		t.Cleanup(func() {
			<-ended
			release()
		})
		return run.JobID()
	}
	checkTables(t, l.Jobs, start, func(id string) {
		if _, err := l.Jobs.RequestResync(t.Context(), id, "orders", true); err != nil {
			t.Fatal(err)
		}
	})
}
