package influxdb

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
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
	merged := func(measurement string, attempt int64) (n int) {
		factory, _ := plugin.FindSink("InfluxDB")
		opts, _ := factory.Spec.Parse(conf.ObjectOf("url", "http://influx.invalid", "database", "d", "measurement", measurement, "epoch", "s"))
		made, err := factory.New(t.Context(), job, b.Schema, opts)
		if err != nil {
			t.Fatal(err)
		}
		job.Previous = made
		encode, err := made.(*sink).Bind(t.Context(), plugin.Task{Attempt: attempt}, b)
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
