package parquet

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestPrefixesGiveTheSameBoundsAsWholeTexts(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		var got, want bounds
		var data []byte
		offsets := []int32{0}
		shared := bytes.Repeat([]byte{byte(rng.IntN(2))}, rng.IntN(20))
		for range 8 {
			text := bytes.Clone(shared[:max(0, len(shared)-rng.IntN(3))])
			for range rng.IntN(4) {
				text = append(text, byte(rng.IntN(3)-1))
			}
			want.raw(text, false)
			data = append(data, text...)
			offsets = append(offsets, int32(len(data)))
		}
		got.texts(data, offsets)
		if !got.known || !bytes.Equal(got.minRaw, want.minRaw) || !bytes.Equal(got.maxR, want.maxR) {
			t.Fatalf("%x at %v: bounds %v, want %v", data, offsets, got, want)
		}
	}
}

func TestPackedValuesAreReadFromAnyBit(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 1))
	for width := 1; width <= 32; width++ {
		values := make([]uint32, 300)
		for i := range values {
			values[i] = rng.Uint32() >> (32 - width)
		}
		for first := range 9 {
			r := NewHybridReader(appendPacked(nil, values, width), uint(width))
			got := make([]uint32, len(values))
			if err := errors.Join(r.Read(got[:first]), r.Read(got[first:])); err != nil || !slices.Equal(got, values) {
				t.Errorf("%d bits, after %d values: %v, error %v", width, first, got, err)
			}
		}
	}
}

func TestPackedValuesHaveEachBitInItsPlace(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 1))
	for width := 1; width <= 32; width++ {
		for n := 1; n < 70; n++ {
			values := make([]uint32, n)
			want := make([]byte, (n+7)/8*width)
			for i := range n * width {
				bit := rng.Uint32N(2)
				values[i/width] |= bit << (i % width)
				want[i/8] |= byte(bit) << (i % 8)
			}
			if got := appendPacked(nil, values, width)[1:]; !bytes.Equal(got, want) {
				t.Fatalf("%v at %d bits: %x, want %x", values, width, got, want)
			}
		}
	}
}
