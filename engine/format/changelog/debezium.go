package changelog

import (
	"context"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Debezium is the format debezium_json.
type Debezium struct{}

// Name implements plugin.MessageFormat.
func (Debezium) Name() string { return "debezium_json" }

// ReadOptions implements plugin.MessageFormat.
func (Debezium) ReadOptions() []option.Option {
	return append(textvalue.SourceFormatOptions(), includeSchema, decimalMode, tableFilter)
}

// Reading implements plugin.MessageFormat.
func (Debezium) Reading(_ context.Context, job plugin.Job, opts *option.Values, declared *record.Schema, _ string) (plugin.MessageReading, error) {
	decimals := opts.String(decimalMode.Key)
	inferred := declared != nil && !opts.Given("schema")
	return newTableReading(job, opts, declared, func(tables *tableSelector) parser {
		return &debeziumParser{decimals: decimals, tables: tables, inferred: inferred}
	})
}

// Infer implements plugin.MessageInferrer.
func (f Debezium) Infer(_ context.Context, _ plugin.Job, opts *option.Values, topic string, first []plugin.Message) (*record.Schema, error) {
	tables, err := newTableSelection(plugin.Job{}, opts)
	if err != nil {
		return nil, err
	}
	var p debeziumParser
	for i := range first {
		payload, schema, err := p.messages.open(first[i].Value)
		if err != nil || schema == nil || isNull(payload) || p.event.read(payload) != nil || p.event.control {
			continue // the reader reports errors
		}
		if _, wanted, err := tables.match(p.event.name); err != nil || !wanted {
			continue
		}
		if row := rowType(schema); row != nil {
			return schemaOf(row, keySchema(&first[i]), nil)
		}
	}
	return nil, errNoSchema(opts, topic, len(first))
}

// WriteOptions implements plugin.MessageFormat.
func (Debezium) WriteOptions() []option.Option {
	return append(textvalue.FormatOptions(), MergeUpdate)
}

// Writing implements plugin.MessageFormat.
func (Debezium) Writing(_ context.Context, job plugin.Job, opts *option.Values, schema *record.Schema, topic string,
	part plugin.MessagePart) (plugin.MessageWriting, error) {
	source := `,"source":{"db":` + quoted(schema.Path.Database) + `,"schema":` + quoted(schema.Path.Schema) + `,"table":` + quoted(schema.Path.Table) + `}`
	end := func(op string) string { return source + `,"op":"` + op + `","ts_ms":` }
	e := envelope{
		insert:   [2]string{`{"before":null,"after":`, end("c")},
		remove:   [2]string{`{"before":`, `,"after":null` + end("d")},
		update:   [3]string{`{"before":`, `,"after":`, end("u")},
		onlyNew:  [2]string{`{"before":null,"after":`, end("u")},
		oldFirst: true,
		time:     textvalue.AppendInt,
	}
	if opts.Given(EmbedSchema.Key) && opts.Bool(EmbedSchema.Key) {
		return embeddedWriting(opts, schema, topic, part, e), nil
	}
	return newWriting(job, opts, schema, part, e)
}
