package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// The catalog has a question mark for each character of four bytes in a member of an ENUM or SET.

// MemberQuery returns MariaDB's query for the value of an ENUM or SET that has a number, and for that number. It reads no row: the
// columns of a recursive query have the types of its first part, so the number becomes the value. The names must be quoted.
func MemberQuery(table, column string, number uint64) string {
	return fmt.Sprintf("WITH RECURSIVE seikan_members (step, v) AS (SELECT 0, t.%s FROM (SELECT 1) one LEFT JOIN %s t ON FALSE "+
		"UNION ALL SELECT 1, %d FROM seikan_members WHERE step = 0) SELECT v, v | 0 FROM seikan_members WHERE step = 1",
		column, table, number)
}

// findMisspelled sets t.Misspelled, and corrects the enumerations whose members the server tells.
func (d server) findMisspelled(ctx context.Context, conn *sql.Conn, path record.TablePath, statement string, t *dialect.TableDefinition) error {
	if !strings.Contains(statement, "?") {
		return nil
	}
	parsed, _ := sqltext.ParseTable(statement, sqltext.MySQL)
	for _, c := range parsed.Columns {
		if !c.Type.At(0).Is("enum", "set") {
			continue
		}
		shown := enumValues(c.Type)
		if !strings.Contains(strings.Join(shown, ""), "?") {
			continue
		}
		members, err := d.storedMemberNames(ctx, conn, path, c, shown)
		if err != nil {
			return err
		}
		if slices.Equal(members, shown) {
			continue
		}
		t.Misspelled = append(t.Misspelled, dialect.Misspelling{Column: c.Name, Certain: members != nil})
		for i, clause := range t.Clauses {
			if members != nil && clause.Kind == dialect.Enumeration && clause.Column == c.Name {
				t.Clauses[i].Values = members
			}
		}
	}
	return nil
}

// storedMemberNames returns the members of a column as it has them, or nil if the server does not tell.
func (d server) storedMemberNames(ctx context.Context, conn *sql.Conn, path record.TablePath, c sqltext.Column, shown []string) ([]string, error) {
	const ask = `SELECT character_set_name, VERSION() FROM information_schema.columns
WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ? AND column_name = ?`
	var isWide, isMariaDB bool
	err := dialect.Texts(ctx, conn, d, ask, append(d.named(path), c.Name), func(row []string) {
		isWide = slices.Contains([]string{"utf8mb4", "utf16", "utf16le", "utf32", "gb18030"}, row[0])
		isMariaDB = strings.Contains(row[1], "MariaDB")
	})
	if err != nil || !isWide {
		return shown, err
	}
	if !isMariaDB {
		return nil, nil
	}
	members := slices.Clone(shown)
	for i, member := range shown {
		if !strings.Contains(member, "?") {
			continue
		}
		number := uint64(i) + 1
		if c.Type.At(0).Is("set") {
			number = 1 << i
		}
		err := dialect.Texts(ctx, conn, d, MemberQuery(d.Table(path), d.Quote(c.Name), number), nil, func(row []string) { members[i] = row[0] })
		if err != nil && d.Classify(err) == dialect.Permanent { // the server is too old, or the user may not read the table
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
	}
	return members, nil
}
