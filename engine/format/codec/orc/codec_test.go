package orc

import (
	"bytes"
	"testing"

	"github.com/andybalholm/brotli"
)

func TestBrotliIsRead(t *testing.T) {
	t.Parallel()
	plain := bytes.Repeat([]byte("brotli "), 100)
	var packed bytes.Buffer
	w := brotli.NewWriter(&packed)
	if _, err := w.Write(plain); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	d, err := newDecompressor(Brotli, uint64(len(plain)))
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if got, err := d.chunk(nil, packed.Bytes()); err != nil || !bytes.Equal(got, plain) {
			t.Errorf("%q, error %v", got, err)
		}
	}
	if d, err = newDecompressor(Brotli, uint64(len(plain))-1); err != nil {
		t.Fatal(err)
	}
	if _, err := d.chunk(nil, packed.Bytes()); err == nil {
		t.Error("a chunk above the limit was decompressed")
	}
}
