package gzipjson

import (
	"bytes"
	"compress/gzip"
	"io"
	"strings"
	"testing"
)

func TestTheStandardLibraryReadsEverySize(t *testing.T) {
	for _, size := range []int{0, 100, smallBytes - 2, smallBytes, 1 << 20} {
		text := strings.Repeat("ab", size/2)
		packed, err := Marshal(text)
		if err != nil {
			t.Fatal(err)
		}
		r, err := gzip.NewReader(bytes.NewReader(packed))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(r); err != nil || string(got) != `"`+text+"\"\n" || len(packed) > 100+size/10 {
			t.Errorf("%d bytes are packed into %d, and %d come back; error %v", size, len(packed), len(got), err)
		}
	}
}
