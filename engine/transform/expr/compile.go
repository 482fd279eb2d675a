package expr

import (
	"context"
	"strings"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// maxSlots limits the size of a program. A slot takes about 8 bytes per row.
const maxSlots = 10_000

// compiler turns a syntax tree into nodes. Each node that computes something has its own slot.
type compiler struct {
	schema   *record.Schema
	mode     Mode
	slots    int
	columns  map[int]*node
	warnings []string
	scratch  frame // for computing constants
	unfolded bool  // for tests: compute constants row by row
}

func (c *compiler) slot() int {
	c.slots++
	return c.slots - 1
}

// node returns a node whose value fill computes into a vec of type t. If all arguments are constant, it is computed
// right away.
func (c *compiler) node(e syntax.Expr, t record.Type, args []*node, fill func(f *frame, out *vec)) *node {
	before := c.slots
	n := c.raw(e, t, fill)
	n.volatile = false
	for _, a := range args {
		n.volatile = n.volatile || a.volatile
	}
	for _, a := range args {
		if !a.constant() {
			return n
		}
	}
	c.fold(n)
	if n.value != nil && c.slots == before+1 {
		c.slots = before // it never runs again
	}
	return n
}

// raw is node without constant folding.
func (c *compiler) raw(e syntax.Expr, t record.Type, fill func(f *frame, out *vec)) *node {
	n := &node{typ: t, at: e.At(), src: e, volatile: true}
	slot := c.slot()
	n.eval = func(f *frame) *vec {
		out := f.out(slot, n)
		fill(f, out)
		return out
	}
	return n
}

// fold computes a constant node at compile time, unless it is volatile or fails: the error then belongs to each row.
func (c *compiler) fold(n *node) {
	if c.unfolded || n.volatile || n.value != nil || familyOf(n.typ.Kind) == famArray {
		return
	}
	f := &c.scratch
	f.slots = append(f.slots, make([]vec, max(c.slots-len(f.slots), 0))...)
	f.start(context.Background(), nil, 1, Env{})
	v := n.run(f)
	f.bad = f.bad[:0]
	if f.fatal == nil && len(f.failed) == 0 {
		value := *v
		value.mask = 0
		n.value = &value
	}
	*v = vec{}
}

func (c *compiler) constant(e syntax.Expr, t record.Type, set func(v *vec)) *node {
	v := &vec{}
	v.reset(t, 1)
	set(v)
	v.mask = 0
	return &node{typ: t, at: e.At(), src: e, value: v}
}

func (c *compiler) nullOf(at int, t record.Type) *node {
	return &node{typ: t, at: at, value: zeroNull(t)}
}

// expr compiles e. The result has the type that a column of it would have; full gives all digits of a number.
func (c *compiler) expr(e syntax.Expr) (*node, error) {
	if c.slots > maxSlots {
		return nil, at(e, "the expression has more than %d parts; use IN for long lists", maxSlots)
	}
	n, err := c.any(e)
	if err == nil && n.src == nil {
		n.src = e
	}
	return n, err
}

func (c *compiler) any(e syntax.Expr) (*node, error) {
	switch x := e.(type) {
	case *syntax.Column:
		return c.columnRef(x)
	case *syntax.Number:
		return c.number(x, x.Text)
	case *syntax.Text:
		return c.textOf(e, x.Value), nil
	case *syntax.Null:
		return c.nullOf(e.At(), record.Of(record.Null)), nil
	case *syntax.Moment:
		n, err := c.moment(x)
		return written(n), err
	case *syntax.Paren:
		return c.expr(x.X)
	case *syntax.Unary:
		return c.unary(x)
	case *syntax.Binary:
		return c.binary(x)
	case *syntax.IsNull:
		return c.nullTest(x)
	case *syntax.IsTrue:
		return c.truthTest(x)
	case *syntax.In:
		return c.in(x)
	case *syntax.Like:
		return c.like(x)
	case *syntax.Between:
		return c.between(x)
	case *syntax.Case:
		return c.caseOf(x)
	case *syntax.Cast:
		return c.castTo(x)
	case *syntax.AtZone:
		return c.call(&syntax.Call{Pos: x.Pos, Name: "AT_TIME_ZONE"}, "AT_TIME_ZONE", []syntax.Expr{x.X, x.Zone})
	case *syntax.Call:
		return c.call(x, x.Name, x.Args)
	case *syntax.Extract:
		unit := &syntax.Text{Pos: x.Pos, Value: x.Unit}
		return c.call(&syntax.Call{Pos: x.Pos, Name: "EXTRACT"}, "EXTRACT", []syntax.Expr{unit, x.X})
	}
	return nil, at(e, "Unsupported SQL Expression: %s", e)
}

// columnRef resolves a column name. a.b is member b of the ROW or MAP column a. If there is no such column, a is the
// table.
func (c *compiler) columnRef(x *syntax.Column) (*node, error) {
	parts := x.Parts
	if len(parts) > 1 && !c.nested(parts[0]) {
		parts = parts[1:]
		if last := parts[len(parts)-1:]; c.find(parts[0]) < 0 && c.find(last[0]) >= 0 { // schema.table.column
			parts = last
		}
	}
	i := c.find(parts[0])
	if i < 0 {
		if len(x.Parts) == 1 && parts[0].Quote == 0 {
			switch strings.ToUpper(parts[0].Text) {
			case "TRUE":
				return c.boolean(x, true), nil
			case "FALSE":
				return c.boolean(x, false), nil
			}
		}
		return nil, c.unknown(x)
	}
	n := c.load(i, x)
	for k, p := range parts[1:] {
		switch n.typ.Kind {
		case record.Row:
			f := fieldIndex(n.typ, p.Text)
			if f < 0 {
				return nil, c.unknown(x)
			}
			n = c.member(x, n, f)
		case record.Map:
			if n.typ.Key.Kind != record.String {
				return nil, at(x, "%s: the keys of the map are %s; only maps with STRING keys can be read by name", x.Path(), n.typ.Key)
			}
			if rest := len(parts) - 2 - k; rest > 1 {
				return nil, at(x, "%s: a map must be the second-to-last part, or third-to-last when its values are rows", x.Path())
			}
			n = c.entry(x, n, p.Text)
		default:
			return nil, c.unknown(x)
		}
	}
	return n, nil
}

// nested reports whether name is a ROW or MAP column.
func (c *compiler) nested(name syntax.Name) bool {
	i := c.find(name)
	return i >= 0 && (c.schema.Columns[i].Type.Kind == record.Row || c.schema.Columns[i].Type.Kind == record.Map)
}

// find looks up a column by its name, first with the quotes, then without.
func (c *compiler) find(name syntax.Name) int {
	if name.Quote != 0 {
		if i := c.schema.Index(name.String()); i >= 0 {
			return i
		}
	}
	return c.schema.Index(name.Text)
}

func (c *compiler) unknown(x *syntax.Column) error {
	hint, here := "", elsewhere[strings.ToUpper(x.Path())]
	if bare := here == "NOW" || strings.HasPrefix(here, "CURRENT_"); bare && x.Parts[0].Quote == 0 { // SYSDATE without parentheses
		hint = "; did you mean " + here + "()?"
	} else if near := option.Nearest(x.Parts[len(x.Parts)-1].Text, c.schema.Names()); near != "" {
		hint = "; did you mean " + near + "?"
	} else if len(x.Parts) == 1 && x.Parts[0].Quote == '"' {
		hint = "; a string is written in single quotes"
	}
	return at(x, "can't find field [%s]%s", x.Path(), hint)
}

func fieldIndex(t record.Type, name string) int {
	for i, f := range t.Fields {
		if f.Name == name {
			return i
		}
	}
	return -1
}

// load returns the node of a column. All references to a column share one node.
func (c *compiler) load(i int, e syntax.Expr) *node {
	if n := c.columns[i]; n != nil {
		return n
	}
	slot, t := c.slot(), c.schema.Columns[i].Type
	n := &node{typ: t, at: e.At(), column: i + 1}
	n.eval = func(f *frame) *vec {
		v := &f.slots[slot]
		if v.view { // already loaded for this batch
			return v
		}
		if err := v.load(f.data.Column(i), t); err != nil {
			f.fatal = err
			v.reset(t, f.n)
			v.allNull(f.n)
		}
		return v
	}
	c.columns[i] = n
	return n
}
