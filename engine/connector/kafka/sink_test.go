//go:build kafka

package kafka

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// newTarget creates a topic.
func newTarget(t testing.TB, partitions int32) *target {
	t.Helper()
	broker := parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
	name := "sink-" + regexp.MustCompile(`[^a-zA-Z0-9]+`).ReplaceAllString(t.Name(), "-")
	name += fmt.Sprintf("-%x", time.Now().UnixNano()) // the broker accepts messages for a deleted topic after its name has been reused
	client, err := kgo.NewClient(kgo.SeedBrokers(broker))
	if err != nil {
		t.Fatal(err)
	}
	g := &target{t: t, broker: broker, topic: name, client: client}
	if err := kafkatopic.Create(t.Context(), client, partitions, name); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		g.delete(name)
		client.Close()
	})
	return g
}

func TestPlainSinkConformance(t *testing.T) {
	t.Parallel()
	plugintest.Sink(t, func(t *testing.T) plugintest.SinkCase {
		g := newTarget(t, 2)
		return plugintest.SinkCase{New: func(t *testing.T) plugin.Sink { return g.sink("") }, Names: g.names, Guarantee: plugin.AtLeastOnce}
	})
}
