//go:build kafka

package kafka

import (
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// BenchmarkSink writes JSON messages of about 160 bytes with six fields to four partitions.
func BenchmarkSink(b *testing.B) {
	schema := (&record.Schema{Path: record.TablePath{Table: "t"}, Columns: []record.Column{
		{Name: "id", Type: record.Of(record.BigInt)}, {Name: "customer", Type: record.Of(record.BigInt)}, {Name: "amount", Type: record.Of(record.Double)},
		{Name: "city", Type: record.Of(record.String)}, {Name: "note", Type: record.Of(record.String)}, {Name: "at", Type: record.Of(record.Timestamp)},
	}}).Freeze()
	var text strings.Builder
	for i := range plugin.BatchRows {
		fmt.Fprintf(&text, `{"id": %d, "customer": %d, "amount": %d.25, "city": "city %d", "note": "a text of some length, %d", "at": "2024-01-31 12:34:%02d"}`, i, i*31, i%1000, i%77, i*i, i%60)
	}
	data, _, err := array.RecordFromJSON(memory.DefaultAllocator, schema.Arrow(), strings.NewReader("["+strings.ReplaceAll(text.String(), "}{", "},{")+"]"))
	if err != nil {
		b.Fatal(err)
	}
	batch := record.NewBatch(schema, data)
	batch.Split = "s"
	for _, options := range []string{"semantics = NON", "semantics = EXACTLY_ONCE", "semantics = EXACTLY_ONCE\npartition_key_fields = [id]"} {
		b.Run(strings.ReplaceAll(options, "\n", ","), func(b *testing.B) {
			g := newTarget(b, 4)
			s, err := g.tryTo(schema, options)
			if err != nil {
				b.Fatal(err)
			}
			w, err := plugin.OpenWriter(b.Context(), s, plugintest.Task(b, 1), nil)
			if err != nil {
				b.Fatal(err)
			}
			b.ReportAllocs()
			at := int64(0)
			for b.Loop() {
				next := *batch
				next.From.Rows, next.To.Rows = at, at+plugin.BatchRows
				at = next.To.Rows
				if err := w.Write(b.Context(), 0, &next); err != nil {
					b.Fatal(err)
				}
			}
			if _, err := w.Prepare(b.Context(), record.Barrier{}); err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(at)/b.Elapsed().Seconds(), "rows/s")
			if err := w.Close(); err != nil {
				b.Fatal(err)
			}
		})
	}
}
