//go:build kafka

package kafka

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
)

// newName returns the name of a topic that does not exist, and deletes that topic after the test.
func (b *broker) newName(name string) string {
	b.t.Cleanup(func() { _, _ = b.admin.DeleteTopics(context.Background(), name) })
	return name
}

func TestATopicIsNotCopiedToItself(t *testing.T) {
	t.Parallel()
	b := shared(t)
	sh := contract.NewShell(t)
	topic := b.topic(1)
	b.send(topic, 0, `{"n":1}`)
	otherAddress := strings.Replace(b.address, "127.0.0.1", "localhost", 1)
	run := func(source, sink string) error {
		from := fmt.Sprintf("Kafka { bootstrap.servers = %q, start_mode = earliest, %s, %s }", b.address, source, schemaN)
		return sh.Run("run", sh.Job("", from, fmt.Sprintf("Kafka { bootstrap.servers = %q, %s }", otherAddress, sink)))
	}
	url := "kafka://" + b.address + "/" + topic
	for name, err := range map[string]error{
		"job file":        run("topic = "+topic, "topic = "+topic),
		"topic of a row":  run("message_columns { topic = origin }, topic = "+topic, `topic = "${origin}"`),
		"new topic":       run(fmt.Sprintf(`pattern = true, topic = "%s.*"`, topic), "topic_partitions = 1, topic = "+b.newName(topic+"-all")),
		"copy with a key": sh.Run("copy", url, url, "--key", "n"),
	} {
		if err == nil {
			t.Errorf("%s: the job has succeeded", name)
		}
	}
	sh.Says("(?s)(its own messages.*){4}")
	if got, err := b.values(topic, false); got != `{"n":1}`+"\n" {
		t.Errorf("the topic has %q (%v)", got, err)
	}
}
