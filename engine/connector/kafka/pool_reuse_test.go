//go:build kafka

package kafka

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// unevenBatches returns messages whose number and length change from batch to batch, so that estimates are wrong in both directions.
func unevenBatches() (batches [][]string) {
	for i := range 40 {
		values := make([]string, 1+i*317%700)
		for j := range values {
			values[j] = fmt.Sprintf(`{"id":%d,"region":"%s","headers":null,"at":null,"partition":null}`, i*1000+j, strings.Repeat(fmt.Sprint(i, j), i%3*20))
		}
		batches = append(batches, values)
	}
	return batches
}

func TestRowsOutliveTheBuffersOfTheirMessages(t *testing.T) {
	t.Parallel()
	b := shared(t)
	plain, compressed := b.topic(1), b.topic(1)
	for i, values := range unevenBatches()[:12] {
		codec := []kgo.CompressionCodec{kgo.SnappyCompression(), kgo.GzipCompression(), kgo.Lz4Compression(), kgo.ZstdCompression()}[i%4]
		for topic, codec := range map[string]kgo.CompressionCodec{plain: kgo.NoCompression(), compressed: codec} {
			client, err := kgo.NewClient(kgo.SeedBrokers(b.address), kgo.ProducerBatchCompression(codec))
			if err != nil {
				t.Fatal(err)
			}
			var records []*kgo.Record
			for _, value := range append(values, "no UTF-8: \xff") {
				key := []byte(value[:9])
				records = append(records, &kgo.Record{Topic: topic, Key: key, Value: []byte(value), Timestamp: time.UnixMilli(1),
					Headers: []kgo.RecordHeader{{Key: "h", Value: key}}})
			}
			(&broker{t: t, client: client}).produce(records...)
			client.Close()
		}
	}
	for _, format := range copyingFormats {
		block := "start_mode = earliest\nformat = " + format
		if format == "json" {
			block += "\nschema { fields { id = int, region = string } }\nmessage_columns { key = k, headers = h }"
		}
		want := readKept(t, b, block+"\ntopic = "+plain)
		if got := readKept(t, b, block+"\ntopic = "+compressed); len(got) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s: the %d compressed rows differ from the %d plain ones", format, len(got), len(want))
		}
	}
}

// readKept returns the rows and the rejected messages of a batch job. It looks at them only after the end.
func readKept(t *testing.T, b *broker, block string) (rows []string) {
	t.Helper()
	var batches []*record.Batch
	var rejected [][]byte
	task := plugintest.Task(t, 1)
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		rejected = append(rejected, row.Raw)
		return nil
	}
	err := plugin.ReadAll(t.Context(), b.source(plugin.Job{}, block), task, func(batch *record.Batch) error {
		if batch.Rows() > 0 {
			batch.Data.Retain()
			batches = append(batches, record.NewBatch(batch.Schema, batch.Data))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, batch := range batches {
		rows = append(rows, plugintest.Rows(batch)...)
		batch.Release()
	}
	for _, raw := range rejected {
		rows = append(rows, string(raw))
	}
	return rows
}

func TestValuesAreKeptUntilKafkaHasThem(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 1)
	s, err := g.tryTo(orders, "kafka.config { linger.ms = 60000 }")
	if err != nil {
		t.Fatal(err)
	}
	w, err := plugin.OpenWriter(t.Context(), s, plugintest.Task(t, 1), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	for i, values := range unevenBatches() {
		err := w.Write(t.Context(), 0, batch(t, values...))
		if err == nil && i%10 == 9 {
			_, err = w.Prepare(t.Context(), record.Barrier{})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	same := func(m *kgo.Record, value string) bool { return string(m.Value) == value }
	if !slices.EqualFunc(g.messages(g.topic), slices.Concat(unevenBatches()...), same) {
		t.Error("the messages differ from the rows")
	}
}
