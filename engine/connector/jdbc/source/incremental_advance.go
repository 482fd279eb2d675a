package source

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// A run looks this often for the end of the young transactions that hold a cursor, because most of them are short.
const (
	holdChecks   = 10
	holdInterval = 250 * time.Millisecond
)

// maxRecentInAll is the part of maxRememberedInAll that maxRecentRows may take, so that the other tables can remember their ties.
const maxRecentInAll = maxRememberedInAll / 5

// advance finds the next cursor of a window.
type advance struct {
	prober
	log *slog.Logger

	facts    settling
	greatest *storedValue // of the values above window.low, also in the future; nil if there is none
	reaches  bool         // there is a value of at least window.low
	settled  settlement
}

// findCursors determines the next cursor of each window, in the order of the tables.
func (e *enumerator) findCursors(ctx context.Context, log *slog.Logger) (all []*advance, _ error) {
	for _, t := range e.source.tables {
		w := e.windows[t]
		if w == nil {
			continue
		}
		a := &advance{prober: prober{window: w, source: e.source, task: e.task, conn: e.conn}, log: log}
		w.next = cursor{Gaps: w.stored.Gaps}
		if err := a.checkColumns(ctx); err != nil {
			return nil, err
		}
		if err := a.checkNotations(ctx); err != nil {
			return nil, err
		}
		if err := a.checkZones(ctx); err != nil {
			return nil, err
		}
		if err := a.checkReuse(ctx); err != nil {
			return nil, err
		}
		if err := a.findNewest(ctx); err != nil {
			return nil, err
		}
		all = append(all, a)
	}
	if err := e.settle(ctx, all); err != nil {
		return nil, err
	}
	room := maxRememberedInAll
	for _, a := range all {
		if err := a.chooseCursor(ctx, min(maxRemembered, room)); err != nil {
			return nil, err
		}
		if err := a.noteNotations(ctx); err != nil {
			return nil, err
		}
		if err := a.noteZones(ctx); err != nil {
			return nil, err
		}
		if err := a.noteSample(ctx); err != nil {
			return nil, err
		}
		if err := a.noteTail(ctx); err != nil {
			return nil, err
		}
		room -= a.next.Rows.len()
	}
	return all, nil
}

// findNewest reads the greatest values of the column, and finds out what they stand for.
func (a *advance) findNewest(ctx context.Context) (err error) {
	t, config := a.table, a.source.config
	a.facts = settling{low: a.low, pending: a.stored.Pending, overlaps: t.overlapGiven, seen: a.facts.seen}
	if a.facts.newest, a.reaches, err = a.newest(ctx, a.low, nil, trailingRows); err != nil {
		return err
	}
	a.greatest = nil
	if len(a.facts.newest) > 0 {
		a.greatest = a.facts.newest[0]
	}
	kind := t.column.typ.Kind
	sample := cmp.Or(a.greatest, a.low)
	isTime := kind == record.Date || kind == record.Timestamp || kind == record.TimestampTZ
	if sample == nil || (!isTime && kind != record.String) {
		return nil
	}
	notation, isText := parseCursorTime(sample.v)
	switch {
	case isText:
	case !isTime, !config.OnServer(): // SQLite may store times as numbers
		return nil
	case kind == record.Date:
		notation = cursorTime{layout: time.DateOnly}
	case kind == record.Timestamp:
		notation = cursorTime{layout: time.DateTime}
	default:
		notation = cursorTime{layout: time.DateTime + "Z07"}
	}
	a.facts.notation = notation
	a.facts.scale = localTimes
	if config.Target != nil && config.StoresInstants(t.columnOf(*t.column)) {
		a.facts.scale = instants
	}
	return nil
}

// settle finds how far each cursor may advance. It waits a little for the transactions that hold one.
func (e *enumerator) settle(ctx context.Context, all []*advance) error {
	var open []*advance
	for _, a := range all {
		idsMayBeLate := a.greatest != nil && e.source.settles && e.source.config.OnServer()
		if a.facts.scale != ids || idsMayBeLate {
			open = append(open, a)
		} else {
			a.settled = a.facts.settle()
		}
	}
	for check := 1; len(open) > 0; check++ {
		activity, err := e.activity(ctx)
		if err != nil {
			return advice.Errorf("find the open transactions: %w", err)
		}
		var mayEndSoon bool
		for _, a := range open {
			if check == 1 {
				if err := a.applyClock(ctx, activity.Now); err != nil {
					return err
				}
				if err := a.findRecent(ctx, min(maxRecentRows, maxRecentInAll/len(all))); err != nil {
					return err
				}
				a.facts.undated = slices.Clone(activity.Undated)
			}
			a.facts.activity = activity
			a.facts.undated = slices.DeleteFunc(a.facts.undated, func(name string) bool { return !slices.Contains(activity.Undated, name) })
			a.settled = a.facts.settle()
			isYoung := activity.Now.Sub(a.settled.holder.Began) < holdChecks*holdInterval+time.Second
			mayEndSoon = mayEndSoon || isYoung
		}
		if !mayEndSoon || check == holdChecks {
			break
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(holdInterval):
		}
	}
	return nil
}

