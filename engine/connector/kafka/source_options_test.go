//go:build kafka

package kafka

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestStartModes(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(2)
	for i := range 6 {
		b.produce(&kgo.Record{Topic: topic, Partition: int32(i % 2), Value: fmt.Appendf(nil, `{"n": %d}`, i), Timestamp: time.UnixMilli(int64(1000 * (i + 1)))})
	}
	for _, c := range []struct {
		options string
		want    string
	}{
		{"start_mode = earliest", "0 1 2 3 4 5"},
		{"start_mode = latest", ""},
		{"consumer.group = unknown-" + topic, "0 1 2 3 4 5"},
		{"start_mode = timestamp, start_mode.timestamp = 3000", "2 3 4 5"},
		{"start_mode = timestamp, start_mode.timestamp = 3000, start_mode.end_timestamp = 5000", "2 3"},
		{"start_mode = specific_offsets, start_mode.offsets { " + topic + "-1 = 2 }", "0 2 4 5"},
	} {
		var want []string
		for n := range strings.FieldsSeq(c.want) {
			want = append(want, "+I|"+n)
		}
		if got := b.read(schemaN + "topic = \"" + topic + "\"\n" + c.options); !slices.Equal(got, want) {
			t.Errorf("%s: rows %q, want %q", c.options, got, want)
		}
	}
}

func TestColumnsOfMessages(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.produce(&kgo.Record{Topic: topic, Key: []byte("k"), Value: []byte(`{"n": 1}`), Timestamp: time.UnixMilli(1500), Headers: []kgo.RecordHeader{{Key: "from", Value: []byte("shop")}}})
	got := b.read(options(topic, "message_columns { key = k, headers = h, timestamp = at, topic = t, partition = p, offset = o }"))
	want := `+I|1|k|[{"key":"from","value":"c2hvcA=="}]|1970-01-01T00:00:01.5Z|` + topic + "|0|0"
	if len(got) != 1 || got[0] != want {
		t.Errorf("%q, want %q", got, want)
	}
	b.produce(&kgo.Record{Topic: topic, Key: []byte{0xff}, Value: []byte(`{"n": 2}`)})
	begin(t, b.source(streaming, options(topic, "message_columns { key = k }")), plugintest.Task(t, 1), nil).fails("offset 1", "UTF-8")
	if _, err := b.open(plugin.Job{}, options(topic, "message_columns { key = n }")); err == nil || !strings.Contains(err.Error(), `a column "n"`) {
		t.Errorf("two columns of the same name: %v", err)
	}
}

func TestWholeMessages(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(2)
	want := []plugin.Message{
		{Key: []byte{0xff}, Value: []byte("v"), Partition: 1, Time: time.UnixMilli(7), Headers: []plugin.Header{{Name: "a", Value: []byte("1")}, {Name: "a"}}},
		{Value: nil, Key: []byte{}, Partition: 1, Time: time.UnixMilli(8)},
	}
	for _, m := range want {
		r := &kgo.Record{Topic: topic, Partition: 1, Key: m.Key, Value: m.Value, Timestamp: m.Time}
		for _, h := range m.Headers {
			r.Headers = append(r.Headers, kgo.RecordHeader{Key: h.Name, Value: h.Value})
		}
		b.produce(r)
	}
	s := b.source(plugin.Job{}, "format = native, start_mode = earliest, topic = \""+topic+"\"")
	err := plugin.ReadAll(t.Context(), s, plugintest.Task(t, 1), func(batch *record.Batch) error {
		got := make([]plugin.Message, batch.Rows())
		_, err := native{}.Encode(t.Context(), batch, got)
		for i := range got {
			got[i].Time = time.UnixMilli(got[i].Time.UnixMilli())
			if fmt.Sprintf("%#v", got[i]) != fmt.Sprintf("%#v", want[i]) {
				t.Errorf("message %d is\n%#v, want\n%#v", i, got[i], want[i])
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestTwoTablesOfOneTopic(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(1, 4)...)
	table := func(name, start string) string {
		return fmt.Sprintf("{ topic = %q, schema { table = %s, fields { n = int } }, %s }", topic, name, start)
	}
	s := b.source(streaming, "table_list = [ "+table("late", "start_mode = specific_offsets, start_mode.offsets { "+topic+"-0 = 2 }")+", "+table("all", "start_mode = earliest")+" ]")
	wantRows(t, begin(t, s, plugintest.Task(t, 1), nil).until(6), 1, 2, 3, 3, 4, 4)
}

// TestLargeMessages: what is fetched at once is limited, but a single message may be larger than that.
func TestLargeMessages(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(4)
	text := string(bytes.Repeat([]byte("x"), 900_000))
	for p := range int32(4) {
		b.send(topic, p, `{"n": 1, "text": "`+text+`"}`, `{"n": 2}`)
	}
	task := plugintest.Task(t, 1)
	task.ReadAhead = 64 << 10
	wantRows(t, begin(t, b.source(streaming, options(topic, "")), task, nil).until(8), 1, 1, 1, 1, 2, 2, 2, 2)
}

func TestMissingTopics(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	_, err := b.open(plugin.Job{}, options(topic+"x", ""))
	if err == nil || !strings.Contains(err.Error(), "did you mean "+topic) || !retry.IsPermanent(err) {
		t.Fatal(err)
	}
}

// TestAGroupWithoutOffsets: auto.offset.reset says where a job begins whose consumer group has not read the topic.
func TestAGroupWithoutOffsets(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(1, 2)...)
	block := schemaN + "topic = \"" + topic + "\", consumer.group = \"" + topic + "\", kafka.config { auto.offset.reset = "
	if got := b.read(block + "latest }"); len(got) != 0 {
		t.Errorf("rows %q", got)
	}
	if got := b.read(block + "earliest }"); len(got) != 2 {
		t.Errorf("rows %q", got)
	}
	begin(t, b.source(plugin.Job{}, block+"none }"), plugintest.Task(t, 1), nil).fails("no offset of topic "+topic, "auto.offset.reset")
}
