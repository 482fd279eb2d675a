package warehouse

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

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

func (s *Sink) bind(t *Table) (*binding, error) {
	b := &binding{sink: s, table: t, Table: fit.Table{Key: s.Key(), KeyHint: s.KeyHint, Schema: &record.Schema{Path: s.Input.Path}}}
	if slices.Contains(b.Key, -1) {
		return nil, retry.Permanent(fmt.Errorf("table %s lacks a column of the key (%s)", s.Input.Table(), strings.Join(s.KeyNames, ", ")))
	}
	for i, in := range s.Input.Columns {
		stored := t.Find(in.Name)
		switch {
		case stored == nil || b.Schema.Index(stored.Name) >= 0:
			return nil, retry.Permanent(fmt.Errorf("table %s has no writable column %s; add it or, if it is computed or reserved, rename or remove it with a transform", t.Path, in.Name))
		case stored.Type.Kind == record.Null:
			return nil, retry.Permanent(fmt.Errorf("column %s of table %s has the unsupported type %s", stored.Name, t.Path, stored.Declared))
		}
		c := stored.For(in.Type)
		if shift, found := s.shiftOf(t, in, c); found {
			c, b.Shifts = c.Correcting(shift), append(b.Shifts, shift)
		}
		c.NotNull = c.NotNull || slices.Contains(b.Key, i)
		b.Columns = append(b.Columns, c)
		b.Schema.Columns = append(b.Schema.Columns, record.Column{Name: c.Name, Type: c.Type})
	}
	b.Schema.Freeze()
	return b, nil
}

// lastPerKey replaces the batches of a load by batches with only the last row of each key.
func lastPerKey(l Load) error {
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

// Select returns the load with some rows, by their number or kind, and some columns, or all if that is nil. The caller releases the result.
func (l Load) Select(columns []int, wanted func(row int, kind record.RowKind) bool) (Load, error) {
	all, row := l.Rows, 0
	l.Rows = nil
	for _, b := range all {
		keep := make([]bool, b.Rows())
		for i := range keep {
			keep[i] = wanted(row, b.Kind(i))
			row++
		}
		pick := record.Filter
		if columns != nil {
			var picked []record.Column
			for _, c := range columns {
				picked = append(picked, b.Schema.Columns[c])
			}
			pick = func(b *record.Batch, keep []bool) (*record.Batch, error) {
				return record.Pick(b, b.Schema.WithColumns(picked), columns, keep)
			}
		}
		kept, err := pick(b, keep)
		if err != nil {
			l.Release()
			return Load{}, err
		}
		l.Rows = append(l.Rows, kept)
	}
	return l, nil
}

// Release releases the rows.
func (l Load) Release() {
	for _, b := range l.Rows {
		b.Release()
	}
}
