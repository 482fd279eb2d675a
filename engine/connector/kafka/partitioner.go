package kafka

import (
	"bytes"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/jobfile/option"
)

// partitioner chooses the partition of each message, which is Record.Partition if it is not negative. Otherwise, a message with a key
// goes where Java's clients put it, and others go to one partition after the other, a whole batch to each.
type partitioner struct {
	fixed    int32    // -1: not fixed
	assigned [][]byte // messages that contain text i go to partition i, and others to those after
	topics   *topics  // receives the number of partitions; may be nil
}

func partitionerOf(opts *option.Values) (partitioner, error) {
	p := partitioner{fixed: -1}
	if opts.Given("partition") {
		p.fixed = int32(opts.Int("partition"))
	}
	for _, text := range opts.List("assign_partitions") {
		if text == "" {
			return p, opts.Problem("assign_partitions", "", "every message contains an empty string")
		}
		p.assigned = append(p.assigned, []byte(text))
	}
	return p, nil
}

// telling returns the partitioner of a client that writes to some topics.
func (p partitioner) telling(t *topics) partitioner {
	p.topics = t
	return p
}

var byKey = kgo.StickyKeyPartitioner(nil)

// ForTopic implements kgo.Partitioner.
func (p partitioner) ForTopic(topic string) kgo.TopicPartitioner {
	return &topicPartitioner{TopicPartitioner: byKey.ForTopic(topic), assigned: p.assigned, topics: p.topics}
}

type topicPartitioner struct {
	kgo.TopicPartitioner
	assigned [][]byte
	topics   *topics
	last     int // number of partitions
}

// RequiresConsistency implements kgo.TopicPartitioner.
func (p *topicPartitioner) RequiresConsistency(r *kgo.Record) bool {
	return r.Partition >= 0 || len(p.assigned) > 0 || p.TopicPartitioner.RequiresConsistency(r)
}

// OnNewBatch implements kgo.TopicPartitionerOnNewBatch.
func (p *topicPartitioner) OnNewBatch() {
	p.TopicPartitioner.(kgo.TopicPartitionerOnNewBatch).OnNewBatch()
}

// Partition implements kgo.TopicPartitioner.
func (p *topicPartitioner) Partition(r *kgo.Record, n int) int {
	if n > p.last && p.topics != nil {
		p.last = n
		p.topics.inUse.Store(r.Topic, n)
	}
	if r.Partition >= 0 {
		return int(r.Partition)
	}
	if len(p.assigned) == 0 {
		return p.TopicPartitioner.Partition(r, n)
	}
	for i, text := range p.assigned {
		if bytes.Contains(r.Value, text) {
			return i
		}
	}
	rest := n - len(p.assigned)
	if rest <= 0 {
		return n // refused: there is no partition for the message
	}
	// The key partitioner of a record without a key is random, so the value takes its place.
	by := kgo.Record{Key: r.Key}
	if by.Key == nil {
		by.Key = r.Value
	}
	return len(p.assigned) + p.TopicPartitioner.Partition(&by, rest)
}
