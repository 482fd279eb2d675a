package avro

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"seikan/engine/format/columnar/columnartest"
	"seikan/engine/format/formattest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

var sampleCodecs = []string{"null", "deflate", "snappy", "zstandard", "bzip2"}

// sampleFile returns a file that testdata/make_files.py has written. It has five rows in three blocks.
func sampleFile(t testing.TB, codec string) []byte {
	t.Helper()
	data, err := os.ReadFile("testdata/" + codec + ".avro")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func readFile(t testing.TB, data []byte, piece plugin.Range, at int64) ([]*record.Batch, error) {
	return columnartest.Read(columnartest.Reading(t, Format{}, nil), data, piece, at, nil)
}

// containerOf returns a file with one block.
func containerOf(schema, codec string, rows int64, block []byte) []byte {
	h := header{schema: schema, codec: codec, marker: [markerSize]byte([]byte("0123456789abcdef"))}
	return slices.Concat(binary.AppendVarint(binary.AppendVarint(h.append(nil), rows), int64(len(block))), block, h.marker[:])
}

// nearMarker reports whether an offset of a file is in a sync marker, or at most three bytes from one.
func nearMarker(data []byte, at int) bool {
	const reach = markerSize + 3
	return bytes.Contains(data[max(at-reach, 0):min(at+reach, len(data))], data[len(data)-markerSize:])
}

func TestFilesOfAnotherWriter(t *testing.T) {
	t.Parallel()
	want := []string{
		`BIGINT 0`, `STRING "é"`, `Decimal(9, 2) -12.50`, `STRING "-123.5` + strings.Repeat("0", 37) + `"`, `DATE "1969-12-31"`,
		`TIME "01:02:03.004"`, `TIMESTAMP_TZ "2024-01-02T03:04:05.000006Z"`, `TIMESTAMP "2024-01-02T03:04:05"`,
		`STRING "00000000-0000-0000-0000-000000000001"`, `STRING "BLUE"`, `STRING "2.5"`, `MAP<STRING, ARRAY<INT>> {"a":[1,2]}`,
		`ROW<n INT, next STRING> {"n":1,"next":"{\"n\":2,\"next\":null}"}`,
	}
	for _, codec := range sampleCodecs {
		got, err := readFile(t, sampleFile(t, codec), columnartest.Whole, 0)
		if err != nil || len(got) != 1 || got[0].Rows() != 5 {
			t.Fatalf("%s: %d batches, error %v", codec, len(got), err)
		}
		for i, c := range got[0].Schema.Columns {
			if text := fmt.Sprintf("%s %s", c.Type, textvalue.AppendJSON(nil, c.Type, got[0].Data.Column(i), 0)); text != want[i] {
				t.Errorf("%s, column %s: %s, want %s", codec, c.Name, text, want[i])
			}
		}
	}
}

func TestFilesKeepEveryType(t *testing.T) {
	t.Parallel()
	schema := columnartest.Schema(t, "bool", "boolean", "i8", "tinyint", "i32", "int", "i64", "bigint", "f32", "float", "f64", "double",
		"d38", "decimal(38,10)", "名", "string", "b", "bytes", "date", "date", "time", "time", "ts", "timestamp", "ts9", "timestamp(9)",
		"tz", "timestamp_tz", "map", "map<string, decimal(20,3)>", "a", "{b = {c = timestamp_tz}}", "a_b", "array<array<{x = bigint}>>")
	want := []*record.Batch{columnartest.Random(schema, 2000, 1<<30, 1).Slice(7, 2000), columnartest.Random(schema, 1, 1, 2)}
	for _, codec := range codecs {
		data := columnartest.Write(t, Format{}, "compress_codec = "+codec.Name, want...)
		if !bytes.Equal(data, columnartest.Write(t, Format{}, "compress_codec = "+codec.Name, want...)) {
			t.Errorf("%s: the same rows give another file", codec.Name)
		}
		got, err := columnartest.Read(columnartest.Reading(t, Format{}, schema), data, columnartest.Whole, 0, nil)
		if err != nil {
			t.Fatalf("%s: %v", codec.Name, err)
		}
		columnartest.SameRows(t, want, got)
	}
}

func TestEachRowOfAFileIsInOnePiece(t *testing.T) {
	t.Parallel()
	data := sampleFile(t, "null")
	want, err := readFile(t, data, columnartest.Whole, 0)
	if err != nil {
		t.Fatal(err)
	}
	for cut := range int64(len(data) + 1) {
		if !nearMarker(data, int(cut)) {
			continue
		}
		var got []*record.Batch
		for _, piece := range []plugin.Range{{To: cut}, {From: cut, To: -1}} {
			rows, err := readFile(t, data, piece, 0)
			if err != nil {
				t.Fatalf("%v: %v", piece, err)
			}
			got = append(got, rows...)
		}
		columnartest.SameRows(t, want, got)
	}
	pieces, err := columnartest.Reading(t, Format{}, nil).Cut(t.Context(), columnartest.File(data), int64(len(data)-1))
	if last := int64(len(data) - 1); err != nil || !slices.Equal(pieces, []plugin.Range{{To: last}, {From: last, To: -1}}) {
		t.Errorf("pieces %v, error %v", pieces, err)
	}
	for at := 1; at < 5; at++ {
		got, err := readFile(t, data, columnartest.Whole, int64(at))
		if err != nil {
			t.Fatal(err)
		}
		columnartest.SameRows(t, []*record.Batch{want[0].Slice(at, 5)}, got)
	}
}

func TestTruncatedFileIsAnErrorUnlessABlockEnds(t *testing.T) {
	t.Parallel()
	data := sampleFile(t, "snappy")
	for size := range data {
		if bytes.HasSuffix(data[:size], data[len(data)-markerSize:]) || (!nearMarker(data, size) && size%97 > 0) {
			continue
		}
		_, err := readFile(t, data[:size], columnartest.Whole, 0)
		if err == nil || !retry.IsPermanent(err) || !strings.Contains(err.Error(), "the file is truncated") {
			t.Fatalf("cut at byte %d: error %v", size, err)
		}
	}
}

func TestDamagedFilesAndLimits(t *testing.T) {
	t.Parallel()
	flipped := func(fromEnd int) []byte {
		data := sampleFile(t, "snappy")
		data[len(data)-fromEnd] ^= 1
		return data
	}
	doubling := `"null"`
	for i := range 20 {
		doubling = fmt.Sprintf(`{"type":"record","name":"r%d","fields":[{"name":"a","type":%s},{"name":"b","type":"%s"}]}`,
			i, doubling, strings.Replace(fmt.Sprint("r", i-1), "r-1", "null", 1))
	}
	deep := strings.Repeat(`{"type":"array","items":`, maxTypeDepth+1) + `"int"` + strings.Repeat("}", maxTypeDepth+1)
	for want, data := range map[string][]byte{
		"does not end with the sync marker": flipped(1),
		"the checksum is wrong":             flipped(markerSize + 1),
		`codec "xz" cannot be read`:         sampleFile(t, "xz"),
		"it is a parquet file":              []byte("PAR1 and so on"),
		"1 bytes follow the last row":       containerOf(`"int"`, nullCodec, 1, []byte{2, 2}),
		"1 bytes cannot be 2 rows":          containerOf(`"int"`, nullCodec, 2, []byte{2}),
		"0 bytes cannot be 65537 rows":      containerOf(`"null"`, nullCodec, maxEmpty+1, nil),
		"more than 128 MiB":                 containerOf(`"int"`, snappyCodec, 1, append(binary.AppendUvarint(nil, maxBlock+1), 0, 0, 0, 0)),
		"more than 100000 types":            containerOf(doubling, nullCodec, 0, nil),
		"more than 100 levels":              containerOf(deep, nullCodec, 0, nil),
		"schema is invalid":                 containerOf(`{"type":"record","name":"r","fields":[{"name":"a","type":"r"}]}`, nullCodec, 0, nil),
	} {
		if _, err := readFile(t, data, columnartest.Whole, 0); err == nil || !retry.IsPermanent(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want a permanent one with %q", err, want)
		}
	}
}

func TestFilesWithDifferentSchemasAreMerged(t *testing.T) {
	t.Parallel()
	var files []plugin.File
	for _, schema := range []*record.Schema{columnartest.Schema(t, "id", "int"), columnartest.Schema(t, "name", "string", "id", "bigint")} {
		files = append(files, columnartest.File(columnartest.Write(t, Format{}, "", columnartest.Random(schema, 0, 1, 1))))
	}
	got, err := columnartest.Reading(t, Format{}, nil).Schema(t.Context(), files)
	if err != nil || !slices.Equal(got.Names(), []string{"id", "name"}) || got.Columns[0].Type.Kind != record.BigInt {
		t.Errorf("schema %v, error %v", got, err)
	}
}

func TestColumnsThatFilesCannotHave(t *testing.T) {
	t.Parallel()
	for want, column := range map[string][]string{
		`the name "a b"`: {"a b", "int"}, `the name "1st"`: {"a", `array<{"1st" = int}>`}, "must be strings": {"a", "map<int, int>"},
		"nested times with nanoseconds": {"a", "array<time(9)>"},
	} {
		_, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), ""), columnartest.Schema(t, column...))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want one with %q", column, err, want)
		}
	}
}

func FuzzAvroFile(f *testing.F) {
	for _, codec := range sampleCodecs {
		f.Add(sampleFile(f, codec), uint16(0))
	}
	f.Add(containerOf(`{"type":"array","items":["null","long"]}`, nullCodec, 1, []byte{2, 2, 6, 0}), uint16(9))
	f.Fuzz(func(t *testing.T, data []byte, from uint16) {
		_, err := readFile(t, data, plugin.Range{From: int64(from), To: -1}, 0)
		if err != nil && strings.Contains(err.Error(), "damaged: runtime error") { // columnar.Guard has caught a panic
			t.Fatal(err)
		}
	})
}
