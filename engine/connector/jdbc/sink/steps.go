package sink

import (
	"cmp"
	"context"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
	"seikan/engine/record/fold"
)

// The changes of an ordered unit are divided into steps, in the order of the source. Within a step, the order does not
// matter, so a step is written like any transaction: folded, and in bulk.

// step has consecutive changes of a unit.
type step struct {
	spans   []span
	deletes bool
	move    bool // the only span is a row of which movesKey is true

	cascades []*record.Cascade // of all its rows, see cascades.go
}

// span is rows [from, to) of an arrival.
type span struct{ arrival, from, to int }

// changesInOrder returns the rows that the unit writes, each as a span.
func (u *unit) changesInOrder() (rows []span) {
	for i, a := range u.arrivals {
		for row := range a.batch.Rows() {
			if a.batch.Kind(row) != record.UpdateBefore || len(a.table.s.Keys) == 0 {
				rows = append(rows, span{i, row, row + 1})
			}
		}
	}
	slices.SortStableFunc(rows, func(x, y span) int {
		a, b := u.arrivals[x.arrival], u.arrivals[y.arrival]
		return cmp.Or(cmp.Compare(a.window, b.window), cmp.Compare(a.batch.Ordinal(x.from), b.batch.Ordinal(y.from)))
	})
	return rows
}

// rowKey identifies a row of a target.
type rowKey struct {
	target *tableWriter // see tableRelations.same
	key    string
}

// keyChange is the last change of a key, and the step that has it.
type keyChange struct {
	step    *step
	arrival int
	deleted bool
}

// steps divides the changes. A step ends before a key that another table has changed in it. With foreign keys, a step
// has either only deletes or none. With the strategy sourceOrder, each change is a step.
func (u *unit) steps() (out []*step) {
	link := u.tables[0].link
	separatesDeletes := link != nil && link.hasForeignKeys
	oneByOne := slices.ContainsFunc(u.tables, func(t *tableWriter) bool { return t.strategies.has(sourceOrder) })
	keyers := make([]fold.KeyFunc, len(u.arrivals))
	for i, a := range u.arrivals {
		keyers[i] = dialect.Keyer(a.batch, a.table.s.Keys)
	}
	last := map[rowKey]keyChange{}
	u.lastChanges = last
	spanOf := map[int]int{} // for each arrival, its index in the spans of the current step
	var current *step       // nil if the next change must begin a step
	var buf []byte
	changes := u.changesInOrder()
	returns := u.returningRows(changes, keyers)
	copied := u.copiedKeys(keyers)
	for _, r := range changes {
		if returns[r] {
			current = nil // or its span could come to include the row
			continue
		}
		t, b := u.arrivals[r.arrival].table, u.arrivals[r.arrival].batch
		deletes := b.Kind(r.from) == record.Delete
		buf, _ = keyers[r.arrival](buf[:0], r.from)
		key := rowKey{t.same, string(buf)}
		before, seen := last[key]
		seen = seen && len(t.s.Keys) > 0
		inOtherTable := seen && u.arrivals[before.arrival].table != t
		hasMoved := inOtherTable && !before.deleted
		if deletes && !seen {
			hasMoved = u.writer.owners.isOthers(key, t)
		}
		if window, isCopied := copied[key]; isCopied && window >= u.arrivals[r.arrival].window {
			hasMoved = true
		}
		if deletes && hasMoved { // to another table, which inserted the row first; see shards.go
			current = nil
			continue
		}
		move := deletes && t.movesKey(b, r.from)
		inLaterBatch := seen && before.arrival > r.arrival // a step writes its batches in the order of their arrival
		keyConflict := before.step == current && (inOtherTable || inLaterBatch)
		fits := current != nil && !current.move && (!separatesDeletes || deletes == current.deletes)
		cascades := b.Note(r.from).Cascades
		mayShareStep := cascades == nil || (fits && deletes && current.deletes)
		fits = fits && slices.Equal(cascades, current.cascades) && mayShareStep
		if !fits || move || keyConflict || oneByOne {
			current = &step{deletes: deletes, move: move, cascades: cascades}
			out = append(out, current)
			clear(spanOf)
		}
		last[key] = keyChange{current, r.arrival, deletes}
		if i, found := spanOf[r.arrival]; found {
			current.spans[i].to = r.to
		} else {
			spanOf[r.arrival] = len(current.spans)
			current.spans = append(current.spans, r)
		}
	}
	return out
}

// movesKey reports whether a delete is the old row of an update to which other rows may refer: the update has changed its key, or
// has moved it out of a filter.
func (w *tableWriter) movesKey(b *record.Batch, row int) bool {
	if isFiltered(b, row) {
		return len(w.outside.guarding(w.s)) > 0
	}
	isUpdate := b.BeginsUpdate(row) && row+1 < b.Rows()
	if !isUpdate || len(w.s.Keys) == 0 {
		return false
	}
	return (w.referenced && w.updatesKeys()) || len(w.outside.leaving(w.s)) > 0
}

func (w *tableWriter) updatesKeys() bool { return w.s.Upserts() && w.holder == nil }

// moveOrKeep handles a step with move. It returns false if its row is to be deleted now.
func (u *unit) moveOrKeep(ctx context.Context, s *step) (bool, error) {
	a, row := u.arrivals[s.spans[0].arrival], s.spans[0].from
	w, b := a.table, a.batch
	if isFiltered(b, row) {
		c, err := w.chainOfRow(ctx, b, row)
		if c != nil {
			u.waiting = append(u.waiting, s)
		}
		return c != nil, err
	}
	if w.updatesKeys() {
		if moved, err := w.moveRow(ctx, b, row); moved || err != nil {
			return moved, err
		}
	}
	return w.keepsOldKey(ctx, b, row)
}

// writeStep writes parents before their children, and deletes them after.
func (u *unit) writeStep(ctx context.Context, s *step) error {
	if s.move {
		if done, err := u.moveOrKeep(ctx, s); done || err != nil {
			return inTable(u.arrivals[s.spans[0].arrival].table, err)
		}
	}
	slices.SortFunc(s.spans, func(a, b span) int { return a.arrival - b.arrival })
	var tables []*tableWriter
	batches := map[*tableWriter][]*record.Batch{}
	for _, p := range s.spans {
		a := u.arrivals[p.arrival]
		if batches[a.table] == nil {
			tables = append(tables, a.table)
		}
		b := a.batch.Slice(p.from, p.to)
		defer b.Release()
		batches[a.table] = append(batches[a.table], b)
	}
	slices.SortStableFunc(tables, func(a, b *tableWriter) int { return a.depth - b.depth })
	if s.deletes {
		slices.Reverse(tables)
	}
	for _, t := range tables {
		all := t.pending
		t.pending = batches[t]
		err := t.writePending(ctx)
		t.pending = all
		if err != nil {
			return inTable(t, err)
		}
	}
	return nil
}
