package sink

import (
	"cmp"
	"context"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// A transaction is written table by table, unless the order of changes matters across tables: if they have one target,
// or if foreign keys join their targets. Such tables are tied, and their rows form one unit, which is written in steps.

// link is what tied tables share.
type link struct {
	hasForeignKeys bool
}

// tableRelations describes how a table is tied to others.
type tableRelations struct {
	link       *link        // nil if the table is not tied
	same       *tableWriter // the first table with the same target
	merges     bool         // it is that table for others
	depth      int          // greater than that of the tables it refers to, except in a cycle
	refers     bool         // it refers to a table of the writer
	referenced bool         // a table of the writer refers to it
	dependent  string       // a table outside the writer that changes when rows of this one are deleted, or ""

	cascadesInJob bool   // its deletes change rows of another table of the job, or its own
	outsideChild  string // a table outside the job that refers to it, or ""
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
	w.tieSharedTargets()
	parents := w.tieForeignKeys(keys)
	for _, t := range w.tables {
		t.depth = t.same.findDepth(parents)
		t.referenced = t.same.referenced
		if t.referenced {
			t.link.hasForeignKeys = true
		}
	}
	w.tied = true
	return nil
}

// tieSharedTargets forgets all ties, and ties the tables that have the same target.
func (w *writer) tieSharedTargets() {
	first := map[string]*tableWriter{}
	for _, t := range w.tables {
		name := t.target().key()
		if first[name] == nil {
			first[name] = t
		}
		t.tableRelations = tableRelations{same: first[name]}
		if t.same != t {
			t.same.merges = true
			w.joinLinks(t.same, t)
		}
	}
}

// tieForeignKeys ties the tables that refer to each other, and returns the parents of each table.
func (w *writer) tieForeignKeys(keys []dialect.ForeignKey) map[*tableWriter][]*tableWriter {
	parents := map[*tableWriter][]*tableWriter{}
	for _, k := range keys {
		if k.From == dialect.Outside && k.To != dialect.Outside {
			w.tables[k.To].outsideChild = k.ChildPath.String()
			if k.ActsOnDelete() {
				w.tables[k.To].dependent = k.ChildPath.String()
			}
		}
		if k.From == dialect.Outside || k.To == dialect.Outside {
			continue
		}
		child, parent := w.tables[k.From], w.tables[k.To]
		w.joinLinks(parent, child)
		child.refers = true
		parent.referenced = true
		parent.cascadesInJob = parent.cascadesInJob || k.ActsOnDelete()
		parents[child] = append(parents[child], parent)
	}
	return parents
}

// joinLinks gives two tables, and all that are tied to them, one link.
func (w *writer) joinLinks(a, b *tableWriter) {
	old := b.link
	common := cmp.Or(a.link, b.link, &link{})
	a.link = common
	b.link = common
	if old == nil || old == common {
		return
	}
	for _, t := range w.tables {
		if t.link == old {
			t.link = common
		}
	}
}

// findDepth sets and returns the depth of the table. It removes each visited table from parents, which ends cycles.
func (w *tableWriter) findDepth(parents map[*tableWriter][]*tableWriter) int {
	above := parents[w]
	delete(parents, w)
	for _, parent := range above {
		w.depth = max(w.depth, parent.findDepth(parents)+1)
	}
	return w.depth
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
	writer   *writer
	tables   []*tableWriter
	arrivals []bufferedBatch
	ordered  bool // it is written in steps

	lastChanges map[rowKey]keyChange // set by steps
	waiting     []*step              // deletes of filtered rows to which others refer
}

// units divides the waiting tables, in the order of their first rows.
func (w *writer) units() (out []*unit) {
	found := map[any]*unit{} // by link or by table
	for _, a := range w.arrivals {
		t := a.table
		linked := t.link != nil && w.changes
		var name any = t
		if linked {
			name = t.link
		}
		u := found[name]
		if u == nil {
			u = &unit{writer: w, ordered: linked}
			found[name] = u
			out = append(out, u)
		}
		n := len(u.arrivals)
		interleaved := n > 0 && u.arrivals[n-1].window == a.window // as when a transform merges tables
		guardsMoves := a.hasMovedKeys() && len(w.outside.leaving(t.s)) > 0
		guardsFiltered := a.hasFilteredRows() && len(w.outside.guarding(t.s)) > 0
		if (interleaved && w.changes) || guardsMoves || guardsFiltered {
			u.ordered = true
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
	u.waiting = nil
	for _, s := range u.steps() {
		write := u.writeStep
		if s.cascades != nil {
			write = u.writeCascading
		}
		if err := write(ctx, s); err != nil {
			return err
		}
	}
	return u.deleteWaiting(ctx)
}

// isChanges reports whether the order of the rows of b matters.
func isChanges(b *record.Batch) bool {
	return b.FromLog || slices.ContainsFunc(b.Kinds, func(k record.RowKind) bool { return k != record.Insert })
}
