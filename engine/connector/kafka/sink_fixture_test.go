package kafka

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// target is a topic of the test broker that a test writes to.
type target struct {
	t      testing.TB
	broker string
	topic  string
	client *kgo.Client
}

func (g *target) delete(topic string) {
	req := kmsg.NewPtrDeleteTopicsRequest()
	named := kmsg.NewDeleteTopicsRequestTopic()
	named.Topic = &topic
	req.Topics = append(req.Topics, named)
	req.TopicNames = []string{topic}
	_, _ = req.RequestWith(context.Background(), g.client)
}

// sink returns a sink for plugintest.Schema.
func (g *target) sink(options string) plugin.Sink {
	g.t.Helper()
	s, err := g.tryTo(plugintest.Schema(), options)
	if err != nil {
		g.t.Fatal(err)
	}
	return s
}

func (g *target) tryTo(schema *record.Schema, options string) (plugin.Sink, error) {
	g.t.Helper()
	job := plugin.Job{ID: "1", Parallelism: 1, Replayable: true, Log: plugintest.Task(g.t, 1).Log}
	return newSink(g.t.Context(), job, schema, g.options(options))
}

func (g *target) options(text string) *option.Values {
	g.t.Helper()
	if !strings.Contains(text, "topic =") {
		text += "\ntopic = \"" + g.topic + "\""
	}
	tree, err := conf.Parse("test.conf", []byte("bootstrap.servers = \""+g.broker+"\"\n"+text), conf.Options{})
	if err != nil {
		g.t.Fatal(err)
	}
	values, problems := sinkSpec().Parse(tree)
	if len(problems) > 0 {
		g.t.Fatal(problems)
	}
	return values
}

// messages returns what consumers with read_committed see in a topic, up to its end. It waits for the end of transactions.
func (g *target) messages(topic string) []*kgo.Record {
	g.t.Helper()
	ends := kmsg.NewPtrListOffsetsRequest()
	ends.ReplicaID = -1
	consumer, err := kgo.NewClient(kgo.SeedBrokers(g.broker), kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.KeepControlRecords())
	if err != nil {
		g.t.Fatal(err)
	}
	defer consumer.Close()
	meta := kmsg.NewPtrMetadataRequest()
	named := kmsg.NewMetadataRequestTopic()
	named.Topic = &topic
	meta.Topics = append(meta.Topics, named)
	found, err := meta.RequestWith(g.t.Context(), g.client)
	if err != nil {
		g.t.Fatal(err)
	}
	ask := kmsg.NewListOffsetsRequestTopic()
	ask.Topic = topic
	for _, p := range found.Topics[0].Partitions {
		part := kmsg.NewListOffsetsRequestTopicPartition()
		part.Partition, part.Timestamp = p.Partition, -1
		ask.Partitions = append(ask.Partitions, part)
	}
	ends.Topics = append(ends.Topics, ask)
	last, err := ends.RequestWith(g.t.Context(), g.client)
	if err != nil {
		g.t.Fatal(err)
	}
	left := map[int32]int64{}
	for _, p := range last.Topics[0].Partitions {
		if p.Offset > 0 {
			left[p.Partition] = p.Offset
		}
	}
	var out []*kgo.Record
	for len(left) > 0 {
		fetches := consumer.PollFetches(g.t.Context())
		if err := fetches.Err(); err != nil {
			g.t.Fatal(err)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			if r.Offset+1 >= left[r.Partition] {
				delete(left, r.Partition)
			}
			if !r.Attrs.IsControl() {
				out = append(out, r)
			}
		})
	}
	return out
}

// names returns the column name of each message.
func (g *target) names(t *testing.T) []string {
	var out []string
	for _, m := range g.messages(g.topic) {
		var row struct{ Name string }
		if err := json.Unmarshal(m.Value, &row); err != nil {
			t.Fatalf("%s: %v", m.Value, err)
		}
		out = append(out, row.Name)
	}
	return out
}
