package kafka

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// encoding makes messages of rows.
type encoding struct {
	s                 *sink
	task              plugin.Task
	client            *kgo.Client // for topics
	value             pooledEncoder
	key               plugin.MessageEncoder
	messages, keys    []plugin.Message
	to                string // the topic of the last message
	toTopic           topic
	checkedPartitions int                                // see reportMovingKeys
	folded            int64                              // messages of the current batch that were moved to another partition
	headers           []func(dst []byte, row int) []byte // print the headerFields of the current batch
}

func (s *sink) encoding(task plugin.Task) (e encoding, err error) {
	e = encoding{s: s, task: task}
	if e.value.format, err = s.value.Encoder(); err == nil && s.key != nil {
		e.key, err = s.key.Encoder()
	}
	return e, err
}

// encode returns the messages of a batch, all in one slice, since their number is large.
func (e *encoding) encode(ctx context.Context, b *record.Batch) (outgoing, error) {
	c := &e.s.columns
	rejected, err := part(ctx, &e.value, b, c.valueSchema, c.value, &e.messages)
	if err != nil {
		return outgoing{}, err
	}
	if e.key != nil {
		bad, err := part(ctx, e.key, b, c.keySchema, c.keys, &e.keys)
		if err != nil {
			return outgoing{}, err
		}
		if rejected == nil {
			rejected = bad
		}
		maps.Copy(rejected, bad)
	}
	e.reportKinds(b)
	e.reportLosses(b)
	e.headers = e.headers[:0]
	for _, column := range c.headerFields {
		e.headers = append(e.headers, textvalue.Bind(b.Schema.Columns[column].Type, textvalue.Options{}, b.Data.Column(column)))
	}
	records := spareRecords.get(len(e.messages))
	n, now := 0, time.Now()
	for i := range e.messages {
		if e.messages[i].Merged || (e.s.tombstones && b.Kind(i) == record.UpdateBefore && e.sameKey(b, i)) {
			continue
		}
		var err error
		if len(rejected) > 0 {
			err = rejected[i]
		}
		if err == nil {
			err = e.record(ctx, b, i, &records[n])
		}
		if err == nil {
			if records[n].Timestamp.IsZero() {
				records[n].Timestamp = now // else the client looks at the clock for each message
			}
			n++
			continue
		}
		records[n] = kgo.Record{}
		if err := e.reject(ctx, b, i, err); err != nil {
			return outgoing{}, err
		}
	}
	e.reportScatteredChanges(b)
	e.reportFolded()
	if n == 0 {
		return outgoing{}, nil
	}
	return outgoing{records[:n], e.value.buffer}, e.reportMovingKeys(ctx)
}

// reject reports a row that cannot be written. Other errors are returned.
func (e *encoding) reject(ctx context.Context, b *record.Batch, i int, err error) error {
	if failed := (*failure)(nil); errors.As(err, &failed) {
		return failed.error
	}
	return e.task.Dirty(ctx, plugin.DirtyRow{Raw: b.RowText(i), Err: retry.Permanent(advice.Errorf("row %d: %w",
		advice.Plain(b.Ordinal(i)), bulk.WithKey(err, b, i))),
		Table: e.s.table, Split: b.Split, At: record.Position{Rows: b.Ordinal(i) - 1}})
}

// part encodes some columns of b.
func part(ctx context.Context, with plugin.MessageEncoder, b *record.Batch, schema *record.Schema, columns []int, messages *[]plugin.Message) (map[int]error, error) {
	*messages = blank(*messages, b.Rows(), with)
	some := project(b, schema, columns)
	defer some.Release()
	return with.Encode(ctx, some, *messages)
}

// blank returns n messages for an encoder, in the memory of its last ones.
func blank(last []plugin.Message, n int, with plugin.MessageEncoder) []plugin.Message {
	if n > cap(last) {
		return slices.Clip(slices.Repeat([]plugin.Message{{Partition: -1}}, max(n, min(2*cap(last), plugin.BatchRows))))[:n]
	}
	messages := last[:n]
	if pooled, ok := with.(*pooledEncoder); ok && pooled.buffer != nil { // EncodeInto sets every value, and nothing else
		return messages
	}
	clear(messages)
	for i := range messages {
		messages[i].Partition = -1
	}
	return messages
}

