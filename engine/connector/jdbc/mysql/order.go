package mysql

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
)

// mysqlPiece is a piece with the number of its first row among all.
type mysqlPiece struct {
	dialect.Piece
	first int
}

// ordered returns the rows in the order of their keys, if these are integers: writers that lock rows in one order do not wait for each
// other in a circle, and neighbors in the index cost less. Rows with the same key keep their order.
func (t *mysqlTable) ordered(rows []dialect.Piece) []mysqlPiece {
	out := make([]mysqlPiece, len(rows))
	n := 0
	for i, p := range rows {
		out[i] = mysqlPiece{p, n}
		n += len(p.Rows)
	}
	keys := len(t.s.Keys)
	if t.final || !t.s.Upserts() || slices.ContainsFunc(t.s.Keys, func(k int) bool {
		return !t.s.Input.Columns[k].Type.Kind.Integer()
	}) {
		return out
	}
	values := make([]int64, 0, n*keys)
	for _, p := range rows {
		for _, row := range p.Rows {
			for _, k := range t.s.Keys {
				values = append(values, integer(p.Batch.Data.Column(k), row))
			}
		}
	}
	compare := func(a, b mysqlPiece) int {
		return slices.Compare(values[a.first*keys:(a.first+1)*keys], values[b.first*keys:(b.first+1)*keys])
	}
	single := make([]mysqlPiece, 0, n)
	for _, p := range out {
		for i := range p.Rows {
			single = append(single, mysqlPiece{dialect.Piece{Batch: p.Batch, Rows: p.Rows[i : i+1]}, p.first + i})
		}
	}
	if slices.IsSortedFunc(single, compare) {
		return out
	}
	slices.SortStableFunc(single, compare)
	return single
}

func integer(column arrow.Array, row int) int64 {
	switch c := column.(type) {
	case *array.Int8:
		return int64(c.Value(row))
	case *array.Int16:
		return int64(c.Value(row))
	case *array.Int32:
		return int64(c.Value(row))
	case *array.Int64:
		return c.Value(row)
	}
	return 0
}
