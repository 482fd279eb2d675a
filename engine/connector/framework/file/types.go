package file

import (
	"context"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/avro"
	"seikan/engine/format/delimited"
	"seikan/engine/format/excel"
	"seikan/engine/format/json"
	"seikan/engine/format/orc"
	"seikan/engine/format/parquet"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// formatTypes are the types of all formats.
var formatTypes = []*typemap.Table{parquet.Types, orc.Types, avro.Types, json.Types, excel.Types, delimited.Types}

// typesOf returns the types of a format with the options of a sink, or nil for binary files and files of changes.
func typesOf(format plugin.Format, opts *option.Values) *typemap.Table {
	switch format.Name() {
	case "parquet":
		return parquet.TypesWith(opts)
	case "orc":
		return orc.Types
	case "avro":
		return avro.Types
	case "json":
		return json.Types
	case "excel":
		return excel.Types
	case "csv", "text", "xml":
		return delimited.Types
	}
	return nil
}

// declare returns the type in the files of a column that has the form in which it is written, or "" if there is none.
func (s *sink) declare(written record.Column) string {
	if s.types == nil {
		return ""
	}
	declared, _ := s.types.Declare(written, true) // the format's Writing says whether it can do without a type
	return declared
}

// writesJSONArrays reports whether the files have arrays in the syntax of JSON.
func (s *sink) writesJSONArrays() bool {
	return s.types == json.Types || (s.format.Name() == "csv" && s.opts.String(delimited.NestedFormat.Key) == "JSON")
}

// reportLosses reports the columns whose values say less in the files than in the input.
func (s *sink) reportLosses(task plugin.Task) {
	if s.types == nil {
		return
	}
	for i, c := range s.schema.Columns {
		if s.normalizes(c) && s.chosen[c.Name] { // the job has asked for that
			if shift, restored := fit.ShiftOf(c, c.Name, nil); restored {
				shift.Report(task.Report, s.schema.Table(), s.dir)
			}
			continue
		}
		if s.writesJSONArrays() && c.Sink == "" && c.Type.Kind == record.Array && c.Content == record.JSON {
			task.ReportFor(s.schema.Table(), report.Difference{Code: report.TypePoorer, Origin: report.Predicted, Column: c.Name,
				Cause:  "the JSON values in an array are stored as strings in a JSON array",
				Remedy: "make the array one JSON value in the source's query, as to_jsonb does in PostgreSQL"})
		}
		if d, lost := typemap.NestedZoneLoss(c); lost {
			task.ReportFor(s.schema.Table(), d)
			continue
		}
		d, lost := s.types.Loss(c, s.declare(s.written.Columns[i]))
		if !lost {
			continue
		}
		if compatible, native := s.forms(c); s.declare(compatible) != s.declare(native) {
			d.Remedy += "; a new target is an empty directory that the job may list"
		}
		task.ReportFor(s.schema.Table(), d)
	}
}

// Limits implements plugin.LimitedSink. Columns that are not in the files have none.
func (s *sink) Limits(_ context.Context, _ plugin.Task, input *record.Schema) ([]fit.Limits, error) {
	limits := slices.Repeat([]fit.Limits{{Infinite: true}}, len(input.Columns))
	chosen := *s
	chosen.columns, chosen.layout = nil, nil
	if err := chosen.choose(input); err != nil || s.types == nil {
		return limits, err
	}
	for _, i := range chosen.columns {
		c := input.Columns[i]
		limits[i] = s.types.Limits(s.declare(c))
		class := typemap.ClassOf(c)
		if class != typemap.LocalTimes && class != typemap.Times {
			continue
		}
		limits[i].Precision.Kind = c.Type.Kind // some formats have one type for both
		if has(s.format.WriteOptions(), textvalue.DateTimeFormatOption.Key) {
			var err error
			if limits[i].Precision.Scale, err = s.printedDigits(c.Type.Kind); err != nil {
				return nil, err
			}
		}
	}
	return limits, nil
}

// printedDigits returns how many digits after the second datetime_format or time_format keeps.
func (s *sink) printedDigits(kind record.Kind) (int, error) {
	read := textvalue.GivenFormats
	if name := s.format.Name(); name == "csv" || name == "text" {
		read = textvalue.FromOptions
	}
	formats, err := read(s.opts)
	if err != nil {
		return 0, err
	}
	const fraction = "987654321"
	sample := "00:00:00." + fraction
	if kind == record.Timestamp {
		sample = "2000-01-01 " + sample
	}
	t := record.Type{Kind: kind, Scale: len(fraction)}
	b := array.NewBuilder(memory.DefaultAllocator, t.Arrow())
	defer b.Release()
	if err := textvalue.Appender(t, textvalue.Options{})(b, []byte(sample)); err != nil {
		return 0, err
	}
	values := b.NewArray()
	defer values.Release()
	printed := string(textvalue.Printer(t, formats)(nil, values, 0))
	digits := len(fraction)
	for !strings.Contains(printed, fraction[:digits]) {
		digits--
	}
	return digits, nil
}
