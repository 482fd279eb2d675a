package changelog

import (
	"context"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Canal is the format canal_json.
type Canal struct{}

// Name implements plugin.MessageFormat.
func (Canal) Name() string { return "canal_json" }

// ReadOptions implements plugin.MessageFormat.
func (Canal) ReadOptions() []option.Option {
	return append(textvalue.SourceFormatOptions(), tableFilter)
}

// WriteOptions implements plugin.MessageFormat.
func (Canal) WriteOptions() []option.Option {
	return append(textvalue.FormatOptions(), MergeUpdate)
}

// Reading implements plugin.MessageFormat.
func (Canal) Reading(_ context.Context, job plugin.Job, opts *option.Values, declared *record.Schema, _ string) (plugin.MessageReading, error) {
	return newTableReading(job, opts, declared, func(tables *tableSelector) parser { return &dataParser{tables: tables} })
}

// Writing implements plugin.MessageFormat.
func (Canal) Writing(_ context.Context, job plugin.Job, opts *option.Values, schema *record.Schema, _ string, part plugin.MessagePart) (plugin.MessageWriting, error) {
	e := dataEnvelope(schema, "es", textvalue.AppendInt)
	if opts.Bool(MergeUpdate.Key) { // Canal's consumers expect lists of rows; the default is the single object that SeaTunnel writes
		for _, parts := range [][]string{e.insert[:], e.remove[:], e.update[:], e.onlyNew[:]} {
			for i := 1; i < len(parts); i++ {
				parts[i-1], parts[i] = parts[i-1]+"[", "]"+parts[i]
			}
		}
	}
	return newWriting(job, opts, schema, part, e)
}

// dataEnvelope returns the envelope that dataParser reads. The member called time has the time of the change.
func dataEnvelope(schema *record.Schema, time string, appendTime func(dst []byte, ms int64) []byte) envelope {
	end := func(kind string) string {
		return `,"type":"` + kind + `","database":` + quoted(schema.Path.Database) + `,"table":` + quoted(schema.Path.Table) + `,"` + time + `":`
	}
	return envelope{
		insert:  [2]string{`{"data":`, end("INSERT")},
		remove:  [2]string{`{"data":`, end("DELETE")},
		update:  [3]string{`{"data":`, `,"old":`, end("UPDATE")},
		onlyNew: [2]string{`{"data":`, `,"old":null` + end("UPDATE")},
		time:    appendTime,
	}
}
