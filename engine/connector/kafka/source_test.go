//go:build kafka

package kafka

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/parts"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

func shared(t testing.TB) *broker {
	t.Helper()
	return connect(t, parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"])
}

func connect(t testing.TB, address string) *broker {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return &broker{t, address, client, kadm.NewClient(client)}
}

// numbered returns messages with the numbers from first to last.
func numbered(first, last int) []string {
	var out []string
	for i := first; i <= last; i++ {
		out = append(out, fmt.Sprintf(`{"n": %d}`, i))
	}
	return out
}

func TestConformance(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(3)
	for p := range int32(2) { // the last partition stays empty
		b.send(topic, p, numbered(1, 5000)...)
	}
	plugintest.Source(t, plugintest.SourceCase{Rows: 10000, Parallelism: 2, New: func(t *testing.T) plugin.Source {
		return b.source(plugin.Job{}, schemaN+"start_mode = earliest, topic = \""+topic+"\"")
	}})
}
