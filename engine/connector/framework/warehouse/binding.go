package warehouse

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/fold"
	"seikan/engine/record/textvalue"
)

// binding maps the columns of an input to those of its target.
type binding struct {
	fit.Table
	sink  *Sink
	table *Table
}

// bind maps the input of s to t. It fails if t cannot take one of the columns.
func (s *Sink) bind(t *Table) (*binding, error) {
	b := &binding{sink: s, table: t}
	b.Table = fit.Table{Key: s.Key(), KeyHint: s.KeyHint, Schema: &record.Schema{Path: s.Input.Path}}
	if slices.Contains(b.Key, -1) {
		return nil, retry.Permanent(advice.Errorf("table %s lacks a column of the key (%s)",
			advice.Table(s.Input.Table()), advice.Plain(strings.Join(s.KeyNames, ", "))))
	}
	for i, in := range s.Input.Columns {
		stored := t.Find(in.Name)
		switch {
		case stored == nil || b.Schema.Index(stored.Name) >= 0:
			return nil, retry.Permanent(cause.TargetUnfit.Mark(advice.Errorf(
				"table %s has no writable column %s; add it or, if it is computed or reserved, rename or remove it with a transform",
				advice.Plain(t.Path), advice.Column(in.Name))))
		case stored.Type.Kind == record.Null:
			return nil, retry.Permanent(advice.Errorf("column %s of table %s has the unsupported type %s; leave the column out "+
				"with a transform, or write its values to a column of another type and convert it on the server",
				advice.Column(stored.Name), advice.Plain(t.Path), advice.Plain(stored.Declared)))
		}
		c := stored.For(in.Type)
		if err := c.CheckLocalForm(in); err != nil && s.CreatesInstants && s.isOldKey(t, in, c) {
			return nil, retry.Permanent(err)
		}
		if shift, found := s.shiftOf(t, in, c); found {
			c = c.Correcting(shift)
			b.Shifts = append(b.Shifts, shift)
		}
		c.NotNull = c.NotNull || slices.Contains(b.Key, i)
		b.Columns = append(b.Columns, c)
		b.Schema.Columns = append(b.Schema.Columns, record.Column{Name: c.Name, Type: c.Type})
	}
	b.Schema.Freeze()
	return b, nil
}

// sameLayout reports whether the rows of both bindings can be in one load.
func (b *binding) sameLayout(other *binding) bool {
	return b == other || (b.Schema.SameRow(other.Schema) && slices.Equal(b.Key, other.Key))
}

// lastPerKey replaces the batches of a load by batches with only the last row of each key.
func lastPerKey(l Load) error {
	if l.keysAscend() {
		return nil
	}
	keep := make([][]bool, len(l.Rows))
	for i, b := range l.Rows {
		keep[i] = make([]bool, b.Rows())
	}
	for last := range fold.NewBatches(l.Len()).Survivors(l.Rows, l.keyOf) {
		keep[last.Batch][last.Row] = true
	}
	for i, b := range l.Rows {
		kept, err := record.Filter(b, keep[i])
		if err != nil {
			return err
		}
		b.Release()
		l.Rows[i] = kept
	}
	return nil
}

// keysAscend reports whether the load has only inserts, in strictly ascending order of the first column of their key. That is usual for
// a table that is read along its key, and much cheaper to see than that no whole key repeats.
func (l Load) keysAscend() bool {
	last := int64(math.MinInt64)
	for _, b := range l.Rows {
		if b.Kinds != nil || len(l.Key) == 0 {
			return false
		}
		ascends := false
		switch column := b.Data.Column(l.Key[0]).(type) {
		case *array.Int64:
			last, ascends = ascendFrom(last, column.Int64Values())
		case *array.Int32:
			last, ascends = ascendFrom(last, column.Int32Values())
		}
		if !ascends {
			return false
		}
	}
	return true
}

// ascendFrom reports whether each value exceeds the one before, and returns the last.
func ascendFrom[T int32 | int64](last int64, values []T) (int64, bool) {
	for _, value := range values {
		if int64(value) <= last {
			return last, false
		}
		last = int64(value)
	}
	return last, true
}

// keyOf returns the keys of a batch of the load as texts. They are always whole, because a binding rejects null keys.
func (l Load) keyOf(b *record.Batch) fold.KeyFunc {
	var printers []func([]byte, int) []byte
	for _, c := range l.Key {
		printers = append(printers, textvalue.Bind(b.Schema.Columns[c].Type, textvalue.Options{}, b.Data.Column(c)))
	}
	return func(key []byte, row int) ([]byte, bool) {
		for _, appendValue := range printers {
			key = appendValue(key, row)
			key = binary.LittleEndian.AppendUint32(key, uint32(len(key))) // separates the values
		}
		return key, true
	}
}

// Select returns a load with the wanted rows, which are numbered across all batches. It has the given columns, or all
// if columns is nil. The caller releases the result.
func (l Load) Select(columns []int, wanted func(row int, kind record.RowKind) bool) (Load, error) {
	out := l
	out.Rows, out.Upload = nil, nil
	row := 0
	for _, b := range l.Rows {
		keep := make([]bool, b.Rows())
		for i := range keep {
			keep[i] = wanted(row, b.Kind(i))
			row++
		}
		kept, err := pick(b, columns, keep)
		if err != nil {
			out.Release()
			return Load{}, err
		}
		out.Rows = append(out.Rows, kept)
	}
	return out, nil
}

// pick is Load.Select for one batch.
func pick(b *record.Batch, columns []int, keep []bool) (*record.Batch, error) {
	if columns == nil {
		return record.Filter(b, keep)
	}
	var picked []record.Column
	for _, c := range columns {
		picked = append(picked, b.Schema.Columns[c])
	}
	return record.Pick(b, b.Schema.WithColumns(picked), columns, keep)
}

// locate returns the index of the batch that has a row of the load, and the row's index in that batch.
func (l Load) locate(row int) (batch, rowInBatch int) {
	for row >= l.Rows[batch].Rows() {
		row -= l.Rows[batch].Rows()
		batch++
	}
	return batch, row
}

// Release releases the rows.
func (l Load) Release() {
	for _, b := range l.Rows {
		b.Release()
	}
}
