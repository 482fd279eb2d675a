package typed

import (
	"context"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// reading is the plugin.MessageReading of messages that all have the same schema.
type reading struct {
	table  *record.Schema
	layout Layout
}

// NewReading returns how to read messages that all have the same schema. Without declared columns, the table has all of its fields.
func NewReading(job plugin.Job, l Layout, declared *record.Schema) (plugin.MessageReading, error) {
	if declared == nil {
		declared = &record.Schema{}
	}
	if len(declared.Columns) == 0 {
		columns, err := Columns(l.Fields())
		if err != nil {
			return nil, err
		}
		declared = declared.WithColumns(columns)
	}
	return reading{WithZones(job, declared, l.Fields()), l}, nil
}

// Schema implements plugin.MessageReading.
func (r reading) Schema() *record.Schema { return r.table }

// Decoder implements plugin.MessageReading.
func (r reading) Decoder() (plugin.MessageDecoder, error) {
	return &decoder{Decoder{Table: r.table}, r.layout}, nil
}

type decoder struct {
	rows   Decoder
	layout Layout
}

// Decode implements plugin.MessageDecoder.
func (d *decoder) Decode(_ context.Context, messages []plugin.Message) (plugin.Decoded, error) {
	for i, m := range messages {
		if len(m.Value) > 0 {
			d.rows.Add(i, d.layout, m.Value)
		}
	}
	return d.rows.Decoded()
}
