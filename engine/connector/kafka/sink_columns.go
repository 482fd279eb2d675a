package kafka

import (
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// columns says what the columns of a table are in a message.
type columns struct {
	keys                                      []int // of partition_key_fields, or of the primary key
	headerFields                              []int // of kafka_headers_fields
	key, headers, timestamp, topic, partition int   // -1 if no column has them
	value                                     []int // nil: all

	keySchema, valueSchema *record.Schema
}

// messageColumns are the parts of a message that message_columns can name, with the types of their columns.
var messageColumns = []struct {
	part  string
	kinds []record.Kind
}{
	{"key", []record.Kind{record.String, record.Bytes}},
	{"headers", []record.Kind{record.Map}},
	{"timestamp", []record.Kind{record.BigInt, record.Timestamp, record.TimestampTZ}},
	{"topic", []record.Kind{record.String}},
	{"partition", []record.Kind{record.Int, record.BigInt}},
}

func columnsOf(table *record.Schema, opts *option.Values) (c columns, err error) {
	c = columns{key: -1, headers: -1, timestamp: -1, topic: -1, partition: -1, valueSchema: table}
	if c.keys, err = listedColumns(table, opts, keyFields); err != nil {
		return c, err
	}
	if c.headerFields, err = listedColumns(table, opts, "kafka_headers_fields"); err != nil {
		return c, err
	}
	if c.value, err = listedColumns(table, opts, "kafka_message_value_fields"); err != nil {
		return c, err
	}
	if len(c.keys) > 0 {
		c.keySchema = selected(table, c.keys)
	}
	used, last := c.headerFields, "kafka_headers_fields"
	if parts := opts.Object("message_columns"); parts != nil {
		named, err := c.setParts(table, parts)
		if err != nil {
			return c, err
		}
		used, last = append(named, used...), "message_columns"
	}
	if c.value == nil && len(used) > 0 {
		for i := range table.Columns {
			if !slices.Contains(used, i) {
				c.value = append(c.value, i)
			}
		}
		if c.value == nil {
			return c, opts.Problem(last, "", "no column is left for the value of the message")
		}
	}
	if c.value != nil {
		c.valueSchema = selected(table, c.value)
	}
	return c, nil
}

// setParts applies message_columns, and returns the columns that it names.
func (c *columns) setParts(table *record.Schema, parts *option.Values) (used []int, err error) {
	for at, of := range []*int{&c.key, &c.headers, &c.timestamp, &c.topic, &c.partition} {
		m := messageColumns[at]
		name := parts.String(m.part)
		if name == "" {
			continue
		}
		*of = table.Index(name)
		if *of < 0 {
			return nil, parts.Problem(m.part, "", "table %s has no column %q", table.Table(), name).
				Labeled("one of %s", strings.Join(table.Names(), ", "))
		}
		t := table.Columns[*of].Type
		isOtherMap := t.Kind == record.Map &&
			(t.Key.Kind != record.String || (t.Elem.Kind != record.String && t.Elem.Kind != record.Bytes))
		if !slices.Contains(m.kinds, t.Kind) || isOtherMap {
			return nil, parts.Problem(m.part, "", "column %q is a %s, which cannot be the %s of a message", name, t, m.part)
		}
		used = append(used, *of)
	}
	if c.key >= 0 && len(c.keys) > 0 {
		return nil, parts.Problem("key", "", "excludes partition_key_fields")
	}
	return used, nil
}

// listedColumns returns the indexes of the columns that an option lists.
func listedColumns(table *record.Schema, opts *option.Values, key string) (index []int, err error) {
	for _, name := range opts.List(key) {
		i := table.Index(name)
		if i < 0 {
			return nil, opts.Problem(key, "", "table %s has no column %q", table.Table(), name).
				Labeled("one of %s", strings.Join(table.Names(), ", "))
		}
		index = append(index, i)
	}
	return index, nil
}

func selected(table *record.Schema, index []int) *record.Schema {
	var out []record.Column
	for _, i := range index {
		out = append(out, table.Columns[i])
	}
	return table.WithColumns(out).Freeze()
}

// project returns some columns of b. The caller releases it.
func project(b *record.Batch, schema *record.Schema, index []int) *record.Batch {
	if index == nil {
		b.Retain()
		return b
	}
	data := make([]arrow.Array, len(index))
	for i, c := range index {
		data[i] = b.Data.Column(c)
	}
	return b.With(schema, array.NewRecordBatch(schema.Arrow(), data, b.Data.NumRows()))
}
