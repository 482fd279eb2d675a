package verify

import (
	"cmp"
	"slices"
	"time"
)

// Result is how source and target of a table differ.
type Result struct {
	Source    int64    // number of rows
	Target    int64    // number of rows
	Keys      []string // columns that identify a row; none: all of them do
	Missing   []string // columns that the target does not have
	Rounded   []string // columns that were compared only with the lower precision of the target
	Differing int64    // number of keys with differences
	// Only in the source, in both, only in the target: what a repair inserts, changes and deletes.
	Missed, Changed, Extra int64
	More                   bool  // there may be more of them
	Changing               int64 // number of keys that changed all the time and were not compared
	Rows                   []Row // the first ones
	// Ambiguous has the columns with instants that were compared as local times of an hour that repeats.
	Ambiguous []string
	// Undecodable has the columns of either side with bytes outside their character set, which were compared as question marks.
	Undecodable []string
	// Repeated is the number of rows of the source that the target lacks because a later row with the same key replaces them.
	Repeated int64
	// Outside is the number of rows that only the target has, with Options.Partial. They are not included in Target.
	Outside int64
	// Kept is the number of rows that only the target has, with Options.KeepsExtra. They are included in Target, and not in Extra.
	Kept int64
	// SourceRejected and TargetRejected are not included in Source and Target.
	SourceRejected, TargetRejected Rejected
}

// Equal reports whether the target has all rows of the source and no others.
func (r *Result) Equal() bool {
	isComplete := !r.More && len(r.Undecodable) == 0
	return r.Differing == 0 && isComplete && r.Source == r.Target && r.Kept+r.Repeated+r.SourceRejected.Rows+r.TargetRejected.Rows == 0
}

// Row is a row that differs.
type Row struct {
	Key     []Value  // the columns in Result.Keys, or all
	Only    string   // "source" or "target" if the other side does not have it
	Changes []Change // values that differ; none if Only is set
}

// Value is the value of a column. nil is null.
type Value struct {
	Column string
	Text   *string
}

// Change is a value that differs.
type Change struct {
	Column         string
	Source, Target *string
}

// suspect is a key whose rows differ.
type suspect struct {
	lookup         *string   // its value in Table.lookup
	source, target int       // number of rows that the other side does not have
	targetHash     uint64    // sum of the hashes of the target's rows
	since          time.Time // when the target got these rows, as far as known
	rows           []Row     // nil if they are not shown
}

// settle compares the rows whose values were read in the last round. Those that differ become or stay suspects.
func (t *Table) settle() {
	now := time.Now()
	for key := range t.found {
		mine, theirs := t.source.values[key], t.target.values[key]
		if t.absent != nil {
			t.absent[key] = len(mine) == 0
		}
		if t.partial && len(mine) == 0 { // the row has left the run's part of the source since it was found
			t.result.Outside += int64(len(theirs))
			theirs = nil
		}
		t.recount(key, count{len(unmatched(mine, nil)), len(unmatched(theirs, nil))})
		next := &suspect{since: now}
		for _, r := range append(slices.Clip(theirs), mine...) {
			next.lookup = r.lookup
		}
		for _, r := range theirs {
			next.targetHash += r.row
		}
		mine, theirs = unmatched(mine, theirs), unmatched(theirs, mine)
		next.source, next.target = len(mine), len(theirs)
		if next.source+next.target == 0 {
			delete(t.suspects, key)
			delete(t.counted, key)
			continue
		}
		if before := t.suspects[key]; before != nil && before.targetHash == next.targetHash {
			next.since = before.since
		}
		next.rows = t.describe(mine, theirs)
		t.suspects[key] = next
	}
	t.found = map[uint64]int{}
	t.source.values, t.target.values = nil, nil
}

// recount corrects the numbers of rows, which may have changed since the key was read last.
func (t *Table) recount(key uint64, now count) {
	t.result.Source += int64(now.source - t.counted[key].source)
	t.result.Target += int64(now.target - t.counted[key].target)
	t.counted[key] = now
}

// describe returns the differences of rows with the same key, or nothing if their values were not kept.
func (t *Table) describe(mine, theirs []cells) (out []Row) {
	for i := range max(len(mine), len(theirs)) {
		switch {
		case (i < len(mine) && mine[i].texts == nil) || (i < len(theirs) && theirs[i].texts == nil):
			return nil
		case i >= len(theirs):
			out = append(out, Row{Key: t.keyOf(mine[i]), Only: "source"})
		case i >= len(mine):
			out = append(out, Row{Key: t.keyOf(theirs[i]), Only: "target"})
		default:
			out = append(out, Row{Key: t.keyOf(mine[i]), Changes: t.changes(mine[i], theirs[i])})
		}
	}
	return out
}

// Result returns the differences, once all rounds are over.
func (t *Table) Result() *Result {
	r := t.result
	r.Differing = t.unremembered + int64(len(t.suspects))
	r.Rows = nil
	r.Undecodable = t.undecodable
	for _, i := range slices.Concat(t.source.ambiguous, t.target.ambiguous) {
		r.Ambiguous = append(r.Ambiguous, t.columns[i].name)
	}
	if t.keepsExtra {
		r.Kept, r.Outside = r.Outside, 0
		r.Target += r.Kept
	}
	shown := make([][]Row, 0, len(t.suspects))
	for _, s := range t.suspects {
		switch {
		case s.target == 0:
			r.Missed++
		case s.source == 0:
			r.Extra++
		default:
			r.Changed++
		}
		if s.rows != nil {
			shown = append(shown, s.rows)
		}
	}
	slices.SortFunc(shown, func(a, b []Row) int { return slices.CompareFunc(a[0].Key, b[0].Key, compareValues) })
	for _, rows := range shown[:min(len(shown), t.limit)] {
		r.Rows = append(r.Rows, rows[:min(len(rows), heldCopies)]...)
	}
	return &r
}

// unmatched returns the rows of a that b does not have.
func unmatched(a, b []cells) []cells {
	have := map[uint64]int{}
	for _, r := range b {
		if !r.deleted {
			have[r.row]++
		}
	}
	var out []cells
	for _, r := range a {
		if r.deleted {
			continue
		}
		have[r.row]--
		if have[r.row] < 0 {
			out = append(out, r)
		}
	}
	return out
}

func (t *Table) keyOf(r cells) []Value {
	var out []Value
	for i, c := range t.columns {
		if c.key {
			out = append(out, Value{c.name, r.texts[i]})
		}
	}
	return out
}

func (t *Table) changes(mine, theirs cells) []Change {
	var out []Change
	for i, c := range t.columns {
		if mine.hashes[i] != theirs.hashes[i] {
			out = append(out, Change{c.name, mine.texts[i], theirs.texts[i]})
		}
	}
	return out
}

// compareValues sorts numbers by their size, as far as their texts tell.
func compareValues(a, b Value) int {
	if a.Text == nil || b.Text == nil {
		return cmp.Compare(len(textOrEmpty(a)), len(textOrEmpty(b)))
	}
	if c := cmp.Compare(len(*a.Text), len(*b.Text)); c != 0 && digitsOnly(*a.Text) && digitsOnly(*b.Text) {
		return c
	}
	return cmp.Compare(*a.Text, *b.Text)
}

func textOrEmpty(v Value) string {
	if v.Text == nil {
		return ""
	}
	return *v.Text
}

func digitsOnly(text string) bool {
	for _, c := range []byte(text) {
		if c < '0' || c > '9' {
			return false
		}
	}
	return true
}
