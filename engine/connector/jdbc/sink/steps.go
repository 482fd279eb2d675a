package sink

import (
	"cmp"
	"context"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// step has consecutive changes of a unit.
type step struct {
	spans   []span
	deletes bool
	move    bool // the only span is the old row of an update of a key to which others may refer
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

// steps divides the changes. A step ends before a key that another table has changed in it. With foreign keys, it has either deletes or none.
func (u *unit) steps() (out []*step) {
	type change struct {
		step    *step
		arrival int
		deleted bool
	}
	type rowKey struct {
		target *tableWriter
		key    string
	}
	l := cmp.Or(u.tables[0].link, &link{})
	oneByOne := slices.ContainsFunc(u.tables, func(t *tableWriter) bool { return t.strategies.has(sourceOrder) })
	last, places := map[rowKey]change{}, map[int]int{}
	keyers := make([]func([]byte, int) ([]byte, bool), len(u.arrivals))
	for i, a := range u.arrivals {
		keyers[i] = dialect.Keyer(a.batch, a.table.s.Keys)
	}
	var current *step
	var buf []byte
	for _, r := range u.changesInOrder() {
		t, b := u.arrivals[r.arrival].table, u.arrivals[r.arrival].batch
		deletes := b.Kind(r.from) == record.Delete
		buf, _ = keyers[r.arrival](buf[:0], r.from)
		key := rowKey{t.same, string(buf)}
		before, seen := last[key]
		seen = seen && len(t.s.Keys) > 0
		other := seen && u.arrivals[before.arrival].table != t
		if deletes && other && !before.deleted { // the row has moved to the other table, which has inserted it first
			current = nil
			continue
		}
		move := deletes && b.BeginsUpdate(r.from) && r.to < b.Rows() && t.referenced && t.s.Upserts() && t.holder == nil
		if current == nil || current.move || move || oneByOne || l.foreign && deletes != current.deletes || before.step == current && (other || seen && before.arrival > r.arrival) {
			current = &step{deletes: deletes, move: move}
			out = append(out, current)
			clear(places)
		}
		last[key] = change{current, r.arrival, deletes}
		if at, there := places[r.arrival]; there {
			current.spans[at].to = r.to
		} else {
			places[r.arrival] = len(current.spans)
			current.spans = append(current.spans, r)
		}
	}
	return out
}

// writeStep writes parents before their children, and deletes them after.
func (u *unit) writeStep(ctx context.Context, s *step) error {
	if s.move {
		old := s.spans[0]
		a := u.arrivals[old.arrival]
		moved, err := a.table.moveRow(ctx, a.batch, old.from)
		if moved || err != nil {
			return inTable(a.table, err)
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
