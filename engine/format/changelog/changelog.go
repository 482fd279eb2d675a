// Package changelog has the formats of messages that say how rows have changed: those of Debezium, Canal, Maxwell, Oracle GoldenGate
// and Kafka Connect.
//
// To read a message, its format finds the rows in it. They become a message of the format json, which converts the values. To write
// a row, the format json prints it, and the format adds what goes around it.
package changelog

import (
	"fmt"

	"seikan/engine/format/delimited"
	"seikan/engine/format/json"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// parser finds the rows in messages of one format. It is used by one goroutine.
type parser interface {
	// parse adds the rows of a message. A message that says nothing about rows adds none.
	parse(m *plugin.Message, out *changes) error
}

// reading is the plugin.MessageReading of all formats.
type reading struct {
	schema    *record.Schema
	rows      *record.Schema // schema, or with extra one more column at the start
	extra     bool
	written   textvalue.Options // how the job says that values are written
	newParser func() parser
	tables    *tableSelection // nil if messages do not name their table
}

// newReading returns the reading for a format. The rows have the columns of schema.
func newReading(opts *option.Values, schema *record.Schema, newParser func() parser) (plugin.MessageReading, error) {
	if schema == nil {
		return nil, retry.Permanent(fmt.Errorf(`%s: this format needs a schema { fields { name = type } }`, opts.Owner()))
	}
	written, err := textvalue.FromSourceOptions(opts)
	if err != nil {
		return nil, err
	}
	r := &reading{schema: schema, rows: schema, written: written, newParser: newParser}
	if len(schema.Columns) > 0 {
		// An array of objects is one row if the first column is nested, but here it is one row for each object.
		switch schema.Columns[0].Type.Kind {
		case record.Row, record.Map, record.SparseFloatVector:
			r.extra = true
			r.rows = schema.WithColumns(append([]record.Column{{Name: "\x00", Type: record.Of(record.Boolean)}}, schema.Columns...))
		}
	}
	return r, delimited.Supported(schema, written)
}

// Schema implements plugin.MessageReading.
func (r *reading) Schema() *record.Schema { return r.schema }

// Decoder implements plugin.MessageReading.
func (r *reading) Decoder() (plugin.MessageDecoder, error) {
	rows, err := json.NewTexts(r.rows, r.written)
	if err != nil {
		return nil, err
	}
	return &decoder{reading: r, rows: rows, parser: r.newParser(), changes: changes{values: newValues(r.schema)}, omitted: make([]bool, len(r.schema.Columns))}, nil
}
