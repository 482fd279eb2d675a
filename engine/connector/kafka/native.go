package kafka

import (
	"context"
	"errors"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// native is the format of whole messages, to copy them from topic to topic as they are.
type native struct{}

// nativeSchema has a column for each part of a message.
var nativeSchema = (&record.Schema{Columns: []record.Column{
	{Name: "headers", Type: headersType},
	{Name: "key", Type: record.Of(record.Bytes)},
	{Name: "partition", Type: record.Of(record.Int)},
	{Name: "timestamp", Type: record.Of(record.TimestampTZ)},
	{Name: "value", Type: record.Of(record.Bytes)},
}}).Freeze()

var errNoNativeSchema = errors.New("format = native has its own columns: headers, key, partition, timestamp, value")

// Name implements plugin.MessageFormat.
func (native) Name() string { return "native" }

// ReadOptions implements plugin.MessageFormat.
func (native) ReadOptions() []option.Option { return nil }

// WriteOptions implements plugin.MessageFormat.
func (native) WriteOptions() []option.Option { return nil }

// Reading implements plugin.MessageFormat.
func (native) Reading(_ context.Context, _ plugin.Job, opts *option.Values, declared *record.Schema, _ string) (plugin.MessageReading, error) {
	if declared != nil {
		return nil, opts.Problem("schema", "remove it", "%v", errNoNativeSchema)
	}
	return native{}, nil
}

// Writing implements plugin.MessageFormat.
func (native) Writing(_ context.Context, _ plugin.Job, opts *option.Values, schema *record.Schema, _ string, _ plugin.MessagePart) (plugin.MessageWriting, error) {
	if !schema.SameRow(nativeSchema) {
		return nil, opts.Problem("format", "read the messages with format = native as well", "table %s has other columns; %v", schema.Table(), errNoNativeSchema)
	}
	return native{}, nil
}

// Schema implements plugin.MessageReading.
func (native) Schema() *record.Schema { return nativeSchema }

// Decoder implements plugin.MessageReading.
func (native) Decoder() (plugin.MessageDecoder, error) { return native{}, nil }

// Encoder implements plugin.MessageWriting.
func (native) Encoder() (plugin.MessageEncoder, error) { return native{}, nil }

// Decode implements plugin.MessageDecoder.
func (native) Decode(_ context.Context, messages []plugin.Message) (plugin.Decoded, error) {
	b := array.NewRecordBuilder(memory.DefaultAllocator, nativeSchema.Arrow())
	defer b.Release()
	for i := range messages {
		m := &messages[i]
		appendHeaders(b.Field(0), m)
		appendBytes(b.Field(1), m.Key)
		appendPartition(b.Field(2), m)
		appendTime(b.Field(3), m)
		appendBytes(b.Field(4), m.Value)
	}
	return plugin.Decoded{Data: b.NewRecordBatch()}, nil
}

// Encode implements plugin.MessageEncoder.
func (native) Encode(_ context.Context, b *record.Batch, messages []plugin.Message) (map[int]error, error) {
	headers := b.Data.Column(0).(*array.Map)
	partitions := b.Data.Column(2).(*array.Int32)
	times := b.Data.Column(3).(*array.Timestamp)
	unit := times.DataType().(*arrow.TimestampType).Unit
	for i := range messages {
		m := &messages[i]
		m.Headers = nil
		if from, to := headers.ValueOffsets(i); headers.IsValid(i) {
			for j := int(from); j < int(to); j++ {
				m.Headers = append(m.Headers, plugin.Header{Name: headers.Keys().(*array.String).Value(j), Value: bytesAt(headers.Items(), j)})
			}
		}
		m.Key = bytesAt(b.Data.Column(1), i)
		m.Value = bytesAt(b.Data.Column(4), i)
		if partitions.IsValid(i) {
			m.Partition = partitions.Value(i)
		}
		if times.IsValid(i) {
			m.Time = times.Value(i).ToTime(unit)
		}
	}
	return nil, nil
}

// bytesAt returns a copy of a value, or nil if it is null: messages outlive the batch.
func bytesAt(a arrow.Array, i int) []byte {
	if a.IsNull(i) {
		return nil
	}
	return append([]byte{}, a.(*array.Binary).Value(i)...)
}
