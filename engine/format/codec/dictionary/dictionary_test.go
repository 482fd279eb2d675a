package dictionary

import (
	"math/rand/v2"
	"testing"
)

func TestIntsAreNumberedInOrderOfAppearance(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 1))
	var d Ints
	for _, distinct := range []int64{30_000, 10, 1 << 40} {
		d.Reset()
		want := map[int64]uint32{}
		for range 100 {
			values := make([]int64, rng.IntN(3000))
			for i := range values {
				v := rng.Int64N(distinct)
				values[i] = v * v * v
			}
			for i, got := range d.Number(nil, values) {
				if _, known := want[values[i]]; !known {
					want[values[i]] = uint32(len(want))
				}
				if got != want[values[i]] {
					t.Fatalf("%d has number %d, want %d", values[i], got, want[values[i]])
				}
			}
		}
	}
}
