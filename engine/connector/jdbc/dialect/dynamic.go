package dialect

import (
	"context"
	"database/sql"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/record"
)

// DynamicTyper is an ExactTyper whose columns hold values of any type. It reads them as a STRING of literals, which tell the type of
// each value.
type DynamicTyper interface {
	// Stored returns the function that gets the stored values of a column, or nil if it has no literals.
	Stored(c record.Column) func(arrow.Array) Cell
	// Convert returns literals as values of a type. Those that it cannot hold are null.
	Convert(values arrow.Array, t record.Type) arrow.Array
	// Keeps reports whether the literals that are written from one column to another are read from there unchanged.
	Keeps(from, to record.Column) bool
	// ChangesForm returns the function that finds the values of input column i which an existing table stores in another
	// form, or nil if there can be none. It is not asked about nulls.
	ChangesForm(s *Target, i int) func(values arrow.Array) func(row int) bool
	// Inspector returns the function to call before verbatim rows are written to an existing table. replaced says that none of its old
	// rows stay. warn gets input columns.
	Inspector(ctx context.Context, conn *sql.Conn, s *Target, replaced bool, warn func(text string, columns ...int)) (Inspect, error)
	// IntegerTimes returns how to read the integers in the date and time columns of one table.
	// from is what follows FROM, with the alias tmp. Earlier releases took every
	// integer for milliseconds, so choosing another unit is an error in the columns of keys, unless the option names that unit.
	IntegerTimes(table, from, unit string, keys []string) IntegerTimes
	// StrictType returns the type that a column needs instead of typ in a table with some options, or "".
	StrictType(options string, c record.Column, typ string) string
}

// Inspect prepares a table for a batch, inside the transaction that writes it.
type Inspect func(ctx context.Context, conn *sql.Conn, b *record.Batch) error

// HasLiterals reports whether the texts of a column stand for values of any type, see dialect.DynamicTyper.
func HasLiterals(d Dialect, c record.Column) bool {
	dynamic := d.Abilities().DynamicTyper
	return dynamic != nil && dynamic.Stored(c) != nil
}
