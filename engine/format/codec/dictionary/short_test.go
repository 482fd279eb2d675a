package dictionary

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestNumberAllNumbersLikeAMap(t *testing.T) {
	t.Parallel()
	r, numbers := rand.New(rand.NewPCG(1, 2)), map[string]uint32{}
	data := []byte{}
	offsets := []int32{0}
	want := []uint32{}
	for i := range 50_000 {
		text := make([]byte, r.IntN(1+i/800)) // zeros, like the padding
		if len(text) > 0 {
			text[r.IntN(len(text))] = byte(r.IntN(3))
		}
		if _, known := numbers[string(text)]; !known {
			numbers[string(text)] = uint32(len(numbers))
		}
		data = append(data, text...)
		want = append(want, numbers[string(text)])
		offsets = append(offsets, int32(len(data)))
	}
	var d Bytes
	d.Reset()
	if !slices.Equal(d.NumberAll(nil, data, offsets), want) {
		t.Error("the numbers differ")
	}
}
