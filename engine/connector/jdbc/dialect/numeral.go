package dialect

import "seikan/engine/record"

// NumeralReader is a dialect with decimal types that exceed a DECIMAL. It can read them as text for another kind of database.
type NumeralReader interface {
	// Numeral returns the digits of such a column, or nil for all others. Selected reads a column that has them as text. A value that
	// fits the DECIMAL has the text of that type, so that it matches the keys of rows which were copied as a DECIMAL.
	Numeral(c record.Column) *record.Numeral
}
