package source

import (
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// readNumerals reads the decimals that exceed a DECIMAL as text, if the rows go to another kind of database.
func (s *Source) readNumerals() {
	d, ok := s.dialect.(dialect.NumeralReader)
	if !ok {
		return
	}
	for _, t := range s.tables {
		columns := slices.Clone(t.schema.Columns)
		for i, c := range columns {
			columns[i].Numeral = d.Numeral(c)
			if columns[i].Numeral != nil {
				columns[i].Type = record.Of(record.String)
			}
		}
		if slices.ContainsFunc(columns, func(c record.Column) bool { return c.Numeral != nil }) {
			t.logical, t.schema = t.schema, t.schema.WithColumns(columns)
		}
	}
}
