package sink

import (
	"context"
	"errors"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
)

var _ plugin.EmptyColumnFinder = (*sink)(nil)

// EmptyColumns implements plugin.EmptyColumnFinder.
func (s *sink) EmptyColumns(ctx context.Context) (empty []string, err error) {
	if s.own != nil {
		return nil, nil
	}
	db, conn, err := connection.Open(ctx, s.Dialect, s.c)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, err == nil), db.Close()) }()
	info, err := s.Dialect.Describe(ctx, conn, s.Path)
	if err != nil || info == nil {
		return nil, err
	}
	if hasRows, err := s.hasRows(ctx, conn); !hasRows {
		return nil, err
	}
	for i, name := range s.Columns {
		for _, stored := range info.Schema.Columns {
			if stored.NotNull || !s.Dialect.SameName(stored.Name, name) {
				continue
			}
			var hasValue bool
			query := "SELECT 1 FROM " + s.Dialect.Table(s.Path) + " WHERE " + s.Dialect.Quote(stored.Name) + " IS NOT NULL"
			if err := dialect.Scan(ctx, conn, s.Dialect, s.Dialect.First(query, 1), func([]any) { hasValue = true }); err != nil {
				return nil, err
			}
			if !hasValue {
				empty = append(empty, s.Input.Columns[i].Name)
			}
		}
	}
	return empty, nil
}
