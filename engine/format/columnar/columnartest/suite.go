package columnartest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Suite has the tests that every columnar format must pass.
type Suite struct {
	Format plugin.Format
	// Codecs maps the values of compress_codec to the extensions of files written with them.
	Codecs map[string]string
	// Schema has a column for every type that the format preserves.
	Schema *record.Schema
	// Declared indicates that Schema must be declared for reading, because files do not preserve all of its types.
	Declared bool
	// WriteBlocks writes a file with a new block every few thousand rows.
	WriteBlocks func(t testing.TB, b *record.Batch) []byte
}

// EveryType returns a schema with all types that columnar formats support, and additional columns, each written as
// "name type".
func EveryType(t testing.TB, more ...string) *record.Schema {
	return Schema(t, append([]string{
		"bool", "boolean", "i8", "tinyint", "i16", "smallint", "i32", "int", "i64", "bigint",
		"f32", "float", "f64", "double", "d9", "decimal(9,2)", "d18", "decimal(18,4)", "d38", "decimal(38,10)",
		"s", "string", "b", "bytes", "date", "date", "time", "time", "time9", "time(9)",
		"ts", "timestamp", "ts9", "timestamp(9)",
		"list", "array<int>", "texts", "array<string>", "map", "map<string, decimal(20,3)>",
		"row", "{a = int, b = string, c = array<bigint>, d = {e = double, f = map<int, array<string>>}}",
		"deep", "array<array<{x = bigint, y = boolean}>>",
	}, more...)...)
}

