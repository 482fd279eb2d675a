package file

import (
	"context"
	"errors"
	"io"

	"seikan/engine/format/changelog"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// changeFormats can only be written.
var changeFormats = []plugin.Format{
	changeFormat{changelog.Debezium{}}, changeFormat{changelog.Canal{}}, changeFormat{changelog.Maxwell{}},
}

// changeFormat writes the messages of a change log as lines, which say what has happened to each row.
type changeFormat struct{ messages plugin.MessageFormat }

func (f changeFormat) Name() string { return f.messages.Name() }

func (changeFormat) Suffix() string { return ".json" }

func (changeFormat) ReadOptions() []option.Option { return nil }

func (f changeFormat) WriteOptions() []option.Option {
	options := f.messages.WriteOptions()
	for i := range options {
		if options[i].Key == changelog.MergeUpdate.Key {
			options[i].Since = "0.3.0"
		}
	}
	return options
}

func (f changeFormat) Reading(*option.Values, *record.Schema, []string) (plugin.FileReading, error) {
	return nil, errors.New(f.Name() + " files cannot be read")
}

func (f changeFormat) Writing(opts *option.Values, schema *record.Schema) (plugin.FileWriting, error) {
	w, err := f.messages.Writing(context.Background(), plugin.Job{}, opts, schema, "", plugin.ValuePart) // which asks no server
	return changeWriting{w}, err
}

type changeWriting struct{ messages plugin.MessageWriting }

func (changeWriting) Extension() string { return changeFormat{}.Suffix() }

func (w changeWriting) Create(out io.Writer) (plugin.FileEncoder, error) {
	e, err := w.messages.Encoder()
	return changeEncoder{e, out}, err
}

type changeEncoder struct {
	messages plugin.MessageEncoder
	out      io.Writer
}

func (e changeEncoder) Write(b *record.Batch) error {
	messages := make([]plugin.Message, b.Rows())
	rejected, err := e.messages.Encode(context.Background(), b, messages)
	if err != nil {
		return err
	}
	var lines []byte
	for row, m := range messages {
		if err := rejected[row]; err != nil {
			return err
		}
		if !m.Merged {
			lines = append(append(lines, m.Value...), '\n')
		}
	}
	_, err = e.out.Write(lines)
	return err
}

func (changeEncoder) Close() error { return nil }
