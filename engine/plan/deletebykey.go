package plan

import (
	"slices"

	"seikan/engine/plugin"
)

// rowFilter is a table of a transform that drops rows because of their values.
type rowFilter struct {
	vertex int
	table  *TransformTable
}

// canDeleteByKey reports whether the filters of a source's table can do without old values, by passing on all deletes.
// That is harmless only if a delete can hit no other row than its own: all targets behind the filters must find rows
// by the source's unchanged key, and get no rows from elsewhere.
func (p *Pipeline) canDeleteByKey(in changePath, old plugin.OldRows, filters []rowFilter, paths map[Target][]Step) bool {
	key := keyOf(in.source)
	if !containsAll(old.Columns, key) || slices.ContainsFunc(filters, func(f rowFilter) bool { return f.table.copies == nil }) {
		return false
	}
	for _, target := range p.Targets(in.source.Table()) {
		filtered := slices.ContainsFunc(filters, func(f rowFilter) bool {
			return slices.Contains(paths[target], Step{f.vertex, f.table.Input.Table()})
		})
		t := p.Sinks[target.Sink].Tables[target.Table]
		if filtered && (t.KeyOrigin != plugin.DeclaredKey || len(upsertKey(t)) != len(key)) {
			return false
		}
	}
	return true
}
