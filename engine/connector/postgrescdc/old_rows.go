package postgrescdc

import (
	"context"
	"database/sql"
	"strings"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// OldRows implements cdc.PartialLog. A partitioned table has complete ones only if it and all its partitions have REPLICA IDENTITY FULL.
func (db *database) OldRows(ctx context.Context, tables []*record.Schema) (map[string]plugin.OldRows, error) {
	const ask = `SELECT DISTINCT ON (w.n) w.n - 1, c.oid::regclass::text,
  coalesce((SELECT string_agg(a.attname, chr(10)) FROM pg_index i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = ANY (i.indkey[0:i.indnkeyatts - 1])
    WHERE i.indrelid = c.oid AND CASE c.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident ELSE false END), '')
FROM unnest($1::text[]) WITH ORDINALITY w(name, n),
  LATERAL (SELECT to_regclass(w.name), true UNION SELECT relid, false FROM pg_partition_tree(to_regclass(w.name)) WHERE isleaf) p(oid, root) JOIN pg_class c ON c.oid = p.oid
WHERE c.relreplident <> 'f' ORDER BY w.n, p.root DESC, c.oid`
	names := make([]string, len(tables))
	for i, t := range tables {
		names[i] = quoted(t.Path.Schema, t.Path.Table)
	}
	out := map[string]plugin.OldRows{}
	for _, t := range tables {
		var known []string
		for i, f := range db.definitionOf(t, nil).Columns {
			if !f.Generated || f.Formula != nil {
				known = append(known, t.Columns[i].Name)
			}
		}
		if len(known) < len(t.Columns) {
			out[t.Table()] = plugin.OldRows{Columns: known, Help: "set generated-columns = skip"}
		}
	}
	return out, db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		rows, err := conn.QueryContext(ctx, ask, textArray(names))
		if err != nil {
			return db.conn.Failed(err, ask)
		}
		defer func() { _ = rows.Close() }() // Err has its error
		for rows.Next() {
			var n int
			var name, columns string
			if err := rows.Scan(&n, &name, &columns); err != nil {
				return db.conn.Failed(err, ask)
			}
			setFull := "ALTER TABLE " + name + " REPLICA IDENTITY FULL"
			out[tables[n].Table()] = plugin.OldRows{Columns: strings.Split(columns, "\n"), Help: setFull, Statement: setFull}
		}
		return db.conn.Failed(rows.Err(), ask)
	})
}
