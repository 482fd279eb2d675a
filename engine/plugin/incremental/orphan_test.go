package incremental

import "testing"

func TestOnlyTheRunAfterAnUnknownOneReportsItsRows(t *testing.T) {
	j := newJob(t)
	const version = "t appended keyed"
	first := j.begun("1", version)
	j.delivers(first, "a")
	j.noError(first.writeSealed(t.Context(), first.folder+claimsFolder+"2-1", items{"b": item{}}))
	for _, c := range []struct {
		id, key string
		want    int
	}{{"3", "b", 1}, {"4", "c", 0}} {
		l := j.begun(c.id, version)
		found, err := l.Orphaned(t.Context(), func(string) bool { return true })
		if err != nil || len(found) != c.want {
			t.Errorf("run %s: got %v, %v; want %d differences", c.id, found, err, c.want)
		}
		j.delivers(l, c.key)
	}
}
