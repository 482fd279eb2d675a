package influxdb

import (
	"cmp"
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
