package fakesource

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

// maxBatch is the maximum number of rows in a batch.
const maxBatch = plugin.BatchRows

// table has the options for one table.
type table struct {
	opts     *option.Values
	schema   *record.Schema
	columnar bool // the schema uses columns instead of fields
	rows     int64
	splits   int64
	interval time.Duration
	seed     *int64
	written  []givenRow // rows given in the job file, if any
}

func newTable(opts *option.Values, name string) (*table, error) {
	schema, err := schemaconf.ParseSchema(opts.Tree("schema"))
	if err != nil {
		return nil, err
	}
	named := *schema
	if named.Catalog == "" {
		named.Catalog = spec.Name
	}
	if named.Path == (record.TablePath{}) {
		named.Path.Table = name
	}
	schema = named.WithColumns(schema.Columns)
	t := &table{
		opts: opts, schema: schema, columnar: opts.Tree("schema").Get("columns") != nil,
		rows: opts.Int("row.num"), splits: opts.Int("split.num"),
		interval: time.Duration(opts.Int("split.read-interval")) * time.Millisecond,
	}
	if opts.Given("seed") {
		seed := opts.Int("seed")
		t.seed = &seed
	}
	if opts.Given("rows") {
		if t.written, err = parseRows(opts, schema); err != nil {
			return nil, err
		}
		_, err = t.open(bounds{Rows: -1})
		return t, err
	}
	_, err = t.open(bounds{})
	return t, err
}

// rows generates the rows of a split.
type rows struct {
	schema   *record.Schema
	interval time.Duration
	count    int64
	key      uint64
	columns  []generator
	chunk    int64 // rows per batch

	fixed arrow.RecordBatch // rows given in the job file; columns is nil then
	kinds []record.RowKind  // nil if all rows are inserts
}

// open prepares the rows of a split.
func (t *table) open(b bounds) (*rows, error) {
	r := &rows{schema: t.schema, interval: t.interval, count: b.Rows, key: b.Seed}
	if b.Rows < 0 {
		return r, t.fix(r, b.Now)
	}
	m := &maker{opts: t.opts, year: max(b.Now.Year(), 1)}
	var width int64
	for i, c := range t.schema.Columns {
		if c.Default != nil {
			g, err := t.defaulted(i, c)
			if err != nil {
				return nil, err
			}
			r.columns, width = append(r.columns, g), width+16
			continue
		}
		s, err := t.sizes(m.defaults(), i, c)
		if err != nil {
			return nil, err
		}
		g, w, err := m.column(c.Type, s)
		if err != nil {
			return nil, advice.Errorf("column %q: %w", advice.Column(c.Name), err)
		}
		r.columns, width = append(r.columns, g), width+w
	}
	if width > maxRow {
		return nil, t.opts.Problem("schema", fmt.Sprintf("at most %d MiB a row", maxRow>>20), "a row of table %s would take %d MiB", t.schema.Table(), width>>20)
	}
	r.chunk = min(max(plugin.BatchBytes/max(width, 1), 1), maxBatch)
	return r, nil
}

// sizes returns the sizes of the values of column i. s has what applies if the column does not say.
func (t *table) sizes(s sizes, i int, c record.Column) (sizes, error) {
	if !t.columnar {
		return s, nil
	}
	s.text = 0
	if c.Length != nil {
		if *c.Length > maxSize {
			return s, t.opts.Problem("schema", fmt.Sprintf("at most %d", maxSize), "column %q is %d characters long", c.Name, *c.Length)
		}
		s.text = int(*c.Length)
		if s.text > 0 {
			s.bytes = s.text
		}
	}
	if f := t.opts.Tree("schema").Get("columns").Value.Items[i].Lookup("columnScale"); f != nil && f.Value.Kind != conf.Null {
		scale, err := strconv.Atoi(strings.TrimSpace(f.Value.Text))
		if err != nil || scale < 0 || scale > maxSize {
			return s, t.opts.Problem("schema", fmt.Sprintf("a number from 0 to %d", maxSize), "columnScale of column %q is %q", c.Name, f.Value.Text)
		}
		s.scale = scale
	}
	return s, nil
}

func (t *table) defaulted(i int, c record.Column) (generator, error) {
	v := &conf.Node{Kind: conf.String, Text: fmt.Sprint(c.Default), Pos: t.opts.ValuePos("schema")}
	if f, ok := c.Default.(string); ok {
		v.Text = f
	}
	b := array.NewBuilder(allocator, t.schema.Arrow().Field(i).Type)
	defer b.Release()
	if err := literal(b, c.Type, v, time.Time{}); err != nil {
		return nil, t.opts.Problem("schema", "a "+c.Type.String(), "defaultValue of column %q: %v", c.Name, err)
	}
	return constant(b.NewArray())
}

// batch returns about limit rows, starting at row from. It is empty if there are no more.
func (r *rows) batch(from, limit int64) (*record.Batch, error) {
	if r.columns == nil {
		from := min(from, r.count)
		to := min(from+min(limit, maxBatch), r.count)
		if to > from && to < r.count && r.kinds != nil && r.kinds[to-1] == record.UpdateBefore { // an update stays in one batch
			to++
		}
		b := record.NewBatch(r.schema, r.fixed.NewSlice(from, to))
		if r.kinds != nil {
			b.Kinds = r.kinds[from:to]
		}
		return b, nil
	}
	n := max(min(r.chunk, limit, r.count-from), 0)
	columns := make([]arrow.Array, len(r.columns))
	for i, g := range r.columns {
		columns[i] = g(branch(r.key, i), from, int(n))
		defer columns[i].Release()
	}
	return record.NewBatch(r.schema, array.NewRecordBatch(r.schema.Arrow(), columns, n)), nil
}
