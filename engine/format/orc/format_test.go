package orc

import (
	"bytes"
	"context"
	"os"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/appliance/testbed/lineitem"
	"seikan/engine/format/codec/orc"
	"seikan/engine/format/columnar/columnartest"
	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func everyType(t testing.TB) *record.Schema { return columnartest.EveryType(t, "tz", "timestamp_tz") }

func TestFormat(t *testing.T) {
	t.Parallel()
	columnartest.Suite{Format: Format{}, Schema: everyType(t), Declared: true, WriteBlocks: writeBlocks, Codecs: map[string]string{
		"none": ".orc", "zlib": ".zlib.orc", "snappy": ".snappy.orc", "lzo": ".lzo.orc", "lz4": ".lz4.orc", "zstd": ".zst.orc",
	}}.Run(t)
}

func BenchmarkWrite(b *testing.B) {
	columnartest.BenchmarkWrite(b, Format{}, columnartest.Generate(b, lineitem.Schema(), lineitem.Write, 32<<20))
}

func BenchmarkRead(b *testing.B) {
	columnartest.BenchmarkRead(b, Format{}, columnartest.Generate(b, lineitem.Schema(), lineitem.Write, 32<<20))
}

// writeBlocks writes a file with many stripes.
func writeBlocks(t testing.TB, b *record.Batch) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := orc.NewWriter(&out, b.Schema, orc.Snappy)
	if err != nil {
		t.Fatal(err)
	}
	w.StripeBytes = 1 << 20
	if err := w.Write(b.Data); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestDictionaryOnlyForRepeatedTexts(t *testing.T) {
	t.Parallel()
	schema := columnartest.Schema(t, "s", "string", "n", "int")
	var want []*record.Batch
	for i := range 30 {
		distinct := 50
		if i >= 3 {
			distinct = 1 << 30 // too many for a dictionary, so the stripe ends
		}
		want = append(want, columnartest.Random(schema, 4000, distinct, uint64(i)))
	}
	f := columnartest.Write(t, Format{}, "", want...)
	r := columnartest.Reading(t, Format{}, nil)
	pieces, err := r.Cut(context.Background(), columnartest.File(f), 1)
	if err != nil || len(pieces) != 2 {
		t.Errorf("stripes %v, want 2; error %v", pieces, err)
	}
	got, err := columnartest.Read(r, f, columnartest.Whole, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	columnartest.SameRows(t, want, got)
	few := columnartest.Write(t, Format{}, "", want[:3]...)
	if len(few) > 12_000*6 {
		t.Errorf("12000 rows with 50 different texts take %d bytes", len(few))
	}
}

func TestSchemaComesFromTheFile(t *testing.T) {
	t.Parallel()
	f := columnartest.Write(t, Format{}, "", columnartest.Random(everyType(t), 10, 5, 1))
	s, err := columnartest.Reading(t, Format{}, nil).Schema(context.Background(), []plugin.File{columnartest.File(f)})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"time": "TIMESTAMP", "ts9": "TIMESTAMP", "tz": "TIMESTAMP_TZ", "d18": "Decimal(18, 4)", "b": "BYTES",
		"map": "MAP<STRING, Decimal(20, 3)>", "row": "ROW<a INT, b STRING, c ARRAY<BIGINT>, d ROW<e DOUBLE, f MAP<INT, ARRAY<STRING>>>>"} {
		if got := s.Columns[s.Index(name)].Type.String(); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}

// Apache ORC's C++ writer wrote the files in testdata, see testdata/README.
func TestReadFilesOfAnotherWriter(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"v2_zlib", "v2_lz4", "v1_snappy", "v2_zstd", "v2_none"} {
		data, err := os.ReadFile("testdata/" + name + ".orc")
		if err != nil {
			t.Fatal(err)
		}
		got, err := columnartest.Read(columnartest.Reading(t, Format{}, nil), data, columnartest.Whole, 0, nil)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		// The first column is the row number, from which testdata/make.py computes the others.
		rows := int64(0)
		for _, b := range got {
			for i := range b.Rows() {
				r := rows + int64(i)
				for c, want := range expected(r) {
					if text := b.Data.Column(c).ValueStr(i); text != want {
						t.Fatalf("%s: row %d, column %s: %s, want %s", name, r, b.Schema.Columns[c].Name, text, want)
					}
				}
			}
			rows += int64(b.Rows())
		}
		if rows != 350 {
			t.Errorf("%s: %d rows, want 350", name, rows)
		}
	}
}

func TestWritingInvalidOptionsOrTypes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ block, typ, want string }{
		{"compress_codec = brotli", "int", "expected none, zlib"},
		{"compress_codec = gzip", "int", "cannot be written with codec gzip"},
		{"", "null", "CAST(null AS STRING) AS a"},
	} {
		_, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), c.block), columnartest.Schema(t, "a", c.typ))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s, %s: error %v, want one with %q", c.block, c.typ, err, c.want)
		}
	}
}

func TestLastSecondBefore1970IsRejected(t *testing.T) {
	t.Parallel()
	schema := columnartest.Schema(t, "ts", "timestamp")
	for v, fits := range map[arrow.Timestamp]bool{-1: false, -999_000: false, -999_001: true, -1_000_000: true, -1_000_001: true, 0: true, -500_000_000_001: true} {
		b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
		b.Field(0).(*array.TimestampBuilder).Append(v)
		batch := record.NewBatch(schema, b.NewRecordBatch())
		if !fits {
			w, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), ""), schema)
			if err != nil {
				t.Fatal(err)
			}
			var sink strings.Builder
			f, _ := w.Create(&sink)
			if err := f.Write(batch); err == nil {
				t.Errorf("%d µs was written", v)
			}
			continue
		}
		got, err := columnartest.Read(columnartest.Reading(t, Format{}, schema), columnartest.Write(t, Format{}, "", batch), columnartest.Whole, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		columnartest.SameRows(t, []*record.Batch{batch}, got)
	}
}

func FuzzORCRead(f *testing.F) {
	schema := columnartest.Schema(f, "a", "int", "s", "string", "d", "decimal(30,2)", "t", "timestamp", "l", "array<{x = int, y = boolean}>")
	for _, codec := range []string{"none", "zlib", "snappy", "lzo", "lz4", "zstd"} {
		f.Add(columnartest.Write(f, Format{}, "compress_codec = "+codec, columnartest.Random(schema, 40, 5, 1)))
	}
	data, err := os.ReadFile("testdata/v2_none.orc")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(data)
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = columnartest.Read(columnartest.Reading(t, Format{}, nil), data, columnartest.Whole, 1, nil)
	})
}
