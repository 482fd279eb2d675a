package plan

import (
	"slices"

	"seikan/engine/foundation/cause"
	"seikan/engine/jobfile/conf"
)

// blame gives the side and the connection of a block to the problems from an index on. If the block has asked its source, and that
// has refused, they are those of the source.
func (b *builder) blame(n *node, from int) {
	for i := from; i < len(*b.problems); i++ {
		p := &(*b.problems)[i]
		blamed := n
		if cause.Of(*p).Side == cause.Source {
			blamed = n.onlySource()
		}
		if blamed != nil && !p.Warning {
			p.Facts.Side, p.Facts.Connection = blamed.kind, blamed.connection
		}
	}
}

// onlySource returns the source of the rows of a block, or nil if there are several.
func (n *node) onlySource() *node {
	if len(n.parents) == 1 {
		return n.parents[0].onlySource()
	}
	if n.kind != cause.Source {
		return nil
	}
	return n
}

// blameByPosition gives each problem without a side that of the block at which it points.
func blameByPosition(problems conf.Diagnostics, nodes []*node) {
	for i := range problems {
		p := &problems[i]
		if p.Warning || p.Facts.Side != "" || p.Pos.Line == 0 {
			continue
		}
		owns := func(n *node) bool { return n.at == p.Pos || hasPosition(n.block, p.Pos) }
		if k := slices.IndexFunc(nodes, owns); k >= 0 {
			p.Facts.Side, p.Facts.Connection = nodes[k].kind, nodes[k].connection
		}
	}
}

// hasPosition reports whether a value, or a key or value within it, is at a position.
func hasPosition(value *conf.Node, at conf.Pos) bool {
	inField := func(f *conf.Field) bool { return f.KeyPos == at || hasPosition(f.Value, at) }
	inItem := func(item *conf.Node) bool { return hasPosition(item, at) }
	return value != nil && (value.Pos == at || slices.ContainsFunc(value.Fields, inField) || slices.ContainsFunc(value.Items, inItem))
}
