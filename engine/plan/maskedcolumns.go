package plan

import (
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// ColumnsAt returns the columns that reach a target from a source's table with a mask, and those that reach it in clear. A column is
// listed under its name in the target and, unless it is computed, under that in the source. Opaque columns are in neither list.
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
	opaque := p.traced().opaque[source.Table()]
	for _, name := range table.Schema.Names() {
		switch {
		case slices.Contains(masked, name):
		case slices.Contains(hidden, name):
			masked = append(masked, name)
		case !slices.Contains(inClear, name) && !slices.Contains(opaque, name):
			inClear = append(inClear, name)
		}
	}
	return masked, slices.DeleteFunc(inClear, func(name string) bool { return slices.Contains(masked, name) })
}

// opaqueColumns returns the columns of the output that show no value of the input, because they are encrypted or made from no column.
func (t TransformTable) opaqueColumns(f *plugin.TransformFactory, opened plugin.ResolvedTransform) (names []string) {
	if len(t.Outputs) == 0 {
		return nil
	}
	output := t.Outputs[0]
	for i, c := range output.Columns {
		if t.copiedFrom(output, i) >= 0 {
			continue
		}
		if f.Defines == change.Masks || len(derivedFrom(opened, t.Input, output, i)) == 0 {
			names = append(names, c.Name)
		}
	}
	return names
}
