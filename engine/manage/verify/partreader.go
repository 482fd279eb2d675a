package verify

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"golang.org/x/sync/errgroup"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
	"seikan/engine/runtime/task"
)

// partRows is the number of rows that are compared at a time.
const partRows = 100_000

// errCompareWhole means that a table cannot be compared in parts: the transforms change the values by which it is divided, or its
// database orders them in its own way.
var errCompareWhole = errors.New("the table must be compared as a whole")

// partReader reads a table of the source and the target that has its rows in parts.
type partReader struct {
	pipeline     *plan.Pipeline
	sink         *plan.SinkNode
	table        string // as the rows of the sink name it; "" for all
	source       plugin.Selector
	from         string // table of source
	target       plugin.Selector
	input, names []string // columns of the sink's input, and their names in the target
	types        []record.Type
	derivation   *plugin.Derivation
}

// newPartReader returns how to read t in parts, or nil.
func newPartReader(pipeline *plan.Pipeline, source plugin.Source, sink *plan.SinkNode, st plan.SinkTable, t *target) *partReader {
	sourceSelector := plugin.ResolveSource(source).Selector
	targetSelector := plugin.ResolveSource(t.source).Selector
	if sourceSelector == nil || targetSelector == nil || st.Derivation == nil || t.table.respelledKey {
		return nil
	}
	c := &partReader{
		pipeline:   pipeline,
		sink:       sink,
		table:      st.Table,
		source:     sourceSelector,
		from:       st.Derivation.Source.Table(),
		derivation: st.Derivation,
		target:     targetSelector,
		input:      t.input.Names(),
		names:      t.names,
	}
	if len(sink.Tables) == 1 {
		c.table = ""
	}
	if c.names == nil {
		c.names = c.input
	}
	for _, column := range t.input.Columns {
		c.types = append(c.types, column.Type)
	}
	return c
}

// byParts compares a target part by part.
func (c *Comparison) byParts(ctx context.Context, t *target) (err error) {
	divided := t.parts.source.Divide(t.parts.from, c.partRows)
	e, err := divided.Enumerator(ctx, c.task(t.parts.pipeline.Source.Action), nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, e.Close()) }()
	next, last := "", false     // where the next range begins, and whether there is none
	nulls := plugin.RowSubset{} // the rows that are in no range
	sawNulls := false
	for {
		found, err := e.Discover(ctx)
		if err != nil {
			return fmt.Errorf("find what to read: %w", err)
		}
		for _, split := range found.Splits {
			part, ok := divided.PartOf(split)
			if !ok {
				return errCompareWhole
			}
			if !part.Null {
				if last || part.From != next { // the ranges overlap or have a gap
					return errCompareWhole
				}
				next = part.To
				last = part.To == ""
				nulls = plugin.RowSubset{Column: part.Column, Null: true}
			}
			sawNulls = sawNulls || part.Null
			if err := c.comparePart(ctx, t, part); err != nil {
				return err
			}
		}
		switch {
		case found.Done && !last:
			return errCompareWhole
		case found.Done && !sawNulls && t.mayHaveNulls(nulls.Column):
			return c.comparePart(ctx, t, nulls)
		case found.Done:
			return nil
		}
	}
}

// mayHaveNulls reports whether the target may have nulls in its copy of a column of the source, which may be "" for none.
func (t *target) mayHaveNulls(name string) bool {
	if name == "" {
		return false
	}
	stored := t.source.Tables()[0]
	i := stored.Index(t.parts.names[t.parts.column(name, t.table)])
	return i < 0 || !stored.Columns[i].NotNull
}

func (c *Comparison) comparePart(ctx context.Context, t *target, part plugin.RowSubset) error {
	in, ok := t.parts.inTarget(part, t.table)
	if !ok {
		return errCompareWhole
	}
	if equal, err := c.provenEqual(ctx, t, part, in.part); equal || err != nil {
		return err
	}
	t.table.beginPart()
	if err := c.readPart(ctx, t, part); err != nil {
		return err
	}
	if len(t.table.source.rows)+len(t.table.target.rows) > heldRows {
		return errCompareWhole // the statistics of the database were wrong
	}
	if t.table.endPart() {
		if err := c.readPart(ctx, t, part); err != nil {
			return err
		}
		t.table.settle()
	}
	return nil
}

// targetPart is a part of the source as the sink's input and the target have it.
type targetPart struct {
	part   plugin.RowSubset
	column int // of the input; -1 for all rows
	inside func(arrow.Array, int) bool
}

