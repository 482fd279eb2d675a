// Package messages lists the formats of connectors that store each row as a message or value.
package messages

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"seikan/engine/format/avro"
	"seikan/engine/format/changelog"
	"seikan/engine/format/csv"
	"seikan/engine/format/json"
	"seikan/engine/format/protobuf"
	textformat "seikan/engine/format/text"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// All returns the formats, the usual default first.
func All() []plugin.MessageFormat {
	return []plugin.MessageFormat{
		json.Messages{},
		textformat.Messages{},
		csv.Messages{},
		avro.Messages{},
		protobuf.Messages{},
		changelog.Debezium{},
		changelog.Canal{},
		changelog.Maxwell{},
		changelog.OGG{},
		changelog.Connect{},
		changelog.CompatibleDebezium{},
	}
}

// Find returns the format with a name, ignoring case, or nil.
func Find(formats []plugin.MessageFormat, name string) plugin.MessageFormat {
	if i := slices.IndexFunc(formats, func(f plugin.MessageFormat) bool { return strings.EqualFold(f.Name(), name) }); i >= 0 {
		return formats[i]
	}
	return nil
}

// Options returns the ReadOptions or WriteOptions of some formats, each option once.
func Options(of func(plugin.MessageFormat) []option.Option, formats ...plugin.MessageFormat) (options []option.Option) {
	for _, f := range formats {
		for _, o := range of(f) {
			o.Group, o.Main = cmp.Or(o.Group, option.Format), false
			if !slices.ContainsFunc(options, func(seen option.Option) bool { return seen.Key == o.Key }) {
				options = append(options, o)
			}
		}
	}
	return options
}

// Encoder checks that a format can write a table, and returns a function that encodes its batches, also after their columns have
// changed. The function returns a message for each row and the errors of rejected rows, and is safe for concurrent use.
// It reports to the job the values that the format does not write exactly.
func Encoder(ctx context.Context, job plugin.Job, opts *option.Values, table *record.Schema, f plugin.MessageFormat) (func(*record.Batch) ([]plugin.Message, map[int]error, error), error) {
	ctx = context.WithoutCancel(ctx)
	var mu sync.Mutex
	writing, err := f.Writing(ctx, job, opts, table, "", plugin.ValuePart)
	writingOf := func(current *record.Schema) (plugin.MessageWriting, error) {
		mu.Lock()
		defer mu.Unlock()
		if !current.SameRow(table) {
			table = current
			writing, err = f.Writing(ctx, job, opts, table, "", plugin.ValuePart)
		}
		return writing, err
	}
	return func(b *record.Batch) ([]plugin.Message, map[int]error, error) {
		writing, err := writingOf(b.Schema)
		if err != nil {
			return nil, nil, err
		}
		if lossy, ok := writing.(plugin.LossyWriting); ok {
			for _, d := range lossy.Losses(b) {
				d.Table = b.Schema.Table()
				job.Report(d)
			}
		}
		encoder, err := writing.Encoder()
		if err != nil {
			return nil, nil, err
		}
		rows := make([]plugin.Message, b.Rows())
		rejected, err := encoder.Encode(ctx, b, rows)
		return rows, rejected, err
	}, err
}
