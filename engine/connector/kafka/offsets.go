package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// offsets are offsets by topic and partition.
type offsets map[string]map[int32]int64

// of returns the offset of a partition.
func (o offsets) of(topic string, partition int32) (int64, bool) {
	at, ok := o[topic][partition]
	return at, ok
}

// listed converts the answer to a request for offsets. The first error ends the job.
func (c *connection) listed(l kadm.ListedOffsets, err error) (offsets, error) {
	if err != nil {
		return nil, c.failed(connecting, err)
	}
	out := offsets{}
	for topic, partitions := range l {
		out[topic] = map[int32]int64{}
		for n, p := range partitions {
			if p.Err != nil {
				return nil, fmt.Errorf("partition %d: %w", n, c.failed(readTopic(topic), p.Err))
			}
			out[topic][n] = p.Offset
		}
	}
	return out, nil
}

// The times that stand for the ends of a partition in a request for offsets.
const (
	logStart = -2
	logEnd   = -1
)

// offsetLister asks for the offsets of topics. Unlike kadm, it can leave out partitions.
type offsetLister struct {
	c              *connection
	client         *kgo.Client
	topics         kadm.TopicDetails
	ignoreNoLeader bool
	committed      bool // partitions end before their first open transaction
}

// ignores reports whether a partition is left out.
func (l offsetLister) ignores(topic string, n int32) bool {
	return l.ignoreNoLeader && l.topics[topic].Partitions[n].Leader < 0
}

// list returns the offsets at logStart, at logEnd or at a time in milliseconds, which are negative if all messages are older.
func (l offsetLister) list(ctx context.Context, at int64) (offsets, error) {
	out, request := offsets{}, kmsg.NewPtrListOffsetsRequest()
	if l.committed {
		request.IsolationLevel = 1
	}
	for name, topic := range l.topics {
		out[name] = map[int32]int64{}
		t := kmsg.ListOffsetsRequestTopic{Topic: name}
		for n := range topic.Partitions {
			if !l.ignores(name, n) {
				p := kmsg.NewListOffsetsRequestTopicPartition()
				p.Partition, p.Timestamp = n, at
				t.Partitions = append(t.Partitions, p)
			}
		}
		if len(t.Partitions) > 0 {
			request.Topics = append(request.Topics, t)
		}
	}
	if len(request.Topics) == 0 {
		return out, nil
	}
	answer, err := request.RequestWith(ctx, l.client)
	if err != nil {
		return nil, l.c.failed(connecting, err)
	}
	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, fmt.Errorf("partition %d: %w", p.Partition, l.c.failed(readTopic(t.Topic), err))
			}
			out[t.Topic][p.Partition] = p.Offset
		}
	}
	return out, nil
}

// after returns the offset of the first message at or after a time in milliseconds, or else the end of the partition.
func (l offsetLister) after(ctx context.Context, millis int64) (offsets, error) {
	out, err := l.list(ctx, logEnd) // first, so that no message falls between the two requests
	if err != nil {
		return nil, err
	}
	found, err := l.list(ctx, millis)
	for topic, partitions := range found {
		for n, at := range partitions {
			if at >= 0 {
				out[topic][n] = min(out[topic][n], at)
			}
		}
	}
	return out, err
}
