package avro

import (
	"errors"
	"fmt"
	"slices"

	"seikan/engine/format/columnar"
	"seikan/engine/format/compress"
	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Format is the plugin.Format of object container files.
type Format struct{}

// Name implements plugin.Format.
func (Format) Name() string { return "avro" }

// Suffix implements plugin.Format.
func (Format) Suffix() string { return ".avro" }

// ReadOptions implements plugin.Format. compress_codec has no effect, because each file specifies its codec.
func (Format) ReadOptions() []option.Option { return withDeflate(compress.ReadOption()) }

// WriteOptions implements plugin.Format.
func (Format) WriteOptions() []option.Option { return withDeflate(compress.WriteOption()) }

func withDeflate(codec option.Option) []option.Option {
	codec.Choices = append(codec.Choices, deflateCodec)
	return []option.Option{codec}
}

var codecs = []columnar.Codec[string]{
	{Name: "none", Value: nullCodec}, {Name: deflateCodec, Value: deflateCodec}, {Name: "snappy", Value: snappyCodec}, {Name: "zstd", Value: zstdCodec},
}

// Reading implements plugin.Format.
func (f Format) Reading(_ *option.Values, declared *record.Schema, columns []string) (plugin.FileReading, error) {
	r := &columnar.Reading{Format: f.Name(), OpenFile: openFile, Exact: true, Projection: columnar.Projection{Declared: declared, Columns: columns}}
	return r, r.Projection.Check()
}

// Writing implements plugin.Format.
func (f Format) Writing(opts *option.Values, schema *record.Schema) (plugin.FileWriting, error) {
	columns := slices.Clone(schema.Columns)
	for i := range columns {
		columns[i].Content = ""
	}
	return f.NativeWriting(opts, schema.WithColumns(columns))
}

// NativeWriting is Writing, but gives the columns whose Content is UUID that logical type.
func (f Format) NativeWriting(opts *option.Values, schema *record.Schema) (plugin.FileWriting, error) {
	codec, extension, err := columnar.FindCodec(opts, f, codecs)
	if err != nil {
		return nil, err
	}
	if err := columnar.CheckTypes(f.Name(), schema); err != nil {
		return nil, err
	}
	for _, c := range schema.Columns {
		if err := checkColumn(c.Name, c.Type, false); err != nil {
			return nil, fmt.Errorf("column %q: %w", c.Name, err)
		}
	}
	described, err := style{nulls: true, elements: true, micros: true, file: true, records: new(int)}.describe(schema.Columns)
	if err != nil {
		return nil, err
	}
	w := &fileWriting{schema: described.String(), codec: codec, extension: extension, malformed: delimited.RejectMalformed(schema)}
	top, _, err := parseFileSchema(w.schema)
	if err != nil {
		return nil, err
	}
	w.rows, err = top.writing(schema)
	return w, err
}

// validName matches the names of the specification, but with the letters of all scripts.
var validName = lazyregexp.New(`^[\pL_][\pL\p{Nd}_]*$`)

// checkColumn fails if a column, or a field in it, has a name for which other programs may refuse the file, or digits that would be lost
// without a report.
func checkColumn(name string, t record.Type, nested bool) error {
	if !validName.MatchString(name) {
		return advice.Errorf("avro files do not allow the name %q: a name has only letters, digits and _, and no digit "+
			"comes first; rename it %s", name, fit.InSQL)
	}
	for t.Elem != nil {
		t, nested = *t.Elem, true
	}
	if nested && t.Kind == record.Time && t.Nanos() {
		return errors.New("avro files cannot have nested times with nanoseconds; write parquet files")
	}
	for _, f := range t.Fields {
		if err := checkColumn(f.Name, f.Type, true); err != nil {
			return err
		}
	}
	return nil
}
