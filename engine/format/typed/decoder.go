package typed

import (
	"cmp"
	"maps"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Decoder collects messages and converts them to rows of one table.
type Decoder struct {
	Table  *record.Schema
	Latest []Field // fields of the newest version of the messages' schema, which may have aliases and defaults; nil if it is not known

	parts    map[Layout]*part
	rejected map[int]error
}

// maxLayouts is how many versions of a schema a Decoder is prepared for at a time.
const maxLayouts = 64

// Add reads message i with a layout.
func (d *Decoder) Add(i int, l Layout, message []byte) {
	p := d.parts[l]
	if p == nil {
		if d.parts == nil {
			d.parts = map[Layout]*part{}
		}
		p = newPart(l, d.Table, d.Latest)
		d.parts[l] = p
	}
	if err := p.add(i, message); err != nil {
		d.Reject(i, err)
	}
}

// Reject indicates that message i cannot be converted. Its rows are dropped.
func (d *Decoder) Reject(i int, err error) {
	if d.rejected == nil {
		d.rejected = map[int]error{}
	}
	if d.rejected[i] == nil {
		d.rejected[i] = err
	}
}

// Decoded returns the rows of all messages since the last call.
func (d *Decoder) Decoded() (plugin.Decoded, error) {
	var out plugin.Decoded
	var columns [][]arrow.Array // of each part
	var rows []row
	defer func() {
		for _, c := range columns {
			release(c)
		}
		if len(d.parts) > maxLayouts {
			d.parts = nil
		}
		d.rejected = nil
	}()
	for _, p := range d.parts {
		if len(p.rows) == 0 {
			continue
		}
		out.Differences = append(out.Differences, p.differences...)
		p.differences = nil
		c, err := p.convert(func(message int32, err error) { d.Reject(int(message), err) })
		rows, p.rows = append(rows, p.rows...), p.rows[:0]
		if err != nil {
			return out, err
		}
		columns = append(columns, c)
	}
	for _, i := range slices.Sorted(maps.Keys(d.rejected)) {
		out.Rejected = append(out.Rejected, plugin.RejectedMessage{Index: i, Err: d.rejected[i]})
	}
	order := make([]int32, 0, len(rows))
	for i, r := range rows {
		if d.rejected[int(r.message)] == nil {
			order = append(order, int32(i))
		}
	}
	if len(order) == 0 {
		return out, nil
	}
	if len(columns) > 1 {
		slices.SortStableFunc(order, func(a, b int32) int { return cmp.Compare(rows[a].message, rows[b].message) })
	}
	describe(&out, rows, order)
	data, err := d.join(columns, order, len(rows))
	out.Data = data
	return out, err
}

// describe sets the kinds and messages of the rows.
func describe(out *plugin.Decoded, rows []row, order []int32) {
	plain, inserts := true, true
	for i, at := range order {
		plain = plain && int(rows[at].message) == i
		inserts = inserts && rows[at].kind == record.Insert
	}
	if !inserts {
		out.Kinds = make([]record.RowKind, len(order))
	}
	if !plain {
		out.Of = make([]int32, len(order))
	}
	for i, at := range order {
		if !inserts {
			out.Kinds[i] = rows[at].kind
		}
		if !plain {
			out.Of[i] = rows[at].message
		}
	}
}

// join returns the rows of all parts in order.
func (d *Decoder) join(parts [][]arrow.Array, order []int32, total int) (arrow.RecordBatch, error) {
	out := make([]arrow.Array, 0, len(d.Table.Columns))
	defer func() { release(out) }()
	for c := range d.Table.Columns {
		all := parts[0][c]
		if len(parts) > 1 {
			same := make([]arrow.Array, len(parts))
			for i, p := range parts {
				same[i] = p[c]
			}
			joined, err := array.Concatenate(same, memory.DefaultAllocator)
			if err != nil {
				return nil, err
			}
			defer joined.Release()
			all = joined
		}
		if len(parts) > 1 || len(order) < total {
			taken, err := record.Take(all, order)
			if err != nil {
				return nil, err
			}
			out = append(out, taken)
			continue
		}
		all.Retain()
		out = append(out, all)
	}
	return array.NewRecordBatch(d.Table.Arrow(), out, int64(len(order))), nil
}
