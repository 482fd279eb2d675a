//go:build kafka

package kafka

import (
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

func TestTheOffsetsOfADeletedTopicAreNotCommittedForItsSuccessor(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(1, 2)...)
	block := schemaN + `consumer.group = "` + topic + `", topic = "` + topic + `"`
	r := begin(t, b.source(streaming, block), plugintest.Task(t, 1), nil)
	r.until(2)
	b.delete(topic)
	b.create(topic, 1)
	connect(t, b.address).send(topic, 0, numbered(3, 5)...)

	splits := []plugin.Split{r.splits[topic+"-0"]}
	if err := r.reader.(plugin.CheckpointListener).CheckpointComplete(t.Context(), 1, splits); err != nil {
		t.Fatal(err)
	}
	if err := r.reader.Close(); err != nil { // waits for the commit
		t.Fatal(err)
	}
	if got := b.read(block); len(got) != 3 {
		t.Errorf("a new job reads %q, want all three messages", got)
	}
}