// activity returns the open transactions of the database. It has the time of this node if the server does not tell its own.
func (e *enumerator) activity(ctx context.Context) (a dialect.Activity, err error) {
	if server := e.source.dialect.Abilities().Server; server != nil {
		a, err = server.Activity(ctx, e.conn)
	} else if e.source.config.OnServer() {
		a.Hidden = "the transactions of " + e.source.dialect.Name() + " cannot be listed"
	}
	if a.Now.IsZero() {
		a.Now = time.Now()
	}
	return a, err
}

// applyClock removes the times that are in the future from the facts.
func (a *advance) applyClock(ctx context.Context, now time.Time) (err error) {
	a.facts.seen = now
	if a.facts.scale == ids {
		return nil
	}
	horizon := a.facts.scale.horizon(now)
	if holdsRowsBack := !a.upserts && !a.remembers; holdsRowsBack {
		horizon = horizon.Add(clockSkew)
	}
	if err := a.repairCursor(ctx, now, horizon); err != nil {
		return err
	}
	found := len(a.facts.newest)
	a.facts.newest = slices.DeleteFunc(a.facts.newest, func(v *storedValue) bool { return isAfter(v, horizon) })
	if hidesOthers := found == trailingRows && len(a.facts.newest) < found; hidesOthers || a.next.Step.Lowered {
		a.facts.newest, _, err = a.newest(ctx, a.facts.low, a.facts.notation.valueAt(horizon), trailingRows)
	}
	return err
}

// findRecent sets settling.recentFrom if more than trailingRows may be in the future of their zone. It is at most limit rows behind.
func (a *advance) findRecent(ctx context.Context, limit int) error {
	f := &a.facts
	past := f.scale.past(f.seen)
	if f.scale != localTimes || !a.remembers || len(f.newest) < trailingRows || !isAfter(f.newest[trailingRows-1], past) {
		return nil
	}
	from := f.advanceTo(f.notation.valueAt(past))
	if movesBack := from.text() < f.low.text(); movesBack { // SQLite compares times as text, whatever their notations
		from = f.low
	}
	tooMany, err := a.exceeds(ctx, bounds{From: from}, limit)
	if err != nil || !tooMany {
		f.recentFrom = from
		return err
	}
	values, _, err := a.newest(ctx, from, f.notation.valueAt(f.scale.horizon(f.seen)), int64(limit))
	if err != nil || len(values) == 0 {
		return err
	}
	least := values[len(values)-1] // more rows may have it
	if above := slices.IndexFunc(values, func(v *storedValue) bool { return same(v, least) }); above > trailingRows {
		f.recentFrom = values[above-1]
	}
	return nil
}

// repairCursor lowers a stored cursor that may be in the future, because it has not been settled.
func (a *advance) repairCursor(ctx context.Context, now, horizon time.Time) error {
	if a.low == nil {
		return nil
	}
	isInFuture := isAfter(a.low, horizon.Add(defaultOverlap))
	isUnsettled := a.stored.isBare || a.low != a.stored.Value
	mayBeInFuture := isUnsettled && isAfter(a.low, a.facts.scale.past(now))
	switch {
	case !isInFuture && !mayBeInFuture:
		return nil
	case a.upserts && a.source.settles:
		var from *storedValue // it is unknown since when a cursor in the future has hidden rows
		if low, ok := parseCursorTime(a.low.v); ok && !isInFuture {
			from = low.valueAt(low.at.Add(a.facts.scale.past(now).Sub(horizon) - defaultOverlap))
		}
		report.LogStep(a.log, "rows are read again, because the cursor may be in the future", "table", a.table.schema.Table())
		a.rewind(from)
		return a.findNewest(ctx)
	case isInFuture:
		a.addGap(futureCursor)
	}
	if a.remembers { // the rows up to the stored cursor then count as delivered, and later ones arrive
		a.next.Step.Lowered = true
		a.facts.low = nil
	}
	return nil
}

// rewind lets the run read from an earlier value, or the whole table if that is nil.
func (a *advance) rewind(from *storedValue) {
	var gaps []gap
	if from != nil { // only the whole table closes them
		gaps = a.next.Gaps
	}
	a.next = cursor{Columns: a.next.Columns, Gaps: gaps, Step: step{Rewound: true, From: from}}
	a.startAt(cursor{Value: from, Nulls: a.stored.Nulls}, false)
}

