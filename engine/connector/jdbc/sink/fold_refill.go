package sink

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/record"
)

// refills returns errAnotherWay if a row was refused because of a value that another row of the transaction may give away, as when two
// rows exchange their e-mail addresses. No order of single changes can do that. So the rows are deleted first, and then inserted again.
func (w *tableWriter) refills(refused error) error {
	if !w.fold.on || w.fold.refill || w.fold.kept || w.s.Dialect.Begin() == "" || !w.s.Dialect.Duplicate(refused) {
		return nil
	}
	w.fold.refill = true
	return errors.Join(errAnotherWay, refused)
}

const notExchanged = "if two rows exchanged this value, they must be deleted temporarily, but the job's user may not do so, a foreign key refers " +
	"to the table, or the job does not write all of its columns; drop the unique key, or declare it DEFERRABLE INITIALLY DEFERRED in PostgreSQL"

// replaceable reports whether rows can be deleted and inserted again without a loss: no foreign key refers to them, and they have no
// columns that the job does not write.
func (w *tableWriter) replaceable(ctx context.Context) (bool, error) {
	info, err := w.s.Dialect.Describe(ctx, w.conn, w.s.Path)
	if err != nil || info == nil {
		return false, err
	}
	written := w.s.Names(w.s.arguments(put))
	if slices.ContainsFunc(info.Schema.Columns, func(c record.Column) bool {
		same := func(name string) bool { return w.s.Dialect.SameName(name, c.Name) }
		return !slices.ContainsFunc(written, same) && !slices.ContainsFunc(info.Generated, same)
	}) {
		return false, nil
	}
	referenced, err := w.s.Dialect.Referenced(ctx, w.conn, w.s.Path)
	return !referenced, err
}
