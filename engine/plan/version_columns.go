package plan

import (
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/record"
)

// keyNames returns the columns by which the target of a table replaces rows.
func (s *SinkNode) keyNames(t SinkTable) []string {
	var names []string
	for _, i := range s.replacingKey(t) {
		names = append(names, t.Schema.Columns[i].Name)
	}
	return names
}

// redefinedColumns returns change.Route.Redefined.
func redefinedColumns(source, target *record.Schema) map[string]change.Column {
	if source == target {
		return nil
	}
	var out map[string]change.Column
	for _, c := range target.Columns {
		is := columnDefinition(c)
		if i := source.Index(c.Name); i >= 0 && columnDefinition(source.Columns[i]) == is {
			continue
		}
		if out == nil {
			out = map[string]change.Column{}
		}
		out[c.Name] = is
	}
	return out
}

func columnDefinition(c record.Column) change.Column {
	out := change.Column{Type: c.Type.String(), NotNull: c.NotNull}
	if c.Length != nil {
		out.Length = *c.Length
	}
	return out
}

// maskedColumn is a column that a transform hides.
type maskedColumn struct {
	name  string
	inKey bool // of the transform's input
}

// maskedColumns returns the columns with a mask, by table of the source.
func (p *Pipeline) maskedColumns() map[string][]maskedColumn {
	out := map[string][]maskedColumn{}
	for _, t := range p.Transforms {
		for _, table := range t.Tables {
			for _, m := range table.masks {
				column := maskedColumn{m.Column, slices.Contains(keyOf(table.Input), m.Column)}
				for _, origin := range p.Origins(t.Inputs, table.Input.Table()) {
					out[origin] = append(out[origin], column)
				}
			}
		}
	}
	return out
}

// addMaskedKey adds the masks that give the rows of a target other keys.
func (d definition) addMaskedKey(masked []maskedColumn, key []string) {
	for _, c := range masked {
		if c.inKey || slices.Contains(key, c.name) {
			d.add(change.Key, "masked", c.name)
		}
	}
}
