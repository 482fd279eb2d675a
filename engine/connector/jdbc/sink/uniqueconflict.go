package sink

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// While a table is copied, the target has rows of different moments, and a unique value that has moved between rows can be in two of them.
// The source never has it twice, so the other row is deleted: if it still exists, its change follows in the log.

// collision is a row that a unique key has refused.
type collision struct {
	batch *record.Batch
	row   int
	err   error
}

// displaces reports whether a row that was refused may replace another one.
func (w *tableWriter) displaces(refused error) bool {
	s := w.s
	return s.block.mirror && s.block.captured && s.block.unchanged && s.sharing <= 1 && s.Upserts() && !w.strategies.has(unfold) && w.d.Duplicate(refused)
}

// displace deletes the rows with which others have collided. It returns those to write again, and rejects the rest.
func (w *tableWriter) displace(ctx context.Context) (again []dialect.Piece, err error) {
	collisions := w.collisions
	w.collisions = nil
	possible, err := w.replaceable(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range collisions {
		var deleted int64
		for _, names := range dialect.KeysOf(w.s.Input) {
			if !possible {
				break
			}
			n, err := w.deleteOther(ctx, c, names)
			deleted += n
			if err != nil {
				return nil, err
			}
		}
		if deleted == 0 {
			w.reject(c.batch, c.row, c.err)
			continue
		}
		again = append(again, dialect.Piece{Batch: c.batch, Rows: []int{c.row}})
		if !w.displaced {
			w.displaced = true
			w.task.Log.Info("an outdated row is deleted, because another one has its value in a unique key of the source", "table", w.s.table())
		}
	}
	return again, nil
}

// deleteOther deletes the row that has another key, and exactly the same values in some input columns.
func (w *tableWriter) deleteOther(ctx context.Context, c collision, names []string) (int64, error) {
	s := w.s
	var columns []int
	var terms []string
	for _, name := range names {
		i := s.Input.Index(name)
		if i < 0 || slices.Contains(s.Computed, i) {
			return 0, nil
		}
		columns, terms = append(columns, i), append(terms, s.equal(i, len(columns)+1))
		if d, ok := w.d.(dialect.Collator); ok && s.Input.Columns[i].Type.Kind == record.String { // the source may tell more texts apart
			columns = append(columns, i)
			terms = append(terms, d.Exact(w.d.Quote(s.Columns[i]))+" = "+d.Exact(w.d.Parameter(len(columns))))
		}
	}
	statement := fmt.Sprintf("DELETE FROM %s WHERE %s AND NOT (%s)", w.d.Table(s.Path), strings.Join(terms, " AND "), s.equals(s.Keys, len(columns), " AND "))
	args, err := w.values(c.batch, c.row, append(columns, s.Keys...))
	if err != nil {
		return 0, err
	}
	result, err := w.conn.ExecContext(ctx, statement, args...)
	if err != nil {
		return 0, dialect.Failed(w.d, err, statement)
	}
	return result.RowsAffected()
}
