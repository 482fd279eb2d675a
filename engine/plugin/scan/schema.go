package scan

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
	"seikan/engine/record/schemaconf"
	"seikan/engine/record/textvalue"
)

// defaultTable is SeaTunnel's name for a table without one.
var defaultTable = record.TablePath{Database: "default", Schema: "default", Table: "default"}

// Table returns a table without a name of its own.
func Table(columns ...record.Column) *record.Schema {
	return (&record.Schema{Path: defaultTable, Columns: columns}).Freeze()
}

// Declared returns the table that the option schema describes, or nil.
func Declared(opts *option.Values) (*record.Schema, error) {
	if !opts.Given("schema") {
		return nil, nil
	}
	table, err := schemaconf.ParseSchema(opts.Tree("schema"))
	if err != nil {
		return nil, err
	}
	return table.Named(cmp.Or(table.Path, defaultTable)).Freeze(), nil
}

// Text returns the reading that puts each item unchanged into a single STRING column.
func Text(column string) plugin.MessageReading {
	return text{Table(record.Column{Name: column, Type: record.Of(record.String)})}
}

// Typed returns the reading of a table whose rows are passed to Output.EmitRows.
func Typed(table *record.Schema) plugin.MessageReading { return text{table} }

// text is the reading and the decoder of a table with one STRING column.
type text struct{ table *record.Schema }

func (t text) Schema() *record.Schema { return t.table }

func (t text) Decoder() (plugin.MessageDecoder, error) { return t, nil }

func (t text) Decode(_ context.Context, messages []plugin.Message) (out plugin.Decoded, err error) {
	rows := array.NewRecordBuilder(memory.DefaultAllocator, t.table.Arrow())
	defer rows.Release()
	for i, m := range messages {
		if utf8.Valid(m.Value) {
			rows.Field(0).(*array.StringBuilder).BinaryBuilder.Append(m.Value)
		} else {
			out.Rejected = append(out.Rejected, plugin.RejectedMessage{Index: i, Err: advice.Errorf("the value is not valid UTF-8")})
		}
	}
	out.Data = rows.NewRecordBatch()
	return out, nil
}

// InspectJSON samples a source whose first column has JSON objects, and records their fields in found. It reports whether all texts were objects.
func InspectJSON(ctx context.Context, log *slog.Logger, source plugin.Source, opts *option.Values, size int64, found *plugin.Inspection) (bool, error) {
	given, err := textvalue.FromSourceOptions(opts)
	if err != nil {
		return false, err
	}
	values := infer.NewTable(given)
	objects := true
	task := plugin.Task{Action: "look", Parallelism: 1, Attempt: 1, Log: log, Now: time.Now, Differences: new(report.Set),
		Dirty: func(context.Context, plugin.DirtyRow) error {
			found.Rejects = true
			return nil
		}}
	all, err := plugin.ReadSample(ctx, task, source, size, func(b *record.Batch) {
		texts := b.Data.Column(0).(*array.String)
		for row := 0; row < texts.Len() && objects; row++ {
			if text := bytes.TrimSpace([]byte(texts.Value(row))); len(text) > 0 {
				objects = IsObject(text) && values.AddJSON(text) == nil
			}
		}
	})
	if objects && len(values.Names()) > 0 {
		found.Values = values
		found.Sampled = !all
		found.Partial = !all
	}
	return objects, cmp.Or(values.Err(), err)
}

// IsObject reports whether text is exactly one JSON object.
func IsObject(text []byte) bool {
	end, err := textvalue.ScanJSON(text, 0)
	return err == nil && end == len(text) && text[0] == '{'
}

// CheckFields fails for a JSON object that has none of a table's columns, such as an error message, which would become a row of nulls.
func CheckFields(text []byte, table *record.Schema) error {
	if len(text) == 0 || text[0] != '{' {
		return nil
	}
	var names []string
	_, stopped := textvalue.JSONMembers(text, 0, func(name, _ []byte) error {
		names = append(names, string(name))
		if slices.ContainsFunc(table.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, string(name)) }) {
			return io.EOF // stops the scan
		}
		return nil
	})
	if stopped != nil || names == nil { // the decoder reports invalid JSON
		return nil
	}
	return advice.Errorf("the object has none of the schema's columns, only %s", advice.Value(infer.List(names)))
}
