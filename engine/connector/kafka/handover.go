package kafka

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// TakeOver implements plugin.Successor.
func (s *source) TakeOver(ctx context.Context, from plugin.Savepoint) (json.RawMessage, error) {
	client, err := s.connection.open(ctx)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	ends := offsets{}
	for _, t := range s.tables {
		if at := slices.IndexFunc(t.topics, func(topic string) bool { return from.Topics[topic] == nil }); at >= 0 {
			return nil, fmt.Errorf("%w: it lacks topic %s", plugin.ErrOtherSource, t.topics[at])
		}
		topics, err := t.find(ctx, kadm.NewClient(client), false)
		if err != nil {
			return nil, err
		}
		found, err := offsetLister{c: s.connection, client: client, topics: topics}.list(ctx, logEnd)
		if err != nil {
			return nil, err
		}
		maps.Copy(ends, found)
	}
	for topic, partitions := range from.Topics {
		for n, offset := range partitions {
			if end, exists := ends.of(topic, n); !exists || offset > end {
				return nil, fmt.Errorf("%w: it is at offset %d in partition %d of topic %.250q, which the job's topics do not have",
					plugin.ErrOtherSource, offset, n, topic)
			}
		}
	}
	return json.Marshal(from.Topics)
}

// handedOffsets returns where SeaTunnel has stopped, unless the job has begun to read. Partitions that SeaTunnel did not know are missing.
func (e *enumerator) handedOffsets() (handed offsets, _ error) {
	if e.began || e.s.handed == nil {
		return nil, nil
	}
	if err := json.Unmarshal(e.s.handed, &handed); err != nil {
		return nil, retry.Permanent(fmt.Errorf("read the offsets at which SeaTunnel has stopped: %w", err))
	}
	return handed, nil
}

// position is plugin.SourceFactory.Position. It returns an entry of start_mode.offsets.
func position(split plugin.Split) string {
	p, err := partitionOf(split)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%s-%d = %d", p.Topic, p.Partition, split.At.Rows)
}
