package source

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
)

// A value is settled if no lower row can appear later. A row gets its time or ID before its transaction commits, so a cursor must
// stay before every open transaction. It must also stay before the clock, or one row with a future time would hide all changes.
//
// The order matters: a run finds the greatest values, then the open transactions, and only then reads. A transaction with a lower
// value is thus either still open, or visible to the read.

const (
	// defaultOverlap is how far a time cursor stays behind if transactions are hidden.
	defaultOverlap = 10 * time.Minute
	// trailingRows is how far a cursor stays behind if the zone of its times is unknown, or the transactions of its IDs are hidden.
	trailingRows = 100
	// maxRecentRows is how far it stays behind instead, until it reaches a time which is past in every zone. Each run reads those rows.
	maxRecentRows = 10_000

	// The offsets of time zones are multiples of zoneStep within these limits.
	zoneStep    = 15 * time.Minute
	westernmost = -12 * time.Hour
	easternmost = 14 * time.Hour
	// clockSkew is how far the clock of an application may be ahead without being taken for another zone.
	clockSkew = time.Minute
)

// scale is what the values of an incremental column stand for.
type scale uint8

const (
	ids        scale = iota // or any other growing value
	instants                // a value without an offset is in UTC
	localTimes              // or dates, in a zone that the writing session has chosen
)

// horizon returns the greatest time that is not in the future in some zone that the values may have.
func (s scale) horizon(now time.Time) time.Time {
	if s == localTimes {
		return now.Add(easternmost + clockSkew)
	}
	return now
}

// past returns the greatest time that is in the past in every zone that the values may have.
func (s scale) past(now time.Time) time.Time {
	if s == localTimes {
		return now.Add(westernmost)
	}
	return now
}

// isAfter reports whether a value of a time column is later than a time. A value in another notation is either infinite, or has a
// year that is not in the common era or has more than four digits.
func isAfter(v *storedValue, limit time.Time) bool {
	if c, ok := parseCursorTime(v.v); ok {
		return c.at.After(limit)
	}
	year, _, isDate := strings.Cut(v.text(), "-")
	isDistant := isDate && len(year) > 4 && !strings.HasSuffix(v.text(), "BC")
	return isDistant || v.text() == "infinity"
}

// settling has the facts that decide how far a cursor advances.
type settling struct {
	scale scale
	low   *storedValue // the stored cursor, or nil
	// newest has up to trailingRows of the greatest values above low, the greatest first. It has no time beyond the horizon.
	newest   []*storedValue
	notation cursorTime // of the column's times
	pending  *pendingID
	seen     time.Time // the server's time after it has returned newest
	activity dialect.Activity
	undated  []string // those of activity that were open at the time seen
	// overlaps indicates that the job has said how late rows may be.
	overlaps bool
	// recentFrom is a local time of at least low from which on the cursor can remember all rows, or nil. If possible, it is past in every zone.
	recentFrom *storedValue
}

// settlement is how far a cursor advances. Each value is settling.low itself if the cursor stays.
type settlement struct {
	safe *storedValue // passes neither the clock nor a visible transaction
	// careful also allows for hidden transactions and an unknown zone. It is not above safe.
	careful *storedValue
	holder  dialect.Transaction // that keeps the cursor from the newest value, if any
	pending *pendingID
}

func (s settling) settle() settlement {
	if s.scale == ids {
		return s.settleIDs()
	}
	return s.settleTimes()
}

