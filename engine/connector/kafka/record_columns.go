package kafka

import (
	"errors"
	"slices"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// headersType is the type of columns with headers. A message may have several headers of one name.
var headersType = record.Type{Kind: record.Map, Key: &record.Type{Kind: record.String}, Elem: &record.Type{Kind: record.Bytes}}

// messagePart is a part of a message that can be a column.
type messagePart struct {
	name   string
	typ    record.Type
	append func(b array.Builder, m *plugin.Message)
}

var messageParts = []messagePart{
	{"key", record.Of(record.String), func(b array.Builder, m *plugin.Message) {
		if m.Key == nil {
			b.AppendNull()
			return
		}
		b.(*array.StringBuilder).BinaryBuilder.Append(m.Key)
	}},
	{"headers", headersType, appendHeaders},
	{"timestamp", record.Of(record.TimestampTZ), appendTime},
	{"topic", record.Of(record.String), func(b array.Builder, m *plugin.Message) { b.(*array.StringBuilder).Append(m.Topic) }},
	{"partition", record.Of(record.Int), appendPartition},
	{"offset", record.Of(record.BigInt), func(b array.Builder, m *plugin.Message) { b.(*array.Int64Builder).Append(m.Offset) }},
}

func appendHeaders(b array.Builder, m *plugin.Message) {
	out := b.(*array.MapBuilder)
	out.Append(true)
	for _, h := range m.Headers {
		out.KeyBuilder().(*array.StringBuilder).Append(h.Name)
		appendBytes(out.ItemBuilder(), h.Value)
	}
}

func appendTime(b array.Builder, m *plugin.Message) {
	b.(*array.TimestampBuilder).Append(arrow.Timestamp(m.Time.UnixMicro()))
}

func appendPartition(b array.Builder, m *plugin.Message) { b.(*array.Int32Builder).Append(m.Partition) }

func appendBytes(b array.Builder, value []byte) {
	if value == nil {
		b.AppendNull()
		return
	}
	b.(*array.BinaryBuilder).Append(value)
}

// recordColumns are the columns that message_columns adds to those of the format.
type recordColumns []messagePart

// recordColumnsOf returns the columns, and schema with them.
func recordColumnsOf(opts *option.Values, schema *record.Schema) (recordColumns, *record.Schema, error) {
	names := opts.Object("message_columns")
	if names == nil {
		return nil, schema, nil
	}
	var out recordColumns
	columns := slices.Clone(schema.Columns)
	for _, part := range messageParts {
		name := names.String(part.name)
		if name == "" {
			continue
		}
		if slices.ContainsFunc(columns, func(c record.Column) bool { return c.Name == name }) {
			return nil, nil, names.Problem(part.name, "another name", "the table already has a column %q", name)
		}
		columns = append(columns, record.Column{Name: name, Type: part.typ})
		out = append(out, part)
	}
	return out, schema.WithColumns(columns), nil
}

var errKeyIsNoText = errors.New("the key is not UTF-8 text; `format = native` reads any key")

// check reports whether the columns can hold the parts of a message.
func (c recordColumns) check(m *plugin.Message) error {
	if len(c) > 0 && c[0].name == "key" && !utf8.Valid(m.Key) {
		return errKeyIsNoText
	}
	return nil
}

// add appends the columns to the rows of messages. It takes over the reference to rows.Data.
func (c recordColumns) add(schema *record.Schema, rows plugin.Decoded, messages []plugin.Message) arrow.RecordBatch {
	if len(c) == 0 {
		return rows.Data
	}
	n := int(rows.Data.NumRows())
	all := slices.Clone(rows.Data.Columns())
	for _, part := range c {
		b := array.NewBuilder(memory.DefaultAllocator, part.typ.Arrow())
		b.Reserve(n)
		for i := range n {
			part.append(b, &messages[rowOf(rows, i)])
		}
		column := b.NewArray()
		b.Release()
		defer column.Release()
		all = append(all, column)
	}
	defer rows.Data.Release()
	return array.NewRecordBatch(schema.Arrow(), all, int64(n))
}

// rowOf returns the index of the message of a row.
func rowOf(rows plugin.Decoded, row int) int {
	if rows.Of == nil {
		return row
	}
	return int(rows.Of[row])
}