// inTarget translates a part of the source, or returns false if its rows cannot be told in the target.
func (p *partReader) inTarget(part plugin.RowSubset, t *Table) (in targetPart, ok bool) {
	in = targetPart{part: part, column: -1}
	if part.Column == "" {
		return in, true
	}
	if in.column = p.column(part.Column, t); in.column < 0 {
		return in, false
	}
	in.part.Column = p.names[in.column]
	in.inside, ok = membership(part, p.types[in.column])
	return in, ok
}

// readPart gives a part of both sides to the table of t.
func (c *Comparison) readPart(ctx context.Context, t *target, part plugin.RowSubset) error {
	p := t.parts
	source, ok := p.source.Select(p.from, part)
	if !ok {
		return errCompareWhole
	}
	in, ok := p.inTarget(part, t.table)
	if !ok {
		return errCompareWhole
	}
	target, ok := p.target.Select(p.target.Tables()[0].Table(), in.part)
	if !ok {
		return errCompareWhole
	}

	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error {
		rejected := func(row plugin.DirtyRow) { t.table.reject(&t.table.result.SourceRejected, row) }
		err := task.Scan(ctx, c.plan, p.pipeline, source, rejected, &c.found, func(sink *plan.SinkNode, b *record.Batch) error {
			if sink != p.sink || (p.table != "" && b.Schema.Table() != p.table) {
				return nil
			}
			for i := range b.Rows() {
				if in.column >= 0 && !in.inside(b.Data.Column(in.column), i) {
					return errCompareWhole
				}
			}
			if err := c.takeSource(ctx, t, b); err != nil {
				return err
			}
			return c.throttle(ctx, b)
		})
		if err != nil {
			return fmt.Errorf("read the source: %w", err)
		}
		return nil
	})
	both.Go(func() error { return c.readTarget(ctx, t, target) })
	return both.Wait()
}

// column returns the column of the sink's input that seems to have the values of a column of the source, or -1. Whether that is
// so shows in the rows.
func (p *partReader) column(name string, t *Table) int {
	if i := slices.Index(p.input, p.derivation.Of(name).Name); i >= 0 {
		return i
	}
	if i := slices.IndexFunc(p.input, func(n string) bool { return strings.EqualFold(n, name) }); i >= 0 {
		return i
	}
	return slices.Index(p.input, t.columns[t.lookup].name)
}

// sourceColumn returns the column of the source that has the values of the lookup column, or "" if a transform changes them. The
// source would not find its rows by such values, and they would count as deleted.
func (p *partReader) sourceColumn(t *Table) string {
	return p.derivation.CopyOf(t.columns[t.lookup].name)
}

// membership returns a function that reports whether a value belongs to a part, or false if that cannot be told for the type.
func membership(p plugin.RowSubset, t record.Type) (func(arrow.Array, int) bool, bool) {
	if p.Null {
		return func(col arrow.Array, i int) bool { return col.IsNull(i) }, true
	}
	if p.Values != nil {
		asked := map[string]bool{}
		for _, v := range p.Values {
			asked[folded(v)] = true
		}
		print := textvalue.Printer(t, textvalue.Options{})
		text := []byte{}
		return func(col arrow.Array, i int) bool {
			text = print(text[:0], col, i)
			return asked[folded(string(text))]
		}, true
	}
	var value func(arrow.Array, int) int64
	parse := func(text string) (int64, bool) {
		n, err := strconv.ParseInt(text, 10, 64)
		return n, err == nil
	}
	switch {
	case t.Kind.Integer():
		value = integerValue(t)
	case t.Kind == record.Date:
		value = func(col arrow.Array, i int) int64 { return int64(col.(*array.Date32).Value(i)) }
		parse = func(text string) (int64, bool) {
			n, ok := textvalue.ParseDate([]byte(text))
			return int64(n), ok
		}
	case t.Kind == record.Decimal && t.Scale == 0:
		value = func(col arrow.Array, i int) int64 {
			n := col.(*array.Decimal128).Value(i)
			return clamp(n.HighBits(), n.LowBits())
		}
	default:
		return nil, false
	}
	from, hasFrom := parse(p.From)
	to, hasTo := parse(p.To)
	if (!hasFrom && p.From != "") || (!hasTo && p.To != "") {
		return nil, false
	}
	return func(col arrow.Array, i int) bool {
		if col.IsNull(i) {
			return false
		}
		v := value(col, i)
		return (p.From == "" || v >= from) && (p.To == "" || v < to)
	}, true
}

// folded returns a text as databases compare it that ignore case and trailing spaces.
func folded(text string) string { return strings.ToLower(strings.TrimRight(text, " ")) }

// clamp returns a number of 128 bits, or the nearest one of 64.
func clamp(high int64, low uint64) int64 {
	switch {
	case high == int64(low)>>63:
		return int64(low)
	case high < 0:
		return math.MinInt64
	}
	return math.MaxInt64
}
