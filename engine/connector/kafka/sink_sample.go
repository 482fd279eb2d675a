package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// A sample begins this far before the end of a partition, whose last offsets may be tombstones or the markers of transactions.
const (
	sampledOffsets = 100
	sampleWithin   = 5 * time.Second
)

// showStoredRecords lets a source of Debezium's records see what their topics have.
func (s *sink) showStoredRecords(ctx context.Context, task plugin.Task, client *kgo.Client) error {
	if s.records == nil {
		return nil
	}
	admin := kadm.NewClient(client)
	ofOneTopic := sync.OnceValues(func() ([]byte, error) { return s.recentValue(ctx, admin, s.topic) })
	var abandoned string // a topic that SeaTunnel has filled instead of that of the sink
	err := s.records.FollowTarget(ctx, task, func(ofTable string) ([]byte, error) {
		if s.topic == "" {
			return s.recentValue(ctx, admin, ofTable)
		}
		value, err := ofOneTopic()
		if isEmpty := err == nil && value == nil; isEmpty && s.handedOver && abandoned == "" {
			if other, err := s.recentValue(ctx, admin, ofTable); err == nil && other != nil {
				abandoned = ofTable
			}
		}
		return value, err
	})
	if err != nil || abandoned == "" {
		return err
	}
	return retry.Permanent(fmt.Errorf("SeaTunnel has written its records to topics such as %s, and none to %s; "+
		`set topic = "${topic}" in the sink, and restore the job again`, abandoned, s.topic))
}

// recentValue returns the value of one of the last messages of a topic, or nil if the topic is empty or missing.
func (s *sink) recentValue(ctx context.Context, admin *kadm.Client, topic string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, sampleWithin)
	defer cancel()
	starts, startErr := admin.ListStartOffsets(ctx, topic)
	ends, endErr := admin.ListEndOffsets(ctx, topic)
	if err := cmp.Or(startErr, endErr, starts.Error(), ends.Error()); errors.Is(err, kerr.UnknownTopicOrPartition) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	from := map[int32]kgo.Offset{}
	for partition, end := range ends[topic] {
		if start := starts[topic][partition].Offset; start < end.Offset {
			from[partition] = kgo.NewOffset().At(max(start, end.Offset-sampledOffsets))
		}
	}
	if len(from) == 0 {
		return nil, nil
	}
	consumer, err := s.c.open(ctx, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: from}))
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	var newest *kgo.Record
	for newest == nil {
		fetches := consumer.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return nil, err
		}
		for r := range fetches.RecordsAll() {
			isNewer := newest == nil || !r.Timestamp.Before(newest.Timestamp)
			if len(r.Value) > 0 && isNewer {
				newest = r
			}
		}
	}
	return newest.Value, nil
}
