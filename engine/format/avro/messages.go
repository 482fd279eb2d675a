// Package avro is the format avro. A message (messages.go) is Avro's binary form, either alone or, with a schema registry, after the number
// of its schema. A file (format.go) is an object container file.
package avro

import (
	"context"
	"errors"

	"seikan/engine/format/registry"
	"seikan/engine/format/typed"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Messages is the plugin.MessageFormat.
type Messages struct{}

// Options.
const (
	schemaText = "avro_schema"
	nullValues = "avro_null_values"
)

// Name implements plugin.MessageFormat.
func (Messages) Name() string { return "avro" }

func options() []option.Option {
	return []option.Option{
		{Key: schemaText, Type: option.String, Group: option.Format, OnlyWith: "format = avro",
			Doc:     "The Avro schema of the messages in JSON. Without it, the columns decide, as in SeaTunnel.",
			Example: `{"type": "record", "name": "order", "fields": [{"name": "id", "type": "long"}]}`},
		{Key: nullValues, Type: option.Bool, Default: true, Group: option.Format, OnlyWith: "format = avro",
			Doc: "Without a schema in Avro: whether columns may be null, as in SeaTunnel from 2.3.9 on. Set false for messages of earlier versions."},
	}
}

// ReadOptions implements plugin.MessageFormat.
func (Messages) ReadOptions() []option.Option { return append(options(), registry.Options()...) }

// WriteOptions implements plugin.MessageFormat.
func (Messages) WriteOptions() []option.Option { return append(options(), registry.WriteOptions()...) }

// schemaOf returns the schema of messages without a registry.
func schemaOf(opts *option.Values, columns *record.Schema) (*node, error) {
	if text := opts.String(schemaText); text != "" {
		n, err := parseSchema(text)
		if err == nil && n.kind != recordKind {
			err = errors.New("the Avro schema is not a record")
		}
		if err != nil {
			return nil, opts.Problem(schemaText, "expected a record", "%v", err)
		}
		return n, nil
	}
	if columns == nil || len(columns.Columns) == 0 {
		return nil, advice.Errorf("plain Avro messages do not name their columns: %s, avro_schema or schema_registry_url",
			advice.Set("schema", ""))
	}
	s, err := style{nulls: opts.Bool(nullValues)}.describe(columns.Columns)
	if err != nil {
		return nil, err
	}
	return parseSchema(s.String())
}

// Reading implements plugin.MessageFormat. With a registry, change events of Debezium become changes of rows.
func (Messages) Reading(ctx context.Context, job plugin.Job, opts *option.Values, declared *record.Schema, topic string) (plugin.MessageReading, error) {
	schemas, err := registry.Open(job, opts)
	if err != nil {
		return nil, err
	}
	if schemas != nil {
		return schemas.Reading(ctx, job, declared, topic, func(s *registry.Schema) (registry.Layouts, error) { return registered(s, declared) })
	}
	n, err := schemaOf(opts, declared)
	if err != nil {
		return nil, err
	}
	return typed.NewReading(job, &layout{top: n, bare: true}, declared)
}

// Writing implements plugin.MessageFormat.
func (Messages) Writing(ctx context.Context, job plugin.Job, opts *option.Values, schema *record.Schema, topic string, part plugin.MessagePart) (plugin.MessageWriting, error) {
	schemas, err := registry.Open(job, opts)
	if err != nil {
		return nil, err
	}
	if schemas != nil {
		return newRegistered(ctx, job, schemas, schema, topic, part)
	}
	n, err := schemaOf(opts, schema)
	if err != nil {
		return nil, err
	}
	return n.writing(schema)
}
