package iceberg

import (
	"cmp"
	"slices"
	"strings"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/record"
	"seikan/engine/transform/expr"
	"seikan/engine/transform/expr/syntax"
)

// pruner skips manifests and files in which no row can satisfy a condition. The zero pruner skips none.
type pruner struct {
	root    *predicate
	columns []int // field IDs
}

// predicate is a condition that is true at least where the query's is. nil is always true.
type predicate struct {
	op       string // AND, OR, IS NULL, =, <, <=, > or >=
	children []*predicate
	field    ice.NestedField
	value    ice.Literal
}

type predicateBuilder struct {
	schema  *record.Schema
	fields  []ice.NestedField
	columns []int
}

func newPruner(where syntax.Expr, schema *record.Schema, fields []ice.NestedField) pruner {
	b := &predicateBuilder{schema: schema, fields: fields}
	root := b.build(where)
	return pruner{root, b.columns}
}

func (b *predicateBuilder) build(e syntax.Expr) *predicate {
	switch e := e.(type) {
	case *syntax.Paren:
		return b.build(e.X)
	case *syntax.Binary:
		if mirrored := map[string]string{"=": "=", "<": ">", "<=": ">=", ">": "<", ">=": "<="}[e.Op]; mirrored != "" {
			return cmp.Or(b.compare(e.L, e.Op, e.R), b.compare(e.R, mirrored, e.L))
		} else if e.Op == "AND" || e.Op == "OR" {
			return &predicate{op: e.Op, children: []*predicate{b.build(e.L), b.build(e.R)}}
		}
	case *syntax.Between:
		if !e.Not {
			return &predicate{op: "AND", children: []*predicate{b.compare(e.X, ">=", e.Lo), b.compare(e.X, "<=", e.Hi)}}
		}
	case *syntax.In:
		if p := (&predicate{op: "OR"}); !e.Not {
			for _, item := range e.List {
				p.children = append(p.children, b.compare(e.X, "=", item))
			}
			return p
		}
	case *syntax.IsNull:
		if !e.Not {
			return b.compare(e.X, "IS NULL", nil)
		}
	}
	return nil
}

// compare returns nil unless the operands are a column and a constant that has an exact value in the column's stored type.
func (b *predicateBuilder) compare(column syntax.Expr, op string, constant syntax.Expr) *predicate {
	program, err := expr.Compile(column, b.schema, expr.ANSI)
	if err != nil {
		return nil
	}
	i, ok := program.Column()
	if !ok {
		return nil
	}
	p := &predicate{op: op, field: b.fields[i]}
	read := b.schema.Columns[i].Type
	if stored, _ := datafile.Column(p.field); !wallClock(stored.Type).Equal(read) {
		return nil
	}
	var text string
	switch c := constant.(type) {
	case nil:
	case *syntax.Number, *syntax.Unary:
		text = c.String()
		ok = (read.Kind.Integer() || read.Kind == record.Decimal) && !strings.ContainsAny(text, "eE")
	case *syntax.Text:
		text = c.Value
		ok = read.Kind == record.String || (read.Kind.Temporal() && isLocalTime(text))
	case *syntax.Moment:
		text = c.Value
		ok = read.Kind.Temporal() && isLocalTime(text)
	default:
		return nil
	}
	if constant != nil {
		value, err := datafile.Parse(p.field, text)
		if !ok || err != nil {
			return nil
		}
		p.value = datafile.Value(p.field.Type, value, 0)
	}
	b.columns = append(b.columns, p.field.ID)
	return p
}

func isLocalTime(text string) bool {
	return strings.Trim(text, "0123456789-:. T") == "" && strings.Count(text, "-") <= 2
}

// holds evaluates p, given which comparisons may be true.
func (p *predicate) holds(possible func(*predicate) bool) bool {
	switch {
	case p == nil:
		return true
	case p.op == "OR":
		return slices.ContainsFunc(p.children, func(c *predicate) bool { return c.holds(possible) })
	case p.op == "AND":
		return !slices.ContainsFunc(p.children, func(c *predicate) bool { return !c.holds(possible) })
	}
	return possible(p)
}

// within reports whether a comparison may be true for a value whose transform lies between two bounds. A nil bound is unknown.
func (p *predicate) within(f ice.PartitionField, lowerBound, upperBound []byte, hasNull bool) bool {
	if _, unknown := f.Transform.(ice.UnknownTransform); unknown || (p.op != "=" && p.op != "IS NULL" && !f.Transform.PreservesOrder()) {
		return true
	}
	t := f.Transform.ResultType(p.field.Type)
	v := datafile.Transform(f, p.value)
	lower := datafile.Decode(t, lowerBound)
	upper := datafile.Decode(t, upperBound)
	if day, ok := v.(ice.Int32Literal); ok && t.Equals(ice.DateType{}) {
		v = ice.DateLiteral(day)
	}
	exact := v != nil && f.Transform.Equals(ice.IdentityTransform{})
	switch p.op {
	case "IS NULL":
		return hasNull
	case "<", "<=":
		return !datafile.Less(v, lower) && !(p.op == "<" && exact && lower != nil && v.Equals(lower))
	case ">", ">=":
		return !datafile.Less(upper, v) && !(p.op == ">" && exact && upper != nil && v.Equals(upper))
	}
	return !datafile.Less(v, lower) && !datafile.Less(upper, v)
}

func (p pruner) keepsFile(spec ice.PartitionSpec, f *datafile.File) bool {
	return p.root.holds(func(c *predicate) bool {
		for _, by := range spec.FieldsBySourceID(c.field.ID) {
			if value := f.Partition[by.FieldID]; !c.within(by, value, value, value == nil) {
				return false
			}
		}
		nulls, counted := f.Nulls[c.field.ID]
		return c.within(ice.PartitionField{Transform: ice.IdentityTransform{}}, f.Lower[c.field.ID], f.Upper[c.field.ID], nulls > 0 || !counted)
	})
}

func (p pruner) keepsManifest(spec ice.PartitionSpec, m ice.ManifestFile) bool {
	summaries := m.Partitions()
	return len(summaries) != spec.NumFields() || p.root.holds(func(c *predicate) bool {
		for i, by := range spec.Fields() {
			if s := summaries[i]; by.SourceID() == c.field.ID && s.LowerBound != nil && s.UpperBound != nil && !c.within(by, *s.LowerBound, *s.UpperBound, s.ContainsNull) {
				return false
			}
		}
		return true
	})
}
