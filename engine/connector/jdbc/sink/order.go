package sink

import (
	"cmp"
	"context"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// A transaction is written table by table, unless the order of changes matters across tables: if they have one target, or if foreign keys tie
// their targets. Their rows are then divided into steps, in the order of the source. Within a step, the order does not matter, so it is
// written like any transaction: folded, and in bulk.

// link is what tied tables share.
type link struct {
	foreign bool // they have foreign keys
}

// tableRelations describes how a table is tied to others.
type tableRelations struct {
	link       *link        // nil if it is not
	same       *tableWriter // the first one with the same target
	depth      int          // greater than that of the tables it refers to, except in a cycle
	refers     bool         // to a table of the writer
	referenced bool         // by one
}

// tie finds the tables that are tied.
func (w *writer) tie(ctx context.Context) error {
	if w.tied || w.first.own != nil {
		return nil
	}
	keys, err := foreignKeys(ctx, w.conn, w.targets())
	if err != nil {
		return err
	}
	join := func(a, b *tableWriter) {
		from, to := b.link, cmp.Or(a.link, b.link, &link{})
		a.link, b.link = to, to
		if from != nil && from != to {
			for _, t := range w.tables {
				if t.link == from {
					t.link = to
				}
			}
		}
	}
	targets := map[string]*tableWriter{}
	for _, t := range w.tables {
		name := t.target().key()
		if targets[name] == nil {
			targets[name] = t
		}
		t.tableRelations = (tableRelations{same: targets[name]})
		if t.same != t {
			join(t.same, t)
		}
	}
	parents := map[*tableWriter][]*tableWriter{}
	for _, k := range keys {
		if k.From != dialect.Outside && k.To != dialect.Outside {
			child, parent := w.tables[k.From], w.tables[k.To]
			join(parent, child)
			child.refers = true
			parent.referenced = true
			parents[child] = append(parents[child], parent)
		}
	}
	var descend func(t *tableWriter) int
	descend = func(t *tableWriter) int {
		above := parents[t]
		delete(parents, t)
		for _, parent := range above {
			t.depth = max(t.depth, descend(parent)+1)
		}
		return t.depth
	}
	for _, t := range w.tables {
		first := t.same
		t.depth, t.referenced = descend(first), first.referenced
		if t.referenced {
			t.link.foreign = true
		}
	}
	w.tied = true
	return nil
}

// targets returns the sinks of the tables, with their current columns.
func (w *writer) targets() []*sink {
	sinks := make([]*sink, len(w.tables))
	for i, t := range w.tables {
		sinks[i] = t.target()
		if t.held {
			sinks[i] = w.sinks[i]
		}
	}
	return sinks
}

// bufferedBatch is a buffered batch. The rows of batches with the same window are in the order of their ordinals.
type bufferedBatch struct {
	table     *tableWriter
	batch     *record.Batch
	window    int
	corrected bool // see correctInstants
}

// unit is a table, or some that are tied, with their buffered batches.
type unit struct {
	tables   []*tableWriter
	arrivals []bufferedBatch
	ordered  bool // it is written in steps
}

// units divides the waiting tables, in the order of their first rows.
func (w *writer) units() (out []*unit) {
	found := map[any]*unit{}
	for _, a := range w.arrivals {
		t := a.table
		var name any = t
		if t.link != nil && w.changes {
			name = t.link
		}
		u := found[name]
		if u == nil {
			u = &unit{ordered: name != t}
			found[name], out = u, append(out, u)
		}
		if n := len(u.arrivals); n > 0 && u.arrivals[n-1].window == a.window { // as when a transform merges tables
			u.ordered = u.ordered || w.changes
		}
		u.arrivals = append(u.arrivals, a)
		if a.batch == t.pending[0] && !slices.Contains(u.tables, t) {
			u.tables = append(u.tables, t)
		}
	}
	return out
}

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

// write writes the buffered rows of the unit. Its errors name their table, see failedTable.
func (u *unit) write(ctx context.Context) error {
	if !u.ordered {
		t := u.tables[0]
		return inTable(t, t.writeRows(ctx))
	}
	for _, t := range u.tables {
		if err := t.begin(ctx); err != nil {
			return inTable(t, err)
		}
	}
	for _, s := range u.steps() {
		if err := u.writeStep(ctx, s); err != nil {
			return err
		}
	}
	return nil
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

// isChanges reports whether the order of the rows of b matters.
func isChanges(b *record.Batch) bool {
	return b.FromLog || slices.ContainsFunc(b.Kinds, func(k record.RowKind) bool { return k != record.Insert })
}
