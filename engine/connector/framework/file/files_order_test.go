package file

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestAListGivesItsFilesBack draws paths from few letters, so that the beginnings and ends that neighbors share overlap.
func TestAListGivesItsFilesBack(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	var want []Info
	for range 10 * entriesInBlock {
		i := Info{Size: random.Int64() >> random.IntN(63), Link: random.IntN(9) == 0}
		for range random.IntN(12) {
			i.Path += []string{"a", "a", "b", "/", "数"}[random.IntN(5)]
		}
		if random.IntN(5) > 0 {
			i.ModTime = time.Unix(0, int64(random.Uint64()))
		}
		if !slices.ContainsFunc(want, func(o Info) bool { return o.Path == i.Path }) {
			want = append(want, i)
		}
	}
	list := filesOf(want)
	for _, order := range []string{"as added", "sorted"} {
		if !slices.Equal(slices.Collect(list.all()), want) || list.len() != len(want) {
			t.Fatalf("%s: other files", order)
		}
		for i := range want {
			if got := list.at(i); got != want[i] {
				t.Fatalf("%s: file %d is %v, not %v", order, i, got, want[i])
			}
		}
		list.sort()
		slices.SortFunc(want, func(a, b Info) int { return strings.Compare(a.Path, b.Path) })
	}
}
