package source

import (
	"context"
	"encoding/binary"
	"math/big"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"seikan/engine/jobfile/change"
)

// Below a cursor, the rows of a table are only deleted, or move up. So a cursor remembers the last values that precede it. Any other
// value among them belongs to a row that no run reads: it was written late, or the source has other data than before.

// tail has the values of a table above From and below To.
type tail struct {
	From   *storedValue `json:"from,omitempty"` // nil if there are no lower values
	To     *storedValue `json:"to"`
	Form   string       `json:"form"` // see tailForm
	Hashes []byte       `json:"hashes,omitempty"`
}

const tailHashBytes = 4

// tailHash is the same for all notations of a time or a number. Cursors store it, so its calculation must never change.
func tailHash(v *storedValue) []byte {
	text := v.text()
	if c, isTime := parseCursorTime(v.v); isTime {
		text = c.at.UTC().Format(time.RFC3339Nano)
	} else if n, isNumber := new(big.Rat).SetString(text); isNumber {
		text = n.String()
	}
	return binary.BigEndian.AppendUint32(nil, uint32(xxhash.Sum64String(text)))
}

// hasAll reports whether the tail has each of some values at least as often.
func (t tail) hasAll(values []*storedValue) bool {
	left := map[string]int{}
	for hash := range slices.Chunk(t.Hashes, tailHashBytes) {
		left[string(hash)]++
	}
	for _, v := range values {
		hash := string(tailHash(v))
		if left[hash] == 0 {
			return false
		}
		left[hash]--
	}
	return true
}

// tailForm identifies the incremental column and the selected rows, because another filter shows other values.
func (a *advance) tailForm() string {
	return change.Digest(digestOfColumns(a.columns[:1]), a.table.from)
}

// tailEnd returns the value below which the run after a cursor reads nothing, or nil.
func (a *advance) tailEnd(cursor *storedValue) *storedValue {
	if cursor == nil || a.table.overlap == 0 {
		return cursor
	}
	before, _ := lowered(cursor.v, a.table.overlap) // window.start returns the error
	return storedOrNil(before)
}

// checkTail looks for rows that have appeared below the cursor, unless a gap already asks to start over.
func (a *advance) checkTail(ctx context.Context) error {
	before, end := a.stored.Tail, a.tailEnd(a.low)
	if before.Form != a.tailForm() || end == nil || a.next.Gaps != nil || a.table.hasOwnQuery {
		return nil
	}
	if readsMore := a.table.overlap != 0 && compareValues(end, before.To) < 0; !readsMore {
		end = before.To
	}
	values, _, err := a.newestWithin(ctx, bounds{From: before.From, To: end}, a.pushed(), trailingRows)
	if err == nil && !before.hasAll(values) {
		a.addGap(appearedBelow)
	}
	return err
}

// noteTail completes the next cursor for the checkTail of the next run.
func (a *advance) noteTail(ctx context.Context) error {
	next := tail{To: a.tailEnd(a.next.Value), Form: a.tailForm()}
	if !a.source.settles || next.To == nil {
		return nil
	}
	if before := a.stored.Tail; before.Form == next.Form && same(before.To, next.To) { // deleted rows may come back
		a.next.Tail = before
		return nil
	}
	if a.stored.Tail.To == nil {
		if isStored, err := a.isStored(ctx); err != nil || !isStored { // a delivered row may return to a view or a query
			return err
		}
	}
	values, _, err := a.newestWithin(ctx, bounds{To: next.To}, "", trailingRows) // a filter could need a long scan
	if len(values) == trailingRows {
		next.From = values[trailingRows-1]
	}
	for _, v := range values {
		next.Hashes = append(next.Hashes, tailHash(v)...)
	}
	a.next.Tail = next
	return err
}
