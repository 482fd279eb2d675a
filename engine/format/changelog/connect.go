package changelog

import (
	"context"
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Connect is the format compatible_kafka_connect_json, which the JsonConverter of Kafka Connect writes. It is only for sources.
type Connect struct{}

// Name implements plugin.MessageFormat.
func (Connect) Name() string { return "compatible_kafka_connect_json" }

// ReadOptions implements plugin.MessageFormat.
func (Connect) ReadOptions() []option.Option {
	return append(textvalue.SourceFormatOptions(), keySchemaEnabled, valueSchemaEnabled)
}

// WriteOptions implements plugin.MessageFormat.
func (Connect) WriteOptions() []option.Option { return nil }

// Reading implements plugin.MessageFormat.
func (Connect) Reading(_ context.Context, _ plugin.Job, opts *option.Values, declared *record.Schema, _ string) (plugin.MessageReading, error) {
	return newReading(opts, declared, func() parser { return &connectParser{} })
}

// Writing implements plugin.MessageFormat.
func (f Connect) Writing(_ context.Context, _ plugin.Job, opts *option.Values, _ *record.Schema, _ string, _ plugin.MessagePart) (plugin.MessageWriting, error) {
	return nil, retry.Permanent(fmt.Errorf("%s: %s is only for sources; json writes the same rows", opts.Owner(), f.Name()))
}

// Infer implements plugin.MessageInferrer.
func (Connect) Infer(_ context.Context, job plugin.Job, opts *option.Values, topic string, first []plugin.Message) (*record.Schema, error) {
	for i := range first {
		_, schema, err := new(connectMessages).open(first[i].Value)
		if err != nil || schema == nil {
			continue // the reader reports errors
		}
		if schema.Type == "array" && schema.Items != nil {
			schema = schema.Items
		}
		if schema.Type == "struct" {
			key := keySchema(&first[i])
			return schemaOf(withKey(schema, key), key, job.InstantZone())
		}
	}
	return nil, errNoSchema(opts, topic, len(first))
}

// connectParser finds the rows in messages of Kafka Connect. Columns that a value does not have may be in the key.
type connectParser struct {
	values, keys           connectMessages
	valueSchema, keySchema *connectType // of form
	form                   rowForm
	known                  bool // form is set
	rows                   [][]byte
}

// parse implements parser.
func (p *connectParser) parse(m *plugin.Message, out *changes) error {
	payload, schema, err := p.values.open(m.Value)
	if err != nil || isNull(payload) {
		return err
	}
	var key []byte
	var keySchema *connectType
	if k := textOf(m.Key); len(k) > 0 && k[0] == '{' {
		if key, keySchema, err = p.keys.open(k); err != nil {
			return advice.Errorf("key of the message: %w", err)
		}
	}
	if !p.known || schema != p.valueSchema || keySchema != p.keySchema {
		p.known = true
		p.valueSchema = schema
		p.keySchema = keySchema
		p.form = out.values.unknown
		if schema != nil && schema.Type == "array" && schema.Items != nil {
			schema = schema.Items
		}
		if schema != nil {
			p.form = out.values.described(withKey(schema, keySchema))
		}
	}
	if end, err := textvalue.ScanJSON(payload, 0); err != nil || textvalue.SkipSpace(payload, end) < len(payload) {
		return advice.Errorf("payload: %w", textvalue.Unexpected(payload, end, "one JSON value"))
	}
	if p.rows, err = rows(p.rows, payload); err != nil {
		return err
	}
	for _, row := range p.rows {
		if isNull(key) || key[0] != '{' || row[0] != '{' {
			err = out.add(record.Insert, row, &p.form)
		} else {
			err = out.addOld(record.Insert, key, row, &p.form)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
