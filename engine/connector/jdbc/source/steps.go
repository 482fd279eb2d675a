package source

import (
	"context"
	"database/sql/driver"
	"fmt"
)

// rest is the part of a table that is not yet divided. Finding all bounds can take long if the database has to read an index for
// that, so the first ranges are read meanwhile.
type rest struct {
	Table string  `json:"table"`
	From  *stored `json:"from,omitempty"` // where the next range begins
	After *stored `json:"after"`          // the same or, at the start, the least value
	High  *stored `json:"high"`           // the greatest value
	Size  int64   `json:"size"`           // of a range, in rows
	Next  int     `json:"next"`           // number of the next range
}

// stepwise finds the boundaries one by one.
func (p *planner) stepwise(ctx context.Context, low, high driver.Value) ([]bounds, error) {
	p.rest = &rest{Table: p.t.schema.Table(), After: keep(low), High: keep(high), Size: p.how.size}
	return p.step(ctx)
}

// step returns the next range. It queries the maximum of the next values.
func (p *planner) step(ctx context.Context) ([]bounds, error) {
	r := p.rest
	c := p.t.columnOf(*p.t.column)
	col := "tmp." + p.d.Quote(p.t.column.name)
	inner := p.d.First(fmt.Sprintf("SELECT %s AS c FROM %s WHERE %s > %s AND %s <= %s ORDER BY %s", col, p.t.from,
		col, p.d.Compared(1, c), col, p.d.Compared(2, c), p.d.Ascending(col, c, false)), r.Size)
	next, err := p.value(ctx, p.d.Extreme("s.c", "("+inner+") s", true), r.After.v, r.High.v)
	if err != nil {
		return nil, err
	}
	if next != nil && !equal(next, r.High.v) && !equal(next, r.After.v) {
		out := []bounds{{From: r.From, To: keep(next)}}
		r.From = keep(next)
		r.After = keep(next)
		r.Next++
		return out, nil
	}
	p.rest = nil
	out := []bounds{{From: r.From}}
	if r.Next > 0 && p.t.nullable && !p.t.hasBounds() {
		out = append(out, bounds{Null: true})
	}
	return out, nil
}
