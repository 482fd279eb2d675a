package postgres

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

// Discards implements dialect.Discarder. It finds a trigger before each inserted row whose function has RETURN NULL.
// It also looks at the partitions, at any depth. The trigger of a parent by inheritance is passed over, because it usually
// moves the row to a child. The server's count of the written rows would not do: it also lacks such rows, and the updates
// that a trigger skips as redundant.
func (d family) Discards(ctx context.Context, conn *sql.Conn, targets []*dialect.Target) ([]string, error) {
	found := make([]string, len(targets))
	if d.target.Product != jdbcurl.PostgreSQL {
		return found, nil
	}
	const list = `WITH RECURSIVE tree (n, id, depth) AS (SELECT r.n, r.oid, 0 FROM ` + namedTables + `
  UNION ALL SELECT n, i.inhrelid, depth + 1 FROM tree JOIN pg_class c ON c.oid = id AND c.relkind = 'p'
    JOIN pg_inherits i ON i.inhparent = id)
SELECT DISTINCT ON (n) n, 'trigger ' || t.tgname || CASE WHEN depth > 0 THEN ' of partition ' || c.relname ELSE '' END
FROM tree JOIN pg_class c ON c.oid = id JOIN pg_trigger t ON t.tgrelid = id JOIN pg_proc p ON p.oid = t.tgfoid
WHERE NOT (c.relkind = 'r' AND c.relhassubclass) AND t.tgtype & 7 = 7 AND t.tgenabled IN ('O', 'A')
  AND p.prosrc ~* 'return[[:space:]]+null' ORDER BY n, depth, 2`
	paths := make([]record.TablePath, len(targets))
	for n, s := range targets {
		paths[n] = s.Path
	}
	err := dialect.Texts(ctx, conn, d, list, []any{d.nameArray(paths)}, func(row []string) { found[number(row[0])] = row[1] })
	return found, err
}
