//go:build databases

package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// BenchmarkMySQL writes 200,000 rows to a real server and reads them. One op is a row.
func BenchmarkMySQL(b *testing.B) {
	for name, text := range map[string]string{"Insert": generated + "enable_upsert = false", "Upsert": generated, "Ledger": generated + "is_exactly_once = true"} {
		b.Run(name, func(b *testing.B) {
			s := mustSink(b, jdbctest.MySQLDB(b, "mysql"), five(), text)
			if err := s.(plugin.TablePreparer).PrepareTable(b.Context(), plugintest.Task(b, 1)); err != nil {
				b.Fatal(err)
			}
			w, err := plugin.OpenWriter(b.Context(), s, plugintest.Task(b, 1), nil)
			if err != nil {
				b.Fatal(err)
			}
			defer w.Close()
			b.ResetTimer()
			for at := int64(0); at < int64(b.N); at += 4096 {
				batch := fives(five(), at, min(at+4096, int64(b.N)))
				if err := w.Write(b.Context(), 0, batch); err != nil {
					b.Fatal(err)
				}
				batch.Release()
			}
			if _, err := w.Prepare(b.Context(), record.Barrier{}); err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "rows/s")
		})
	}
	b.Run("Read", func(b *testing.B) {
		db := jdbctest.MySQLDB(b, "mysql", append([]string{"SET SESSION cte_max_recursion_depth = 10000000"},
			jdbctest.MySQLSeries("digits", "i int", 1000, "i")...)...)
		jdbctest.Exec(b, db, "CREATE TABLE t (id INT PRIMARY KEY, name VARCHAR(50), amount DOUBLE, n INT, at DATETIME)",
			"INSERT INTO t SELECT a.i * 1000 + b.i, CONCAT('name of row ', a.i), a.i * 1.5, b.i, from_unixtime(1700000000 + b.i) FROM digits a, digits b")
		s := mustSource(b, db, "table_path = t\n split.size = 10000000")
		splits := jdbctest.SplitsOf(b, s)
		b.ResetTimer()
		for n := 0; n < b.N; {
			r, err := s.Reader(b.Context(), plugintest.Task(b, 1))
			if err != nil {
				b.Fatal(err)
			}
			if err := r.Add(b.Context(), splits[0]); err != nil {
				b.Fatal(err)
			}
			for done := false; !done; {
				e, err := r.Poll(b.Context())
				if err != nil {
					b.Fatal(err)
				}
				if e.Batch != nil {
					n += e.Batch.Rows()
					done = e.Batch.To.Done
					e.Batch.Release()
				}
			}
			if err := r.Close(); err != nil {
				b.Fatal(err)
			}
		}
	})
}