// failure is an error that has nothing to do with the row.
type failure struct{ error }

// record sets r to the message of row i.
func (e *encoding) record(ctx context.Context, b *record.Batch, i int, r *kgo.Record) error {
	c, m := &e.s.columns, &e.messages[i]
	r.Key = e.keyOf(b, i)
	r.Value = m.Value
	r.Topic = m.Topic
	r.Partition = m.Partition
	r.Timestamp = m.Time
	for _, h := range m.Headers {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: h.Name, Value: h.Value})
	}
	if e.s.tombstones && (b.Kind(i) == record.Delete || b.Kind(i) == record.UpdateBefore) {
		r.Value = nil
		if r.Key == nil {
			return advice.Errorf("the row has no key, so it cannot be deleted")
		}
	}
	if c.headers >= 0 {
		r.Headers = append(r.Headers, headersOf(b.Data.Column(c.headers).(*array.Map), i)...)
	}
	for at, column := range c.headerFields {
		h := kgo.RecordHeader{Key: b.Schema.Columns[column].Name}
		if b.Data.Column(column).IsValid(i) {
			h.Value = e.headers[at]([]byte{}, i)
		}
		r.Headers = append(r.Headers, h)
	}
	if c.timestamp >= 0 {
		r.Timestamp = timeOf(b.Data.Column(c.timestamp), i)
	}
	if c.partition >= 0 && b.Data.Column(c.partition).IsValid(i) {
		n := integer(b.Data.Column(c.partition), i)
		r.Partition = int32(n)
		if n < 0 || n != int64(r.Partition) {
			return advice.Errorf("there is no partition %d", advice.Value(n))
		}
	}
	if e.s.partitioner.fixed >= 0 {
		r.Partition = e.s.partitioner.fixed
	}
	if r.Topic == "" {
		r.Topic = e.s.topic
	}
	if c.topic >= 0 {
		names := b.Data.Column(c.topic)
		if names.IsNull(i) {
			return advice.Errorf("column %s holds the topic name but is null", advice.Column(b.Schema.Columns[c.topic].Name))
		}
		r.Topic = names.ValueStr(i)
		if r.Topic == e.to {
			r.Topic = e.to // the same text in memory
		}
	}
	return e.fits(ctx, r)
}

// fits checks a message against its topic.
func (e *encoding) fits(ctx context.Context, r *kgo.Record) error {
	if r.Topic != e.to {
		if err := checkTopicName(r.Topic); err != nil {
			return err
		}
		found, err := e.s.topics.find(ctx, e.client, r.Topic, r.Topic != e.s.topic)
		if err == nil {
			err = e.s.refuseLoop(ctx, e.client, r.Topic)
		}
		if err != nil {
			return &failure{err}
		}
		e.to, e.toTopic = r.Topic, found
	}
	if int(r.Partition) >= e.toTopic.partitions && !e.fold(r) {
		return advice.Errorf("topic %s has %d partitions, so there is no partition %d (they are numbered from 0)",
			advice.Value(r.Topic), advice.Plain(e.toTopic.partitions), advice.Value(r.Partition))
	}
	size := messageOverhead + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		size += 10 + len(h.Key) + len(h.Value)
	}
	if size > e.toTopic.maxBytes {
		return advice.Errorf("its message has %d bytes, and topic %s takes at most %d (max.message.bytes)",
			advice.Plain(size), advice.Value(r.Topic), advice.Plain(e.toTopic.maxBytes))
	}
	return nil
}

// fold moves a copied message to a partition that the topic has, unless the job has chosen its partition. The messages of a source
// partition stay together, and so in order.
func (e *encoding) fold(r *kgo.Record) bool {
	if e.s.partitioner.fixed >= 0 || e.s.columns.partition >= 0 || e.toTopic.partitions == 0 {
		return false
	}
	e.folded++
	r.Partition %= int32(e.toTopic.partitions)
	return true
}

