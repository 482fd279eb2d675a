package sqlite

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

var ignoringTrigger = lazyregexp.New(`(?is)\bBEFORE\s+INSERT\b.*\bRAISE\s*\(\s*IGNORE\b`)

// Discards implements dialect.Discarder.
func (d files) Discards(ctx context.Context, conn *sql.Conn, targets []*dialect.Target) (found []string, err error) {
	found = make([]string, len(targets))
	for i, s := range targets {
		var key []string
		if s.Upserts() {
			key = s.Names(s.Keys)
		}
		if found[i], err = d.discardedBy(ctx, conn, s.Path, key); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// discardedBy is Discards for one table. Rows are upserted by key, which may be empty.
func (d files) discardedBy(ctx context.Context, conn *sql.Conn, path record.TablePath, key []string) (found string, err error) {
	const list = "SELECT type, name, sql FROM sqlite_schema WHERE tbl_name = ? COLLATE NOCASE AND type IN ('table', 'trigger')"
	err = dialect.Texts(ctx, conn, d, list, []any{path.Table}, func(row []string) {
		if row[0] == "table" {
			found = cmp.Or(found, discardingClause(row[2], key))
		} else if ignoringTrigger.MatchString(row[2]) {
			found = "trigger " + row[1]
		}
	})
	return found, err
}

// discardingClause returns a constraint of a CREATE TABLE statement that resolves conflicts by dropping a row, or "".
// An upsert overrides the resolution of its own key.
func discardingClause(statement string, key []string) string {
	t, _ := sqltext.ParseTable(statement, sqltext.SQLite) // a virtual table has no clauses
	discards := func(c sqltext.Clause, columns []string) bool {
		at := c.Tokens.Find("CONFLICT")
		if !c.Tokens.At(at - 1).Is("ON") {
			return false
		}
		if !c.Is("PRIMARY", "UNIQUE") {
			return c.Tokens.At(at + 1).Is("IGNORE")
		}
		isOutsideKey := func(name string) bool {
			return !slices.ContainsFunc(key, func(k string) bool { return strings.EqualFold(k, name) })
		}
		isKey := len(columns) == len(key) && !slices.ContainsFunc(columns, isOutsideKey)
		return !isKey && c.Tokens.At(at+1).Is("IGNORE", "REPLACE")
	}
	for _, column := range t.Columns {
		for _, c := range column.Clauses {
			if discards(c, []string{column.Name}) {
				return column.Name + " " + c.Tokens.In(statement)
			}
		}
	}
	for _, c := range t.Constraints {
		group, _ := c.Tokens.Group()
		var columns []string
		for _, part := range group.Split() {
			columns = append(columns, part.At(0).Name())
		}
		if discards(c, columns) {
			return c.Tokens.In(statement)
		}
	}
	return ""
}
