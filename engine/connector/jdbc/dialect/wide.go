package dialect

import "seikan/engine/record"

// NumeralReader is a dialect with decimal types that exceed a DECIMAL. It can read them as text for another kind of database.
type NumeralReader interface {
	// Numeral returns the digits of such a column, or nil for all others. Selected reads a column that has them as text. A value that
	// fits the DECIMAL has the text of that type, so that it matches the keys of rows which were copied as a DECIMAL.
	Numeral(c record.Column) *record.Numeral
}

// WideReader is a dialect whose columns may hold values that their usual type does not.
type WideReader interface {
	// WideType returns the type with which to read a column that a transform converts, or c.Type if the usual one will do.
	// A column that has the returned type keeps it.
	WideType(c, to record.Column) record.Type
}

// IsPlainText reports whether a column is a STRING that may hold any text.
func IsPlainText(c record.Column) bool { return c.Type.Kind == record.String && c.Content == "" }
