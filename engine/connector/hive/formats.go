package hive

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/hive/ddl"
	"seikan/engine/connector/hive/lazytext"
	orccodec "seikan/engine/format/codec/orc"
	"seikan/engine/format/columnar"
	"seikan/engine/format/compress"
	"seikan/engine/format/orc"
	"seikan/engine/format/parquet"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// With the zone UTC, Hive shows timestamps as they were written.
var columnarFormats = map[string]plugin.Format{ddl.Parquet: parquet.Format{WriterZone: "UTC"}, ddl.ORC: orc.Format{}}

// reading is the part of plugin.FileReading that needs no survey of the files.
type reading interface {
	Cut(ctx context.Context, f plugin.File, target int64) ([]plugin.Range, error)
	Open(ctx context.Context, task plugin.Task, split plugin.Split, f plugin.File, piece plugin.Range, schema *record.Schema) (plugin.SplitReader, error)
}

// decoder reads one file.
type decoder struct {
	reading
	// These are set when a Parquet or ORC file is open.
	file    columnar.File
	columns []string
}

// decoder takes the Report of a lazytext.Reading.
func (t *table) decoder(e encoding, invalid report.Reporter) *decoder {
	names := namesOf(t.Storage.Columns)
	format := columnarFormats[e.Format]
	if format == nil {
		return &decoder{reading: lazytext.Reading{Dialect: e.Text, Columns: names, Report: invalid}, columns: names}
	}
	defaults, _ := (&option.Spec{Options: format.ReadOptions()}).Parse(conf.ObjectOf())
	general, _ := format.Reading(defaults, nil, names) // it fails only for a declared schema
	r := general.(*columnar.Reading)
	d, open := &decoder{reading: r}, r.OpenFile
	r.OpenFile = func(in *columnar.Source, size int64) (_ columnar.File, err error) {
		if d.file, err = open(in, size); err != nil {
			return nil, err
		}
		orc.AssumeCalendar(d.file, t.calendar())
		fields := slices.Clone(d.file.Fields())
		// Before version 2, Hive called the columns of ORC files _col0, _col1 and so on.
		if e.Positional || !slices.ContainsFunc(fields, func(f arrow.Field) bool { return !strings.HasPrefix(f.Name, "_col") }) {
			fields = fields[:min(len(fields), len(names))]
			for i := range fields {
				fields[i].Name = names[i]
			}
		}
		for _, f := range fields {
			d.columns = append(d.columns, f.Name)
		}
		return tableFile{d.file, fields}, nil
	}
	return d
}

const calendarKey = "orc.proleptic.gregorian.default"

// calendar returns that of ORC files which state none. Hive changed it in version 3.1, and Spark did not.
func (t *table) calendar() orccodec.Calendar {
	switch strings.ToLower(cmp.Or(t.Parameters[calendarKey], t.cluster.settings.Site[calendarKey])) {
	case "true":
		return orccodec.Gregorian
	case "false":
		return orccodec.Julian
	}
	return orccodec.UnknownCalendar
}

// tableFile is a file with the column names of its table. It fails rather than drop nanoseconds.
type tableFile struct {
	columnar.File
	fields []arrow.Field
}

func (f tableFile) Fields() []arrow.Field { return f.fields }

func (f tableFile) OpenBlock(ctx context.Context, block int, columns []columnar.Column) (columnar.BlockReader, error) {
	rows, err := f.File.OpenBlock(ctx, block, columns)
	if err != nil {
		return nil, err
	}
	return exactBlock{rows, f.File.(columnar.Truncator), columns}, nil
}

type exactBlock struct {
	columnar.BlockReader
	file    columnar.Truncator
	columns []columnar.Column
}

func (b exactBlock) Next(ctx context.Context, n int64) ([]arrow.Array, error) {
	arrays, err := b.BlockReader.Next(ctx, n)
	if errors.Is(err, orccodec.ErrCalendar) {
		return nil, advice.Add(err, "%s if Hive 3.1 wrote it, and otherwise false", fit.SetIn(confKey, calendarKey, "true"))
	}
	truncated := b.file.Truncated()
	for i, a := range arrays {
		if t, ok := a.DataType().(*arrow.TimestampType); ok && t.Unit == arrow.Nanosecond && !b.columns[i].Type.Nanos() {
			for row, v := range a.(*array.Timestamp).TimestampValues() {
				truncated = truncated || (v%1000 != 0 && a.IsValid(row))
			}
		}
	}
	if truncated {
		return nil, advice.Errorf(`it has timestamps with nanoseconds; declare their columns as "timestamp(9)" in schema`)
	}
	return arrays, err
}

// zone returns the time zone whose local times the open file stores in UTC. Like Hive, it falls back to that of the reader.
func (d *decoder) zone(site map[string]string) (*time.Location, error) {
	name, converted := parquet.WriterZone(d.file)
	name = cmp.Or(name, site["hive.local.time.zone"], "LOCAL")
	switch {
	case !converted:
		return time.UTC, nil
	case name == "LOCAL":
		return time.Local, nil
	}
	if fixed, err := time.Parse("Z07:00", strings.TrimLeft(name, "GMTUC")); err == nil {
		_, offset := fixed.Zone()
		return time.FixedZone(name, offset), nil
	}
	return time.LoadLocation(name)
}

// limitForORC rejects the timestamps that ORC cannot tell from those a second later.
func limitForORC(c *fit.Column) {
	for i := range c.Children {
		limitForORC(&c.Children[i])
	}
	if c.Type.Kind != record.Timestamp {
		return
	}
	c.Declared += " of ORC, which lacks the last second of 1969"
	c.Accepts = func(values arrow.Array, row int) bool {
		v := values.(*array.Timestamp).Value(row)
		unit := values.DataType().(*arrow.TimestampType).Unit
		return v >= 0 || v < arrow.Timestamp(-999*time.Millisecond/unit.Multiplier())
	}
}

// encoder returns how to write the table's files. codec may be "".
func (t *table) encoder(schema *record.Schema, codec string, int96 bool) (w plugin.FileWriting, whole compress.Codec, err error) {
	property := map[string]string{ddl.Parquet: "parquet.compression", ddl.ORC: "orc.compress"}[t.encoding.Format]
	codec = cmp.Or(codec, strings.TrimPrefix(strings.ToLower(t.Parameters[property]), "uncompressed"), "none")
	readable := map[string][]string{ // Hadoop frames snappy and lz4 in its own way
		ddl.Text: {"none", "gzip", "lzo", "zstd"}, ddl.Parquet: {"none", "snappy", "gzip", "zstd", "lz4", "brotli"}, ddl.ORC: {"none", "zlib", "snappy", "zstd", "lz4", "lzo"},
	}[t.encoding.Format]
	if !slices.Contains(readable, codec) {
		return nil, whole, advice.Errorf("its %s files cannot be compressed with %s; %s to one of %s",
			advice.Plain(t.encoding.Format), advice.Plain(codec), advice.Set("compress_codec", ""),
			advice.Plain(strings.Join(readable, ", ")))
	}
	if format := columnarFormats[t.encoding.Format]; format != nil {
		spec := &option.Spec{Options: format.WriteOptions()}
		opts, _ := spec.Parse(spec.Pick(conf.ObjectOf(compress.OptionKey, codec, int96Key, int96))) // the values are valid
		w, err = format.Writing(opts, schema)
		return w, whole, err
	}
	whole, _ = compress.Find(codec)
	w, err = t.encoding.Text.Writing(schema)
	return w, whole, err
}
