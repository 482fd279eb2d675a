package postgres

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

// Discards implements dialect.Discarder. It finds a trigger before each inserted row whose function has RETURN NULL.
// That of a parent table is passed over, because it usually moves the row to a child. The server's count of the written
// rows would not do: it also lacks such rows, and the updates that a trigger skips as redundant.
func (d family) Discards(ctx context.Context, conn *sql.Conn, path record.TablePath, _ []string) (found string, err error) {
	if d.target.Product != jdbcurl.PostgreSQL {
		return "", nil
	}
	const list = `SELECT 'trigger ' || t.tgname FROM pg_trigger t JOIN pg_proc p ON p.oid = t.tgfoid JOIN pg_class c ON c.oid = t.tgrelid
WHERE c.oid = to_regclass($1) AND NOT (c.relkind = 'r' AND c.relhassubclass) AND t.tgtype & 7 = 7 AND t.tgenabled IN ('O', 'A')
  AND p.prosrc ~* 'return[[:space:]]+null' ORDER BY 1 LIMIT 1`
	err = dialect.Texts(ctx, conn, d, list, []any{d.Table(path)}, func(row []string) { found = row[0] })
	return found, err
}
