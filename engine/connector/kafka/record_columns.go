package kafka

import (
	"slices"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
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
		appendText(b, m.Key)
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

func appendText(b array.Builder, value []byte) {
	appendBytes(b.(*array.StringBuilder).BinaryBuilder, value)
}

func appendBytes(b array.Builder, value []byte) {
	if value == nil {
		b.AppendNull()
		return
	}
	b.(*array.BinaryBuilder).Append(value)
}

// recordColumns are the columns that message_columns and kafka_headers_fields add to those of the format.
type recordColumns struct {
	parts   []messagePart
	headers []string // those with a column of their own
}

// has reports whether one of the messageParts is a column.
func (c recordColumns) has(part string) bool {
	return slices.ContainsFunc(c.parts, func(p messagePart) bool { return p.name == part })
}

// headerOf returns the value of the last header with a name, or nil.
func headerOf(m *plugin.Message, name string) []byte {
	for _, h := range slices.Backward(m.Headers) {
		if h.Name == name {
			return h.Value
		}
	}
	return nil
}

// recordColumnsOf returns the columns, and schema with them.
func recordColumnsOf(opts *option.Values, schema *record.Schema) (recordColumns, *record.Schema, error) {
	out := recordColumns{headers: opts.List("kafka_headers_fields")}
	add := func(name string, part messagePart) bool {
		if slices.Contains(schema.Names(), name) {
			return false
		}
		schema = schema.WithColumns(append(slices.Clone(schema.Columns), record.Column{Name: name, Type: part.typ}))
		out.parts = append(out.parts, part)
		return true
	}
	if names := opts.Object("message_columns"); names != nil {
		for _, part := range messageParts {
			if name := names.String(part.name); name != "" && !add(name, part) {
				return out, nil, names.Problem(part.name, "another name", "the table already has a column %q", name)
			}
		}
	}
	for _, name := range out.headers {
		if !add(name, messagePart{"header", record.Of(record.String), func(b array.Builder, m *plugin.Message) { appendText(b, headerOf(m, name)) }}) {
			return out, nil, opts.Problem("kafka_headers_fields", "", "the table already has a column %q", name)
		}
	}
	return out, schema, nil
}

var errKeyIsNoText = advice.Errorf("the key is not UTF-8 text; `format = native` reads any key")

// check reports whether the columns can hold the parts of a message.
func (c recordColumns) check(m *plugin.Message) error {
	if len(c.parts) > 0 && c.parts[0].name == "key" && !utf8.Valid(m.Key) {
		return errKeyIsNoText
	}
	for _, name := range c.headers {
		if !utf8.Valid(headerOf(m, name)) {
			return advice.Errorf("header %q is not UTF-8 text; message_columns.headers reads any header", advice.Plain(name))
		}
	}
	return nil
}

// add appends the columns to the rows of messages. It takes over the reference to rows.Data.
func (c recordColumns) add(schema *record.Schema, rows plugin.Decoded, messages []plugin.Message) arrow.RecordBatch {
	if len(c.parts) == 0 {
		return rows.Data
	}
	n := int(rows.Data.NumRows())
	all := slices.Clone(rows.Data.Columns())
	for _, part := range c.parts {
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
