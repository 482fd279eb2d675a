//go:build databases

package sink

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

const (
	benchRows    = 1000000 // in the table before
	benchChanges = 200000
)

// BenchmarkChanges writes changes to a table with a million rows: 60 % updates, 20 % inserts and 20 % deletes of random rows. Upserts
// writes as many upserts of the same keys. One op is all of them. server-s/M are the seconds of CPU that the writer's session takes on
// the server, per million changes.
func BenchmarkChanges(b *testing.B) {
	for _, part := range []string{"postgres", "mariadb"} {
		for _, mixed := range []bool{false, true} {
			name := part + "/Upserts"
			if mixed {
				name = part + "/Changes"
			}
			b.Run(name, func(b *testing.B) {
				db, sessions := "", "SELECT pg_backend_pid()"
				if part == "postgres" {
					db = jdbctest.PostgresDB(b)
				} else {
					db = jdbctest.MySQLDB(b, part)
					sessions = "SELECT tid FROM information_schema.processlist WHERE id = connection_id()"
				}
				s := mustSink(b, db, five(), generated)
				if err := s.(plugin.TablePreparer).PrepareTable(b.Context(), plugintest.Task(b, 1)); err != nil {
					b.Fatal(err)
				}
				w, err := plugin.OpenWriter(b.Context(), s, plugintest.Task(b, 1), nil)
				if err != nil {
					b.Fatal(err)
				}
				defer w.Close()
				flush := func() {
					if _, err := w.Prepare(b.Context(), record.Barrier{}); err != nil {
						b.Fatal(err)
					}
				}
				for at := int64(0); at < benchRows; at += 4096 {
					batch := fives(five(), at, min(at+4096, benchRows))
					if err := w.Write(b.Context(), 0, batch); err != nil {
						b.Fatal(err)
					}
					batch.Release()
				}
				flush()
				if part == "postgres" {
					jdbctest.Exec(b, db, "VACUUM ANALYZE t")
				}
				var session int
				if err := w.(*writer).conn.QueryRowContext(b.Context(), sessions).Scan(&session); err != nil {
					b.Fatal(err)
				}
				random := rand.New(rand.NewPCG(1, 1))
				inserted := int64(benchRows)
				var spent int64
				b.ResetTimer()
				for range b.N {
					b.StopTimer()
					var batches []*record.Batch
					for range benchChanges / 4000 {
						ids, kinds := make([]int64, 4000), make([]record.RowKind, 4000)
						for i := range ids {
							ids[i], kinds[i] = random.Int64N(benchRows), record.UpdateAfter
							switch random.IntN(5) {
							case 0:
								ids[i], kinds[i] = inserted, record.Insert
								inserted++
							case 1:
								kinds[i] = record.Delete
							}
						}
						batch := fivesOf(five(), ids)
						if mixed {
							batch.Kinds = kinds
						}
						batches = append(batches, batch)
					}
					before := cpu(b, session)
					b.StartTimer()
					for _, batch := range batches {
						if err := w.Write(b.Context(), 0, batch); err != nil {
							b.Fatal(err)
						}
						batch.Release()
					}
					flush()
					spent += cpu(b, session) - before
				}
				b.ReportMetric(benchChanges*float64(b.N)/b.Elapsed().Seconds(), "changes/s")
				b.ReportMetric(float64(spent)/1e9/float64(b.N)*1e6/benchChanges, "server-s/M")
			})
		}
	}
}

// cpu returns the nanoseconds that a process or thread has run.
func cpu(b *testing.B, id int) (ns int64) {
	b.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", id))
	if err == nil {
		_, err = fmt.Fscan(strings.NewReader(string(text)), &ns)
	}
	if err != nil {
		b.Fatal(err)
	}
	return ns
}
