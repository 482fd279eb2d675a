package orc

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/format/codec/orc"
	"seikan/engine/format/columnar"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/predicate"
)

// file is a columnar.File whose blocks are stripes.
type file struct {
	reader *orc.Reader
	fields []arrow.Field
	blocks []columnar.Block
}

func openFile(in *columnar.Source, size int64) (columnar.File, error) {
	r, err := orc.NewReader(in, size)
	if err != nil {
		return nil, err
	}
	f := &file{reader: r, fields: r.Fields()}
	columnar.Distinct(f.fields)
	for _, s := range r.Stripes() {
		f.blocks = append(f.blocks, columnar.Block{Rows: s.Rows, Bytes: s.Bytes(), Stored: s.Bytes()})
	}
	return f, nil
}

// AssumeCalendar calls orc.Reader.AssumeCalendar if f is an ORC file.
func AssumeCalendar(f columnar.File, c orc.Calendar) {
	if f, ok := f.(*file); ok {
		f.reader.AssumeCalendar(c)
	}
}

// Fields implements columnar.File.
func (f *file) Fields() []arrow.Field { return f.fields }

// Blocks implements columnar.File.
func (f *file) Blocks() []columnar.Block { return f.blocks }

// Bounds implements columnar.Summarized.
func (f *file) Bounds(block, column int) predicate.Bounds { return f.reader.Bounds(block, column) }

// summarizes is columnar.Reading.Summarizes.
func summarizes(k record.Kind) bool { return k.Integer() || k == record.Date || k == record.String }

// Mark implements columnar.Marked.
func (f *file) Mark(column int) string { return f.reader.Mark(column) }

// Truncated implements columnar.Truncator.
func (f *file) Truncated() bool { return f.reader.Truncated() }

// GuessedCalendar implements columnar.CalendarGuesser.
func (f *file) GuessedCalendar() bool { return f.reader.GuessedCalendar() }

// Type implements columnar.File.
func (f *file) Type(column int) (record.Type, error) {
	if err := f.reader.Supported(column); err != nil {
		return record.Type{}, err
	}
	return fit.TypeOf(f.fields[column].Type)
}

// ReadType implements columnar.File.
func (f *file) ReadType(column int, t record.Type) arrow.DataType {
	return f.reader.Type(orc.Column{Index: column, Nanos: hasNanos(t)})
}

// OpenBlock implements columnar.File.
func (f *file) OpenBlock(_ context.Context, block int, columns []columnar.Column) (columnar.BlockReader, error) {
	read := make([]orc.Column, len(columns))
	for i, c := range columns {
		read[i] = orc.Column{Index: c.Index, Nanos: hasNanos(c.Type)}
	}
	return f.reader.Open(block, read)
}

// hasNanos reports whether t, or a type inside it, has nanoseconds.
func hasNanos(t record.Type) bool {
	for _, f := range t.Fields {
		if hasNanos(f.Type) {
			return true
		}
	}
	inKey := t.Key != nil && hasNanos(*t.Key)
	inElement := t.Elem != nil && hasNanos(*t.Elem)
	return t.Nanos() || inKey || inElement
}
