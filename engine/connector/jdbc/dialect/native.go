package dialect

import (
	"context"
	"database/sql"

	"seikan/engine/record"
)

// NativeDeclarer is a VerbatimReader whose servers differ in the types and collations that they have.
type NativeDeclarer interface {
	// DeclareNative returns the types for CREATE TABLE, with their collations, of columns that were read verbatim. It calls lacks for
	// each type or collation that it replaces.
	DeclareNative(ctx context.Context, conn *sql.Conn, columns []record.Column, lacks func(column, missing, instead string)) ([]string, error)
}
