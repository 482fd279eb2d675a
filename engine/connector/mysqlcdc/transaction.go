package mysqlcdc

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/connector/framework/cdc"
)

// The log has rows that were undone if their transaction also changed a table without transactions, or was prepared with XA. The job has
// passed them on by then, and keeps no copy, because a transaction may be larger than the memory. So it reports their tables as altered.

// undoable is what a rollback needs to know of a transaction.
type undoable struct {
	written    []int          // the tables of its row events, in order, without repetitions between two savepoints
	savepoints map[string]int // how many of them precede each, by its name in lower case
	undone     []int          // tables
	xid        string
}

// write notes a row event.
func (l *log) write(t *table) {
	if u := &l.undoable; t.written != l.epoch {
		t.written = l.epoch
		u.written = append(u.written, t.number)
	}
}

// control reads a statement that may begin, end or undo a transaction, and reports whether it was one.
func (l *log) control(ctx context.Context, e *event, q loggedQuery) (bool, error) {
	u := &l.undoable
	savepoint := func() string {
		t := scan(q.text, syntax{sqlMode: q.sqlMode})
		return strings.ToLower(t[len(t)-1].text)
	}
	switch verb, xid, _ := strings.Cut(strings.TrimPrefix(q.text, "XA "), " "); {
	case q.text == "BEGIN", strings.HasPrefix(q.text, "XA START "):
		if !l.inTransaction {
			l.begin(e)
		}
		l.compound = true
	case q.text == "ROLLBACK":
		u.undone = append(u.undone, u.written...)
		l.commit(e)
	case q.text == "COMMIT":
		l.commit(e)
	case verb == "SAVEPOINT":
		if u.savepoints == nil {
			u.savepoints = map[string]int{}
		}
		u.savepoints[savepoint()] = len(u.written)
		l.epoch++
	case strings.HasPrefix(q.text, "ROLLBACK TO "):
		n := min(u.savepoints[savepoint()], len(u.written))
		u.undone = append(u.undone, u.written[n:]...)
		u.written = u.written[:n]
		l.epoch++
	case !strings.HasPrefix(q.text, "XA "):
		return false, nil
	case verb == "END":
		u.xid = xid
	default:
		if verb == "ROLLBACK" {
			var err error
			if u.undone, err = l.preparedTables(ctx, xid); err != nil {
				return true, err
			}
		}
		delete(l.prepared, xid)
		l.commit(e)
	}
	return true, nil
}

// prepare reads the end of the rows of an XA transaction.
func (l *log) prepare(e *event) {
	if onePhase := len(e.body) > 0 && e.body[0] != 0; !onePhase {
		l.prepared[l.undoable.xid] = l.undoable.written
	}
	l.commit(e)
}

// preparedTables returns the tables of a prepared XA transaction, or all if the log does not have it any more.
func (l *log) preparedTables(ctx context.Context, xid string) (tables []int, err error) {
	if tables, ok := l.prepared[xid]; ok || len(l.tables) == 0 {
		return tables, nil
	}
	for _, t := range l.tables {
		tables = append(tables, t.number)
	}
	err = l.db.scoutBack(ctx, l.at, func(st *statement) bool { return st.text == "XA END "+xid }, func(ends []*statement) (bool, error) {
		if len(ends) > 0 {
			tables = slices.DeleteFunc(tables, func(i int) bool { return !slices.Contains(ends[len(ends)-1].tables, l.db.key(l.tables[i].schema.Path)) })
		}
		return len(ends) > 0, nil
	})
	return tables, err
}

// reportUndone ends the bookkeeping of a transaction.
func (l *log) reportUndone() {
	for _, table := range slices.Compact(slices.Sorted(slices.Values(l.undoable.undone))) {
		l.altered(l.tables[table], cdc.Adds|cdc.Removes, "a rollback of changes that the log already had (ROLLBACK TO or XA ROLLBACK)")
		l.reportUnknownCascades(l.tables[table])
	}
	l.undoable = undoable{}
	l.epoch++
}
