package parquet

import (
	"bytes"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	pqfile "github.com/apache/arrow-go/v18/parquet/file"

	"seikan/appliance/testbed/lineitem"
	"seikan/engine/format/codec/parquet"
	"seikan/engine/format/columnar/columnartest"
	"seikan/engine/format/formattest"
	"seikan/engine/record"
)

func TestFormat(t *testing.T) {
	t.Parallel()
	columnartest.Suite{Format: Format{}, Schema: columnartest.EveryType(t), WriteBlocks: writeBlocks, Codecs: map[string]string{
		"none": ".parquet", "snappy": ".snappy.parquet", "lz4": ".lz4.parquet", "gzip": ".gz.parquet", "brotli": ".br.parquet", "zstd": ".zst.parquet",
	}}.Run(t)
}

func BenchmarkWrite(b *testing.B) {
	columnartest.BenchmarkWrite(b, Format{}, columnartest.Generate(b, lineitem.Schema(), lineitem.Write, 32<<20))
}

func BenchmarkRead(b *testing.B) {
	columnartest.BenchmarkRead(b, Format{}, columnartest.Generate(b, lineitem.Schema(), lineitem.Write, 32<<20))
}

func TestWritingInvalidOptionsOrTypes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ block, column, typ, want string }{
		{"compress_codec = lzo", "a", "int", "expected none, snappy"},
		{"compress_codec = zlib", "a", "int", "cannot be written with codec zlib"},
		{"", "a", "null", "CAST(null AS STRING) AS a"},
		{"parquet_avro_write_fixed_as_int96 = [x]", "a", "bytes", `no column "x"`},
		{"parquet_avro_write_fixed_as_int96 = [a]", "a", "int", "only BYTES"},
	} {
		_, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), c.block), columnartest.Schema(t, c.column, c.typ))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s, %s %s: error %v, want one with %q", c.block, c.column, c.typ, err, c.want)
		}
	}
}

func TestInt96HoldsAnyYear(t *testing.T) {
	t.Parallel()
	schema := columnartest.Schema(t, "ts", "timestamp")
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	for _, v := range []string{"9999-12-31 23:59:59.999999", "0001-01-01 00:00:00.000001", "1969-12-31 23:59:59.5", "2020-02-29 12:00:00"} {
		ts, err := arrow.TimestampFromString(v, arrow.Microsecond)
		if err != nil {
			t.Fatal(err)
		}
		b.Field(0).(*array.TimestampBuilder).Append(ts)
		b.Field(0).AppendNull()
	}
	want := record.NewBatch(schema, b.NewRecordBatch())
	f := columnartest.Write(t, Format{}, "parquet_avro_write_timestamp_as_int96 = true", want)
	for at := range int64(8) {
		got, err := columnartest.Read(columnartest.Reading(t, Format{}, nil), f, columnartest.Whole, at, nil)
		if err != nil {
			t.Fatal(err)
		}
		columnartest.SameRows(t, []*record.Batch{want.Slice(int(at), 8)}, got)
	}
}

// writeBlocks writes a file with row groups of 8192 rows.
func writeBlocks(t testing.TB, b *record.Batch) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := parquet.NewWriter(&out, b.Schema, parquet.Options{Codec: parquet.Snappy, Message: message})
	if err != nil {
		t.Fatal(err)
	}
	w.GroupRows = 8192
	if err := w.Write(b.Data); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestResumeAmongPagesOfLists(t *testing.T) {
	t.Parallel()
	schema := columnartest.Schema(t, "i", "int", "s", "string", "l", "array<array<bigint>>", "r", "{a = int, m = map<string, int>}", "p", "{a = int, b = string}")
	const rows = 60_000
	want := columnartest.Random(schema, rows, 1<<30, 1)
	f := columnartest.Write(t, Format{}, "", want)
	for _, at := range []int64{5, 33_333, rows - 2} {
		got, err := columnartest.Read(columnartest.Reading(t, Format{}, nil), f, columnartest.Whole, at, nil)
		if err != nil {
			t.Fatal(err)
		}
		columnartest.SameRows(t, []*record.Batch{want.Slice(int(at), rows)}, got)
	}
}

func TestSchemaIsWrittenAsSeaTunnelDoes(t *testing.T) {
	t.Parallel()
	schema := columnartest.Schema(t, "a", "tinyint", "s", "string", "d", "decimal(10,2)", "ts", "timestamp", "l", "array<int>", "m", "map<string,int>", "b", "bytes")
	f := columnartest.Write(t, Format{}, "parquet_avro_write_fixed_as_int96 = [b]", columnartest.Random(schema, 0, 1, 1))
	r, err := pqfile.NewParquetReader(bytes.NewReader(f))
	if err != nil {
		t.Fatal(err)
	}
	got := r.MetaData().Schema.String()
	for _, want := range []string{"SeaTunnelRecord {", "optional int32 field_id=-1 a (Int(bitWidth=8, isSigned=true))",
		"optional byte_array field_id=-1 s (String)", "fixed_len_byte_array field_id=-1 d (Decimal(precision=10, scale=2))",
		"ts (Timestamp(isAdjustedToUTC=false, timeUnit=microseconds", "array_element", "key_value", "optional int96 field_id=-1 b"} {
		if !strings.Contains(got, want) {
			t.Errorf("the schema lacks %q:\n%s", want, got)
		}
	}
}

func FuzzParquetRead(f *testing.F) {
	schema := columnartest.Schema(f, "a", "int", "s", "string", "d", "decimal(30,2)", "l", "array<{x = int, y = timestamp}>")
	for _, codec := range []string{"none", "snappy", "zstd"} {
		f.Add(columnartest.Write(f, Format{}, "compress_codec = "+codec, columnartest.Random(schema, 40, 5, 1)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = columnartest.Read(columnartest.Reading(t, Format{}, nil), data, columnartest.Whole, 1, nil)
	})
}
