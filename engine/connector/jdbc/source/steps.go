package source

import (
	"context"
	"database/sql/driver"
	"fmt"
)

// remainder is the part of a table that is not yet divided. Finding all bounds can take long if the database has to read an index for
// that, so the first ranges are read meanwhile.
type remainder struct {
	Table string       `json:"table"`
	From  *storedValue `json:"from,omitempty"` // where the next range begins
	After *storedValue `json:"after"`          // the same or, at the start, the least value
	High  *storedValue `json:"high"`           // the greatest value
	Size  int64        `json:"size"`           // of a range, in rows
	Next  int          `json:"next"`           // number of the next range
}

// stepwise finds the boundaries one by one.
func (p *planner) stepwise(ctx context.Context, low, high driver.Value) ([]bounds, error) {
	p.rest = &remainder{Table: p.table.schema.Table(), After: storedOrNil(low), High: storedOrNil(high), Size: p.options.size}
	return p.step(ctx)
}

// step returns the next range. It queries the maximum of the next values.
func (p *planner) step(ctx context.Context) ([]bounds, error) {
	r := p.rest
	c := p.table.columnOf(*p.table.column)
	col := "tmp." + p.dialect.Quote(p.table.column.name)
	inner := p.dialect.First(fmt.Sprintf("SELECT %s AS c FROM %s WHERE %s > %s AND %s <= %s ORDER BY %s", col, p.table.from,
		col, p.dialect.Compared(1, c), col, p.dialect.Compared(2, c), p.dialect.Ascending(col, c, false)), r.Size)
	next, err := p.value(ctx, p.dialect.Extreme("s.c", "("+inner+") s", true), r.After.v, r.High.v)
	if err != nil {
		return nil, err
	}
	if next != nil && !equal(next, r.High.v) && !equal(next, r.After.v) {
		out := []bounds{{From: r.From, To: storedOrNil(next)}}
		r.From = storedOrNil(next)
		r.After = storedOrNil(next)
		r.Next++
		return out, nil
	}
	p.rest = nil
	out := []bounds{{From: r.From}}
	if r.Next > 0 && p.table.nullable && !p.table.hasBounds() && p.until == nil { // plan adds the nulls after it has limited the last range
		out = append(out, bounds{Null: true})
	}
	return out, nil
}
