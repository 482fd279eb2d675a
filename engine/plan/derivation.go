package plan

import (
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// derivations has, by vertex and table, a derivation for each way by which rows reach the table. The derivation is nil behind a
// transform that merges tables.
type derivations []map[string][]*plugin.Derivation

// derivations follows the columns of the source's tables through the transforms.
func (p *Pipeline) derivations() derivations {
	source := make(map[string][]*plugin.Derivation, len(p.Source.Tables))
	for _, t := range p.Source.Tables {
		source[t.Table()] = []*plugin.Derivation{{Source: t}}
	}
	all := derivations{source}
	for _, t := range p.Transforms {
		out := map[string][]*plugin.Derivation{}
		for _, table := range t.Tables {
			in := all.reaching(t.Inputs, table.Input.Table(), len(t.Tables) == 1)
			for _, s := range table.Outputs {
				out[s.Table()] = append(out[s.Table()], table.derive(in, s, t.Factory.KeepsRows))
			}
		}
		all = append(all, out)
	}
	return all
}

// reaching returns the derivation of a table of some vertices, or nil unless its rows have a single one. With anyName, every
// table counts.
func (d derivations) reaching(vertices []int, table string, anyName bool) *plugin.Derivation {
	if found := joinLeaving(d, vertices, table, anyName); len(found) == 1 {
		return found[0]
	}
	return nil
}

// derive returns the derivation of an output, given that of the input. converts is plugin.TransformFactory.KeepsRows.
func (t TransformTable) derive(in *plugin.Derivation, output *record.Schema, converts bool) *plugin.Derivation {
	if in == nil || t.Options == nil {
		return in
	}
	out := &plugin.Derivation{Source: in.Source, Columns: map[string]plugin.DerivedColumn{}, Filtered: in.Filtered || t.filters}
	next := t.derivedColumns(output, converts)
	for _, c := range in.Source.Columns {
		before := in.Of(c.Name)
		after, arrives := next[before.Name]
		after.Values = max(after.Values, before.Values)
		if !arrives {
			after.Values = plugin.Replaced
		}
		if after != (plugin.DerivedColumn{Name: c.Name}) {
			out.Columns[c.Name] = after
		}
	}
	return out
}

// derivedColumns returns what becomes of the input columns that an output has. A copy under the same name is preferred to another
// copy, and that to a computed column with the same name.
func (t TransformTable) derivedColumns(output *record.Schema, converts bool) map[string]plugin.DerivedColumn {
	out := make(map[string]plugin.DerivedColumn, len(output.Columns))
	for i, c := range output.Columns {
		from := t.copiedFrom(output, i)
		if from < 0 {
			if _, copied := out[c.Name]; !copied {
				out[c.Name] = plugin.DerivedColumn{Name: c.Name, Values: t.changeOf(c.Name, converts)}
			}
			continue
		}
		name := t.Input.Columns[from].Name
		if earlier, found := out[name]; !found || earlier.Values != plugin.Copied || name == c.Name {
			out[name] = plugin.DerivedColumn{Name: c.Name}
		}
	}
	return out
}

// copiedFrom returns the input column whose values a column of an output has, or -1. If the transform does not say, that is the
// one with the same name and declaration.
func (t TransformTable) copiedFrom(output *record.Schema, column int) int {
	if t.copies != nil {
		return t.copies[column]
	}
	c := output.Columns[column]
	from := t.Input.Index(c.Name)
	if from < 0 || !t.Input.Columns[from].Type.Equal(c.Type) || t.Input.Columns[from].Origin != c.Origin {
		return -1
	}
	return from
}

// changeOf returns how the transform changes a column that it computes in place.
func (t TransformTable) changeOf(column string, converts bool) plugin.ValueChange {
	switch {
	case slices.Contains(t.masks, plugin.Mask{Column: column, Distinct: true}):
		return plugin.Hashed
	case converts && len(t.masks) == 0:
		return plugin.Converted
	}
	return plugin.Replaced
}