// Run runs the tests.
func (s Suite) Run(t *testing.T) {
	for name, test := range map[string]func(*testing.T){
		"round trip": s.roundTrip, "slices": s.slices, "position": s.position, "pieces": s.pieces, "read_columns": s.readColumns,
		"declared schema": s.declaredSchema, "damaged file": s.damagedFile, "empty file": s.emptyFile, "wrong batch": s.wrongBatch,
		"flush": s.flush,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func (s Suite) reading(t testing.TB) plugin.FileReading {
	if s.Declared {
		return Reading(t, s.Format, s.Schema)
	}
	return Reading(t, s.Format, nil)
}

func (s Suite) roundTrip(t *testing.T) {
	for codec, extension := range s.Codecs {
		options := "compress_codec = " + codec
		w, err := s.Format.Writing(formattest.Options(t, s.Format.WriteOptions(), options), s.Schema)
		if err != nil {
			t.Fatal(err)
		}
		if w.Extension() != extension {
			t.Errorf("%s: extension %s, want %s", codec, w.Extension(), extension)
		}
		for _, size := range []struct{ rows, distinct int }{{1, 1}, {7, 5}, {2000, 300}, {2000, 1 << 30}} {
			want := []*record.Batch{Random(s.Schema, size.rows, size.distinct, 1), Random(s.Schema, size.rows, size.distinct, 2)}
			got, err := Read(s.reading(t), Write(t, s.Format, options, want...), Whole, 0, nil)
			if err != nil {
				t.Fatalf("%s: %v", codec, err)
			}
			SameRows(t, want, got)
		}
	}
}

func (s Suite) flush(t *testing.T) {
	w, err := s.Format.Writing(formattest.Options(t, s.Format.WriteOptions(), ""), s.Schema)
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	e, err := w.Create(&file)
	if err != nil {
		t.Fatal(err)
	}
	b := e.(plugin.BufferingEncoder)
	want := []*record.Batch{Random(s.Schema, 1001, 5, 1), Random(s.Schema, 1003, 1<<30, 2), Random(s.Schema, 1005, 5, 3)}
	for _, rows := range want {
		if err := e.Write(rows); err != nil {
			t.Fatal(err)
		}
		buffered, written := b.Buffered(), file.Len()
		if err := errors.Join(b.Flush(), b.Flush()); err != nil {
			t.Fatal(err)
		}
		if b.Buffered() > buffered/10 || file.Len() == written {
			t.Errorf("%d of %d bytes are still buffered, and the file grew from %d to %d", b.Buffered(), buffered, written, file.Len())
		}
	}
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	got, err := Read(s.reading(t), file.Bytes(), Whole, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	SameRows(t, want, got)
}

func (s Suite) slices(t *testing.T) {
	b := Random(s.Schema, 1000, 1<<30, 3)
	want := []*record.Batch{b.Slice(13, 500), b.Slice(501, 502)}
	got, err := Read(s.reading(t), Write(t, s.Format, "", want...), Whole, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	SameRows(t, want, got)
}

func (s Suite) position(t *testing.T) {
	const rows = 20_000
	want := Random(s.Schema, rows, 1<<30, 1)
	f := s.WriteBlocks(t, want)
	for _, at := range []int64{1, 4095, 4096, 8191, 8192, 17_000, rows - 1} {
		got, err := Read(s.reading(t), f, Whole, at, nil)
		if err != nil {
			t.Fatal(err)
		}
		SameRows(t, []*record.Batch{want.Slice(int(at), rows)}, got)
	}
	if got, err := Read(s.reading(t), f, Whole, rows, nil); err != nil || len(got) > 0 {
		t.Errorf("after the last row: %d batches, error %v", len(got), err)
	}
}

func (s Suite) pieces(t *testing.T) {
	want := Random(Schema(t, "a", "bigint", "s", "string"), 200_000, 1<<30, 1)
	f := s.WriteBlocks(t, want)
	r := Reading(t, s.Format, nil)
	pieces, err := r.Cut(context.Background(), File(f), 1)
	if err != nil {
		t.Fatal(err)
	}
	if len(pieces) < 2 {
		t.Fatalf("200,000 rows are cut into %v", pieces)
	}
	var got []*record.Batch
	for _, p := range pieces {
		b, err := Read(r, f, p, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, b...)
	}
	SameRows(t, []*record.Batch{want}, got)
	if whole, _ := r.Cut(context.Background(), File(f), 1<<40); len(whole) != 1 || whole[0] != (plugin.Range{From: 0, To: int64(len(pieces))}) {
		t.Errorf("a large target cuts into %v", whole)
	}
	if _, err := Read(r, f, plugin.Range{From: 0, To: 99}, 0, nil); err == nil || !strings.Contains(err.Error(), "changed while the job ran") {
		t.Errorf("a piece that the file does not have: error %v", err)
	}
}

func (s Suite) readColumns(t *testing.T) {
	f := Write(t, s.Format, "", Random(s.Schema, 10, 5, 1))
	schema, err := Reading(t, s.Format, nil, "row", "I32").Schema(context.Background(), []plugin.File{File(f)})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(schema.Names(), []string{"row", "i32"}) {
		t.Errorf("columns %s, want row i32", schema.Names())
	}
	if _, err = Reading(t, s.Format, nil, "nope").Schema(context.Background(), []plugin.File{File(f)}); err == nil || !strings.Contains(err.Error(), `"nope"`) || !strings.Contains(err.Error(), "/data/test") {
		t.Errorf("a column that the file does not have: error %v", err)
	}
}

func (s Suite) declaredSchema(t *testing.T) {
	wide := Schema(t, "n", "bigint", "d", "decimal(10,2)", "l", "array<bigint>", "u", "int")
	b := array.NewRecordBuilder(memory.DefaultAllocator, wide.Arrow())
	for _, v := range []int64{1, 1 << 40, 3, 4} {
		b.Field(0).(*array.Int64Builder).Append(v)
		b.Field(1).(*array.Decimal128Builder).AppendValueFromString("7.50")
		l := b.Field(2).(*array.ListBuilder)
		l.Append(true)
		l.ValueBuilder().(*array.Int64Builder).AppendValues([]int64{2, (v / 3) << 35}, nil)
		b.Field(3).AppendNull()
	}
	f := Write(t, s.Format, "", record.NewBatch(wide, b.NewRecordBatch()))
	narrow := Reading(t, s.Format, Schema(t, "n", "int", "l", "array<int>", "d", "double"))
	var rejected []int64
	var first error
	got, err := Read(narrow, f, Whole, 0, func(r plugin.DirtyRow) {
		rejected = append(rejected, r.At.Rows)
		if first == nil {
			first = r.Err
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(rejected, []int64{1, 2, 3}) || !strings.Contains(first.Error(), "/data/test, row 2, column ") {
		t.Errorf("rejected rows %v, want 1 2 3; error of the first: %v", rejected, first)
	}
	row := got[0].Data
	if text := row.Column(0).ValueStr(0) + row.Column(1).ValueStr(0) + row.Column(2).ValueStr(0); text != "1[2,0]7.5" || got[0].Rows() != 1 {
		t.Errorf("%d rows, the first %s", got[0].Rows(), text)
	}
	if _, err := Read(narrow, f, Whole, 0, nil); err == nil || !strings.Contains(err.Error(), "row 2") {
		t.Errorf("a task that accepts no rejected rows: error %v", err)
	}
	if _, err := Read(Reading(t, s.Format, Schema(t, "n", "date")), f, Whole, 0, nil); err == nil || !strings.Contains(err.Error(), "cannot be read as DATE") {
		t.Errorf("a number declared as a date: error %v", err)
	}
}

func (s Suite) damagedFile(t *testing.T) {
	f := Write(t, s.Format, "compress_codec = snappy", Random(s.Schema, 500, 100, 1))
	for _, n := range []int{0, 4, 11, len(f) / 2, len(f) - 1} {
		_, err := Read(Reading(t, s.Format, nil), f[:n], Whole, 0, nil)
		if err == nil || !strings.Contains(err.Error(), "/data/test") || !retry.IsPermanent(err) {
			t.Errorf("cut at byte %d: error %v", n, err)
		}
	}
	other := append([]byte("PK\x03\x04"), f[4:len(f)/2]...)
	if _, err := Read(Reading(t, s.Format, nil), other, Whole, 0, nil); err == nil || !strings.Contains(err.Error(), "it is a zip archive") {
		t.Errorf("a file of another format: error %v", err)
	}
	if _, err := Read(Reading(t, s.Format, Schema(t, "i64", "tinyint")), f, Whole, 0, nil); err == nil || strings.Count(err.Error(), "/data/test") != 1 {
		t.Errorf("a value that does not fit: error %v", err)
	}
}

func (s Suite) emptyFile(t *testing.T) {
	f := Write(t, s.Format, "", Random(s.Schema, 0, 1, 1))
	r := Reading(t, s.Format, nil)
	pieces, err := r.Cut(context.Background(), File(f), 1)
	if err != nil || len(pieces) != 1 {
		t.Fatal(pieces, err)
	}
	if got, err := Read(r, f, pieces[0], 0, nil); err != nil || len(got) > 0 {
		t.Errorf("%d batches, error %v", len(got), err)
	}
}

func (s Suite) wrongBatch(t *testing.T) {
	for _, c := range []struct{ schema, batch string }{
		{"int", "string"}, {"string", "int"}, {"array<int>", "int"}, {"{a = int}", "{a = string}"}, {"decimal(10,2)", "bigint"},
		{"timestamp", "boolean"}, {"boolean", "tinyint"}, {"map<string,int>", "array<int>"}, {"double", "date"}, {"array<int>", "array<double>"},
	} {
		w, err := s.Format.Writing(formattest.Options(t, s.Format.WriteOptions(), ""), Schema(t, "a", c.schema))
		if err != nil {
			t.Fatal(err)
		}
		f, err := w.Create(io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Write(Random(Schema(t, "a", c.batch), 20, 9, 1)); err == nil || !strings.Contains(err.Error(), "which is not what the schema says") {
			t.Errorf("%s written as %s: error %v", c.batch, c.schema, err)
		}
		if err := f.Close(); err == nil {
			t.Errorf("%s written as %s: Close succeeded after the error", c.batch, c.schema)
		}
	}
}
