package source

import (
	"context"
	"database/sql/driver"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// A row gets its time before its transaction commits, so a time cursor must stay before every transaction that is open.
//
// The order matters: a run finds the greatest values, then the open transactions, and only then reads. A transaction with a lower
// value is thus either still open, or visible to the read.

const (
	// defaultOverlap is how far a cursor stays behind if transactions are hidden, and the targets upsert.
	defaultOverlap = 10 * time.Minute

	// A run looks this often for the end of the transactions that hold a cursor, because most of them are short.
	holdChecks   = 10
	holdInterval = 250 * time.Millisecond

	// The offsets of time zones are multiples of zoneStep within these limits.
	zoneStep    = 15 * time.Minute
	westernmost = -12 * time.Hour
	easternmost = 14 * time.Hour
	// clockSkew is how far the clock of an application may be ahead without being taken for another zone.
	clockSkew = time.Minute
)

// cursorTime is a value of a column with times or dates.
type cursorTime struct {
	at      time.Time // a local time is taken as UTC
	layout  string
	instant bool // at is no local time
}

// parseCursorTime reads a value in one of the timeLayouts.
func parseCursorTime(v driver.Value) (cursorTime, bool) {
	if text, ok := v.([]byte); ok {
		v = string(text)
	}
	for _, layout := range timeLayouts {
		if at, err := time.ParseInLocation(layout, fmt.Sprint(v), time.UTC); err == nil {
			return cursorTime{at: at, layout: layout}, true
		}
	}
	return cursorTime{}, false
}

// limit returns how far a cursor may advance toward c, the greatest value of its column. held says that it cannot reach c.
func (c cursorTime) limit(a dialect.Activity) (_ time.Time, held bool) {
	if a.Oldest.IsZero() {
		return c.at, false
	}
	began := a.Oldest
	if !c.instant {
		// Each session writes local times in a zone of its choice. Assume the westernmost one in which c is not in the future.
		ahead := c.at.Sub(a.Now.Add(clockSkew))
		offset := westernmost
		for offset < min(ahead, easternmost) {
			offset += zoneStep
		}
		began = began.Add(offset)
	}
	began = began.Truncate(time.Second) // as the column may do
	if c.at.Before(began) {
		return c.at, false
	}
	if c.layout == time.DateOnly {
		return began.UTC().Truncate(24*time.Hour).AddDate(0, 0, -1), true
	}
	return began.Add(-time.Second).In(c.at.Location()), true
}

// commitsLate reports whether a table has a time cursor in a database with concurrent writers.
func (s *Source) commitsLate(t *table) bool {
	kind := t.column.typ.Kind
	isTime := kind == record.Date || kind == record.Timestamp || kind == record.TimestampTZ
	return isTime && s.config.OnServer()
}

// holdCursors moves the next cursor of each window back before the rows that may yet be committed.
func (e *enumerator) holdCursors(ctx context.Context, log *slog.Logger) error {
	newest := map[*table]cursorTime{}
	for t, w := range e.windows {
		if c, ok := parseCursorTime(w.newest); ok && e.source.commitsLate(t) {
			c.instant = e.source.config.Target != nil && e.source.config.StoresInstants(t.columnOf(*t.column))
			newest[t] = c
		}
	}
	if len(newest) == 0 {
		return nil
	}
	a, err := e.awaitTransactions(ctx, newest)
	if err != nil {
		return advice.Errorf("find the open transactions: %w", err)
	}
	for t, c := range newest {
		limit, held := c.limit(a)
		unguarded := a.Hidden != "" && !t.overlapGiven
		if behind := c.at.Add(-defaultOverlap); unguarded && e.task.Overwrites && behind.Before(limit) {
			limit = behind
		}
		e.windows[t].holdAt(limit, c)
		if held {
			e.reportHeld(t, a, log)
		}
		if unguarded {
			e.reportHidden(t, a, log)
		}
	}
	return nil
}

// holdAt lets the cursor advance to limit instead of newest. A cursor never moves back, because rows would be appended twice.
func (w *window) holdAt(limit time.Time, newest cursorTime) {
	if !limit.Before(newest.at) {
		return
	}
	w.next = limit.Format(newest.layout)
	if w.low == nil {
		return
	}
	if low, ok := parseCursorTime(w.low.v); ok && !limit.After(low.at) {
		w.next = w.low.v
	}
}

// awaitTransactions returns the server's activity once it holds no cursor, or after holdChecks.
func (e *enumerator) awaitTransactions(ctx context.Context, newest map[*table]cursorTime) (dialect.Activity, error) {
	server := e.source.dialect.Abilities().Server
	if server == nil {
		return dialect.Activity{Hidden: "the transactions of " + e.source.dialect.Name() + " cannot be listed"}, nil
	}
	for check := 1; ; check++ {
		a, err := server.Activity(ctx, e.conn)
		holds := false
		for _, c := range newest {
			_, held := c.limit(a)
			holds = holds || held
		}
		if err != nil || !holds || check == holdChecks {
			return a, err
		}
		select {
		case <-ctx.Done():
			return a, ctx.Err()
		case <-time.After(holdInterval):
		}
	}
}

func (e *enumerator) reportHeld(t *table, a dialect.Activity, log *slog.Logger) {
	since := a.Oldest.UTC().Format(time.RFC3339)
	if e.task.Overwrites {
		log.Info("the cursor stays before an open transaction", "table", t.schema.Table(), "held_by", a.Session, "since", since)
		return
	}
	e.task.Report(report.Difference{
		Code:   report.ReadIncomplete,
		Table:  t.schema.Table(),
		Column: t.column.name,
		Cause:  "the newest rows are held back, because an open transaction may still commit older ones",
		Remedy: "run the job again when that transaction has ended",
	}.Counted("%s has had a transaction since %s", a.Session, since))
}

func (e *enumerator) reportHidden(t *table, a dialect.Activity, log *slog.Logger) {
	if e.task.Overwrites {
		log.Info("the next run overlaps this one, because open transactions are hidden",
			"table", t.schema.Table(), "overlap", defaultOverlap, "reason", a.Hidden)
		return
	}
	e.task.Report(report.Difference{
		Code:   report.ReadIncomplete,
		Table:  t.schema.Table(),
		Column: t.column.name,
		Cause:  "the server does not reveal its open transactions, so rows that they commit below the cursor are missed",
		Remedy: "use a target that replaces rows by a key, or read from the primary server " +
			"with the role pg_read_all_stats (PostgreSQL) or the privilege PROCESS (MySQL, MariaDB)",
		Example: a.Hidden,
	})
}

// readPastCursor extends a window to the newest row if the targets upsert. The next run reads the rows above the cursor again.
func (e *enumerator) readPastCursor(ctx context.Context, t *table, w *window, resumed bool) (err error) {
	if w.high == nil || !e.task.Overwrites || !e.source.commitsLate(t) {
		return nil
	}
	if resumed {
		w.newest, err = e.greatest(ctx, t, w.high)
	}
	if w.newest != nil {
		w.high = storedOrNil(w.newest)
	}
	return err
}

// endingAt cuts ascending ranges off at a time. Ranges that come from the server's statistics can exceed a cursor that is held.
func endingAt(all []bounds, end *storedValue) []bounds {
	limit, isTime := parseCursorTime(end.v)
	last := slices.IndexFunc(all, func(b bounds) bool {
		if b.To == nil {
			return false
		}
		to, ok := parseCursorTime(b.To.v)
		return ok && to.at.After(limit.at)
	})
	if !isTime || last < 0 {
		return all
	}
	all[last].To = end
	all[last].UpTo = true
	nulls := slices.DeleteFunc(all[last+1:], func(b bounds) bool { return !b.Null })
	return append(all[:last+1], nulls...)
}
