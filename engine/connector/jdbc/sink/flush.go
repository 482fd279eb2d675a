package sink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// flush writes all buffered rows and their positions. If the database has savepoints, it does so in one transaction.
func (w *writer) flush(ctx context.Context) error {
	if len(w.waiting) == 0 && !w.positions.Moved() {
		return nil
	}
	began := time.Now()
	err := w.revive(ctx)
	if err == nil {
		err = w.openTables(ctx)
	}
	if err == nil {
		err = w.correctInstants(ctx)
	}
	if err == nil && w.changes {
		err = w.tie(ctx)
	}
	grows := !slices.ContainsFunc(w.waiting, (*tableWriter).folds)
	commit := func(only *unit, tables []*tableWriter) {
		if err == nil {
			err = w.commit(ctx, only)
		}
		for _, t := range tables {
			grows = grows && t.mayGrow()
			if err == nil {
				t.committed()
			}
		}
	}
	if w.d.Traits().Savepoints {
		commit(nil, w.waiting)
	} else { // a table could not be repeated alone; such a database keeps no ledger
		for _, u := range w.units() {
			commit(u, u.tables)
		}
	}
	if err != nil {
		w.failed = true
		return err
	}
	w.pace = w.pace.after(began, time.Now(), grows)
	w.positions.Committed()
	err = w.closeUnused()
	w.waiting = w.waiting[:0]
	w.arrivals = nil
	w.rows = 0
	w.bytes = 0
	w.changes = false
	return err
}

// openTables prepares the waiting tables for a transaction.
func (w *writer) openTables(ctx context.Context) error {
	var unknown []*tableWriter
	var paths []record.TablePath
	for _, t := range w.waiting {
		w.open[t] = true
		if !t.described && t.s.own == nil && (!t.s.modes.Recreates() || w.c.Bridged) {
			unknown = append(unknown, t)
			paths = append(paths, t.target().Path)
		}
	}
	infos, err := dialect.DescribeAll(ctx, w.conn, w.d, paths)
	if err != nil {
		return err
	}
	for i, t := range unknown {
		if err := t.useSharedNames(infos[i], w.sharers(t)); err != nil {
			return err
		}
		if err := t.adapt(infos[i]); err != nil {
			return t.blame(err)
		}
	}
	for _, t := range w.waiting {
		// In MySQL, creating the staging table would commit the rows of other tables. Elsewhere, writers could deadlock.
		if g := t.stager; g != nil && !g.created && !g.direct && len(w.waiting) > 1 {
			if err := t.openStaging(ctx); err != nil {
				return t.blame(fmt.Errorf("writing table %s: %w", t.s.table(), err))
			}
		}
	}
	return nil
}

// closeUnused frees what the tables hold that had no rows in the last transaction, if too many are open.
func (w *writer) closeUnused() (err error) {
	if len(w.open) <= maxOpenTables {
		return nil
	}
	used := make(map[*tableWriter]bool, len(w.waiting))
	for _, t := range w.waiting {
		used[t] = true
	}
	for t := range w.open {
		if !used[t] {
			err = errors.Join(err, t.closeStatements())
			delete(w.open, t)
		}
	}
	return err
}
