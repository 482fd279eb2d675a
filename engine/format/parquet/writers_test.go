package parquet

import (
	"bytes"
	"io"
	"math"
	"os"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/decimal128"
	pq "github.com/apache/arrow-go/v18/parquet"
	pqcompress "github.com/apache/arrow-go/v18/parquet/compress"
	pqfile "github.com/apache/arrow-go/v18/parquet/file"
	"github.com/apache/arrow-go/v18/parquet/schema"

	"seikan/engine/format/columnar/columnartest"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// leafValues are the values of a column with their definition and repetition levels.
type leafValues struct {
	values   any
	def, rep []int16
}

// writeFile writes a file with any schema.
func writeFile(t *testing.T, columns []schema.Node, leaves []leafValues, props ...pq.WriterProperty) []byte {
	t.Helper()
	var out bytes.Buffer
	w := pqfile.NewParquetWriter(&out, plain("schema", pq.Repetitions.Required, noID, columns...).(*schema.GroupNode),
		pqfile.WithWriterProps(pq.NewWriterProperties(props...)))
	group, err := w.AppendRowGroupChecked()
	if err != nil {
		t.Fatal(err)
	}
	for _, leaf := range leaves {
		column, err := group.NextColumn()
		if err != nil {
			t.Fatal(err)
		}
		switch c := column.(type) {
		case *pqfile.Int32ColumnChunkWriter:
			_, err = c.WriteBatch(leaf.values.([]int32), leaf.def, leaf.rep)
		case *pqfile.Int96ColumnChunkWriter:
			_, err = c.WriteBatch(leaf.values.([]pq.Int96), leaf.def, leaf.rep)
		case *pqfile.ByteArrayColumnChunkWriter:
			_, err = c.WriteBatch(leaf.values.([]pq.ByteArray), leaf.def, leaf.rep)
		case *pqfile.FixedLenByteArrayColumnChunkWriter:
			_, err = c.WriteBatch(leaf.values.([]pq.FixedLenByteArray), leaf.def, leaf.rep)
		}
		if err == nil {
			err = column.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func leaf(name string, r pq.Repetition, kind schema.LogicalType, physical pq.Type, length int) schema.Node {
	return schema.Must(schema.NewPrimitiveNodeLogical(name, r, kind, physical, length, noID))
}

// rowsOf reads a file and returns its schema and rows, as in JSON.
func rowsOf(t *testing.T, file []byte, declared *record.Schema) (columns, rows string) {
	t.Helper()
	batches, err := columnartest.Read(columnartest.Reading(t, Format{}, declared), file, columnartest.Whole, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	var out []byte
	for _, b := range batches {
		for i := range b.Rows() {
			for c, col := range b.Schema.Columns {
				out = append(textvalue.AppendJSON(out, col.Type, b.Data.Column(c), i), ' ')
			}
		}
	}
	for _, c := range batches[0].Schema.Columns {
		columns += c.Name + " " + c.Type.String() + ", "
	}
	return strings.TrimSuffix(columns, ", "), strings.TrimSpace(string(out))
}

func TestFormsOfListsAndMaps(t *testing.T) {
	t.Parallel()
	optional := pq.Repetitions.Optional
	repeated := pq.Repetitions.Repeated
	required := pq.Repetitions.Required
	text := func(name string, r pq.Repetition) schema.Node {
		return leaf(name, r, schema.StringLogicalType{}, pq.Types.ByteArray, -1)
	}
	number := func(name string, r pq.Repetition) schema.Node {
		return leaf(name, r, schema.NoLogicalType{}, pq.Types.Int32, -1)
	}
	keys := []pq.ByteArray{pq.ByteArray("a"), pq.ByteArray("b")}
	for name, c := range map[string]struct {
		column        schema.Node
		leaves        []leafValues
		columns, rows string
	}{
		"a map with optional keys": {
			group("m", optional, schema.MapLogicalType{}, noID, plain("key_value", repeated, noID, text("key", optional), number("value", optional))),
			[]leafValues{{keys, []int16{3, 3, 0, 1}, []int16{0, 1, 0, 0}}, {[]int32{7}, []int16{3, 2, 0, 1}, []int16{0, 1, 0, 0}}},
			"m MAP<STRING, INT>", `{"a":7,"b":null} null {}`,
		},
		"a map with required keys": {
			group("m", optional, schema.MapLogicalType{}, noID, plain("key_value", repeated, noID, text("key", required), number("value", optional))),
			[]leafValues{{keys, []int16{2, 2, 0, 1}, []int16{0, 1, 0, 0}}, {[]int32{7}, []int16{3, 2, 0, 1}, []int16{0, 1, 0, 0}}},
			"m MAP<STRING, INT>", `{"a":7,"b":null} null {}`,
		},
		"a set": {
			group("m", optional, schema.MapLogicalType{}, noID, plain("map", repeated, noID, text("key", required))),
			[]leafValues{{keys, []int16{2, 2, 0, 1}, []int16{0, 1, 0, 0}}}, "m ARRAY<STRING>", `["a","b"] null []`,
		},
		"a list of lists of parquet-avro": {
			group("l", optional, schema.ListLogicalType{}, noID, group("array", repeated, schema.ListLogicalType{}, noID, number("array", repeated))),
			[]leafValues{{[]int32{1, 2, 3}, []int16{3, 3, 3, 2, 0, 1}, []int16{0, 2, 1, 1, 0, 0}}},
			"l ARRAY<ARRAY<INT>>", "[[1,2],[3],[]] null []",
		},
		"a list of maps of parquet-avro": {
			group("l", required, schema.ListLogicalType{}, noID, group("array", repeated, schema.MapLogicalType{}, noID,
				plain("key_value", repeated, noID, text("key", required), number("value", required)))),
			[]leafValues{{keys, []int16{2, 2}, []int16{0, 1}}, {[]int32{1, 2}, []int16{2, 2}, []int16{0, 1}}},
			"l ARRAY<MAP<STRING, INT>>", `[{"a":1},{"b":2}]`,
		},
		"a list without the structure of one": {
			group("l", required, schema.ListLogicalType{}, noID, number("a", required), number("b", required)),
			[]leafValues{{[]int32{1}, nil, nil}, {[]int32{2}, nil, nil}}, "l ROW<a INT, b INT>", `{"a":1,"b":2}`,
		},
	} {
		columns, rows := rowsOf(t, writeFile(t, []schema.Node{c.column}, c.leaves), nil)
		if columns != c.columns || rows != c.rows {
			t.Errorf("%s: %s: %s; want %s: %s", name, columns, rows, c.columns, c.rows)
		}
	}
}

func TestInt96InsideOtherColumns(t *testing.T) {
	t.Parallel()
	last := pq.Int96{4: 0, 8: 0x8c, 9: 0xfd, 10: 0x51} // Julian day 5373324, which is 9999-07-24
	node := leaf("at", pq.Repetitions.Optional, schema.NoLogicalType{}, pq.Types.Int96, -1)
	for _, dictionary := range []bool{true, false} {
		file := writeFile(t, []schema.Node{plain("r", pq.Repetitions.Required, noID, node)},
			[]leafValues{{[]pq.Int96{last, last}, []int16{1, 0, 1}, nil}}, pq.WithDictionaryDefault(dictionary), pq.WithStats(false))
		columns, rows := rowsOf(t, file, nil)
		if want := `{"at":"9999-07-24T00:00:00"} {"at":null} {"at":"9999-07-24T00:00:00"}`; columns != "r ROW<at TIMESTAMP>" || rows != want {
			t.Errorf("%s: %s, want %s", columns, rows, want)
		}
	}
}

func TestLogicalTypesOfTexts(t *testing.T) {
	t.Parallel()
	required := pq.Repetitions.Required
	one := func(s string) leafValues { return leafValues{[]pq.ByteArray{pq.ByteArray(s)}, nil, nil} }
	file := writeFile(t, []schema.Node{
		leaf("json", required, schema.JSONLogicalType{}, pq.Types.ByteArray, -1),
		leaf("enum", required, schema.EnumLogicalType{}, pq.Types.ByteArray, -1),
		leaf("uuid", required, schema.UUIDLogicalType{}, pq.Types.FixedLenByteArray, 16),
		leaf("new", required, schema.GeometryLogicalType{}, pq.Types.ByteArray, -1),
	}, []leafValues{one(`{"a":1}`), one("RED"), {[]pq.FixedLenByteArray{pq.FixedLenByteArray("0123456789abcdef")}, nil, nil}, one("x")})
	// Make the last type, number 17 of the union, one that does not exist yet.
	if n := bytes.Count(file, []byte{0x0c, 17 << 1}); n != 1 {
		t.Fatalf("the type was found %d times", n)
	}
	file = bytes.Replace(file, []byte{0x0c, 17 << 1}, []byte{0x0c, 60 << 1}, 1)
	columns, rows := rowsOf(t, file, nil)
	if want := "json STRING, enum STRING, uuid STRING, new BYTES"; columns != want {
		t.Errorf("%s, want %s", columns, want)
	}
	if want := `"{\"a\":1}" "RED" "30313233-3435-3637-3839-616263646566" "eA=="`; rows != want {
		t.Errorf("%s, want %s", rows, want)
	}
}

func TestFixedLengthDeltaByteArrays(t *testing.T) {
	t.Parallel()
	// testdata/make.py writes the same values.
	value := func(i int) string {
		if i%5 == 3 {
			return "null"
		}
		return decimal128.FromI64(int64(i) * 1000003).ToString(2)
	}
	var want []string
	for i := range 40 {
		list := []string{}
		for k := range i % 3 {
			list = append(list, value(i+k))
		}
		want = append(want, value(i), "["+strings.Join(list, ",")+"]")
	}
	for _, version := range []string{"v1", "v2"} {
		file, err := os.ReadFile("testdata/delta_" + version + ".parquet")
		if err != nil {
			t.Fatal(err)
		}
		if _, rows := rowsOf(t, file, nil); rows != strings.Join(want, " ") {
			t.Errorf("%s: %s, want %s", version, rows, want)
		}
		got, err := columnartest.Read(columnartest.Reading(t, Format{}, nil), file, columnartest.Whole, 39, nil)
		if err != nil || got[0].Rows() != 1 || got[0].Data.Column(0).ValueStr(0) != value(39) {
			t.Errorf("%s: after 39 rows: %v, error %v", version, got, err)
		}
	}
}

// Arrow before version 3 marked the compressed pages of version 2 as not compressed.
func TestCompressedPagesMarkedAsPlain(t *testing.T) {
	t.Parallel()
	text := strings.Repeat("abc", 100)
	file := writeFile(t, []schema.Node{leaf("s", pq.Repetitions.Required, schema.StringLogicalType{}, pq.Types.ByteArray, -1)},
		[]leafValues{{[]pq.ByteArray{pq.ByteArray(text)}, nil, nil}}, pq.WithCompression(pqcompress.Codecs.Snappy),
		pq.WithDataPageVersion(pq.DataPageV2), pq.WithDictionaryDefault(false), pq.WithStats(false))
	footer, _, err := readFooter(bytes.NewReader(file), int64(len(file)), marks{})
	if err != nil {
		t.Fatal(err)
	}
	chunk := footer.RowGroups[0].Columns[0].MetaData
	page := file[chunk.DataPageOffset:][:chunk.TotalCompressedSize]
	// Insert the mark, which is optional, between the sizes of the levels and the statistics.
	page = bytes.Replace(page, []byte{0x15, 0, 0x15, 0, 0x2c}, []byte{0x15, 0, 0x15, 0, 0x12, 0x1c}, 1)
	codec, _ := pqcompress.GetCodec(pqcompress.Codecs.Snappy)
	r := &rewriter{file: bytes.NewReader(page), size: int64(len(page)), codec: codec, maxPlain: 1000, unmarked: true}
	got, err := io.ReadAll(io.NewSectionReader(r, 0, 1000))
	if err != nil || !bytes.HasSuffix(got, []byte(text)) || !r.saysPlain() {
		t.Errorf("%q, error %v", got, err)
	}
	for creator, want := range map[string]bool{"parquet-cpp-arrow version 2.0.0": true, "parquet-cpp-arrow version 21.0.0": false, "parquet-mr version 1.12": false} {
		if oldArrow(creator) != want {
			t.Errorf("%s is old: %v", creator, !want)
		}
	}
}

func TestPagesWithoutDataAreEmpty(t *testing.T) {
	t.Parallel()
	for _, c := range []pqcompress.Compression{pqcompress.Codecs.Snappy, pqcompress.Codecs.Gzip, pqcompress.Codecs.Zstd, pqcompress.Codecs.Brotli, pqcompress.Codecs.Lz4Raw} {
		codec, err := pqcompress.GetCodec(c)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := pqcompress.Decode(codec, make([]byte, 0, 8), nil); err != nil || len(got) != 0 {
			t.Errorf("%s: %q, error %v", c, got, err)
		}
	}
}

func TestFooterOfOtherWriters(t *testing.T) {
	t.Parallel()
	file := columnartest.Write(t, Format{}, "", columnartest.Random(columnartest.Schema(t, "a", "int"), 5, 5, 1))
	footer, _, err := readFooter(bytes.NewReader(file), int64(len(file)), marks{})
	if err != nil {
		t.Fatal(err)
	}
	footer.RowGroups[0].Columns[0].MetaData.TotalUncompressedSize = 1 << 40
	props := pq.NewReaderProperties(nil)
	setPageLimits(props, footer, 500<<20)
	if props.MaxCompressedPageSize != 500<<20 || props.MaxUncompressedPageSize != math.MaxInt32 {
		t.Errorf("pages of up to %d bytes, %d uncompressed", props.MaxCompressedPageSize, props.MaxUncompressedPageSize)
	}
	list := footer.FileMetaData.Schema
	none := *list[1] // a group without columns
	none.Name, none.Type = "none", nil
	list[0].Type = list[1].Type
	*list[0].NumChildren++
	footer.FileMetaData.Schema = append(list, &none)
	if err := repair(footer, marks{}); err != nil || len(footer.FileMetaData.Schema) != 2 {
		t.Errorf("%d schema elements, error %v", len(footer.FileMetaData.Schema), err)
	}
	*list[0].NumChildren = 2
	if err := repair(footer, marks{}); err == nil {
		t.Error("a schema that lacks a column was accepted")
	}
}
