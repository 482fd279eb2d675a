package changelog

import (
	"cmp"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// embeddedWriting returns the writing of Debezium's keys or values with their schema.
func embeddedWriting(opts *option.Values, schema *record.Schema, topic string, part plugin.MessagePart, e envelope) plugin.MessageWriting {
	records := &Records{Connector: "seikan", exact: true}
	name := cmp.Or(topic, schema.Table())
	var t recordTable
	var fields []connectType
	for i, c := range schema.Columns {
		field, appender := records.columnEncoding(c)
		field.Field = c.Name
		field.Optional = true // an old row may have only the key, and the key of a message may be any columns
		fields = append(fields, field)
		t.all = append(t.all, i)
		t.names = append(t.names, quoted(c.Name)+":")
		t.values = append(t.values, appender)
	}
	printer := func(prefix string) func(*record.Batch) delimited.RowPrinter {
		return func(b *record.Batch) delimited.RowPrinter {
			return func(dst []byte, row int) []byte {
				return closed(t.appendRow(append(dst, prefix...), b, t.all, row), prefix)
			}
		}
	}
	if part == plugin.KeyPart {
		return &delimited.MessageWriting{Bind: printer(schemaPrefix(connectType{Type: "struct", Name: name + ".Key", Fields: fields}))}
	}
	return &writing{
		envelope: e,
		printer:  printer(""),
		prefix:   schemaPrefix(records.envelope(name, fields)),
		merge:    opts.Bool(MergeUpdate.Key),
		keys:     keyColumns(schema),
	}
}

// columnEncoding is encoding with the meaning of a column: UUIDs, JSON, and instants that are shown in UTC.
func (r *Records) columnEncoding(c record.Column) (connectType, valueAppender) {
	if c.Type.Kind == record.Timestamp && c.Zone != nil && c.Zone.String() == time.UTC.String() {
		field, _ := r.encoding(record.Of(record.TimestampTZ), "")
		return field, appendUTC
	}
	field, appender := r.encoding(c.Type, "")
	field.nameContent(c.Content)
	return field, appender
}

// nameContent gives a type, or that of its elements, the logical type for a content.
func (t *connectType) nameContent(content record.Content) {
	element := t
	for element.Items != nil {
		element = element.Items
	}
	for name, named := range logicalContents {
		if content == named {
			element.Name = name
		}
	}
}

func appendUTC(dst []byte, column arrow.Array, row int) []byte {
	at := column.(*array.Timestamp).Value(row).ToTime(column.DataType().(*arrow.TimestampType).Unit)
	return append(at.UTC().AppendFormat(append(dst, '"'), time.RFC3339Nano), '"')
}
