package dialect

import (
	"context"
	"database/sql"
)

// Surveyor is a dialect that knows the sizes of all tables and the user's privileges on them, with a fixed number of queries.
type Surveyor interface {
	// Survey reads statistics and privileges, never rows.
	Survey(ctx context.Context, conn *sql.Conn) (Survey, error)
}

// Survey is what a Surveyor finds. Its maps have tables by the names that Dialect.Tables lists.
type Survey struct {
	User       string           // as GRANT names the user
	RowNumber  string           // the type of a new column that numbers the rows of a table
	Rows       map[string]int64 // estimates, for the tables that have statistics
	Unreadable map[string]bool  // the user may not read all columns
}
