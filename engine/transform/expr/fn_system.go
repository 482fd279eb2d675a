package expr

import (
	"encoding/binary"
	"encoding/hex"

	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

var systemFunctions = []builtin{
	{name: "COALESCE", params: "a:any b:any*", doc: "The first argument that is not null, in the common type of all.", make: coalesce},
	{name: "IFNULL", params: "a:any b:any", doc: "a, or b where a is null.", make: coalesce},
	{name: "MULTI_IF", params: "condition:any value:any more:any*", form: "MULTI_IF(condition, value, …, otherwise)", doc: "The value after the first condition that is true, else the last one. Like CASE WHEN.", make: multiIf},
	{name: "NULLIF", params: "a:any b:any", doc: "Null where a equals b, else a.", make: nullIf},
	{name: "UUID", volatile: true, doc: "A random UUID.", make: func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			var u [16]byte
			binary.BigEndian.PutUint64(u[:8], r.f.env.Random())
			binary.BigEndian.PutUint64(u[8:], r.f.env.Random())
			u[6], u[8] = u[6]&0x0f|0x40, u[8]&0x3f|0x80 // version 4, RFC 9562
			for i, b := range [5][]byte{u[:4], u[4:6], u[6:8], u[8:10], u[10:]} {
				if i > 0 {
					r.append('-')
				}
				r.out.data = hex.AppendEncode(r.out.data, b)
			}
			return nil
		})
	}},
}

// coalesce compiles COALESCE and IFNULL. The result has the common type of the arguments.
func coalesce(k *call) (*node, error) {
	values, err := k.c.unify(k.e, k.args)
	if err != nil {
		return nil, err
	}
	conds := make([]*node, len(values)-1)
	for i := range conds {
		var first *node
		first, values[i] = k.c.once(values[i])
		conds[i] = k.c.present(k.e, first)
	}
	return k.c.choose(k.e, conds, values), nil
}

// present compiles x IS NOT NULL.
func (c *compiler) present(e syntax.Expr, n *node) *node {
	return c.node(e, record.Of(record.Boolean), []*node{n}, func(f *frame, out *vec) {
		in := n.run(f)
		for i := range out.b {
			out.b[i] = !in.isNull(i)
		}
	})
}

// nullIf compiles NULLIF, which compares like =.
func nullIf(k *call) (*node, error) {
	a, b := k.args[0], k.args[1]
	if a.typ.Kind == record.Null || b.typ.Kind == record.Null {
		return a, nil
	}
	first, a := k.c.once(a)
	same, err := k.c.compare(k.e, "=", first, b)
	if err != nil {
		return nil, err
	}
	return k.c.choose(k.e, []*node{same}, []*node{k.c.nullOf(a.at, a.typ), a}), nil
}

func multiIf(k *call) (*node, error) {
	if len(k.args)%2 == 0 {
		return nil, at(k.e, "MULTI_IF has %d arguments; usage: %s", len(k.args), k.def.usage(k.name))
	}
	var conds, values []*node
	for i, a := range k.args {
		switch {
		case i%2 == 1 || i == len(k.args)-1:
			values = append(values, a)
		case a.typ.Kind == record.Null:
			conds = append(conds, k.c.nullOf(a.at, record.Of(record.Boolean)))
		case a.typ.Kind != record.Boolean:
			return nil, k.fail(i, "a condition must be BOOLEAN; this is %s", a.typ)
		default:
			conds = append(conds, a)
		}
	}
	values, err := k.c.unify(k.e, values)
	if err != nil {
		return nil, err
	}
	return k.c.choose(k.e, conds, values), nil
}