func (e *encoding) keyOf(b *record.Batch, i int) []byte {
	switch key := e.s.columns.key; {
	case e.key != nil:
		return e.keys[i].Value
	case key < 0:
		return e.messages[i].Key
	case b.Data.Column(key).IsNull(i):
		return nil
	default:
		return text(b.Data.Column(key), i)
	}
}

// sameKey reports whether row i is an update that keeps its key. The new value then replaces the old one, without a tombstone.
func (e *encoding) sameKey(b *record.Batch, i int) bool {
	return i+1 < b.Rows() && b.Kind(i+1) == record.UpdateAfter && bytes.Equal(e.keyOf(b, i), e.keyOf(b, i+1))
}

// reportKinds reports deleted and replaced rows whose messages do not say so.
func (e *encoding) reportKinds(b *record.Batch) {
	if e.s.kinds || e.s.tombstones {
		return
	}
	if n := countKinds(b, record.Delete, record.UpdateBefore); n > 0 {
		e.task.ReportFor(e.s.table, report.Difference{Code: report.ChangesAppended, Count: n,
			Cause:  "the format does not say which rows are deleted: a deleted row becomes a message like any other",
			Remedy: markDeletes})
	}
}

var markDeletes = advice.Define("use a format such as debezium_json, or %s", advice.Set("tombstones", "true").Worded("tombstones = true"))

func countKinds(b *record.Batch, kinds ...record.RowKind) (n int64) {
	for _, k := range b.Kinds {
		if slices.Contains(kinds, k) {
			n++
		}
	}
	return n
}

// reportLosses reports the values that the format does not write exactly.
func (e *encoding) reportLosses(b *record.Batch) {
	if lossy, ok := e.s.value.(plugin.LossyWriting); ok {
		values := project(b, e.s.columns.valueSchema, e.s.columns.value)
		defer values.Release()
		e.task.ReportFor(e.s.table, lossy.Losses(values)...)
	}
}

// reportFolded reports the messages that fold has moved since the last call.
func (e *encoding) reportFolded() {
	if e.folded == 0 {
		return
	}
	e.task.ReportFor(e.s.table, report.Difference{Code: report.MetadataOmitted, Count: e.folded, Example: "topic " + e.to,
		Cause: "the topic has fewer partitions than the source, so each message goes to its partition modulo their number; " +
			"other producers may put the same key elsewhere",
		Remedy: "give the topic as many partitions as the source has"})
	e.folded = 0
}

func text(col arrow.Array, i int) []byte {
	if b, ok := col.(*array.Binary); ok {
		return bytes.Clone(b.Value(i))
	}
	return []byte(col.(*array.String).Value(i))
}

func integer(col arrow.Array, i int) int64 {
	if c, ok := col.(*array.Int32); ok {
		return int64(c.Value(i))
	}
	return col.(*array.Int64).Value(i)
}

// timeOf returns the time in a column, or the zero time, which stands for the current one. Numbers are milliseconds.
func timeOf(col arrow.Array, i int) time.Time {
	if col.IsNull(i) {
		return time.Time{}
	}
	if c, ok := col.(*array.Timestamp); ok {
		return c.Value(i).ToTime(c.DataType().(*arrow.TimestampType).Unit)
	}
	return time.UnixMilli(integer(col, i))
}

func headersOf(m *array.Map, i int) []kgo.RecordHeader {
	if m.IsNull(i) {
		return nil
	}
	from, to := m.ValueOffsets(i)
	out := make([]kgo.RecordHeader, 0, to-from)
	for at := int(from); at < int(to); at++ {
		h := kgo.RecordHeader{Key: string(text(m.Keys(), at))}
		if m.Items().IsValid(at) {
			h.Value = text(m.Items(), at)
		}
		out = append(out, h)
	}
	return out
}
