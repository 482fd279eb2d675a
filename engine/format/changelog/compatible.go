package changelog

import (
	"context"
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// CompatibleDebezium is the format compatible_debezium_json: whole messages of Debezium in the columns topic, key and value.
type CompatibleDebezium struct{}

// wholeMessages is the schema of CompatibleDebezium.
var wholeMessages = (&record.Schema{Columns: []record.Column{
	{Name: "topic", Type: record.Of(record.String)}, {Name: "key", Type: record.Of(record.String)}, {Name: "value", Type: record.Of(record.String)},
}}).Freeze()

// Name implements plugin.MessageFormat.
func (CompatibleDebezium) Name() string { return "compatible_debezium_json" }

// ReadOptions implements plugin.MessageFormat.
func (CompatibleDebezium) ReadOptions() []option.Option { return nil }

// WriteOptions implements plugin.MessageFormat.
func (CompatibleDebezium) WriteOptions() []option.Option { return nil }

// Reading implements plugin.MessageFormat.
func (f CompatibleDebezium) Reading(_ context.Context, _ plugin.Job, opts *option.Values, declared *record.Schema, _ string) (plugin.MessageReading, error) {
	if declared != nil && !declared.SameRow(wholeMessages) {
		return nil, opts.Problem("schema", "no schema", "%s always has the columns topic, key and value, all STRING", f.Name())
	}
	if declared == nil {
		declared = wholeMessages
	}
	return wholeReading{declared}, nil
}

type wholeReading struct{ schema *record.Schema }

// Schema implements plugin.MessageReading.
func (r wholeReading) Schema() *record.Schema { return r.schema }

// Decoder implements plugin.MessageReading.
func (r wholeReading) Decoder() (plugin.MessageDecoder, error) { return r, nil }

// Decode implements plugin.MessageDecoder.
func (r wholeReading) Decode(_ context.Context, messages []plugin.Message) (plugin.Decoded, error) {
	topics := array.NewStringBuilder(memory.DefaultAllocator)
	keys := array.NewStringBuilder(memory.DefaultAllocator)
	values := array.NewStringBuilder(memory.DefaultAllocator)
	add := func(b *array.StringBuilder, text []byte) {
		if text == nil {
			b.AppendNull()
		} else {
			b.BinaryBuilder.Append(text)
		}
	}
	for _, m := range messages {
		topics.Append(m.Topic)
		add(keys, m.Key)
		add(values, m.Value)
	}
	columns := []arrow.Array{topics.NewArray(), keys.NewArray(), values.NewArray()}
	for _, c := range columns {
		defer c.Release()
	}
	return plugin.Decoded{Data: array.NewRecordBatch(r.schema.Arrow(), columns, int64(len(messages)))}, nil
}

// Writing implements plugin.MessageFormat.
func (f CompatibleDebezium) Writing(_ context.Context, _ plugin.Job, opts *option.Values, schema *record.Schema, _ string, _ plugin.MessagePart) (plugin.MessageWriting, error) {
	w := wholeWriting{schema.Index("key"), schema.Index("value")}
	for _, i := range []int{w.key, w.value} {
		if i < 0 || schema.Columns[i].Type.Kind != record.String {
			return nil, retry.Permanent(fmt.Errorf("%s: %s needs the STRING columns key and value, as a CDC source with the same format has them; use debezium_json for other rows",
				opts.Owner(), f.Name()))
		}
	}
	return w, nil
}

// wholeWriting has the indexes of the columns.
type wholeWriting struct{ key, value int }

// Encoder implements plugin.MessageWriting.
func (w wholeWriting) Encoder() (plugin.MessageEncoder, error) { return w, nil }

// Encode implements plugin.MessageEncoder.
func (w wholeWriting) Encode(_ context.Context, b *record.Batch, messages []plugin.Message) (map[int]error, error) {
	keys := b.Data.Column(w.key).(*array.String)
	values := b.Data.Column(w.value).(*array.String)
	for i := range messages {
		messages[i].Key, messages[i].Value = textAt(keys, i), textAt(values, i)
	}
	return nil, nil
}

// textAt returns a copy of a value, or nil for null.
func textAt(a *array.String, i int) []byte {
	if a.IsNull(i) {
		return nil
	}
	return []byte(a.Value(i))
}
