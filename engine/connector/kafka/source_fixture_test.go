package kafka

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/kafkatopic"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// broker is a Kafka broker with topics of one test.
type broker struct {
	t       testing.TB
	address string
	client  *kgo.Client
	admin   *kadm.Client
}

// topic creates a topic with its own name, and deletes it after the test.
func (b *broker) topic(partitions int32) string {
	b.t.Helper()
	name := strings.ToLower(strings.NewReplacer("/", "-", "#", "-").Replace(b.t.Name())) + fmt.Sprintf("-%x", time.Now().UnixNano())
	b.create(name, partitions)
	return name
}

func (b *broker) create(name string, partitions int32) {
	b.t.Helper()
	if err := kafkatopic.Create(b.t.Context(), b.client, partitions, name); err != nil {
		b.t.Fatal(err)
	}
	b.t.Cleanup(func() { _, _ = b.admin.DeleteTopics(context.Background(), name) })
}

func (b *broker) delete(name string) {
	b.t.Helper()
	if err := kafkatopic.Delete(b.t.Context(), b.client, name); err != nil {
		b.t.Fatal(err)
	}
}

// send writes messages to one partition.
func (b *broker) send(topic string, partition int32, values ...string) {
	b.t.Helper()
	records := make([]*kgo.Record, len(values))
	for i, v := range values {
		records[i] = &kgo.Record{Topic: topic, Partition: partition, Value: []byte(v)}
	}
	b.produce(records...)
}

func (b *broker) produce(records ...*kgo.Record) {
	b.t.Helper()
	if err := b.client.ProduceSync(b.t.Context(), records...).FirstErr(); err != nil {
		b.t.Fatalf("produce: %v", err)
	}
}

// open makes a source; block are its options besides the address.
func (b *broker) open(job plugin.Job, block string) (plugin.Source, error) {
	b.t.Helper()
	factory, _ := plugin.FindSource("Kafka")
	v, err := conf.Parse("job.conf", []byte("bootstrap.servers = \""+b.address+"\"\n"+block), conf.Options{})
	if err != nil {
		b.t.Fatal(err)
	}
	opts, problems := factory.Spec.Parse(v)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return factory.New(b.t.Context(), job, opts)
}

func (b *broker) source(job plugin.Job, block string) plugin.Source {
	b.t.Helper()
	s, err := b.open(job, block)
	if err != nil {
		b.t.Fatal(err)
	}
	return s
}

// read returns the rows of a batch job, sorted.
func (b *broker) read(block string) []string {
	b.t.Helper()
	var out []string
	err := plugin.ReadAll(b.t.Context(), b.source(plugin.Job{}, block), plugintest.Task(b.t, 1), func(batch *record.Batch) error {
		out = append(out, plugintest.Rows(batch)...)
		return nil
	})
	if err != nil {
		b.t.Fatal(err)
	}
	slices.Sort(out)
	return out
}

const schemaN = "schema { fields { n = int } }\n"
