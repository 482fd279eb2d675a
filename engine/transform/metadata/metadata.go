// Package metadata is the Metadata transform, which adds what is known about a row as columns.
package metadata

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/column"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{Spec: spec, Sentinels: plugin.PassesSentinels, ReadsPlaces: readsPlaces, New: open})
}

var spec = &option.Spec{
	Name:    "Metadata",
	Summary: "Adds the table, the kind and other properties of each row as columns.",
	Doc: "`Database` and `Table` say where the row comes from, `RowKind` is `+I`, `-U`, `+U` or `-D`, and `Partition` has the partition columns of the table, joined by commas. " +
		"`EventTime` (milliseconds since 1970) and `Delay` (milliseconds until the row was read) are null unless the source knows when a row was changed. What is not known is null.\n\n" +
		"MySQL-CDC gives its changes `BinlogFile`, `BinlogPos` (the start of the event), `BinlogRow` (the row in the event, from 0) and `Gtid`; they are null in snapshots. " +
		"File sources give their rows `FilePath` (without scheme and host), `FileUpdateTime` (milliseconds since 1970), `FileSize` (bytes) and `FileType` (the value of `file_format_type`).",
	Options: []option.Option{
		{Key: "metadata_fields", Main: true, Type: option.Map, Doc: "Property = new column. The names of the properties are case-sensitive. `SourceTimestamp` has the value of `EventTime`."},
	},
	Rules: []option.Rule{option.Required("metadata_fields")},
	Example: `Metadata {
  plugin_input = "shop"
  plugin_output = "with_origin"
  metadata_fields { Database = source_database, Table = source_table, RowKind = change }
}`,
}

var keys = slices.Concat([]string{"Database", "Table", "RowKind", record.EventTime, record.Delay, "Partition", "SourceTimestamp"},
	slices.Sorted(maps.Keys(places)))

// places has the types of the properties that a source supplies only on request.
var places = map[string]record.Kind{
	record.BinlogFile: record.String, record.BinlogPos: record.BigInt, record.BinlogRow: record.Int, record.Gtid: record.String,
	record.FilePath: record.String, record.FileUpdateTime: record.BigInt, record.FileSize: record.BigInt, record.FileType: record.String,
}

// readsPlaces reports whether a block names one of places, perhaps only for a single table.
func readsPlaces(block *conf.Node) bool {
	names := func(f *conf.Field) bool {
		_, isPlace := places[f.Key]
		return isPlace || readsPlaces(f.Value)
	}
	inline := option.Inline(block, conf.Object)
	return slices.ContainsFunc(inline.Fields, names) || slices.ContainsFunc(option.Inline(block, conf.List).Items, readsPlaces)
}

type transform struct {
	layout *column.Layout
	keys   []string // of the added columns
	input  *record.Schema
}

func open(_ context.Context, job plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	t := &transform{input: input}
	var added []record.Column
	taken := map[string]bool{}
	for _, c := range input.Columns {
		taken[c.Name] = true
	}
	for _, p := range opts.Map("metadata_fields") {
		c := record.Column{Name: p.Value, Type: record.Of(record.String)}
		switch p.Key {
		case "Database", "Table", "RowKind", "Partition":
		case record.EventTime, record.Delay:
			c.Type = record.Of(record.BigInt)
		case "SourceTimestamp":
			p.Key = record.EventTime
			c.Type = record.Of(record.BigInt)
		case "FileCreateTime":
			return nil, opts.Problem("metadata_fields", "use FileUpdateTime", "file sources do not know when a file was created")
		default:
			kind, isPlace := places[p.Key]
			if isPlace && !job.Has(release.LaterOptions) {
				return nil, opts.Problem("metadata_fields", "upgrade all nodes first", "this value requires release %s on all nodes", string(release.LaterOptions))
			}
			if isPlace {
				c.Type = record.Of(kind)
				break
			}
			label := advice.New("one of %s", strings.Join(keys, ", "))
			if near := option.Nearest(p.Key, keys); near != "" {
				label = advice.New("did you mean %q?", near)
			}
			return nil, opts.Problem("metadata_fields", "", "there is no property %q", p.Key).Labeled("%s", label)
		}
		if taken[p.Value] {
			return nil, opts.Problem("metadata_fields", "choose another name", "table %s already has a column %q", input.Table(), p.Value)
		}
		taken[p.Value] = true
		t.keys, added = append(t.keys, p.Key), append(added, c)
	}
	t.layout = column.Put(input, added...)
	return t, nil
}

func (t *transform) Schema() *record.Schema { return t.layout.Schema() }

// CopiedFrom implements plugin.ColumnCopier.
func (t *transform) CopiedFrom(column int) int { return t.layout.CopiedFrom(column) }

// DerivedFrom implements plugin.ColumnDeriver.
func (t *transform) DerivedFrom(column int) []int {
	if column < len(t.input.Columns) {
		return []int{column}
	}
	return nil
}

func (t *transform) Apply(_ context.Context, _ plugin.Task, in *record.Batch) (*record.Batch, error) {
	if in.Data == nil {
		return in.With(t.layout.Schema(), nil), nil
	}
	added := make([]arrow.Array, len(t.keys))
	for i, key := range t.keys {
		added[i] = t.column(key, t.layout.Schema().Arrow().Field(len(t.input.Columns)+i).Type, in)
	}
	return t.layout.Apply(in, added), nil
}

func (t *transform) column(key string, kind arrow.DataType, in *record.Batch) arrow.Array {
	switch key {
	case "Database":
		return repeated(t.input.Path.Database, in.Rows())
	case "Table":
		return repeated(t.input.Path.Table, in.Rows())
	case "Partition":
		return repeated(strings.Join(t.input.PartitionKeys, ","), in.Rows())
	case "RowKind":
		return kinds(in)
	}
	if known := in.Meta[key]; known != nil {
		known.Retain()
		return known
	}
	return array.MakeArrayOfNull(memory.DefaultAllocator, kind, in.Rows())
}

// repeated returns a column with the same text in every row, or only nulls if it is empty.
func repeated(text string, rows int) arrow.Array {
	if text == "" {
		return array.MakeArrayOfNull(memory.DefaultAllocator, arrow.BinaryTypes.String, rows)
	}
	b := array.NewStringBuilder(memory.DefaultAllocator)
	defer b.Release()
	b.Reserve(rows)
	b.ReserveData(rows * len(text))
	for range rows {
		b.Append(text)
	}
	return b.NewArray()
}

func kinds(in *record.Batch) arrow.Array {
	b := array.NewStringBuilder(memory.DefaultAllocator)
	defer b.Release()
	b.Reserve(in.Rows())
	for i := range in.Rows() {
		b.Append(in.Kind(i).Short())
	}
	return b.NewArray()
}

func (t *transform) Close() error { return nil }
