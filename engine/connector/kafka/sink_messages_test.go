//go:build kafka

package kafka

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/twmb/franz-go/pkg/kadm"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// batch makes rows of JSON objects.
func batch(t *testing.T, rows ...string) *record.Batch {
	t.Helper()
	data, _, err := array.RecordFromJSON(memory.DefaultAllocator, orders.Arrow(), strings.NewReader("["+strings.Join(rows, ",")+"]"))
	if err != nil {
		t.Fatal(err)
	}
	b := record.NewBatch(orders, data)
	b.Split, b.To = "s", record.Position{Rows: int64(len(rows))}
	return b
}

// written writes rows and returns the errors of those that were rejected.
func (g *target) written(t *testing.T, options string, b *record.Batch) (rejected []string) {
	t.Helper()
	s, err := g.tryTo(orders, options)
	if err != nil {
		t.Fatal(err)
	}
	defer b.Release()
	task := plugintest.Task(t, 1)
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		rejected = append(rejected, row.Err.Error())
		return nil
	}
	if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), task); err != nil {
		t.Fatal(err)
	}
	w, err := plugin.OpenWriter(t.Context(), s, task, nil)
	if err == nil {
		err = w.Write(t.Context(), 0, b)
	}
	if err == nil {
		_, err = w.Prepare(t.Context(), record.Barrier{})
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return rejected
}

// shown returns the messages of a topic as text, sorted.
func (g *target) shown(t *testing.T, topic string, with ...string) []string {
	t.Helper()
	var out []string
	for _, m := range g.messages(topic) {
		value := string(m.Value)
		if m.Value == nil {
			value = "∅"
		}
		if m.Key != nil {
			value = string(m.Key) + " = " + value
		}
		if slices.Contains(with, "partition") {
			value = fmt.Sprint(m.Partition, ": ", value)
		}
		for _, h := range m.Headers {
			value += fmt.Sprintf(" %s=%s", h.Key, h.Value)
		}
		if slices.Contains(with, "time") {
			value += " " + m.Timestamp.UTC().Format(time.RFC3339)
		}
		out = append(out, value)
	}
	slices.Sort(out)
	return out
}

func want(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestKeysChooseThePartitionThatJavaChooses(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 8)
	b := batch(t, `{"region": "north"}`, `{"region": "south"}`, `{"region": "north"}`, `{"region": "east"}`, `{}`)
	want(t, g.written(t, `message_columns { key = region, headers = headers, timestamp = at, partition = partition }`, b))
	// where kafka.tools.ConsoleProducer puts them
	partitions := map[string]int32{}
	for _, m := range g.messages(g.topic) {
		if m.Key != nil {
			partitions[string(m.Key)] = m.Partition
		}
	}
	if expected := map[string]int32{"north": 2, "south": 7, "east": 2}; !maps.Equal(partitions, expected) {
		t.Errorf("got %v, want %v", partitions, expected)
	}
}

func TestKeyFieldsAreWrittenInTheFormat(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 3)
	want(t, g.written(t, `partition_key_fields = [region, id]`, batch(t, `{"id": 1, "region": "north"}`, `{"id": 2}`)))
	want(t, g.shown(t, g.topic),
		`{"region":"north","id":1} = {"id":1,"region":"north","headers":null,"at":null,"partition":null}`,
		`{"region":null,"id":2} = {"id":2,"region":null,"headers":null,"at":null,"partition":null}`)
}

func TestColumnsCanBePartsOfTheMessage(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 3)
	rejected := g.written(t, `message_columns { key = region, headers = headers, timestamp = at, partition = partition }`, batch(t,
		`{"id": 1, "region": "north", "headers": [{"key": "a", "value": "b"}, {"key": "c", "value": null}], "at": "2024-01-31 12:00:00", "partition": 2}`,
		`{"id": 2, "at": "2024-01-31 12:00:00", "partition": 7}`,
		`{"id": 3, "at": "2024-02-01 12:00:00", "partition": 0}`))
	want(t, g.shown(t, g.topic, "partition", "time"), `0: {"id":3} 2024-02-01T12:00:00Z`, `2: north = {"id":1} a=b c= 2024-01-31T12:00:00Z`)
	want(t, rejected, "row 2: topic "+g.topic+" has 3 partitions, so there is no partition 7 (they are numbered from 0)")
}

