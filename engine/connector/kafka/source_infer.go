package kafka

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// What is read of a topic to learn the columns of its messages.
const (
	inferMessages = 100
	inferTime     = 5 * time.Second
)

// infer asks a format for the columns of the first messages of a topic.
func (c *connection) infer(ctx context.Context, job plugin.Job, client *kgo.Client, format plugin.MessageInferrer, opts *option.Values, topic kadm.TopicDetail) (*record.Schema, error) {
	admin := kadm.NewClient(client)
	first, err := c.listed(admin.ListStartOffsets(ctx, topic.Topic))
	if err != nil {
		return nil, err
	}
	last, err := c.listed(admin.ListCommittedOffsets(ctx, topic.Topic))
	if err != nil {
		return nil, err
	}
	from := map[int32]kgo.Offset{}
	for n, at := range first[topic.Topic] {
		if at < last[topic.Topic][n] {
			from[n] = kgo.NewOffset().At(at)
		}
	}
	var messages []plugin.Message
	if len(from) > 0 {
		client.AddConsumePartitions(map[string]map[int32]kgo.Offset{topic.Topic: from})
		defer client.PurgeTopicsFromConsuming(topic.Topic)
		ctx, cancel := context.WithTimeout(ctx, inferTime)
		defer cancel()
		client.PollRecords(ctx, inferMessages).EachRecord(func(r *kgo.Record) { messages = append(messages, messageOf(r)) })
	}
	return format.Infer(ctx, job, opts, topic.Topic, messages)
}
