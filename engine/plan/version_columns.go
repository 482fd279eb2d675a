package plan

import (
	"fmt"
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/plugin"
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

// WithExcluded returns a table of the source with the columns that the source's options exclude.
func (s *SourceNode) WithExcluded(table *record.Schema) *record.Schema {
	excluder := s.ChangeSource
	if excluder == nil {
		return table
	}
	excluded := excluder.ExcludedColumns(table.Table())
	if len(excluded) == 0 {
		return table
	}
	return table.WithColumns(slices.Concat(table.Columns, excluded))
}

// tablesWithOtherRows returns the tables of the source whose rows a transform may drop or multiply.
func (p *Pipeline) tablesWithOtherRows() map[string]bool {
	out := map[string]bool{}
	for _, t := range p.Transforms {
		computes := t.Factory.Defines == "" || t.Factory.Defines == change.Transform
		for _, table := range t.Tables {
			keepsRows := table.copies != nil && !table.filters && !table.history
			if table.Options == nil || !computes || keepsRows {
				continue
			}
			for _, origin := range p.Origins(t.Inputs, table.Input.Table()) {
				out[origin] = true
			}
		}
	}
	return out
}

// keyOrigin returns change.Route.KeyOrigin of a target that gets every row. d may be nil.
func keyOrigin(d *plugin.Derivation, key []string) string {
	if d == nil || len(key) == 0 {
		return ""
	}
	texts := slices.Clone(key)
	for _, column := range key {
		origin := d.CopyOf(column)
		if origin == "" {
			return ""
		}
		texts = append(texts, origin)
	}
	return change.Digest(texts...)
}

// verbatimTypes returns change.Table.Verbatim.
func verbatimTypes(source plugin.ResolvedSource, table *record.Schema) map[string]string {
	reader := source.VerbatimSource
	if reader == nil {
		return nil
	}
	logical, _ := reader.Logical(table.Table())
	if logical == nil {
		return nil
	}
	types := map[string]string{}
	for _, c := range table.Columns {
		if i := logical.Index(c.Name); c.Verbatim && i >= 0 && !logical.Columns[i].Type.Equal(c.Type) {
			types[c.Name] = c.Type.String()
		}
	}
	return types
}

// CheckLogTypes returns an error if the job cannot continue from the checkpoints of a version, because they have a log's columns
// with verbatim types, and the job's transforms are planned for the usual ones.
func (p *Plan) CheckLogTypes(before change.Version) error {
	for _, pipeline := range p.Pipelines {
		if len(pipeline.Transforms) == 0 || pipeline.Source.Source.Traits().Evolves {
			continue
		}
		positions := positionsOf(pipeline.Source.Tables)
		for _, old := range before.OfPipeline(pipeline.ID).Tables {
			i, stays := positions[old.Name]
			if !stays {
				continue
			}
			for _, c := range pipeline.Source.Tables[i].Columns {
				if typ := old.Verbatim[c.Name]; typ != "" && !c.Verbatim && typ != c.Type.String() {
					const text = "the job passes column %s of table %s on in the database's own form, which the new version cannot " +
						"continue: start the job over, or move the changed table to a job of its own"
					return fmt.Errorf(text, c.Name, old.Name)
				}
			}
		}
	}
	return nil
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

// HasMask reports whether a plugin.Masker changes a table of the source.
func (p *Pipeline) HasMask(table string) bool { return len(p.maskedColumns()[table]) > 0 }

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