func (s settling) settleIDs() settlement {
	if len(s.newest) == 0 {
		return settlement{safe: s.low, careful: s.low}
	}
	writer := s.activity.Writer
	mayPrecede := func(id pendingID) bool {
		isOpen := func(name string) bool { return slices.Contains(s.activity.Undated, name) }
		return (!writer.Began.IsZero() && !writer.Began.After(id.At)) || slices.ContainsFunc(id.Undated, isOpen)
	}
	newest := pendingID{Value: *s.newest[0], At: s.seen, Undated: s.undated}
	if !mayPrecede(newest) {
		out := settlement{safe: s.newest[0], careful: s.newest[0]}
		if s.activity.Hidden != "" && !s.overlaps {
			out.careful = s.trailing()
		}
		return out
	}
	out := settlement{safe: s.low, holder: writer, pending: &newest}
	if len(s.undated) > 0 && writer.Began.IsZero() {
		out.holder = dialect.Transaction{Session: s.undated[0], Began: s.seen}
	}
	switch {
	case s.pending == nil, s.low != nil && compareValues(&s.pending.Value, s.low) <= 0:
	case mayPrecede(*s.pending):
		out.pending = s.pending
	default:
		out.safe = &s.pending.Value
	}
	out.careful = out.safe
	return out
}

// trailing returns the value that is trailingRows behind the newest one, or low.
func (s settling) trailing() *storedValue {
	if len(s.newest) < trailingRows {
		return s.low
	}
	return s.newest[trailingRows-1]
}

func (s settling) settleTimes() settlement {
	past := s.scale.past(s.activity.Now)
	if len(s.newest) == 0 {
		stays := cmp.Or(s.low, s.notation.valueAt(past.Add(-24*time.Hour)))
		return settlement{safe: stays, careful: stays}
	}
	newest, ok := parseCursorTime(s.newest[0].v)
	if !ok { // far in the past
		return settlement{safe: s.newest[0], careful: s.newest[0]}
	}
	limit, held := s.beforeTransactions(newest)
	out := settlement{safe: s.newest[0]}
	if held {
		out.holder = s.activity.Oldest
		out.safe = s.advanceTo(newest.valueAt(limit))
	}
	out.careful = out.safe
	lower := func(to *storedValue) {
		if to == s.low || compareValues(to, out.careful) < 0 {
			out.careful = to
		}
	}
	if s.activity.Hidden != "" && !s.overlaps {
		lower(s.advanceTo(newest.valueAt(newest.at.Add(-defaultOverlap))))
	}
	if s.scale == localTimes { // the newest rows may be in the future of the column's zone
		last := s.lastBefore(past)
		lower(last)
		behind, ok := parseCursorTime(last.v)
		if limit, held := s.beforeTransactions(behind); ok && held {
			lower(s.advanceTo(behind.valueAt(limit)))
		}
	}
	return out
}

// advanceTo returns a time, unless the cursor would move back.
func (s settling) advanceTo(v *storedValue) *storedValue {
	if s.low != nil && compareValues(v, s.low) <= 0 {
		return s.low
	}
	return v
}

// lastBefore returns the greatest value that is not after a time, but is at most trailingRows behind, or else recentFrom. It is never nil.
func (s settling) lastBefore(past time.Time) *storedValue {
	if i := slices.IndexFunc(s.newest, func(v *storedValue) bool { return !isAfter(v, past) }); i >= 0 {
		return s.newest[i]
	}
	return cmp.Or(s.recentFrom, s.trailing(), s.notation.valueAt(past))
}

// beforeTransactions returns how far a cursor may advance toward the newest time. held says that it cannot reach that time.
func (s settling) beforeTransactions(newest cursorTime) (_ time.Time, held bool) {
	began := s.activity.Oldest.Began
	if began.IsZero() {
		return newest.at, false
	}
	if s.scale == localTimes {
		// Assume the westernmost zone in which the newest time is not in the future.
		ahead := newest.at.Sub(s.activity.Now.Add(clockSkew))
		offset := westernmost
		for offset < min(ahead, easternmost) {
			offset += zoneStep
		}
		began = began.Add(offset)
	}
	began = began.Truncate(time.Second) // as the column may do
	if newest.at.Before(began) {
		return newest.at, false
	}
	if newest.layout == time.DateOnly {
		return began.UTC().Truncate(24*time.Hour).AddDate(0, 0, -1), true
	}
	return began.Add(-time.Second), true
}
