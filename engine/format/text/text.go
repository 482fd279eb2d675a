// Package text is the file format text: lines with fields separated by a delimiter, without quotes.
package text

import (
	"bytes"
	"context"
	"fmt"
	"github.com/apache/arrow-go/v18/arrow"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// defaultDelimiter is the default of field_delimiter.
const defaultDelimiter = "\x01"

// Format is the plugin.Format.
type Format struct{}

// Name implements plugin.Format.
func (Format) Name() string { return "text" }

// Suffix implements plugin.Format.
func (Format) Suffix() string { return ".txt" }

// ReadOptions implements plugin.Format.
func (Format) ReadOptions() []option.Option { return delimited.ReadOptions() }

// WriteOptions implements plugin.Format.
func (Format) WriteOptions() []option.Option { return delimited.WriteOptions() }

// Reading implements plugin.Format.
func (Format) Reading(opts *option.Values, declared *record.Schema, columns []string) (plugin.FileReading, error) {
	s, err := delimited.NewSource(opts, declared, columns)
	if err != nil {
		return nil, err
	}
	if s.Scanner, err = Scanner(opts.String(delimited.FieldDelimiter.Key), s.End, declared == nil); err != nil {
		return nil, opts.Problem(delimited.FieldDelimiter.Key, `a string, or a regular expression; write "\\|" for a bar`, "%v", err)
	}
	if declared != nil {
		s.FindFields(opts, func(delim string) delimited.Splitter {
			return &delimited.Lines{Delim: []byte(delim), End: s.End, Fixed: true}
		})
	}
	return s, nil
}

// Writing implements plugin.Format.
func (f Format) Writing(opts *option.Values, schema *record.Schema) (plugin.FileWriting, error) {
	w, values, err := delimited.NewWriting(f, opts, schema)
	if err != nil {
		return nil, err
	}
	delim := opts.String(delimited.FieldDelimiter.Key)
	if delim == "" {
		delim = defaultDelimiter
	}
	if opts.Bool(delimited.EnableHeader.Key) {
		w.Header = []byte(strings.Join(schema.Names(), delim))
	}
	w.Bind = func(b *record.Batch) delimited.RowPrinter { return Printer(b, delim, values) }
	w.Losses = append(w.Losses, separator(delim), printedSeparator(delim, values), separator(w.RowDelimiter),
		printedSeparator(w.RowDelimiter, values), emptyStrings)
	return w, nil
}

// Printer returns a function that prints the rows of b, with delim between the fields.
func Printer(b *record.Batch, delim string, o textvalue.Options) delimited.RowPrinter {
	cells := make([]delimited.Part, len(b.Schema.Columns))
	for i, c := range b.Schema.Columns {
		cells[i].Print = textvalue.Bind(c.Type, o, b.Data.Column(i))
	}
	return delimited.Join(cells, delim)
}

// separator finds the strings that have a delimiter, where readers will cut them.
func separator(delim string) delimited.Loss {
	d := splitValues(delim)
	return func(_ record.Type, values arrow.Array) report.Difference {
		texts, ok := values.(*array.String)
		if !ok || delim == "" || !bytes.Contains(texts.ValueBytes(), []byte(delim)) {
			return report.Difference{}
		}
		found := d
		found.Count = delimited.CountValues(texts, func(row int) bool { return strings.Contains(texts.Value(row), delim) })
		return found
	}
}

// printedSeparator is separator for the other types, such as the elements of an array, or a timestamp between spaces.
func printedSeparator(delim string, o textvalue.Options) delimited.Loss {
	d := splitValues(delim)
	wanted := []byte(delim)
	mayBeInNumbers := strings.Trim(delim, "+-.0123456789E") == ""
	return func(t record.Type, values arrow.Array) report.Difference {
		if delim == "" || t.Kind == record.String || values.NullN() == values.Len() || (t.Kind.Numeric() && !mayBeInNumbers) {
			return report.Difference{}
		}
		print := textvalue.Bind(t, o, values)
		var text []byte
		hasDelimiter := func(row int) bool {
			text = print(text[:0], row)
			return bytes.Contains(text, wanted)
		}
		first := 0
		for values.IsNull(first) {
			first++
		}
		if t.Kind.Temporal() && !mayBeInNumbers && !hasDelimiter(first) { // all have the same punctuation
			return report.Difference{}
		}
		found := d
		found.Count = delimited.CountValues(values, hasDelimiter)
		return found
	}
}

// splitValues returns the difference for values that have a delimiter.
func splitValues(delim string) report.Difference {
	cause := fmt.Sprintf("a string has the delimiter %q, where readers will split it, because the format text cannot escape it", delim)
	return report.Difference{Code: report.ValuesChanged, Cause: cause, Remedy: "use csv, or another delimiter"}
}

// emptyStrings finds the strings that are written like null.
func emptyStrings(_ record.Type, values arrow.Array) report.Difference {
	texts, ok := values.(*array.String)
	if !ok || texts.Len() == 0 {
		return report.Difference{}
	}
	d := report.Difference{Code: report.ValuesNulled, Cause: "text files cannot tell an empty string from null",
		Remedy: writeOtherFormat}
	offsets := texts.ValueOffsets()
	for row, end := range offsets[1:] {
		if end == offsets[row] && texts.IsValid(row) {
			d.Count++
		}
	}
	return d
}

// Recognize implements plugin.Recognizer. Files without a delimiter have one column, content, with the lines.
func (Format) Recognize(ctx context.Context, f plugin.File, p plugin.Probe) (*plugin.Recognized, error) {
	var given delimited.Lines
	if literal, _, _ := delimited.Pattern(p.Options.String(delimited.FieldDelimiter.Key)); literal != "" { // the reader reports an error
		given.Delim = []byte(literal)
	}
	r, err := delimited.Recognize(ctx, f, p.Options, given)
	if err != nil || r == nil {
		return nil, err
	}
	if r.Delimiter == "" {
		note := advice.New("%s is read as text, with one line in each row. If it has columns, %s or %s.",
			advice.Place(f.Name()), advice.Set("field_delimiter", ""), advice.Set("file_format_type", ""))
		return &plugin.Recognized{Encoding: r.Encoding, Notes: []*advice.Message{note}}, nil
	}
	if p.Options.Given(delimited.FieldDelimiter.Key) && delimited.IsTied(r) { // a regular expression, which leaves nothing to choose
		r.Rivals = nil
	}
	if r.Delimiter == "," {
		r.Options = append(r.Options, conf.Entry(delimited.FieldDelimiter.Key, ","))
	} else if r.Delimiter == defaultDelimiter {
		r.Options = slices.DeleteFunc(r.Options, func(o *conf.Field) bool { return o.Key == delimited.FieldDelimiter.Key })
	}
	return r, nil
}

var writeOtherFormat = advice.Define("%s", advice.New("%s, json or parquet", advice.Set("file_format_type", "csv")).
	For(advice.Copy, "use --format csv, json or parquet"))
