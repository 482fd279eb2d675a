package verify

import (
	"cmp"
	"slices"

	"seikan/engine/record"
)

// Next ends a round, in which all rows of both sides were taken. It reports whether there must be another one.
func (t *Table) Next() bool {
	switch t.phase {
	case summing:
		for i := range buckets {
			t.result.Source += t.source.sums[i].rows
			t.result.Target += t.target.sums[i].rows
			if t.source.sums[i] != t.target.sums[i] {
				t.differingBuckets = append(t.differingBuckets, i)
			}
		}
	case locating:
		t.locate()
	case fetching:
		t.settle()
		t.phase = finished
		return false
	}
	switch {
	case len(t.differingBuckets) > 0 && len(t.found) < t.maxKeys:
		t.chooseBuckets()
		t.phase = locating
	case len(t.found) > 0:
		t.result.More = len(t.differingBuckets) > 0
		t.fetch()
	default:
		t.phase = finished
	}
	return t.phase != finished
}

// fetch starts a round that gets the values of the keys in t.found.
func (t *Table) fetch() {
	t.phase = fetching
	t.source.values, t.target.values = map[uint64][]cells{}, map[uint64][]cells{}
}

// chooseBuckets selects the buckets for the next round, as many as fit into memory.
func (t *Table) chooseBuckets() {
	t.wanted = make([]bool, buckets)
	rows, n := int64(0), 0
	for _, b := range t.differingBuckets {
		rows += t.source.sums[b].rows + t.target.sums[b].rows
		if rows > t.maxRows && n > 0 {
			break
		}
		t.wanted[b] = true
		n++
	}
	t.differingBuckets = t.differingBuckets[n:]
}

// locate finds the keys that differ among the rows of this round.
func (t *Table) locate() {
	byKey := func(a, b hashed) int { return cmp.Compare(a.key, b.key) }
	a, b := t.source.rows, t.target.rows
	slices.SortStableFunc(a, byKey)
	slices.SortStableFunc(b, byKey)
	for len(a) > 0 || len(b) > 0 {
		var key uint64
		if len(b) == 0 || (len(a) > 0 && a[0].key < b[0].key) {
			key = a[0].key
		} else {
			key = b[0].key
		}
		var mine, theirs []hashed
		mine, a = cutKey(a, key)
		theirs, b = cutKey(b, key)
		all := len(mine)
		repeated := t.countReplaced(key, mine)
		mine = t.expectedRows(key, mine)
		t.result.Repeated += int64(repeated)
		t.result.Source -= int64(all - repeated - len(mine)) // changes of a row are not further rows
		theirs = withoutDeletes(theirs)
		if t.partial && all == 0 {
			t.result.Target -= int64(len(theirs))
			t.result.Outside += int64(len(theirs))
			continue
		}
		if sameRows(mine, theirs) {
			continue
		}
		if len(t.found)+len(t.suspects) < t.maxKeys {
			t.found[key] = len(t.found)
			t.counted[key] = count{len(mine), len(theirs)}
		} else {
			t.unremembered++
		}
	}
	t.source.rows, t.target.rows = nil, nil
}

// cutKey splits off the rows with a key.
func cutKey(rows []hashed, key uint64) (with, without []hashed) {
	n := 0
	for n < len(rows) && rows[n].key == key {
		n++
	}
	return rows[:n], rows[n:]
}

// countReplaced returns how many of the source's rows with the same key are replaced by a row that is not a change of them.
func (t *Table) countReplaced(key uint64, rows []hashed) (n int) {
	if !t.replaces(key) {
		return 0
	}
	for i := 1; i < len(rows); i++ {
		if rows[i].kind == record.Insert && rows[i-1].kind != record.Delete {
			n++
		}
	}
	return n
}

// expectedRows returns the rows that the target should have, given the source's rows with one key.
func (t *Table) expectedRows(key uint64, rows []hashed) []hashed {
	if t.replaces(key) && len(rows) > 0 {
		rows = rows[len(rows)-1:]
	}
	return withoutDeletes(rows)
}

func withoutDeletes(rows []hashed) []hashed {
	return slices.DeleteFunc(rows, func(r hashed) bool { return r.kind == record.Delete })
}

// sameRows compares rows in any order.
func sameRows(a, b []hashed) bool {
	byRow := func(a, b hashed) int { return cmp.Compare(a.row, b.row) }
	slices.SortFunc(a, byRow)
	slices.SortFunc(b, byRow)
	return slices.EqualFunc(a, b, func(a, b hashed) bool { return a.row == b.row })
}
