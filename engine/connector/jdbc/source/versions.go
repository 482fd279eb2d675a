package source

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

var _ plugin.HistorySource = (*Source)(nil)

// MayHaveVersions implements plugin.HistorySource. It asks the one table that has the columns, unless they include a key of it.
func (s *Source) MayHaveVersions(ctx context.Context, name string, columns []string) (bool, error) {
	t, err := s.find(name)
	if err != nil || t.command != "" || len(columns) == 0 {
		return true, err
	}
	isUnique := false
	err = s.WithConnection(ctx, func(conn *sql.Conn) error {
		d := s.dialect
		path, stored, err := t.storedColumns(ctx, conn, d, columns)
		if err != nil || stored == nil {
			return err
		}
		info, err := d.Describe(ctx, conn, path)
		if err != nil || info == nil {
			return err
		}
		isIncluded := func(key []string) bool {
			return !slices.ContainsFunc(key, func(column string) bool { return !slices.Contains(stored, column) })
		}
		if slices.ContainsFunc(dialect.KeysOf(info.Schema), isIncluded) {
			isUnique = true
			return nil
		}
		var quoted []string
		for _, column := range stored {
			quoted = append(quoted, d.Quote(column))
		}
		query := "SELECT 1 FROM " + d.Table(path) + " WHERE " + strings.Join(quoted, " IS NOT NULL AND ") + " IS NOT NULL" +
			" GROUP BY " + strings.Join(quoted, ", ") + " HAVING COUNT(*) > 1"
		isUnique = true
		return dialect.Scan(ctx, conn, d, d.First(query, 1), func([]any) { isUnique = false })
	})
	return !isUnique, err
}

// storedColumns returns the table that has some columns, and their names there. These are nil unless one table has them all.
func (t *table) storedColumns(
	ctx context.Context, conn *sql.Conn, d dialect.Dialect, names []string,
) (path record.TablePath, stored []string, _ error) {
	if t.info != nil {
		return t.path, names, nil
	}
	all, err := d.DescribeQuery(ctx, conn, "SELECT * FROM "+t.from)
	if err != nil {
		return path, nil, err
	}
	for _, name := range names {
		i := slices.IndexFunc(all, func(c dialect.QueryColumn) bool { return c.Name == name })
		if i < 0 || all[i].Stored == "" || (stored != nil && all[i].Table != path) {
			return path, nil, nil
		}
		path = all[i].Table
		stored = append(stored, all[i].Stored)
	}
	return path, stored, nil
}
