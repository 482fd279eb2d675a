//go:build kafka

package cli_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// topicBench has topics with a prefix of their own.
type topicBench struct {
	*bench
	t              *testing.T
	broker, prefix string
	client         *kgo.Client
	admin          *kadm.Client
}

func newTopicBench(t *testing.T) topicBench {
	b := topicBench{bench: newBench(t), t: t, broker: parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]}
	b.prefix = fmt.Sprintf("%s-%d-", t.Name(), os.Getpid())
	var err error
	b.client, err = kgo.NewClient(kgo.SeedBrokers(b.broker), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	b.must(err)
	t.Cleanup(b.client.Close)
	b.admin = kadm.NewClient(b.client)
	return b
}

func (b topicBench) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b topicBench) url(topic string) string { return "kafka://" + b.broker + "/" + b.prefix + topic }

// create makes a topic with settings of the form KEY=VALUE.
func (b topicBench) create(topic string, partitions int32, settings ...string) {
	configs := map[string]*string{}
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, "=")
		configs[key] = &value
	}
	_, err := b.admin.CreateTopic(b.t.Context(), partitions, 1, configs, b.prefix+topic)
	b.must(err)
	wait.For(b.t, "the topic", func() bool { return b.setting(topic, "cleanup.policy") != "" })
}

func (b topicBench) produce(topic string, records ...*kgo.Record) {
	for _, r := range records {
		r.Topic = b.prefix + topic
	}
	b.must(b.client.ProduceSync(b.t.Context(), records...).FirstErr())
}

func (b topicBench) setting(topic, key string) string {
	all, err := b.admin.DescribeTopicConfigs(b.t.Context(), b.prefix+topic)
	b.must(err)
	for _, c := range all[0].Configs {
		if c.Key == key {
			return c.MaybeValue()
		}
	}
	return ""
}

// messages returns the parts of all messages by partition, and the number of partitions.
func (b topicBench) messages(topic string) (all []string, partitions int) {
	ends, err := b.admin.ListEndOffsets(b.t.Context(), b.prefix+topic)
	b.must(err)
	starts, err := b.admin.ListStartOffsets(b.t.Context(), b.prefix+topic)
	b.must(err)
	count := int64(0)
	ends.Each(func(end kadm.ListedOffset) { count += end.Offset - starts[end.Topic][end.Partition].Offset })
	consumer, err := kgo.NewClient(kgo.SeedBrokers(b.broker), kgo.ConsumeTopics(b.prefix+topic))
	b.must(err)
	defer consumer.Close()
	for int64(len(all)) < count {
		fetches := consumer.PollFetches(b.t.Context())
		b.must(fetches.Err())
		for r := range fetches.RecordsAll() {
			all = append(all, fmt.Sprintf("%d/%03d %d %q %q null=%t %s",
				r.Partition, r.Offset, r.Timestamp.UnixMilli(), r.Key, r.Headers, r.Value == nil, r.Value))
		}
	}
	slices.Sort(all)
	return all, len(ends[b.prefix+topic])
}

func TestACopiedTopicKeepsItsForm(t *testing.T) {
	b := newTopicBench(t)
	old := time.Now().AddDate(0, -3, 0)
	b.create("from", 3, "cleanup.policy=compact", "retention.ms=99999999999")
	b.produce("from",
		&kgo.Record{Partition: 2, Timestamp: old, Key: []byte("a"), Value: []byte{0xff, 0}, Headers: []kgo.RecordHeader{{Key: "h", Value: []byte("1")}}},
		&kgo.Record{Partition: 2, Timestamp: old, Key: []byte("b")},
		&kgo.Record{Partition: 0, Key: []byte("c"), Value: []byte(`{ "n": 1.50 }`)})
	want, _ := b.messages("from")
	job := b.run("copy", b.url("from"), b.url("to"), "--print").out

	for topic, flags := range map[string][]string{"to": nil, "half": {"--set", "format=native"}} {
		r := b.run(append([]string{"copy", b.url("from"), b.url(topic), "--strict"}, flags...)...)
		r.check(t, 0, nil, nil)
		if strings.Contains(r.err, "warning") || strings.Contains(r.err, "note:") {
			t.Errorf("a harmless copy says: %s", r.err)
		}
		if got, partitions := b.messages(topic); !slices.Equal(got, want) || partitions != 3 {
			t.Errorf("%d partitions with %q, want %q", partitions, got, want)
		}
		if got := b.setting(topic, "cleanup.policy") + " " + b.setting(topic, "retention.ms"); got != "compact 99999999999" {
			t.Errorf("the new topic has %s", got)
		}
	}
	if again := b.run("copy", b.url("from"), b.url("to"), "--print").out; again != job {
		t.Errorf("the first run has changed the job from\n%s\nto\n%s", job, again)
	}

	b.run("copy", b.url("from"), strings.Replace(b.url("from"), "127.0.0.1", "localhost", 1)).check(t, 1, nil, []string{"its own messages"})
	if got, _ := b.messages("from"); !slices.Equal(got, want) {
		t.Errorf("a copy to itself leaves the source with %q", got)
	}

	b.create("short", 3, "retention.ms=86400000")
	b.run("copy", b.url("from"), b.url("short")).check(t, 0, nil, []string{"deletes messages that the source keeps", "copy to a new topic"})
	if got := b.setting("short", "retention.ms"); got != "86400000" {
		t.Errorf("the existing topic now has the retention %s", got)
	}

	b.run("copy", b.url("from")+","+b.prefix+"to", b.url("both")).check(t, 0, nil, []string{"keeps its messages forever"})
	if got := b.setting("both", "cleanup.policy") + " " + b.setting("both", "retention.ms"); got != "delete -1" {
		t.Errorf("the topic of two compacted ones has %s", got)
	}
}

func TestACopyKeepsTheFormOfAFilledTopic(t *testing.T) {
	seeds.Variation(t)
	b := newTopicBench(t)
	b.create("from", 1)
	for i := range 3 {
		b.produce("from", &kgo.Record{Timestamp: time.Now().Add(time.Duration(i-9) * time.Minute), Value: fmt.Appendf(nil, `{ "n": %d }`, i)})
	}
	last := func(topic string) string {
		all, _ := b.messages(topic)
		return all[len(all)-1]
	}
	b.create("rows", 1)
	b.produce("rows", &kgo.Record{Value: []byte(`{"n":0}`)}) // as release 0.5.0 has written it
	b.run("copy", b.url("from"), b.url("rows")).check(t, 0, nil, []string{"--format native"})
	if got := last("rows"); !strings.HasSuffix(got, `{"n":2}`) {
		t.Errorf("a topic with rows gets %s", got)
	}
	b.run("copy", b.url("from"), b.url("rows"), "--format", "native").check(t, 0, nil, nil)
	b.run("copy", b.url("from"), b.url("keyed"), "--key", "n", "--set", "topic_partitions=1").check(t, 0, nil, nil)
	if got := last("keyed"); !strings.HasSuffix(got, `{"n":2}`) {
		t.Errorf("a copy with a key writes %s", got)
	}

	b.run("copy", b.url("from"), b.url("copies")).check(t, 0, nil, nil)
	var expired kadm.Offsets
	expired.AddOffset(b.prefix+"from", 0, 1, -1)
	_, err := b.admin.DeleteRecords(t.Context(), expired)
	b.must(err)
	b.run("copy", b.url("from"), b.url("copies")).check(t, 0, nil, nil)
	for _, topic := range []string{"rows", "copies"} {
		if got := last(topic); !strings.HasSuffix(got, `{ "n": 2 }`) {
			t.Errorf("topic %s gets %s", topic, got)
		}
	}
}
