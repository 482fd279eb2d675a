package fold

import (
	"math/rand/v2"
	"strconv"
	"testing"
)

func TestAKeySetFindsKeysBeforeAndAfterTheirOrderEnds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, expected := range []int{0, 10, 5000} {
		var set keySet // shared, so that it has slots of other sizes
		set.expect(expected)
		for _, ordered := range []int{0, 1, 10, 11, 1500, 3, 3000} {
			set.reset()
			want := map[int]bool{}
			for i := range 3000 {
				n, add := 3000-i, r.IntN(10) > 0
				switch {
				case i == ordered && i > 0:
					n++ // the last key again
				case i > ordered:
					n = r.IntN(3500)
				}
				if got := set.visit([]byte(strconv.Itoa(n)), add); got != want[n] {
					t.Fatalf("room for %d keys, %d in order: visit %d of key %d returns %t", expected, ordered, i, n, got)
				}
				want[n] = want[n] || add
			}
			if set.hashed != (ordered < 3000) {
				t.Errorf("%d keys in order: hashed is %t", ordered, set.hashed)
			}
		}
	}
}
