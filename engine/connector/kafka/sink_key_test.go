//go:build kafka

package kafka

import (
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestChangesOfARowStayInOnePartition(t *testing.T) {
	t.Parallel()
	const (
		idKey      = `{"id":1}`
		avroSchema = `format = avro, avro_schema = """{"type":"record","name":"r","fields":[{"name":"id","type":"long"},{"name":"name","type":"string"}]}"""`
		scattered  = "updates and deletes have no key"
		earlier    = "began with an earlier release"
	)
	captured := plugin.Job{Captured: true, Streaming: true}
	for name, c := range map[string]struct {
		job                   plugin.Job
		options, key, warning string
	}{
		"captured":         {job: captured, options: "format = debezium_json", key: idKey},
		"tombstones":       {job: captured, options: "tombstones = true", key: idKey},
		"from a topic":     {job: plugin.Job{Streaming: true}, options: "format = canal_json", key: idKey},
		"schema of values": {job: captured, options: avroSchema, key: idKey},
		"other key":        {job: captured, options: "partition_key_fields = [name]", key: `{"name":"name 1"}`},
		"no key":           {job: captured, options: "partition_key_fields = []"},
		"fixed partition":  {job: captured, options: "partition = 2"},
		"batch":            {options: "format = debezium_json", warning: scattered},
		"restored":         {job: plugin.Job{Captured: true, OldDefaults: true}, warning: earlier},
		"old node":         {job: plugin.Job{Captured: true, OldestRelease: "0.2.0"}, warning: earlier},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const changes = 6
			g, task := newTarget(t, 4), plugintest.Task(t, 1)
			var log strings.Builder
			task.Log = slog.New(slog.NewTextHandler(&log, nil))
			c.job.ID, c.job.Log = "1", task.Log
			s, err := newSink(t.Context(), c.job, plugintest.Schema(), g.options(c.options))
			if err != nil {
				t.Fatal(err)
			}
			w, err := plugin.OpenWriter(t.Context(), s, task, nil)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = w.Close() }()
			b := plugintest.Batch(plugintest.Schema(), "0", 0, 1)
			defer b.Release()
			b.Kinds = []record.RowKind{record.UpdateAfter}
			for range changes {
				if err := w.Write(t.Context(), 0, b); err != nil {
					t.Fatal(err)
				}
				if _, err := w.Prepare(t.Context(), record.Barrier{}); err != nil { // messages without a key then change the partition
					t.Fatal(err)
				}
			}
			got := g.messages(g.topic)
			for _, m := range got {
				if string(m.Key) != c.key || (c.key != "" && m.Partition != got[0].Partition) {
					t.Errorf("key %s in partition %d, want %s in %d", m.Key, m.Partition, c.key, got[0].Partition)
				}
			}
			warns := strings.Contains(log.String(), keyFields)
			if len(got) != changes || warns != (c.warning != "") || !strings.Contains(log.String(), c.warning) {
				t.Errorf("%d messages, and the log\n%s", len(got), log.String())
			}
		})
	}
}
