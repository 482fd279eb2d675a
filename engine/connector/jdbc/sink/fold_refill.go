package sink

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// A unique key may refuse a value that another row of the transaction gives away, as when two rows exchange their
// e-mail addresses. No order of single changes can do that. A refill deletes the rows first, and inserts them again.

var errRefillLostRows = errors.New("rows that were deleted for a refill cannot be inserted again")

// refills reports whether the folded rows are deleted before they are written. If that would lose data, the table
// falls back to upsertInPlace; nothing is written yet, so nothing has to be repeated.
func (w *tableWriter) refills(ctx context.Context) (bool, error) {
	if !w.strategies.has(refill) || w.strategies.has(upsertInPlace) {
		return false, nil
	}
	possible, err := w.replaceable(ctx)
	if err != nil {
		return false, err
	}
	if !possible {
		w.strategies.add(upsertInPlace)
	}
	return possible, nil
}

// removeForRefill deletes the old versions of rows.
func (w *tableWriter) removeForRefill(ctx context.Context, rows []dialect.Piece) error {
	err := w.remove(ctx, rows)
	if err != nil && w.d.Classify(err) == dialect.Permanent {
		return w.escalate(refillForbidden, err)
	}
	return err
}

const notExchanged = "if two rows exchanged this value, they must be deleted temporarily, " +
	"but the job's user may not do so, a foreign key refers to the table, or the job does not write all of its columns; " +
	"drop the unique key, or declare it DEFERRABLE INITIALLY DEFERRED in PostgreSQL"

// replaceable reports whether rows can be deleted and inserted again without a loss: no enforced foreign key refers to them,
// and they have no columns that the job does not write.
func (w *tableWriter) replaceable(ctx context.Context) (bool, error) {
	info, err := w.s.Dialect.Describe(ctx, w.conn, w.s.Path)
	if err != nil || info == nil {
		return false, err
	}
	written := w.s.Names(w.s.arguments(put))
	for _, c := range info.Schema.Columns {
		same := func(name string) bool { return w.s.Dialect.SameName(name, c.Name) }
		if !slices.ContainsFunc(written, same) && !slices.ContainsFunc(info.Generated, same) {
			return false, nil
		}
	}
	if d := w.d.Abilities().ObjectRelational; d != nil && info.Partitioned {
		relatives, err := d.ReferencedRelatives(ctx, w.conn, []record.TablePath{w.s.Path})
		if err != nil || len(relatives) > 0 {
			return false, err
		}
	}
	referenced, err := w.s.Dialect.Referenced(ctx, w.conn, w.s.Path)
	if err != nil || !referenced || !w.d.Traits().OptionalForeignKeys {
		return !referenced, err
	}
	enforced, err := foreignKeys(ctx, w.conn, []*sink{w.s})
	return len(enforced) == 0, err
}
