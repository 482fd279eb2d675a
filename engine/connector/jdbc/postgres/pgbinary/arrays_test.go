package pgbinary

import (
	"bytes"
	"encoding/binary"
	"testing"
)

func TestArraysHoldAllValuesWhateverIsExpected(t *testing.T) {
	t.Parallel()
	for _, expected := range []int{0, 2, 5, 100} {
		a := Arrays{Expected: expected}
		var want []byte
		for _, size := range []int{-1, 0, 1000, 3, 70} {
			value := append(binary.BigEndian.AppendUint32(nil, uint32(size)), bytes.Repeat([]byte{byte(size)}, max(size, 0))...)
			a.Add(append([]byte{0, 1}, value...))
			want = append(want, value...)
		}
		if !bytes.Equal(a.columns[0][arrayHeader:], want) {
			t.Errorf("with %d expected rows, the values differ", expected)
		}
	}
}
