package parquet

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/codec/dictionary"
	"seikan/engine/format/codec/parquet"
	"seikan/engine/format/columnar/columnartest"
	"seikan/engine/record"
)

func TestCodesDoNotChangeTheWrittenFile(t *testing.T) {
	t.Parallel()
	schema := columnartest.Schema(t, "short", "string", "long", "string", "sparse", "string", "growing", "string",
		"number", "int", "narrow", "decimal(12,2)", "wide", "decimal(30,2)")
	rng := rand.New(rand.NewPCG(1, 1))
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	add := func(column int, text string, null bool) {
		if null {
			b.Field(column).AppendNull()
			return
		}
		b.Field(column).(*array.StringBuilder).Append(text)
	}
	for row := range 40_000 {
		add(0, fmt.Sprint(rng.IntN(5)), false)
		add(1, strings.Repeat("long text ", rng.IntN(40)), rng.IntN(10) == 0) // the writer divides such batches
		add(2, fmt.Sprint(rng.IntN(50)), row%20_000 < 9000)
		add(3, fmt.Sprintf("%0100d", max(row%20_000, 5000)), false) // outgrows the dictionary
		valid := []bool{rng.IntN(10) > 0}
		decimal := []decimal128.Num{decimal128.FromI64(rng.Int64N(60) - 20)}
		b.Field(4).(*array.Int32Builder).AppendValues([]int32{rng.Int32N(50)}, valid)
		b.Field(5).(*array.Decimal128Builder).AppendValues(decimal, nil)
		b.Field(6).(*array.Decimal128Builder).AppendValues(decimal, valid)
	}
	want := record.NewBatch(schema, b.NewRecordBatch())
	write := func(groupRows int64, batches []*record.Batch) []byte {
		var out bytes.Buffer
		w, err := parquet.NewWriter(&out, schema, parquet.Options{Codec: parquet.Snappy, Message: "m"})
		if err != nil {
			t.Fatal(err)
		}
		w.GroupRows = groupRows
		for _, b := range batches {
			if err := w.Write(b.Data); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		return out.Bytes()
	}
	read := func(file []byte) []*record.Batch {
		batches, err := columnartest.Read(columnartest.Reading(t, Format{}, nil), file, columnartest.Whole, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		return batches
	}
	coded := read(write(18_000, []*record.Batch{want}))
	var plain []*record.Batch
	for _, b := range coded {
		rows, codes := b.Data.(*dictionary.CodedRows).Borrow()
		if codes[0].Origin == nil || codes[1].Origin == nil || codes[4].Origin == nil || codes[6].Origin == nil {
			t.Fatal("a column with a dictionary has no codes")
		}
		plain = append(plain, record.NewBatch(schema, rows))
	}
	copied := write(11_000, coded)
	if !bytes.Equal(copied, write(11_000, plain)) {
		t.Error("the file differs from the one written without codes")
	}
	columnartest.SameRows(t, []*record.Batch{want}, read(copied))

	// The next batches get the memory of the released ones, but not that of a column which is still known.
	kept := coded[0].Data.Column(1).(*array.String).ValueBytes()
	before := bytes.Clone(kept)
	for _, b := range coded {
		b.Release()
	}
	columnartest.SameRows(t, []*record.Batch{want}, read(write(18_000, read(copied))))
	if !bytes.Equal(kept, before) {
		t.Error("the memory of a column was reused")
	}
}

func TestPageMemoryIsClearedAndLargeEnough(t *testing.T) {
	t.Parallel()
	var m pageMemory
	for _, size := range []int{0, 64, smallestReused - 1, smallestReused, smallestReused + 1, 20 << 10, 20<<10 + 1, largestReused, largestReused + 1} {
		for range 2 {
			b := m.Allocate(size)
			if len(b) != size || cap(b) > size+size/4 || bytes.Count(b, []byte{0}) != size {
				t.Fatalf("for %d bytes: length %d, capacity %d, %d zeros", size, len(b), cap(b), bytes.Count(b, []byte{0}))
			}
			copy(b, "data")
			m.Free(b)
		}
	}
}

func TestLargeDictionaryTakesValuesWithAndWithoutCodes(t *testing.T) {
	t.Parallel()
	schema := columnartest.Schema(t, "n", "bigint")
	rng := rand.New(rand.NewPCG(1, 1))
	origin := &dictionary.Origin{Entries: 1 << 16}
	var out bytes.Buffer
	w, err := parquet.NewWriter(&out, schema, parquet.Options{Codec: parquet.Snappy, Message: "m"})
	if err != nil {
		t.Fatal(err)
	}
	var want []*record.Batch
	for batch := range 33 {
		b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
		codes := dictionary.Codes{Origin: origin}
		for range 5001 {
			v := rng.IntN(20_000 + batch*1000) // the indexes get wider within the second page
			b.Field(0).(*array.Int64Builder).Append(int64(v))
			codes.Indexes = append(codes.Indexes, uint16(v))
		}
		rows := b.NewRecordBatch()
		want = append(want, record.NewBatch(schema, rows))
		if batch%3 == 0 {
			rows = dictionary.NewCodedRows(rows, []dictionary.Codes{codes}, nil)
		}
		if err := w.Write(rows); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	got, err := columnartest.Read(columnartest.Reading(t, Format{}, nil), out.Bytes(), columnartest.Whole, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	columnartest.SameRows(t, want, got)
}
