package cdc

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// window is what Poll returns next: the rows of all tables between two positions.
type window struct {
	events   []record.Event
	rejected []plugin.DirtyRow
	err      error
}

func (w *window) release() {
	for _, e := range w.events {
		if e.Batch != nil {
			e.Batch.Release()
		}
	}
}

// collector turns events of the log into windows.
type collector struct {
	f      *follower
	tables []*rows
	from   record.Position
	rows   int
	bytes  int
	bad    []plugin.DirtyRow
}

// rows are those of one table in the current window.
type rows struct {
	schema   *record.Schema
	output   output
	key      []int
	decoder  Decoder
	kinds    []record.RowKind
	ordinals []int64
	times    []int64 // of the transactions, in milliseconds since 1970
	rejected []int
}

func newCollector(f *follower, log Log) (*collector, error) {
	c := &collector{f: f}
	for i, t := range f.sec.Tables {
		d, err := log.Decoder(i)
		if err != nil {
			c.release()
			return nil, ofTable(t.Table(), plugin.Permanent(fmt.Errorf("table %s: %w", t.Table(), err)))
		}
		r := &rows{schema: t, decoder: d, output: f.outputs[i]}
		if t.PrimaryKey != nil {
			for _, name := range t.PrimaryKey.Columns {
				r.key = append(r.key, t.Index(name))
			}
		}
		c.tables = append(c.tables, r)
	}
	var err error
	c.from, err = c.position(nil)
	return c, err
}

func (c *collector) release() {
	for _, r := range c.tables {
		r.decoder.Release()
	}
}

// position returns where the log has been read to.
func (c *collector) position(end *turn) (record.Position, error) {
	at := c.f.at
	at.Next = end
	token, err := json.Marshal(at)
	return record.Position{Rows: c.f.rows, Token: token, Done: end != nil}, err
}

// full reports whether the window is large enough. It rather ends between two transactions.
func (c *collector) full() bool {
	rows := c.f.r.task.MaxRows()
	if c.f.at.Skip == 0 {
		rows /= 2
	}
	return c.rows >= rows || c.bytes >= plugin.BatchBytes
}

// change adds the rows of an event, unless they have been read before.
func (c *collector) change(e *Event) {
	r := c.tables[e.Table]
	if n := e.rows(); c.f.seen+n <= c.f.skip { // perhaps with other columns
		c.f.seen += n
		return
	}
	before, after := record.UpdateBefore, record.UpdateAfter
	switch {
	case e.Kind == Insert:
		after = record.Insert
	case e.Kind == Delete:
		before = record.Delete
	case e.Before != nil && r.moved(e): // a key that changes is another row
		before, after = record.Delete, record.Insert
	}
	if e.Gone {
		after = record.Delete
	}
	for _, one := range []struct {
		kind record.RowKind
		row  [][]byte
	}{{before, e.Before}, {after, e.After}} {
		if one.row == nil {
			continue
		}
		if c.f.seen++; c.f.seen <= c.f.skip {
			continue
		}
		c.f.rows++
		c.f.at.Skip = c.f.seen
		if c.f.muted[e.Table] {
			continue
		}
		if j := c.f.judges[e.Table]; j == nil || !j.done(&c.f.current, r.decoder, one.row) {
			c.add(r, one.kind, one.row)
		}
	}
}

// rows returns the number of rows that an event has.
func (e *Event) rows() (n int64) {
	for _, row := range [][][]byte{e.Before, e.After} {
		if row != nil {
			n++
		}
	}
	return n
}

func (r *rows) moved(e *Event) bool {
	for _, k := range r.key {
		if !bytes.Equal(e.Before[k], e.After[k]) {
			return true
		}
	}
	return false
}

func (c *collector) add(r *rows, kind record.RowKind, row [][]byte) {
	for _, v := range row {
		c.bytes += len(v) + 8
	}
	c.rows++
	r.kinds, r.ordinals, r.times = append(r.kinds, kind), append(r.ordinals, c.f.rows), append(r.times, c.f.current.Time.UnixMilli())
	if err := r.decoder.Add(row); err != nil {
		r.rejected = append(r.rejected, len(r.kinds)-1)
		c.bad = append(c.bad, plugin.DirtyRow{Raw: r.text(row), Err: plugin.Permanent(fmt.Errorf("table %s, %w", r.schema.Table(), err)),
			Table: r.schema.Table(), Split: c.f.split.ID, At: record.Position{Rows: c.f.rows}})
	}
}

// text describes a row for the report of a rejected row.
func (r *rows) text(row [][]byte) []byte {
	var out []byte
	for i, c := range r.schema.Columns {
		if i > 0 {
			out = append(out, ", "...)
		}
		out = fmt.Appendf(out, "%s = %s", c.Name, r.decoder.Text(i, row[i]))
	}
	return out
}

// flush passes on the window. end is why the section ends, or nil.
func (c *collector) flush(ctx context.Context, end *turn) error {
	to, err := c.position(end)
	if err != nil {
		return err
	}
	w := &window{rejected: c.bad}
	for _, r := range c.tables {
		if len(r.kinds) == 0 {
			continue
		}
		b, err := r.batch()
		if err != nil {
			w.release()
			return err
		}
		b.Split, b.From, b.To = c.f.split.ID, c.from, c.from
		w.events = append(w.events, record.Event{Batch: b})
	}
	if len(w.events) == 1 {
		w.events[0].Batch.To = to
	} else { // the position moves when the rows of all tables are there
		w.events = append(w.events, record.Event{Batch: &record.Batch{Split: c.f.split.ID, From: c.from, To: to}})
	}
	c.from, c.rows, c.bytes, c.bad = to, 0, 0, nil
	c.f.send(ctx, w)
	return ctx.Err()
}

// batch returns the rows of a table.
func (r *rows) batch() (*record.Batch, error) {
	schema, data := r.schema, r.decoder.Build()
	if p := r.output.projection; p != nil {
		schema, data = p.to, p.apply(data)
	}
	b := record.NewBatch(schema, data)
	b.Kinds, b.Ordinals = r.kinds, r.ordinals
	b.SetTimes(r.times, time.Now())
	rejected := r.rejected
	r.kinds, r.ordinals, r.times, r.rejected = nil, nil, nil, nil
	if len(rejected) == 0 {
		return b, nil
	}
	keep := make([]bool, b.Rows())
	for i := range keep {
		keep[i] = true
	}
	for _, i := range rejected {
		keep[i] = false
	}
	defer b.Release()
	return record.Filter(b, keep)
}
