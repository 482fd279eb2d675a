package schema

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
)

func (s *Table) collations(ctx context.Context, conn *sql.Conn) (dialect.Collations, error) {
	if !s.Dialect.Traits().DeclaresCollations {
		return nil, nil
	}
	const list = "SELECT collation_name FROM information_schema.collations"
	rows, err := conn.QueryContext(ctx, list)
	if err != nil {
		return nil, dialect.Failed(s.Dialect, err, list)
	}
	defer rows.Close()
	known := dialect.Collations{}
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			return nil, dialect.Failed(s.Dialect, err, list)
		}
		known[name] = true
	}
	return known, dialect.Failed(s.Dialect, rows.Err(), list)
}
