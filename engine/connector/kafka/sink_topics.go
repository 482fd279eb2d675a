package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// newTopic says how a missing topic is created. Without partitions, only a broker with auto.create.topics.enable creates it.
type newTopic struct {
	partitions int32
	replicas   int16
}

// topic is what a sink must know of a topic before it writes to it.
type topic struct {
	partitions int
	maxBytes   int  // of a batch of messages, so also of a single one
	fromRow    bool // a row has named it, and not the job
}

// topics are those that a sink has written to.
type topics struct {
	c      *connection
	create newTopic
	known  sync.Map
	inUse  sync.Map     // the number of partitions by which the client has last placed a key, by topic
	window atomic.Int64 // in bytes, see pacer; 0 while no topic needs one
}

// topicWithin is how long a broker may take to create a topic.
const topicWithin = 10 * time.Second

// defaultMaxBytes is Kafka's default of max.message.bytes.
const defaultMaxBytes = 1048588

// messageOverhead is more than a message with its batch needs besides key, value and headers.
const messageOverhead = 100

var topicName = lazyregexp.New(`^[a-zA-Z0-9._-]{1,249}$`)

// checkTopicName checks a name by Kafka's rules.
func checkTopicName(name string) error {
	if name == "." || name == ".." || !topicName.MatchString(name) {
		return advice.Errorf("invalid topic name %.250q: expected up to 249 letters, digits, dots, underscores and hyphens",
			advice.Server(name))
	}
	return nil
}

// find returns a topic, which it creates if it is missing and may be created.
func (t *topics) find(ctx context.Context, client *kgo.Client, name string, fromRow bool) (topic, error) {
	if found, ok := t.known.Load(name); ok {
		return found.(topic), nil
	}
	found := topic{fromRow: fromRow}
	began := time.Now()
	policy := retry.Policy{First: 10 * time.Millisecond, Max: 2 * topicWithin, Interrupted: retry.ContextError}
	err := policy.While(ctx, func() (again bool, err error) {
		if found.partitions, err = t.ask(ctx, client, name, fromRow); err == nil {
			return false, nil
		}
		switch {
		case !kerr.IsRetriable(err) && !isDisconnected(err):
			return false, t.c.failed(writeTopic(name, fromRow), err)
		case time.Since(began) <= topicWithin:
			return true, err
		case errors.Is(err, kerr.UnknownTopicOrPartition):
			return false, retry.Permanent(advice.Errorf(
				"topic %s does not exist, and the broker does not create it (auto.create.topics.enable): create it, or %s so "+
					"that the job does", advice.Server(name), advice.Set("topic_partitions", "")))
		}
		return false, t.c.failed(writeTopic(name, fromRow), err)
	})
	if err != nil {
		return found, err
	}
	limit := maxBytes(ctx, client, name)
	assumed := cmp.Or(limit, defaultMaxBytes)
	// The limit applies after compression, so max.request.size can admit messages that exceed it before.
	found.maxBytes = max(assumed, int(t.c.maxRequest))
	if found.maxBytes != limit {
		t.narrow(int64(assumed))
	}
	t.known.Store(name, found)
	return found, nil
}

// isFromRow reports whether the name of a topic may be a value of a row.
func (t *topics) isFromRow(name string) bool {
	found, ok := t.known.Load(name)
	return !ok || found.(topic).fromRow
}

// narrow reduces the window to at most size bytes.
func (t *topics) narrow(size int64) {
	for {
		if old := t.window.Load(); (old != 0 && old <= size) || t.window.CompareAndSwap(old, size) {
			return
		}
	}
}

// ask returns the number of partitions of a topic, and starts to create it if it is missing.
func (t *topics) ask(ctx context.Context, client *kgo.Client, name string, fromRow bool) (partitions int, err error) {
	req := kmsg.NewPtrMetadataRequest()
	named := kmsg.NewMetadataRequestTopic()
	named.Topic = &name
	req.Topics = append(req.Topics, named)
	req.AllowAutoTopicCreation = t.create.partitions == 0
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return 0, err
	}
	err = kerr.ErrorForCode(resp.Topics[0].ErrorCode)
	if errors.Is(err, kerr.UnknownTopicOrPartition) && t.create.partitions > 0 {
		_, failed := kadm.NewClient(client).CreateTopic(ctx, t.create.partitions, t.create.replicas, nil, name)
		if failed != nil && !errors.Is(failed, kerr.TopicAlreadyExists) { // another writer may have been faster
			return 0, t.c.failed(createTopic(name, fromRow), failed)
		}
	}
	return len(resp.Topics[0].Partitions), err
}

// maxBytes returns the max.message.bytes of a topic, or 0 if the user may not see it.
func maxBytes(ctx context.Context, client *kgo.Client, name string) int {
	found, _ := settingsOf(ctx, kadm.NewClient(client), name) // the limit is then assumed
	if n, err := strconv.Atoi(found[messageBytes]); err == nil && n >= 512 {
		return n
	}
	return 0
}

// batchBytes tells the client how large a batch may be.
func (t *topics) batchBytes(name string) int32 {
	if found, ok := t.known.Load(name); ok {
		return int32(min(found.(topic).maxBytes, 1<<30))
	}
	return defaultMaxBytes
}

// PrepareTable implements plugin.TablePreparer. It makes sure that the topic exists.
func (s *sink) PrepareTable(ctx context.Context, task plugin.Task) error {
	if s.topic == "" && s.records == nil {
		return nil
	}
	client, err := s.c.open(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	return s.prepare(ctx, task, client)
}

func (s *sink) prepare(ctx context.Context, task plugin.Task, client *kgo.Client) error {
	if err := s.showStoredRecords(ctx, task, client); err != nil || s.topic == "" {
		return err
	}
	if err := s.refuseLoop(ctx, client, s.topic); err != nil {
		return err
	}
	if s.defines {
		if err := s.defineTopic(ctx, task, kadm.NewClient(client)); err != nil {
			return err
		}
	}
	if s.retains {
		if err := s.keepRetention(ctx, task, kadm.NewClient(client)); err != nil {
			return err
		}
	}
	found, err := s.topics.find(ctx, client, s.topic, false)
	if err == nil && int(s.partitioner.fixed) >= found.partitions {
		err = retry.Permanent(fmt.Errorf("topic %s has %d partitions, so there is no partition %d (they are numbered from 0)", s.topic, found.partitions, s.partitioner.fixed))
	}
	if err == nil && len(s.partitioner.assigned) >= found.partitions {
		err = retry.Permanent(fmt.Errorf("topic %s has %d partitions; assign_partitions with %d texts needs at least one more than that", s.topic, found.partitions, len(s.partitioner.assigned)))
	}
	return err
}
