package source

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// A ledger that is ahead of the others skips rows by their number, but the table may have changed. So a statement stops at that
// ledger's key, and its rows are numbered so that they end at that ledger's position. The next statement resumes from there.
//
// A position without a key is reached by counting. The next statement then verifies the rows before it.

// maxSurplusBytes limits the rows that exceed the number of a stop. They must go into one batch, because they have no position.
const maxSurplusBytes = 64 << 20

var errGapChanged = retry.Permanent(advice.Errorf("cannot resume: the writers have stopped at different rows, " +
	"and the rows in between have changed too much. Run the job from the start, and let it replace the rows that it has written"))

// stop is the position of plugin.Split.Ahead at which a statement ends.
type stop struct {
	at   record.Position
	key  []storedValue // nil if no condition can express the position
	same int64         // how many rows with that key precede the position; 0 means all
}

// nextStop takes the first position of the split's Ahead, or returns nil.
func (s *splitReader) nextStop() (*stop, error) {
	if len(s.split.Ahead) == 0 {
		return nil, nil
	}
	out := &stop{at: s.split.Ahead[0]}
	out.at.Done = false
	s.split.Ahead = s.split.Ahead[1:]
	if len(out.at.Token) == 0 {
		return out, nil
	}
	var p positionToken
	if err := json.Unmarshal(out.at.Token, &p); err != nil {
		return nil, retry.Permanent(fmt.Errorf("position of split %s: %w", s.split.ID, err))
	}
	if !s.sorted && len(p.Key) == len(s.order) && !slices.ContainsFunc(p.Key, storedValue.isNull) {
		out.key = p.Key
	}
	if !p.Complete && !s.table.unique {
		out.same = p.Same
	}
	return out, nil
}

// upToStop returns the condition (a, b) <= (1, 2) for the key of the stop, or "". first is the number of its first parameter.
func (s *splitReader) upToStop(first int) (text string, args []any) {
	if s.stop == nil || s.stop.key == nil {
		return "", nil
	}
	d := s.reader.source.dialect
	last := len(s.stop.key) - 1
	for i, k := range s.stop.key {
		name, c := s.column(s.order[i].name), s.table.columnOf(s.order[i])
		text += "(" + name + " <= " + d.Compared(first+len(args), c)
		if !c.NotNull { // nulls come first
			text += " OR " + name + " IS NULL"
		}
		text += ")"
		args = append(args, k.v)
		if i < last {
			text += " AND (" + name + " IS NULL OR " + name + " < " + d.Compared(first+len(args), c) + " OR "
			args = append(args, k.v)
		}
	}
	return text + strings.Repeat(")", last), args
}

// reachedBy reports whether the row that f has just added is the last before the stop. p may be nil.
func (p *stop) reachedBy(f *filler) bool {
	switch {
	case p == nil:
		return false
	case p.key == nil:
		return p.exhaustedBy(f)
	}
	return f.same == p.same && f.hasKey(p.key)
}

// exhaustedBy reports whether the rows of f have used up the numbers before the stop. p may be nil.
func (p *stop) exhaustedBy(f *filler) bool { return p != nil && f.at.Rows+int64(f.rows) >= p.at.Rows }

// renumber makes a batch end at the stop.
func (p *stop) renumber(b *record.Batch) {
	ordinals := make([]int64, b.Rows())
	for i := range ordinals {
		ordinals[i] = min(b.Ordinal(i), p.at.Rows)
	}
	b.Ordinals = ordinals
	b.To = p.at
}
