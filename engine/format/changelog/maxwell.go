package changelog

import (
	"context"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Maxwell is the format maxwell_json.
type Maxwell struct{}

// Name implements plugin.MessageFormat.
func (Maxwell) Name() string { return "maxwell_json" }

// ReadOptions implements plugin.MessageFormat.
func (Maxwell) ReadOptions() []option.Option {
	return append(textvalue.SourceFormatOptions(), tableFilter)
}

// WriteOptions implements plugin.MessageFormat.
func (Maxwell) WriteOptions() []option.Option {
	return append(textvalue.FormatOptions(), MergeUpdate)
}

// Reading implements plugin.MessageFormat.
func (Maxwell) Reading(_ context.Context, job plugin.Job, opts *option.Values, declared *record.Schema, _ string) (plugin.MessageReading, error) {
	return newTableReading(job, opts, declared, func(tables *tableSelector) parser { return &dataParser{tables: tables} })
}

// Writing implements plugin.MessageFormat.
func (Maxwell) Writing(_ context.Context, job plugin.Job, opts *option.Values, schema *record.Schema, _ string, part plugin.MessagePart) (plugin.MessageWriting, error) {
	seconds := func(dst []byte, ms int64) []byte { return textvalue.AppendInt(dst, ms/1000) }
	return newWriting(job, opts, schema, part, dataEnvelope(schema, "ts", seconds))
}
