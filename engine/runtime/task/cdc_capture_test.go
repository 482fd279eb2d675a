package task

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// simulatedCapture reads the tables of a simulatedDatabase, in splits with random bounds.
type simulatedCapture struct {
	d       *simulatedDatabase
	schemas []*record.Schema
}

// capture reads tables with their present columns.
func (d *simulatedDatabase) capture(tables ...string) *simulatedCapture {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := &simulatedCapture{d: d}
	for _, s := range d.schemas {
		if slices.Contains(tables, s.Table()) {
			c.schemas = append(c.schemas, s)
		}
	}
	return c
}

func (c *simulatedCapture) Tables() []*record.Schema { return c.schemas }
func (c *simulatedCapture) Order(string) []string    { return []string{"id"} }
func (c *simulatedCapture) Traits() plugin.SourceTraits {
	return plugin.SourceTraits{Replayable: true, Stored: true, Varies: true}
}

// passages is the token of a position: the last row, and from where on each snapshot was read.
type passages struct {
	Last int64
	From []passage
}

type passage struct {
	After    int64 // -1 for the start of the split
	Snapshot string
}

func (c *simulatedCapture) Pieces(s plugin.Split) (out []cdc.Piece, err error) {
	var from, to int64
	if _, err := fmt.Sscan(string(s.Data), &from, &to); err != nil {
		return nil, err
	}
	var p passages
	if err := json.Unmarshal(s.At.Token, &p); err != nil {
		return nil, err
	}
	for _, p := range p.From {
		piece := cdc.Piece{Snapshot: p.Snapshot, From: []any{from}}
		if p.After >= 0 {
			piece.From, piece.After = []any{p.After}, true
		} else if from == 0 {
			piece.From = nil
		}
		out = append(out, piece)
	}
	return out, nil
}

type captureEnumerator struct {
	d       *simulatedDatabase
	schemas []*record.Schema
	Done    int
}

func (c *simulatedCapture) Enumerator(context.Context, plugin.Task, *plugin.State) (plugin.Enumerator, error) {
	return nil, errors.New("not used")
}

func (c *simulatedCapture) Only(_ context.Context, tables []string, _ plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	e := &captureEnumerator{d: c.d, schemas: slices.DeleteFunc(slices.Clone(c.schemas), func(s *record.Schema) bool { return !slices.Contains(tables, s.Table()) })}
	if state != nil {
		return e, json.Unmarshal(state.Data, e)
	}
	return e, nil
}

func (c *simulatedCapture) Visible(t *record.Schema) *record.Schema { return t }
func (c *simulatedCapture) NamedKey(string) bool                    { return false }

func (c *simulatedCapture) Current(_ context.Context, table string) (*record.Schema, error) {
	return c.d.capture(table).schemas[0], nil
}

func (c *simulatedCapture) Page(context.Context, *record.Schema, []byte) (*cdc.Page, error) {
	return nil, retry.Permanent(errors.New("no simulated table is copied again"))
}

func (e *captureEnumerator) Discover(context.Context) (plugin.Discovery, error) {
	e.d.mu.Lock()
	defer e.d.mu.Unlock()
	if e.Done >= len(e.schemas) {
		return plugin.Discovery{Done: true}, nil
	}
	s := e.schemas[e.Done]
	e.Done++
	var out []plugin.Split
	for from := int64(0); from < 100; {
		to := min(100, from+1+e.d.random.Int64N(60))
		out = append(out, plugin.Split{ID: fmt.Sprintf("%s:%d-%d", s.Table(), from, to), Table: s.Table(), Data: fmt.Append(nil, from, " ", to)})
		from = to
	}
	return plugin.Discovery{Splits: out, Done: e.Done == len(e.schemas)}, nil
}

func (e *captureEnumerator) Snapshot() (plugin.State, error) {
	data, err := json.Marshal(e)
	return plugin.State{Version: 1, Data: data}, err
}
func (e *captureEnumerator) Close() error { return nil }

func (c *simulatedCapture) Reader(context.Context, plugin.Task) (plugin.Reader, error) {
	return plugin.SequentialReader(c.open), nil
}

// captureReader reads a split from one snapshot, as jdbc.Capture does.
type captureReader struct {
	c      *simulatedCapture
	table  int // of the database
	schema *record.Schema
	rows   []values
	at     passages
	read   int64 // number of rows
	began  bool
}

func (c *simulatedCapture) open(_ context.Context, s plugin.Split) (plugin.SplitReader, error) {
	r := &captureReader{c: c, read: s.At.Rows}
	var from, to int64
	if _, err := fmt.Sscan(string(s.Data), &from, &to); err != nil {
		return nil, err
	}
	after := int64(-1)
	if s.At.Rows > 0 {
		if err := json.Unmarshal(s.At.Token, &r.at); err != nil {
			return nil, err
		}
		after, from = r.at.Last, r.at.Last+1
	}
	r.table = slices.IndexFunc(c.d.schemas, func(o *record.Schema) bool { return o.Table() == s.Table })
	r.schema = c.schemas[slices.IndexFunc(c.schemas, func(o *record.Schema) bool { return o.Table() == s.Table })]
	snapshot, rows := c.d.snapshot(r.table)
	r.at.From = append(r.at.From, passage{after, snapshot})
	for _, row := range rows {
		if row["id"] >= from && row["id"] < to {
			r.rows = append(r.rows, row)
		}
	}
	return r, nil
}

func (r *captureReader) Next(context.Context) (*record.Batch, error) {
	r.c.d.takes(20)
	b := array.NewRecordBuilder(memory.DefaultAllocator, r.schema.Arrow())
	defer b.Release()
	n := 0
	if r.began {
		if len(r.rows) == 0 {
			return nil, io.EOF
		}
		n = 1 + r.c.d.number(len(r.rows))
	}
	r.began = true // the first batch has no rows, only the snapshot
	for _, row := range r.rows[:n] {
		for i, c := range r.schema.Columns {
			if v, ok := row[c.Name]; ok {
				b.Field(i).(*array.Int64Builder).Append(v)
			} else {
				b.Field(i).AppendNull()
			}
		}
		r.at.Last = row["id"]
		r.read++
	}
	r.rows = r.rows[n:]
	token, err := json.Marshal(r.at)
	out := record.NewBatch(r.schema, b.NewRecordBatch())
	out.To = record.Position{Rows: r.read, Token: token}
	return out, err
}

func (r *captureReader) Close() error {
	r.c.d.release(r.table)
	return nil
}

// number returns a random number below n.
func (d *simulatedDatabase) number(n int) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.random.IntN(n)
}

var _ cdc.Capture = (*simulatedCapture)(nil)
