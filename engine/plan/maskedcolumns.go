package plan

import (
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// ColumnsAt returns the columns of a source's table that reach a target with a mask, and those that reach it with their own
// values. A column that is left out or computed in another way is in neither list.
func (p *Pipeline) ColumnsAt(source *record.Schema, at Target) (masked, inClear []string) {
	sink := p.Sinks[at.Sink]
	table := sink.Tables[at.Table]
	hidden := p.MaskedColumns(sink, table.Table)
	for _, c := range source.Columns {
		result := plugin.DerivedColumn{Name: c.Name}
		if table.Derivation != nil {
			result = table.Derivation.Of(c.Name)
		}
		switch {
		case slices.Contains(hidden, result.Name):
			masked = append(masked, c.Name)
		case result.Values <= plugin.Converted && table.Schema.Index(result.Name) >= 0:
			inClear = append(inClear, c.Name)
		}
	}
	return masked, inClear
}
