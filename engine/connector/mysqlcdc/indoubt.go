package mysqlcdc

import (
	"database/sql/driver"
	"fmt"
	"slices"
)

// inDoubtSet are the transactions that ended while a snapshot was taken, and the states through which they took their rows.
//
// One row does not always tell whether the snapshot contains a transaction, because a row can return to an earlier state: it is inserted
// and deleted, or a flag is set and cleared. So a transaction counts as contained only if some row cannot be explained without it.
type inDoubtSet struct {
	transactions []*inDoubtTransaction
	rows         []*history
	byKey        map[string]*history
}

// inDoubtTransaction is a transaction that may be in the snapshot.
type inDoubtTransaction struct {
	gtid    string
	in, out bool // what is proven
}

// history is what happened to a row.
type history struct {
	table  int
	key    []any
	by     []*inDoubtTransaction // in the order of the log
	states [][]driver.Value      // before the first transaction, and after each; nil if there is no row
	fits   []int                 // the states that equal the row of the snapshot
}

// begin adds a transaction. contained says that the snapshot is known to contain it.
func (d *inDoubtSet) begin(gtid string, contained bool) *inDoubtTransaction {
	t := &inDoubtTransaction{gtid: gtid, in: contained}
	d.transactions = append(d.transactions, t)
	return t
}

// change notes that the newest transaction changes a row.
func (d *inDoubtSet) change(t *inDoubtTransaction, table int, key []any, before, after []driver.Value) {
	name := fmt.Sprintf("%d %#v", table, key)
	h := d.byKey[name]
	if h == nil {
		if d.byKey == nil {
			d.byKey = map[string]*history{}
		}
		h = &history{table: table, key: key, states: [][]driver.Value{before}}
		d.byKey[name] = h
		d.rows = append(d.rows, h)
	}
	if n := len(h.by); n > 0 && h.by[n-1] == t {
		h.states[n] = after
		return
	}
	h.by = append(h.by, t)
	h.states = append(h.states, after)
}

// decide returns the fewest transactions that explain the rows of the snapshot. read returns one of these rows, or nil.
func (d *inDoubtSet) decide(read func(table int, key []any) ([]driver.Value, error)) (gtids []string, err error) {
	for _, h := range d.rows {
		if !slices.ContainsFunc(h.by, func(t *inDoubtTransaction) bool { return !t.in && !t.out }) {
			continue
		}
		row, err := read(h.table, h.key)
		if err != nil {
			return nil, err
		}
		h.compare(row)
		h.conclude()
	}
	for again := true; again; {
		again = false
		for _, h := range d.rows {
			again = h.conclude() || again
		}
	}
	for _, t := range d.transactions {
		if t.in {
			gtids = append(gtids, t.gtid)
		}
	}
	return gtids, nil
}

// compare finds the states that equal the row of the snapshot. The transactions after the last one are not in the snapshot.
func (h *history) compare(row []driver.Value) {
	for i, state := range h.states {
		if sameRow(row, state) {
			h.fits = append(h.fits, i)
		}
	}
	if len(h.fits) > 0 {
		for _, t := range h.by[slices.Max(h.fits):] {
			t.out = true
		}
	}
}

// conclude marks the transactions up to the first state that the row can have, and reports whether that was news.
func (h *history) conclude() (news bool) {
	state := 0
	for i, t := range h.by {
		if t.in {
			state = i + 1
		}
	}
	if i, _ := slices.BinarySearch(h.fits, state); i < len(h.fits) {
		state = h.fits[i]
	}
	for _, t := range h.by[:state] {
		news = news || !t.in
		t.in = true
	}
	return news
}

// sameRow compares a row of a query with one of the log.
func sameRow(a, b []driver.Value) bool {
	return slices.EqualFunc(a, b, func(a, b driver.Value) bool {
		if text, ok := a.([]byte); ok {
			a = string(text)
		}
		return fmt.Sprint(a) == fmt.Sprint(b)
	})
}