// chooseCursor completes the next cursor. It may remember up to limit rows.
func (a *advance) chooseCursor(ctx context.Context, limit int) error {
	if err := a.checkRestart(ctx); err != nil {
		return err
	}
	if err := a.checkTies(ctx); err != nil {
		return err
	}
	if err := a.checkTail(ctx); err != nil {
		return err
	}
	top := a.greatest
	if top == nil && (a.reaches || a.next.Step.Lowered) {
		top = a.low
	}
	hasTooManyTies := a.greatest == nil && a.next.Ties > int64(limit)
	if top == nil || (hasTooManyTies && !a.next.Step.Lowered) {
		a.stay()
		return nil
	}
	a.next.Pending = a.settled.pending
	isHidden := a.facts.scale != ids && a.facts.activity.Hidden != ""
	if a.upserts && (isHidden || a.table.overlap != 0) { // reading more rows again is cheaper than missing one
		a.settled.safe = a.settled.careful
	}
	for _, value := range slices.CompactFunc([]*storedValue{a.settled.careful, a.settled.safe}, same) {
		if same(value, top) && !a.table.mayRepeat() {
			break
		}
		rows, err := a.remember(ctx, bounds{From: value, To: top, UpTo: true}, limit)
		if err != nil {
			return err
		}
		if rows == nil {
			continue
		}
		a.next.Value = value
		a.next.Step.Lowered = a.next.Step.Lowered && compareValues(value, a.low) <= 0
		a.next.Rows = rows
		a.next.Top = top
		a.next.Ties = 0
		if a.isKeyless() {
			return a.expect(ctx)
		}
		return nil
	}
	if a.next.Step.Lowered {
		a.next.Step.Lowered = false
		a.settled.safe = higher(a.low, a.settled.safe)
	}
	a.next.Value = a.settled.safe
	switch {
	case a.upserts: // the next run reads again what is not settled
	case !same(a.next.Value, top):
		a.holdBack()
	case a.remembers && a.table.mayRepeat():
		var err error
		a.next.Ties, err = a.count(ctx, bounds{From: top, To: top, UpTo: true})
		return err
	}
	return nil
}

// stay keeps the cursor where it is.
func (a *advance) stay() {
	a.next.Value = a.low
	switch {
	case a.delivered != nil:
		a.next.Rows = a.delivered
		a.next.Top = a.stored.Top
	case a.remembers && !a.reaches && a.table.mayRepeat(): // any row that gets this value is new
		a.next.Rows = newRowSet(a.columns, nil)
		a.next.Ties = 0
	}
}

// remember returns the rows within bounds, or nil if the cursor cannot remember them.
func (a *advance) remember(ctx context.Context, b bounds, limit int) (*rowSet, error) {
	if !a.remembers {
		return nil, nil
	}
	parts := []bounds{b}
	if a.upserts && a.table.mayRepeat() {
		parts = a.withoutPresent(b)
	}
	var all []fingerprint
	for _, part := range parts {
		err := a.fingerprints(ctx, a.columns, part, limit+1, func(f fingerprint) { all = append(all, f) })
		if err != nil || len(all) > limit {
			return nil, err
		}
	}
	return newRowSet(a.columns, all), nil
}

// withoutPresent returns the parts of b whose rows cannot change any more without getting another value. The others may differ from
// their fingerprints when they are read, so targets that upsert get them in every run.
func (a *advance) withoutPresent(b bounds) (parts []bounds) {
	present := b.From
	if len(a.facts.newest) > 0 {
		present = a.facts.newest[0]
	}
	if isDate := a.facts.notation.layout == time.DateOnly; !isDate && !same(b.From, present) {
		parts = append(parts, bounds{From: b.From, To: present})
	}
	if !same(present, b.To) {
		parts = append(parts, bounds{From: present, Above: true, To: b.To, UpTo: true})
	}
	return parts
}

// expect leaves only the delivered rows in the next cursor. A row without a key may have changed when the reader finds it.
func (a *advance) expect(ctx context.Context) error {
	found, delivered := a.next.Rows.counts(), a.delivered.counts()
	if a.delivered == nil && a.low != nil { // all rows up to the cursor are delivered
		err := a.fingerprints(ctx, a.columns, bounds{From: a.next.Value, To: a.low, UpTo: true}, 0, func(f fingerprint) { delivered.add(f) })
		if err != nil {
			return err
		}
		found = delivered.union(found)
	}
	for _, value := range a.next.Step.Changed {
		delivered[value] = found[value]
	}
	all := a.next.Rows
	a.next.Rows = newRowSet(a.columns, found.within(delivered).list())
	if all.exceeds(a.next.Rows) {
		a.next.Step.Expected = all
	}
	return nil
}

// holdBack leaves the rows that are not settled to a later run. The delivered ones among them stay remembered.
func (a *advance) holdBack() {
	a.reportHeldBack()
	if same(a.next.Value, a.low) {
		a.stay()
		return
	}
	a.next.Ties = 0
	if a.remembers {
		a.next.Rows = cmp.Or(a.delivered, newRowSet(a.columns, nil))
		a.next.Top = higher(a.stored.Top, a.next.Value)
	}
}
