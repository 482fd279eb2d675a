package kafka

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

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
	if _, err := b.admin.CreateTopic(b.t.Context(), partitions, 1, nil, name); err != nil {
		b.t.Fatalf("create topic %s: %v", name, err)
	}
	b.t.Cleanup(func() { _, _ = b.admin.DeleteTopics(context.Background(), name) })
	awaitTopics(b.t, b.client, name)
}

// delete deletes a topic, and waits until the broker has forgotten it. The controller answers before.
func (b *broker) delete(name string) {
	b.t.Helper()
	if _, err := b.admin.DeleteTopic(b.t.Context(), name); err != nil {
		b.t.Fatalf("delete topic %s: %v", name, err)
	}
	awaitTopicCode(b.t, b.client, name, kerr.UnknownTopicOrPartition.Code)
}

// awaitTopics waits until the broker knows new topics. The controller answers before.
func awaitTopics(t testing.TB, client *kgo.Client, names ...string) {
	t.Helper()
	for _, name := range names {
		awaitTopicCode(t, client, name, 0)
	}
}

// awaitTopicCode waits until the broker's metadata of a topic has an error code.
func awaitTopicCode(t testing.TB, client *kgo.Client, name string, code int16) {
	t.Helper()
	wait.For(t, fmt.Sprintf("the broker has error code %d for topic %s", code, name), func() bool {
		request := kmsg.NewPtrMetadataRequest()
		request.Topics = []kmsg.MetadataRequestTopic{{Topic: &name}}
		answer, err := request.RequestWith(t.Context(), client)
		return err == nil && len(answer.Topics) == 1 && answer.Topics[0].ErrorCode == code
	})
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