func TestTheTopicMayBeAColumn(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 1)
	for i, options := range []string{`topic = "${region}"`, "topic = unused\nmessage_columns { topic = region }"} {
		north := fmt.Sprint(g.topic, "-north", i)
		south := fmt.Sprint(g.topic, "-south", i)
		g.delete(north)
		g.delete(south)
		t.Cleanup(func() {
			g.delete(north)
			g.delete(south)
		})
		rejected := g.written(t, options+"\ntopic_partitions = 2\ntopic_replicas = 1", batch(t, `{"id": 1, "region": "`+north+`"}`, `{"id": 2, "region": "`+south+`"}`, `{"id": 3}`, `{"id": 4, "region": "a b"}`, `{"id": 5, "region": "`+north+`"}`))
		want(t, rejected, "row 3: column region holds the topic name but is null",
			`row 4: invalid topic name "a b": expected up to 249 letters, digits, dots, underscores and hyphens`)
		if got := len(g.messages(north)); got != 2 {
			t.Errorf("%d messages in %s", got, north)
		}
		if got := g.shown(t, south); len(got) != 1 || strings.Contains(got[0], "region") == strings.Contains(options, "unused") {
			t.Errorf("%s: %s", options, got)
		}
		found, err := kadm.NewClient(g.client).ListTopics(t.Context(), north)
		if err != nil || len(found[north].Partitions) != 2 {
			t.Errorf("%v (%v)", found, err)
		}
	}
}

func TestDeletedRowsBecomeTombstones(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 1)
	b := batch(t, `{"id": 1, "region": "a"}`, `{"id": 1, "region": "a"}`, `{"id": 2, "region": "a"}`, `{"id": 2, "region": "a"}`, `{"id": 2, "region": "b"}`, `{"id": 2, "region": "b"}`, `{"id": 3}`)
	b.Kinds = []record.RowKind{record.Insert, record.UpdateBefore, record.UpdateAfter, record.UpdateBefore, record.UpdateAfter, record.Delete, record.Delete}
	rejected := g.written(t, `tombstones = true
message_columns { key = region, headers = headers, timestamp = at, partition = partition }`, b)
	want(t, g.shown(t, g.topic), `a = {"id":1}`, `a = {"id":2}`, `a = ∅`, `b = {"id":2}`, `b = ∅`)
	want(t, rejected, "row 7: the row has no key, so it cannot be deleted")
}

func TestPartitionsAreFixedOrAssigned(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 3)
	rows := func() *record.Batch {
		return batch(t, `{"id": 1, "region": "north"}`, `{"id": 2, "region": "south"}`, `{"id": 3}`, `{"id": 4}`)
	}
	want(t, g.written(t, "partition = 1", rows()))
	want(t, g.written(t, "assign_partitions = [north, south]", rows()))
	var got []string
	for _, m := range g.messages(g.topic) {
		got = append(got, fmt.Sprint(m.Partition, string(m.Value[5:7])))
	}
	slices.Sort(got)
	want(t, got, "0:1", "1:1", "1:2", "1:2", "1:3", "1:4", "2:3", "2:4")
	for options, problem := range map[string]string{
		"partition = 3":                 "has 3 partitions, so there is no partition 3",
		"assign_partitions = [a, b, c]": "needs at least one more",
	} {
		s, err := g.tryTo(orders, options)
		if err == nil {
			err = s.(plugin.TablePreparer).PrepareTable(t.Context(), plugintest.Task(t, 1))
		}
		if err == nil || !strings.Contains(err.Error(), problem) {
			t.Errorf("%s: %v", options, err)
		}
	}
}

// A message that the topic does not take is rejected alone.
func TestTooLargeMessagesAreRejected(t *testing.T) {
	t.Parallel()
	g := newTarget(t, 1)
	limit := "20000"
	if _, err := kadm.NewClient(g.client).AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "max.message.bytes", Value: &limit}}, g.topic); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the limit", func() bool { return maxBytes(t.Context(), g.client, g.topic) == 20000 })
	var rows []string
	for _, n := range []int{10, 19_000, 20_000, 19_700, 12, 30_000, 11_000} {
		rows = append(rows, fmt.Sprintf(`{"region": "%s"}`, strings.Repeat("x", n)))
	}
	for _, semantics := range []string{non, exactlyOnce} {
		rejected := g.written(t, "semantics = "+semantics, batch(t, rows...))
		if len(rejected) != 2 || !strings.Contains(rejected[0], "row 3: its message has 20") || !strings.Contains(rejected[0], "takes at most 20000 (max.message.bytes)") {
			t.Errorf("%s: %v", semantics, rejected)
		}
	}
	if n := len(g.messages(g.topic)); n != 10 {
		t.Errorf("%d messages", n)
	}
}
