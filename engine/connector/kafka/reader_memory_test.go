//go:build kafka

package kafka

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// TestMessagesInMemoryAreLimited: messages that were compressed to a hundredth must not fill the memory.
func TestMessagesInMemoryAreLimited(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(8)
	records := make([]*kgo.Record, 16_000) // four times the limit
	for i := range records {
		records[i] = &kgo.Record{Topic: topic, Partition: int32(i % 8), Value: []byte(`{"n": 1, "text": "` + strings.Repeat("x", 1000) + `"}`)}
	}
	b.produce(records...)
	task := plugintest.Task(t, 1)
	task.ReadAhead = 4 << 20
	r := begin(t, b.source(streaming, options(topic, "")), task, nil)
	most := int64(0)
	for len(r.rows) < len(records) {
		r.until(len(r.rows) + 1)
		fetched := int64(0)
		for _, p := range readerOf(r.reader).fetched {
			for _, m := range p.records {
				fetched += int64(len(m.Value))
			}
		}
		most = max(most, fetched)
	}
	if most > task.ReadAhead {
		t.Errorf("%d bytes came at once, the limit is %d", most, task.ReadAhead)
	}
}

func TestATopicThatIsDeletedWhileABatchJobReadsIt(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(1, 3)...)
	s := b.source(plugin.Job{}, options(topic, ""))
	e, err := s.Enumerator(t.Context(), plugintest.Task(t, 1), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	d, err := e.Discover(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	state, err := e.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	b.delete(topic)
	begin(t, s, plugintest.Task(t, 2), &state, d.Splits...).fails("topic "+topic, "deleted")
}
