package kafka

import "testing"

func TestAPoolTakesSlicesOfAnyCapacity(t *testing.T) {
	t.Parallel()
	var p slicePool[byte]
	for n := range 3000 {
		p.put(make([]byte, 0, n))
		for _, size := range []int{n + 1, n, n / 2} {
			if got := p.get(size); len(got) != size || cap(got) > 2*size+1 {
				t.Fatalf("%d bytes: length %d, capacity %d", size, len(got), cap(got))
			}
		}
	}
}
