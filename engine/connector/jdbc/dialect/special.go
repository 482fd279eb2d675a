package dialect

import (
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// HasLiterals reports whether the texts of a column stand for values of any type, see dialect.DynamicTyper.
func HasLiterals(d Dialect, c record.Column) bool {
	dynamic, ok := d.(DynamicTyper)
	return ok && dynamic.Stored(c) != nil
}

// SpecialPrinterOf returns nil unless a column may have values that its type lacks.
func SpecialPrinterOf(d Dialect, c record.Column) textvalue.Print {
	if special, ok := d.(SpecialPrinter); ok {
		return special.SpecialPrinter(c)
	}
	return nil
}
