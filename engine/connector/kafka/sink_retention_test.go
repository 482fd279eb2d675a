//go:build kafka

package kafka

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// retention returns the retention.ms of a topic, or "" if the broker does not know the topic yet.
func (b *broker) retention(topic string) string {
	all, _ := b.admin.DescribeTopicConfigs(b.t.Context(), topic)
	for _, described := range all {
		for _, c := range described.Configs {
			if c.Key == "retention.ms" {
				return c.MaybeValue()
			}
		}
	}
	return ""
}

func TestANewTopicKeepsCopiedMessagesAsLongAsTheSource(t *testing.T) {
	t.Parallel()
	b := connect(t, parts.Own(t, "kafka").Env["KAFKA_ADDR"]) // the shared broker keeps all messages
	sh := contract.NewShell(t)
	const year, usual, day = "31536000000", "1209600000", "86400000"
	_, err := b.admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "log.retention.ms", Value: new(usual)}})
	sh.Must(err)
	existing := b.topic(1)
	wait.For(t, "the broker has its retention", func() bool { return b.retention(existing) == usual })
	for i, c := range []struct{ source, sink, want string }{
		{year, "", year},
		{"-1", "topic_partitions = 2", "-1"},
		{day, "", usual},
		{year, "copy_definition = false", usual},
		{year, "topic = " + existing, usual},
	} {
		from := b.topic(1)
		to := from + "-copy"
		b.send(from, 0, "message")
		_, err := b.admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "retention.ms", Value: &c.source}}, from)
		sh.Must(err)
		wait.For(t, "the source has its retention", func() bool { return b.retention(from) == c.source })
		const block = "Kafka { bootstrap.servers = %q, format = native, topic = %s\n%s }"
		sh.Must(sh.Run("run", sh.Job("strict = true", fmt.Sprintf(block, b.address, from, "start_mode = earliest"), fmt.Sprintf(block, b.address, to, c.sink))))
		if c.sink == "topic = "+existing {
			to = existing
		}
		if got := b.retention(to); got != c.want {
			t.Errorf("case %d: the target has the retention %s, want %s", i, got, c.want)
		}
	}
}
