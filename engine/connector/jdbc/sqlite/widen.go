package sqlite

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
)

// Widen implements dialect.Widener. SQLite cannot alter a type, so the statements create the table again, with its rows, indexes and triggers.
func (d files) Widen(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo, column, typ string) ([]string, error) {
	path := info.Schema.Path
	if referenced, err := d.Referenced(ctx, conn, path); err != nil || referenced { // dropping the table could cascade
		return nil, cmp.Or(err, fmt.Errorf("foreign keys refer to the table, so it is not rebuilt; change the type to %s yourself", typ))
	}
	if slices.Contains(slices.Concat(dialect.KeysOf(info.Schema)...), column) && typ != "TEXT" && typ != "INTEGER" {
		return nil, fmt.Errorf("it is in a key, and as %s the new values would not match the old ones; change the type yourself", typ)
	}
	var definitions []string
	name := sqltext.String(path.Table, sqltext.SQLite) + " COLLATE NOCASE"
	err := dialect.Scan(ctx, conn, d, "SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL AND tbl_name = "+name+" ORDER BY type <> 'table', rowid",
		func(row []any) { definitions = append(definitions, fmt.Sprint(row[0])) })
	if err != nil || len(definitions) == 0 {
		return nil, err
	}
	create := definitions[0]
	parsed, _ := sqltext.ParseTable(create, sqltext.SQLite)
	at := slices.IndexFunc(parsed.Columns, func(c sqltext.Column) bool { return c.Name == column && len(c.Type) > 0 })
	if at < 0 {
		return nil, fmt.Errorf("its definition was not found; change the type to %s yourself", typ)
	}
	old := parsed.Columns[at].Type
	create = create[:old[0].Start] + typ + create[old[len(old)-1].End:]

	names := dialect.QuoteAll(d, slices.DeleteFunc(info.Schema.Names(), func(name string) bool { return slices.Contains(info.Generated, name) }))
	values := slices.Clone(names)
	if affinityOf(typ) == textAffinity { // the affinity may print only 15 digits
		values[slices.Index(names, d.Quote(column))] = fmt.Sprintf("iif(typeof(%[1]s) = 'real', quote(%[1]s), %[1]s)", d.Quote(column))
	}
	table, list := d.Table(path), strings.Join(names, ", ")
	statements := []string{"CREATE TABLE seikan_widened (" + list + ")", "INSERT INTO seikan_widened SELECT " + strings.Join(values, ", ") + " FROM " + table,
		"DROP TABLE " + table, create}
	if slices.ContainsFunc(sqltext.Scan(create, sqltext.SQLite), func(t sqltext.Token) bool { return t.Is("AUTOINCREMENT") }) {
		err = dialect.Scan(ctx, conn, d, "SELECT quote(name), seq FROM sqlite_sequence WHERE name = "+name,
			func(row []any) {
				statements = append(statements, fmt.Sprintf("INSERT INTO sqlite_sequence VALUES (%v, %v)", row...))
			})
	}
	statements = append(statements, "INSERT INTO "+table+" ("+list+") SELECT * FROM seikan_widened", "DROP TABLE seikan_widened")
	return append(statements, definitions[1:]...), err
}
