package source

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// ChecksumForm returns a text that two columns share only if their equal checksums prove equal values. It is "" unless the server
// can compute checksums and the source reads all rows of a stored table, with the values of the column as they are stored.
func (s *Source) ChecksumForm(name, column string) string {
	d := s.dialect.Abilities().Server
	t, err := s.find(name)
	if d == nil || err != nil {
		return ""
	}
	// The keys of a table do not cover the rows of those that inherit from it.
	allRows := t.info != nil && !t.hasOwnQuery && !t.onlyNew && !t.hasBounds() && !t.parent
	i := t.schema.Index(column)
	if !allRows || i < 0 || !t.schema.Columns[i].Verbatim {
		return ""
	}
	return d.ChecksumForm(t.schema.Columns[i])
}

// Checksum returns the number of rows in a range of a table, and a checksum of their values that does not depend on their order.
// Each column must have a ChecksumForm. The sum is "" if there are no rows, or if the server could not hash one of them.
func (s *Source) Checksum(ctx context.Context, name string, columns []string, p plugin.RowSubset, salt uint32) (rows int64, sum string, err error) {
	d := s.dialect.Abilities().Server
	t, all, ok := s.subset(name, p)
	if d == nil || !ok || len(all) != 1 {
		return 0, "", fmt.Errorf("table %s has no checksum for these rows", name)
	}
	summed := make([]record.Column, len(columns))
	for i, column := range columns {
		summed[i] = t.schema.Columns[t.schema.Index(column)]
	}
	statement := "SELECT COUNT(*), " + d.Checksum("tmp", summed, salt) + " FROM " + t.from
	var args []any
	if p.Column != "" {
		var within string
		if within, args = all[0].where(s.dialect, "tmp."+s.dialect.Quote(t.column.name), t.columnOf(*t.column), 1); within != "" {
			statement += " WHERE " + within
		}
	}
	var count string
	err = (&Connection{s.config}).Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		return dialect.Texts(ctx, conn, s.dialect, statement, args, func(row []string) { count, sum = row[0], row[1] })
	})
	if err != nil {
		return 0, "", err
	}
	rows, err = strconv.ParseInt(count, 10, 64)
	return rows, sum, err
}

// UndecodableColumns implements plugin.Selector. The server scans the table if a column may have such bytes.
func (s *Source) UndecodableColumns(ctx context.Context, name string, columns []string) (found []string, _ error) {
	d := s.dialect.Abilities().Server
	t, err := s.find(name)
	if d == nil || err != nil || t.command != "" {
		return nil, nil
	}
	var suspects, flags []string
	for _, c := range t.schema.Columns {
		if condition := d.Undecodable("tmp."+s.dialect.Quote(c.Name), c); condition != "" && slices.Contains(columns, c.Name) {
			suspects = append(suspects, c.Name)
			flags = append(flags, "MAX("+condition+")")
		}
	}
	if suspects == nil {
		return nil, nil
	}
	err = s.WithConnection(ctx, func(conn *sql.Conn) error {
		return dialect.Texts(ctx, conn, s.dialect, "SELECT "+strings.Join(flags, ", ")+" FROM "+t.from, nil, func(row []string) {
			for i, flag := range row {
				if flag == "1" {
					found = append(found, suspects[i])
				}
			}
		})
	})
	return found, err
}
