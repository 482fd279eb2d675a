//go:build cdc

package postgrescdc

import (
	"fmt"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// BenchmarkLog reads inserted rows from the log, as batches.
func BenchmarkLog(b *testing.B) {
	const rows = 300_000
	s := newServer(b, "postgres", "CREATE TABLE t (id int PRIMARY KEY, a text, b numeric(12,2), c timestamptz, d text, e bigint)")
	source, err := cdctest.New(b, cdctest.Job, "Postgres-CDC", s.block(one+", startup.mode = latest"))
	if err != nil {
		b.Fatal(err)
	}
	task := plugintest.Task(b, 1)
	e, err := source.Enumerator(b.Context(), task, nil)
	if err != nil {
		b.Fatal(err)
	}
	d, err := e.Discover(b.Context())
	if err != nil || len(d.Splits) != 1 {
		b.Fatal(d, err)
	}
	s.exec(fmt.Sprintf("INSERT INTO t SELECT i, 'name ' || i, i * 0.5, now(), md5(i::text), i FROM generate_series(1, %d) i", rows))
	for b.Loop() {
		r, err := source.Reader(b.Context(), task)
		if err != nil {
			b.Fatal(err)
		}
		if err := r.Add(b.Context(), plugin.Split{ID: d.Splits[0].ID, Data: d.Splits[0].Data}); err != nil {
			b.Fatal(err)
		}
		for n := 0; n < rows; {
			e, err := r.Poll(b.Context())
			if err != nil {
				b.Fatal(err)
			}
			if e.Batch != nil {
				n += e.Batch.Rows()
				e.Batch.Release()
			}
		}
		if err := r.Close(); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(rows*b.N)/b.Elapsed().Seconds(), "rows/s")
}
