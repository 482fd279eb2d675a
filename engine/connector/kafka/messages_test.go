//go:build kafka

package kafka

import (
	"context"
	"fmt"
	"log/slog"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/testlog"
	"seikan/appliance/testbed/wait"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestStartOffsetsPastTheEndFail(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(1, 2)...)
	t.Cleanup(func() { _, _ = b.admin.DeleteGroup(context.Background(), topic) })
	var past kadm.Offsets
	past.AddOffset(topic, 0, 3, -1)
	wait.For(t, "the group has the offset", func() bool { return b.admin.CommitAllOffsets(t.Context(), topic, past) == nil })
	for _, start := range []string{"consumer.group = " + topic, "start_mode = specific_offsets, start_mode.offsets { " + topic + "-0 = 3 }"} {
		s := b.source(plugin.Job{}, schemaN+"topic = "+topic+"\n"+start)
		begin(t, s, plugintest.Task(t, 1), nil).fails(topic, "3, but the partition ends at 2")
	}
}

func TestANewGroupSaysWhereItStarts(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(1, 2)...)
	task, log := plugintest.Task(t, 1), testlog.New()
	task.Log = slog.New(slog.NewTextHandler(log, nil))
	wantRows(t, begin(t, b.source(plugin.Job{}, schemaN+"topic = "+topic+", consumer.group = "+topic), task, nil).until(2), 1, 2)
	if !log.Has("WARN", "first message", "auto.offset.reset", topic+"-0") {
		t.Errorf("the log is %q", log)
	}
}

func TestTopicPatternsOfJava(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.create(topic+"-dead", 1)
	b.send(topic, 0, numbered(1, 1)...)
	b.send(topic+"-dead", 0, numbered(2, 2)...)
	wantRows(t, b.read(options(topic+"(?!-dead).*", "pattern = true")), 1)
}

func TestTablesOfAChangeLogAreRouted(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, `{"table":"a","type":"INSERT","data":[{"a":"1"}]}`, `{"table":"b","type":"DELETE","data":[{"b":"x"}]}`, `{"table":"c","type":"TRUNCATE"}`)
	table := func(name string) string {
		return fmt.Sprintf("{ topic = %q, start_mode = earliest, format = canal_json, table_filter { table_name = %s }, schema { table = %[2]s, fields { %[2]s = string } } }", topic, name)
	}
	want(t, b.read("tables_configs = ["+table("a")+", "+table("b")+"]"), "+I|1", "-D|x")
}

func TestATombstoneDeletesOnlyWithTheOption(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(1, 1)...)
	b.produce(&kgo.Record{Topic: topic, Key: []byte(`{"n":1}`)})
	block := options(topic, "format = debezium_json, schema { primaryKey { name = pk, columnNames = [n] } }")
	want(t, b.read(block), "+I|1")
	want(t, b.read(block+"\non_tombstone = delete"), "+I|1", "-D|1")
}

func TestProtobufAfterTheHeaderOfARegistry(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	const id = "\x00\x00\x00\x00\x07"
	b.send(topic, 0, id+"\x00\x08\x01", id+"\x04\x02\x00\x08\x02", "\x08\x03") // the first type of the schema, a nested one, and no header
	wantRows(t, b.read(options(topic, `format = protobuf, strip_schema_registry_header = true, protobuf_schema = "syntax = 'proto3'; message M { int32 n = 1; }"`)), 1, 2, 3)
}

func TestColumnsAsHeaders(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 1)
	const row = `{"id": 7, "region": "north"}`
	want(t, g.written(t, `kafka_headers_fields = [id, at, headers]`, batch(t, row)))
	want(t, g.written(t, `kafka_headers_fields = [id], kafka_message_value_fields = [region, id]`, batch(t, row)))
	want(t, g.shown(t, g.topic), `{"region":"north","id":7} id=7`, `{"region":"north","partition":null} id=7 at= headers=`)
	want(t, shared(t).read(`start_mode = earliest, schema { fields { region = string } }, kafka_headers_fields = [id, at], topic = "`+g.topic+`"`), "+I|north|7|∅", "+I|north|7|∅")
}

func TestNativeCopyToFewerPartitionsKeepsTheOrder(t *testing.T) {
	t.Parallel()
	b := shared(t)
	g := newTarget(t, 2)
	task := plugintest.Task(t, 1)
	topic := b.topic(4)
	b.send(topic, 0, "a", "b")
	b.send(topic, 3, "c", "d", "e")
	s, err := g.tryTo(nativeSchema, "format = native")
	if err != nil {
		t.Fatal(err)
	}
	w, err := plugin.OpenWriter(t.Context(), s, task, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	from := b.source(plugin.Job{}, "format = native, start_mode = earliest, topic = "+topic)
	if err := plugin.ReadAll(t.Context(), from, task, func(rows *record.Batch) error { return w.Write(t.Context(), 0, rows) }); err != nil {
		t.Fatal(err)
	}
	if _, err := w.Prepare(t.Context(), record.Barrier{}); err != nil {
		t.Fatal(err)
	}
	got := make([]string, 2)
	for _, m := range g.messages(g.topic) {
		got[m.Partition] += string(m.Value)
	}
	want(t, got, "ab", "cde")
}
