package sink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// commit writes the rows of the waiting tables, or of the only unit that is given, in one transaction.
func (w *writer) commit(ctx context.Context, only *unit) error {
	w.nests = !w.changes
	for try := 0; ; try++ {
		units := []*unit{only}
		if only == nil {
			units = w.units()
		}
		var tables []*tableWriter
		for _, u := range units {
			tables = append(tables, u.tables...)
		}
		w.writing = nil
		err := w.transaction(ctx, func(ctx context.Context) error { return w.writeAll(ctx, units, tables) })
		switch {
		case errors.Is(err, errOutOfOrder):
			err = cmp.Or(w.keepOrder(ctx), err)
		case isOrphan(w.d, err):
			again, failed := w.hold(ctx, tables)
			err = cmp.Or(failed, err)
			if again {
				err = errAnotherWay
			}
		}
		switch {
		case err == nil:
			return nil
		case errors.Is(err, errAnotherWay):
			try--
		case try < w.first.retries && w.d.Classify(err) == dialect.Locked:
		case try > 0:
			return w.writing.blame(fmt.Errorf("writing %s, %d times: %w", w.subject(tables), try+1, err))
		default:
			return w.writing.blame(fmt.Errorf("writing %s: %w", w.subject(tables), err))
		}
	}
}

// blame marks a permanent error as one that concerns only this table, unless w is nil.
func (w *tableWriter) blame(err error) error {
	if w == nil || !retry.IsPermanent(err) {
		return err
	}
	return &plugin.TableError{Table: w.s.Input.Table(), Err: err}
}

// subject names what a failed transaction was writing.
func (w *writer) subject(tables []*tableWriter) string {
	switch {
	case w.writing != nil:
		return "table " + w.writing.s.table()
	case len(tables) == 0:
		return "ledger table " + w.first.ledger
	case len(tables) == 1:
		return "table " + tables[0].s.table()
	}
	return fmt.Sprintf("table %s and %d more", tables[0].s.table(), len(tables)-1)
}

func (w *writer) writeAll(ctx context.Context, units []*unit, tables []*tableWriter) error {
	for _, w.writing = range tables {
		if w.writing.stages() {
			if err := w.writing.choose(ctx); err != nil {
				return err
			}
		}
	}
	for i, u := range units {
		write := w.writeUnit
		if w.nests && w.d.Traits().Savepoints && !w.c.Bridged && (i > 0 || u.ordered) { // else repeating the whole transaction costs no more, or savepoints may not nest
			write = w.writeNested
		}
		if err := write(ctx, u); err != nil {
			w.nests = true
			return err
		}
	}
	for _, w.writing = range tables {
		if err := w.writing.recordKeys(ctx); err != nil {
			return err
		}
	}
	w.writing = nil
	if w.record != nil {
		if err := w.record(ctx); err != nil {
			return err
		}
	}
	for _, w.writing = range tables {
		for _, row := range w.writing.rejected {
			if err := w.task.Dirty(ctx, row); err != nil {
				return err
			}
		}
	}
	w.writing = nil
	return nil
}

// writeUnit writes the buffered rows of a unit.
func (w *writer) writeUnit(ctx context.Context, u *unit) error {
	w.writing = u.tables[0]
	if !u.ordered {
		return w.writing.writeRows(ctx)
	}
	for _, w.writing = range u.tables {
		if err := w.writing.begin(ctx); err != nil {
			return err
		}
	}
	for _, s := range u.steps() {
		if err := w.writeStep(ctx, u, s); err != nil {
			return err
		}
	}
	return nil
}

// writeNested is writeUnit in a transaction that has rows of other tables. They stay if this unit must be written again.
func (w *writer) writeNested(ctx context.Context, u *unit) error {
	w.writing = u.tables[0]
	if err := w.exec(ctx, "SAVEPOINT seikan_table"); err != nil {
		return err
	}
	for races := 0; ; {
		err := w.writeUnit(ctx, u)
		switch {
		case err == nil && len(w.waiting) > tablesPerTransaction: // each holds a lock in PostgreSQL
			return w.exec(ctx, "RELEASE SAVEPOINT seikan_table")
		case errors.Is(err, dialect.ErrRaced):
			races++
		case !errors.Is(err, errAnotherWay) || slices.ContainsFunc([]error{errOrphan, errOutOfOrder}, func(e error) bool { return errors.Is(err, e) }):
			return err
		}
		if races == dialect.MaxRaces*len(u.tables) || w.exec(ctx, "ROLLBACK TO SAVEPOINT seikan_table") != nil {
			return err
		}
	}
}
