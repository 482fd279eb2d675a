package task

import (
	"maps"
	"testing"
)

func TestChangedCountersAddUpToAllCounters(t *testing.T) {
	c := NewCounters(nil)
	a, b := c.part(), c.part()
	var seen CountersSeen
	all := map[string]int64{}
	expect := func(entries int) {
		t.Helper()
		changed := c.Changed(&seen)
		maps.Copy(all, changed)
		if len(changed) != entries || !maps.Equal(all, c.Map()) {
			t.Errorf("changed %v, in all %v, want %v", changed, all, c.Map())
		}
	}
	a.Table("t").Read.Add(2)
	expect(alwaysReported)
	b.Table("t").Read.Add(3)
	b.Table("t").notKept.Add(1)
	expect(2)
	a.reset(nil)
	expect(1)
	expect(0)
	if n := testing.AllocsPerRun(100, func() { c.Changed(&seen) }); n != 0 {
		t.Errorf("%v allocations without a change", n)
	}
}
