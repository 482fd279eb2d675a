package mysql

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// MayBeCheckedJSON reports whether a column has the type and the collation with which MariaDB lists its JSON.
func MayBeCheckedJSON(c record.Column) bool {
	return strings.HasPrefix(c.Source, "longtext") && c.Collation == "utf8mb4_bin"
}

// markCheckedJSON sets the Content of MariaDB's JSON columns. It reads SHOW CREATE TABLE for a table that may have one,
// because information_schema hides checks from a user who may only read.
func (d family) markCheckedJSON(ctx context.Context, conn *sql.Conn, path record.TablePath, columns []record.Column) {
	if !slices.ContainsFunc(columns, MayBeCheckedJSON) {
		return
	}
	var create string
	// A user with privileges on single columns is refused, and reads the columns as texts.
	_ = dialect.Texts(ctx, conn, d, "SHOW CREATE TABLE "+d.Table(path), nil, func(row []string) { create = row[1] })
	for i, c := range columns {
		if MayBeCheckedJSON(c) && checksJSON(create, c.Name) {
			columns[i].Content = record.JSON
		}
	}
}

// checksJSON reports whether the line of a column in the result of SHOW CREATE TABLE ends with the check of the type JSON.
func checksJSON(create, column string) bool {
	for _, quote := range []string{"`", `"`, ""} { // depending on sql_mode and sql_quote_show_create
		name := quote + strings.ReplaceAll(column, quote, quote+quote) + quote
		_, rest, found := strings.Cut(create, "\n  "+name+" longtext")
		line, _, _ := strings.Cut(rest, "\n")
		if found && strings.HasSuffix(strings.TrimSuffix(line, ","), " CHECK (json_valid("+name+"))") {
			return true
		}
	}
	return false
}
