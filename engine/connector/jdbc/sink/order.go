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

// isChanges reports whether the order of the rows of b matters.
func isChanges(b *record.Batch) bool {
	return b.FromLog || slices.ContainsFunc(b.Kinds, func(k record.RowKind) bool { return k != record.Insert })
}
