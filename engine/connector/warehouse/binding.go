package warehouse

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/convert"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// binding maps the columns of an input to those of its target.
type binding struct {
	sink    *Sink
	table   *Table
	columns []fit.Column   // by input column
	schema  *record.Schema // of converted batches
	key     []int
}

func (s *Sink) bind(t *Table) (*binding, error) {
	b := &binding{sink: s, table: t, key: s.Key(), schema: &record.Schema{Path: s.Input.Path}}
	if slices.Contains(b.key, -1) {
		return nil, plugin.Permanent(fmt.Errorf("table %s lacks a column of the key (%s)", s.Input.Table(), strings.Join(s.KeyNames, ", ")))
	}
	for i, in := range s.Input.Columns {
		stored := t.Find(in.Name)
		switch {
		case stored == nil || b.schema.Index(stored.Name) >= 0:
			return nil, plugin.Permanent(fmt.Errorf("table %s has no writable column %s; add it or, if it is computed or reserved, rename or remove it with a transform", t.Path, in.Name))
		case stored.Type.Kind == record.Null:
			return nil, plugin.Permanent(fmt.Errorf("column %s of table %s has the unsupported type %s", stored.Name, t.Path, stored.Declared))
		}
		c := stored.For(in.Type)
		c.NotNull = c.NotNull || slices.Contains(b.key, i)
		b.columns, b.schema.Columns = append(b.columns, c), append(b.schema.Columns, record.Column{Name: c.Name, Type: c.Type})
	}
	b.schema.Freeze()
	return b, nil
}

// convert returns the rows of in that fit the target, as inserts and deletes, and the errors of the others by row. It calls emptied for
// columns in which a null becomes an empty value.
func (b *binding) convert(in *record.Batch, emptied func(column string)) (*record.Batch, map[int]error, error) {
	rejected, columns := map[int]error{}, make([]arrow.Array, len(b.columns))
	for i := range b.columns {
		var lossy bool
		columns[i], lossy = b.columns[i].Convert(in.Data.Column(i), in.Schema.Columns[i].Type, func(row int, err error) {
			if in.Kind(row).Alone() == record.Insert || slices.Contains(b.key, i) {
				rejected[row] = cmp.Or(rejected[row], err)
			}
		})
		defer columns[i].Release()
		if lossy {
			emptied(b.columns[i].Name)
		}
	}
	out := in.With(b.schema, array.NewRecordBatch(b.schema.Arrow(), columns, in.Data.NumRows()))
	if in.Kinds == nil && len(rejected) == 0 {
		return out, nil, nil
	}
	defer out.Release()
	keep := make([]bool, in.Rows())
	out.Kinds, out.Notes = make([]record.RowKind, len(keep)), nil
	changes := false
	for row := len(keep) - 1; row >= 0; row-- {
		kind := in.Kind(row)
		if changes = changes || kind != record.Insert; kind != record.Insert && b.key == nil {
			rejected[row] = errors.New("updates and deletes need a key; " + b.sink.KeyHint)
		}
		// The old row of an update is a delete, which a new row with the same key supersedes. It stays if the new row does not arrive.
		stays := kind == record.UpdateBefore && (in.Note(row).Unpaired || rejected[row+1] != nil)
		if keep[row], out.Kinds[row] = rejected[row] == nil && !stays, kind.Alone(); stays {
			delete(rejected, row)
		}
	}
	if !changes {
		out.Kinds = nil
	}
	kept, err := record.Filter(out, keep)
	return kept, rejected, err
}

// lastPerKey replaces batches by those with only the last row of each key.
func lastPerKey(l Load) error {
	seen := make(map[string]struct{}, l.Len())
	var key []byte
	for i, b := range slices.Backward(l.Rows) {
		var printers []func([]byte, int) []byte
		for _, c := range l.Key {
			printers = append(printers, convert.Bind(b.Schema.Columns[c].Type, convert.Options{}, b.Data.Column(c)))
		}
		keep := make([]bool, b.Rows())
		for row := len(keep) - 1; row >= 0; row-- {
			key = key[:0]
			for _, format := range printers {
				key = format(key, row)
				key = binary.LittleEndian.AppendUint32(key, uint32(len(key)))
			}
			before := len(seen)
			seen[string(key)] = struct{}{}
			keep[row] = len(seen) > before
		}
		kept, err := record.Filter(b, keep)
		if err != nil {
			return err
		}
		b.Release()
		l.Rows[i] = kept
	}
	return nil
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
