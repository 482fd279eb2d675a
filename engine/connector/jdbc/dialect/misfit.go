package dialect

import (
	"context"
	"database/sql"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// MisfitFinder is a dialect whose columns may store values that their usual types do not hold.
type MisfitFinder interface {
	// Misfits reads stored tables, and returns the columns whose values ask for another type. Columns that a table's Schema
	// leaves out are not examined.
	Misfits(ctx context.Context, conn *sql.Conn, tables []ExaminedTable) ([]Misfit, error)
}

// ExaminedTable is a table for a MisfitFinder.
type ExaminedTable struct {
	Schema *record.Schema
	From   string // what follows FROM; its alias is tmp
	Within string // a condition that limits the rows, or ""; only a dialect that is a Server gets one
}

// Misfit is a column whose values ask for another type than its usual one.
type Misfit struct {
	Table, Column string
	// Type and Length hold all values. Type is nil if the dialect chooses none.
	Type   *record.Type
	Length *int64 `json:",omitempty"`
	// Problem names the values that the usual type rejects, and Remedy says how to copy them if Type is not applied.
	// A dialect without a log needs both only if Type is nil.
	Problem string          `json:"-"`
	Remedy  *advice.Message `json:"-"`
	// Latent indicates that only the default of the column is such a value.
	Latent bool `json:"-"`
}
