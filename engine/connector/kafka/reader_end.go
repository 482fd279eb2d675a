package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// A reader looks at its partitions after so long without any message.
const (
	quietBatch  = time.Second // the last messages of a partition may have been compacted away
	quietStream = 30 * time.Second
)

// look determines why no messages come: the topic may be gone, or have been recreated, or a batch job has read all there is.
func (r *reader) look(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience*3)
	defer cancel()
	var names []string
	for topic, partitions := range r.open {
		if len(partitions) > 0 {
			names = append(names, topic)
		}
	}
	if len(names) == 0 {
		return nil
	}
	found, err := r.admin.ListTopics(ctx, names...)
	if err != nil {
		r.warned.Warn(r.task.Log, "away", "the brokers are not responding; the job waits for them", "error", err)
		return nil
	}
	for name, topic := range found {
		switch {
		case errors.Is(topic.Err, kerr.UnknownTopicOrPartition):
			err = r.missing(name)
		case topic.Err != nil:
			continue // such as during an election
		case !r.s.streaming:
			err = r.finish(ctx, topic)
		}
		if err == nil && idOf(topic) != "" {
			err = r.sameTopic(name, idOf(topic))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) missing(topic string) error {
	if !r.s.streaming {
		return retry.Permanent(advice.Errorf("topic %s was deleted while the job read it", advice.Plain(topic)))
	}
	r.warned.Warn(r.task.Log, "missing "+topic, "the topic was deleted; the job continues when it is created again", "topic", topic)
	return nil
}

// finish ends the partitions of a batch job that have no more messages before their end, although their last offset is lower.
func (r *reader) finish(ctx context.Context, topic kadm.TopicDetail) error {
	for n, all := range r.open[topic.Topic] {
		for _, a := range all {
			if a.ID != idOf(topic) {
				continue
			}
			at, err := r.skipEmpty(ctx, topic, n, a.at.Rows, a.To)
			if err != nil { // asked again later
				r.task.Log.Debug("look for the end of a partition", "topic", topic.Topic, "partition", n, "error", err)
				return nil
			}
			if at >= a.To {
				a.at.Rows = a.To
				r.end(a)
			}
		}
	}
	return nil
}

// skipEmpty returns the offset of the next message at or after an offset, or one from to on.
func (r *reader) skipEmpty(ctx context.Context, topic kadm.TopicDetail, n int32, at, to int64) (int64, error) {
	for at < to {
		p, err := r.peek(ctx, topic, n, at)
		if err != nil {
			return at, err
		}
		if len(p.RecordBatches) == 0 {
			if p.HighWatermark < to {
				return at, nil
			}
			return to, nil
		}
		next := behindEmpty(p.RecordBatches, at)
		if next == at {
			return at, nil
		}
		at = next
	}
	return at, nil
}

// peek asks the leader of a partition for its next messages.
func (r *reader) peek(ctx context.Context, topic kadm.TopicDetail, n int32, at int64) (*kmsg.FetchResponseTopicPartition, error) {
	q := kmsg.NewPtrFetchRequest()
	q.MaxBytes = 1 << 16
	q.IsolationLevel = r.isolation()
	q.SessionEpoch = -1
	t := kmsg.NewFetchRequestTopic()
	t.Topic, t.TopicID = topic.Topic, topic.ID
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition = n
	p.FetchOffset = at
	p.PartitionMaxBytes = 1 << 16
	p.CurrentLeaderEpoch = -1
	t.Partitions = append(t.Partitions, p)
	q.Topics = append(q.Topics, t)
	answer, err := r.client.Broker(int(topic.Partitions[n].Leader)).Request(ctx, q)
	if err != nil {
		return nil, err
	}
	a := answer.(*kmsg.FetchResponse)
	if err := kerr.ErrorForCode(a.ErrorCode); err != nil {
		return nil, err
	}
	if len(a.Topics) != 1 || len(a.Topics[0].Partitions) != 1 {
		return nil, errors.New("the broker's response has no partition")
	}
	out := &a.Topics[0].Partitions[0]
	return out, kerr.ErrorForCode(out.ErrorCode)
}

// behindEmpty returns the offset after the batches at the beginning of data that have no messages: compacted ones, and the ends of
// transactions.
func behindEmpty(data []byte, at int64) int64 {
	// Bytes of a batch in Kafka's format 2: first offset 0, length 8, format 16, attributes 21, last offset 23, number of messages 57.
	const header, control = 61, 1 << 5
	for len(data) >= header && data[16] == 2 && (binary.BigEndian.Uint32(data[57:]) == 0 || data[22]&control != 0) {
		at = max(at, int64(binary.BigEndian.Uint64(data))+int64(binary.BigEndian.Uint32(data[23:]))+1)
		data = data[min(len(data), 12+int(binary.BigEndian.Uint32(data[8:]))):]
	}
	return at
}
