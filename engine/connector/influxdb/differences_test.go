package influxdb

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// The server only records the points, because these differences depend only on the rows.
func TestRemediesOfTheSink(t *testing.T) {
	received := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		points, _ := io.ReadAll(r.Body) // a short body fails the comparison
		received <- string(points)
		w.WriteHeader(http.StatusNoContent)
	}))
	defer server.Close()
	b := formattest.Batch(t, formattest.Schema(t, "time bigint", "host string", "v int"), "1700000000|a|1", "1700000000|b|2")
	defer b.Release()
	write := func(options ...any) (string, []report.Difference) {
		factory, _ := plugin.FindSink("InfluxDB")
		opts, problems := factory.Spec.Parse(conf.ObjectOf(append(options, "url", server.URL, "database", "d", "measurement", "m")...))
		sink, err := factory.New(t.Context(), plugin.Job{}, b.Schema, opts)
		if err = cmp.Or(problems.Err(), err); err != nil {
			t.Fatal(err)
		}
		task := plugintest.Task(t, 1)
		w, err := plugin.OpenWriter(t.Context(), sink, task, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := cmp.Or(w.Write(t.Context(), 0, b), w.(plugin.Flusher).Flush(t.Context()), w.Close()); err != nil {
			t.Fatal(err)
		}
		return <-received, task.Differences.List()
	}
	_, before := write()
	for _, code := range []report.Code{report.RowsReplaced, report.TimesShifted} {
		reporttest.Remedy(t, code, before, func(d report.Difference) []report.Difference {
			points, after := write("key_tags", []string{"host"}, "epoch", "s")
			if points != "m,host=a v=1i 1700000000000000000\nm,host=b v=2i 1700000000000000000\n" || d.Count != 1 {
				t.Errorf("points %q after %+v", points, d)
			}
			return after
		})
	}
}

func TestABatchJobCountsEachMergedPoint(t *testing.T) {
	const points = 50_000
	lines := make([]string, points)
	for i := range lines {
		lines[i] = fmt.Sprint(1700000000+i, "|1")
	}
	b := formattest.Batch(t, formattest.Schema(t, "time bigint", "v int"), lines...)
	defer b.Release()
	var job plugin.Job
	server := serverWith(t, "")
	merged := func(measurement string, attempt int64) (n int) {
		factory, _ := plugin.FindSink("InfluxDB")
		opts, _ := factory.Spec.Parse(conf.ObjectOf("url", server, "database", "d", "measurement", measurement, "epoch", "s"))
		made, err := factory.New(t.Context(), job, b.Schema, opts)
		if err != nil {
			t.Fatal(err)
		}
		job.Previous = made
		task := plugintest.Task(t, 1)
		task.Attempt = attempt
		encode, err := made.(*sink).Bind(t.Context(), task, b)
		if err != nil {
			t.Fatal(err)
		}
		for row := range points {
			if c, _ := encode(nil, row, false); c.Differs != nil {
				n++
			}
		}
		return n
	}
	first, other := merged("m", 1), merged("other", 1)
	again, replayed := merged("m", 1), merged("m", 2)
	if first != 0 || other != 0 || again != points || replayed != 0 {
		t.Errorf("merged points: %d at first, %d in another measurement, %d from a second table, %d after a restart", first, other, again, replayed)
	}
}

// serverWith returns the address of a server that answers each query with some series.
func serverWith(t *testing.T, series string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"results":[{"series":[%s]}]}`, series)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func sinkOf(t *testing.T, table *record.Schema, server string) *sink {
	t.Helper()
	factory, _ := plugin.FindSink("InfluxDB")
	opts, _ := factory.Spec.Parse(conf.ObjectOf("url", server, "database", "d", "measurement", "m", "epoch", "s", "key_tags", []string{"host"}))
	made, err := factory.New(t.Context(), plugin.Job{}, table, opts)
	if err != nil {
		t.Fatal(err)
	}
	return made.(*sink)
}

func TestARestartDoubtsOnlyPointsThatAreNotNewer(t *testing.T) {
	const stored = `{"tags":{"host":"a b","rack":""},"values":[[1700000010000000000,"x"]]}`
	schema := formattest.Schema(t, "time bigint", "host string", "v int")
	b := formattest.Batch(t, schema, "1700000010|a b|1", "1700000011|a b|1", "1700000010|c|1", "1600000000|c|1")
	defer b.Release()
	keyed := schema.WithColumns(schema.Columns)
	keyed.PrimaryKey = &record.PrimaryKey{Columns: []string{"host", "time"}}
	for _, c := range []struct {
		table   *record.Schema
		series  string
		attempt int64
		want    string
	}{{schema, stored, 1, "[]"}, {schema, stored, 2, "[0 3]"}, {schema, "refused", 2, "[0 1 2 3]"}, {keyed, stored, 2, "[]"}} {
		task := plugintest.Task(t, 1)
		task.Attempt = c.attempt
		encode, err := sinkOf(t, c.table, serverWith(t, c.series)).Bind(t.Context(), task, b)
		if err != nil {
			t.Fatal(err)
		}
		var doubted []int
		for row := range b.Rows() {
			if change, _ := encode(nil, row, false); change.Differs != nil {
				doubted = append(doubted, row)
			}
		}
		if fmt.Sprint(doubted) != c.want {
			t.Errorf("attempt %d with %s: got the rows %v, want %s", c.attempt, c.series, doubted, c.want)
		}
	}
}

type notes map[notekey.Key]string

func (n notes) Get(_ context.Context, key notekey.Key) (string, error) { return n[key], nil }

func (n notes) Set(_ context.Context, key notekey.Key, text string) error {
	n[key] = text
	return nil
}

func TestWritersOnSeveralNodesAreReported(t *testing.T) {
	schema := formattest.Schema(t, "time bigint", "host string", "v int")
	server := serverWith(t, "")
	here, there := sinkOf(t, schema, server), sinkOf(t, schema, server)
	shared := notes{}
	for i, step := range []struct {
		node    *sink
		attempt int64
		subtask int
		want    int
	}{{here, 1, 0, 0}, {here, 1, 1, 0}, {there, 2, 0, 0}, {here, 2, 1, 1}} {
		task := plugintest.Task(t, 1)
		task.Attempt = step.attempt
		task.Subtask = step.subtask
		task.Parallelism = 2
		task.Notes = shared
		if err := step.node.Begin(t.Context(), task); err != nil || len(task.Differences.List()) != step.want {
			t.Errorf("step %d: differences %v, error %v", i, task.Differences.List(), err)
		}
	}
}
