package orc

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

func TestHive011WroteTheMagicWordAtTheStartOnly(t *testing.T) {
	t.Parallel()
	schema := (&record.Schema{Columns: []record.Column{{Name: "a", Type: record.Of(record.Int)}}}).Freeze()
	var out bytes.Buffer
	w, err := NewWriter(&out, schema, Zlib)
	if err != nil {
		t.Fatal(err)
	}
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	b.Field(0).(*array.Int32Builder).Append(7)
	if err := w.Write(b.NewRecordBatch()); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	const field = 3 + 1 + len(magic) // tag, length and magic number, the last field of the postscript
	file := out.Bytes()
	size := file[len(file)-1]
	file = append(file[:len(file)-1-field], size-byte(field))
	r, err := NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil || r.Stripes()[0].Rows != 1 {
		t.Errorf("stripes %v, error %v", r.Stripes(), err)
	}
	file[0] = 'X'
	if _, err := NewReader(bytes.NewReader(file), int64(len(file))); err == nil {
		t.Error("a file without magic word was read")
	}
}

// Early files of version 2 have decimals as integers.
func TestSmallDecimalsOfVersion2(t *testing.T) {
	t.Parallel()
	packed := []byte{0, 2 * 125} // a short repeat: one byte wide, three times 125, zigzag encoded
	open := &opener{reader: &Reader{decimal64: true}, encodings: []encoding{{kind: directV2}},
		streams: map[streamKey]*stream{{0, data}: {file: bytes.NewReader(packed), end: 2, codec: &decompressor{codec: None}}}}
	d, err := open.decoder(&node{kind: kDecimal, precision: 5, scale: 2})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := d.read(3, nil); err != nil || fmt.Sprint(got) != "[1.25 1.25 1.25]" {
		t.Errorf("%v, error %v", got, err)
	}
}
