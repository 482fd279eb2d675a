package source

import (
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// readNumerals reads the decimals that exceed a DECIMAL as text, if the rows go to another kind of database, or to
// a sink that has decimals of their precision.
func (s *Source) readNumerals(job plugin.Job) {
	d, ok := s.dialect.(dialect.NumeralReader)
	if !ok {
		return
	}
	for _, t := range s.tables {
		columns := slices.Clone(t.schema.Columns)
		for i, c := range columns {
			n := d.Numeral(c)
			if n != nil && (job.TargetSystem != "" || c.Type.Precision < n.Precision && n.Precision <= job.TargetDigits) {
				columns[i].Numeral = n
				columns[i].Type = record.Of(record.String)
			}
		}
		if slices.ContainsFunc(columns, func(c record.Column) bool { return c.Numeral != nil }) {
			t.logical, t.schema = t.schema, t.schema.WithColumns(columns)
		}
	}
}
