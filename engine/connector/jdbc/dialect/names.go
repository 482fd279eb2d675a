package dialect

import (
	"context"
	"database/sql"

	"seikan/engine/record"
)

// KeyComparer is a dialect in which a unique key may take different texts for equal.
type KeyComparer interface {
	// LooseComparison returns the collation or type by which a column of a table's key does so, or "".
	LooseComparison(ctx context.Context, conn *sql.Conn, path record.TablePath, c record.Column) (string, error)
}

// Discarder is a dialect in which a table can accept a row, and then drop that row or another one.
type Discarder interface {
	// Discards names for each target the trigger or constraint by which it may do so, or "".
	Discards(ctx context.Context, conn *sql.Conn, targets []*Target) ([]string, error)
}

// ColumnLocator is a dialect whose errors about a value may lack the column in their text.
type ColumnLocator interface {
	// Locate returns the name of the column or the number of the statement's parameter, counted from 1, as far as err tells.
	Locate(err error) (column string, parameter int)
}

// ColumnBlamer is a dialect whose errors about a row may name columns, or a constraint that is named after them.
type ColumnBlamer interface {
	// Blames reports whether the error of a rejected row is about a column. table may be nil.
	Blames(err error, table *TableInfo, column string) bool
}
