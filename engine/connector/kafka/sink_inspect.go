package kafka

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Inspect implements plugin.TargetInspector, for an input without columns from a Kafka source. HasRows says that the topic may
// have rows in JSON, which is what copies made of messages until release 0.5.0. Copies of the source's messages do not count.
// It fails for a topic of rows with keys, to which the source's messages would add keys in another encoding.
func (s *sink) Inspect(ctx context.Context) (info plugin.TargetInfo, _ error) {
	if s.original == nil || s.topic == "" || len(s.columns.valueSchema.Columns) > 0 {
		return info, nil
	}
	target, err := s.c.browse(ctx, []string{s.topic})
	if err != nil {
		return info, err
	}
	defer target.admin.Close()
	if exists, err := s.topicExists(ctx, target.admin); !exists {
		return info, err
	}
	if filled, err := s.c.spans(ctx, target.admin, target.topics); len(filled) == 0 {
		return info, err
	}
	source, err := s.original.start.c.browse(ctx, nil)
	if err != nil {
		return info, err
	}
	defer source.admin.Close()
	originals, err := s.original.find(ctx, source.admin, false)
	if err != nil {
		return info, err
	}
	source.topics = originals.Names()
	info.HasRows, err = target.hasRowsBesides(ctx, source)
	return info, err
}

// browser looks at the messages of some topics.
type browser struct {
	c      *connection
	admin  *kadm.Client
	topics []string
}

// browse returns a browser, whose admin the caller closes.
func (c *connection) browse(ctx context.Context, topics []string) (browser, error) {
	client, err := c.open(ctx)
	if err != nil {
		return browser{}, err
	}
	return browser{c, kadm.NewClient(client), topics}, nil
}

// hasRowsBesides decides TargetInfo.HasRows of a topic with messages. A copied message has the time of its original, and a row that
// of its writing. In doubt, the messages are rows.
func (b browser) hasRowsBesides(ctx context.Context, source browser) (bool, error) {
	if same, err := b.beginsLike(ctx, source); same || err != nil {
		return false, err
	}
	ends, err := b.c.sampleEnds(ctx, b.admin, b.topics)
	if errors.Is(err, kerr.TopicAuthorizationFailed) { // the user may only write
		return true, nil
	}
	if err != nil || len(ends) == 0 {
		return true, err
	}
	sample := ends[b.topics[0]]
	rows := slices.DeleteFunc(slices.Clone(sample), func(m plugin.Message) bool { return !mayBeRow(m) })
	if len(rows) == 0 {
		return false, b.refuseOtherKeys(ctx, sample, source)
	}
	newest := rows[len(rows)-1].Time
	copies, copyErr := b.sampleFrom(ctx, newest)
	originals, originalErr := source.sampleFrom(ctx, newest)
	isCopy := func(m plugin.Message) bool {
		return slices.ContainsFunc(originals, func(o plugin.Message) bool { return o.Time.Equal(m.Time) && bytes.Equal(o.Value, m.Value) })
	}
	return !slices.ContainsFunc(copies, isCopy), cmp.Or(copyErr, originalErr)
}

// mayBeRow reports whether a sink without options can have written a message.
func mayBeRow(m plugin.Message) bool {
	return m.Key == nil && m.Headers == nil && bytes.HasPrefix(m.Value, []byte("{")) && json.Valid(m.Value)
}

// refuseOtherKeys fails if all messages in a sample of the topic are rows with the same key columns, and the source has keys but none
// like these. The messages of one row would then be in two partitions, and compaction would keep both.
func (b browser) refuseOtherKeys(ctx context.Context, sample []plugin.Message, source browser) error {
	if len(sample) == 0 {
		return nil
	}
	columns := keyColumnsOf(sample[0])
	isAlike := func(m plugin.Message) bool { return keyColumnsOf(m) == columns }
	if columns == "" || slices.ContainsFunc(sample, func(m plugin.Message) bool { return !isAlike(m) }) {
		return nil
	}
	ends, err := source.c.sampleEnds(ctx, source.admin, source.topics)
	originals := slices.Concat(slices.Collect(maps.Values(ends))...)
	hasKeys := slices.ContainsFunc(originals, func(m plugin.Message) bool { return m.Key != nil })
	if err != nil || !hasKeys || slices.ContainsFunc(originals, isAlike) {
		return err
	}
	err = advice.Errorf("topic %s has rows with the key %s, and the messages of the source have keys in another encoding",
		advice.Plain(b.topics[0]), advice.Plain(columns))
	return retry.Permanent(advice.Add(err, "to add more such rows, %s; to copy the messages unchanged, %s",
		advice.Do(advice.ChooseKey, "set "+keyFields), advice.Set("format", (native{}).Name()).InSink()))
}

// keyColumnsOf returns the partition_key_fields with which a sink can have written a message in JSON, or "".
func keyColumnsOf(m plugin.Message) string {
	var key, row map[string]json.RawMessage
	if json.Unmarshal(m.Key, &key) != nil || json.Unmarshal(m.Value, &row) != nil {
		return ""
	}
	for name, value := range key {
		if !bytes.Equal(row[name], value) {
			return ""
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(key)), ", ")
}

// beginsLike reports whether a partition begins at the same time as that of another topic. It needs no right to read.
func (b browser) beginsLike(ctx context.Context, other browser) (same bool, _ error) {
	own, err := b.admin.ListOffsetsAfterMilli(ctx, 0, b.topics...)
	if err != nil {
		return false, b.c.failed(readTopic(b.topics[0]), err)
	}
	others, err := other.admin.ListOffsetsAfterMilli(ctx, 0, other.topics...)
	others.Each(func(first kadm.ListedOffset) {
		same = same || (first.Timestamp > 0 && first.Timestamp == own[b.topics[0]][first.Partition].Timestamp)
	})
	return same, other.c.failed(connecting, err)
}

// sampleFrom returns the first messages of each partition from a time on.
func (b browser) sampleFrom(ctx context.Context, from time.Time) ([]plugin.Message, error) {
	all, err := b.c.spans(ctx, b.admin, b.topics)
	if len(all) == 0 {
		return nil, err
	}
	first, err := b.c.listed(b.admin.ListOffsetsAfterMilli(ctx, from.UnixMilli(), b.topics...))
	if err != nil {
		return nil, err
	}
	for topic, partitions := range all {
		for n, whole := range partitions {
			partitions[n] = span{max(whole.from, first[topic][n]), whole.to}
		}
		maps.DeleteFunc(partitions, func(_ int32, s span) bool { return s.from >= s.to })
	}
	maps.DeleteFunc(all, func(_ string, partitions map[int32]span) bool { return len(partitions) == 0 })
	found := map[string][]plugin.Message{}
	err = b.c.sample(ctx, all, span.head, found)
	return slices.Concat(slices.Collect(maps.Values(found))...), err
}
