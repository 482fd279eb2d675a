package schema

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
)

// DeclaresCollations reports whether the sink declares the collations of columns.
func (s *Table) DeclaresCollations() bool {
	_, mysql := s.Dialect.(dialect.KeyDeclarer)
	_, own := s.Dialect.(dialect.TableShaper)
	return mysql && !own
}

func (s *Table) collations(ctx context.Context, conn *sql.Conn) (dialect.Collations, error) {
	if !s.DeclaresCollations() {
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
