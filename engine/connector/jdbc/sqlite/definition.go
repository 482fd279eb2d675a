package sqlite

import (
	"context"
	"database/sql"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// finder returns a function that finds the index of a table, or dialect.Outside.
func finder(tables []record.TablePath) func(name string) int {
	indexes := map[string]int{}
	for i, t := range slices.Backward(tables) {
		indexes[strings.ToLower(t.Table)] = i
	}
	return func(name string) int {
		if i, found := indexes[strings.ToLower(name)]; found {
			return i
		}
		return dialect.Outside
	}
}

// Define implements dialect.Native. The catalog has most definitions only as the text of their statements.
func (d files) Define(ctx context.Context, conn *sql.Conn, tables []record.TablePath, whole bool) (*dialect.Definitions, error) {
	out := &dialect.Definitions{Tables: make([]dialect.TableDefinition, len(tables))}
	find, counts := finder(tables), false
	const list = "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY type <> 'table', type, name"
	err := dialect.Texts(ctx, conn, d, list, nil, func(row []string) {
		kind := row[0]
		name := row[1]
		n := find(row[2])
		statement := row[3]
		counts = counts || name == "sqlite_sequence"
		switch {
		case n == dialect.Outside:
			if whole && kind == "view" {
				out.LeftOut = append(out.LeftOut, "view "+name)
			}
		case kind == "table":
			out.Tables[n] = definitionOf(statement, n, find)
		case kind == "index":
			ts := sqltext.Scan(statement, sqltext.SQLite)
			create := dialect.Object{SQL: ts[:ts.Find("ON")].In(statement) + " ON ", Tail: " " + ts[ts.Find("("):].In(statement)}
			out.Tables[n].Indexes = append(out.Tables[n].Indexes, dialect.Index{Name: name, Create: create})
		case kind == "trigger":
			out.Tables[n].LeftOut = append(out.Tables[n].LeftOut, "trigger "+name)
		}
	})
	if err == nil && whole {
		err = dialect.Texts(ctx, conn, d, listVersions, nil, func(row []string) { out.LeftOut = append(out.LeftOut, pragma(row)) })
	}
	if err != nil || !counts {
		return out, err
	}
	return out, dialect.Texts(ctx, conn, d, "SELECT name, seq FROM sqlite_sequence", nil, func(row []string) {
		if last, err := strconv.ParseInt(row[1], 10, 64); err == nil && find(row[0]) != dialect.Outside {
			setLast(&out.Tables[find(row[0])], last)
		}
	})
}

func setLast(t *dialect.TableDefinition, last int64) {
	for i, c := range t.Clauses {
		if c.Kind == dialect.AutoIncrement {
			t.Clauses[i].Last = &last
		}
	}
}

// definitionOf reads the statement that creates table number n.
func definitionOf(statement string, n int, find func(string) int) dialect.TableDefinition {
	t, ok := sqltext.ParseTable(statement, sqltext.SQLite)
	if !ok {
		return dialect.TableDefinition{LeftOut: []string{"virtual table module"}}
	}
	out := dialect.DefinitionOf(statement, t, n, func(name []string) (int, record.TablePath) {
		return find(name[0]), record.TablePath{Table: name[0]}
	})
	out.Options = sqltext.Scan(t.Options, sqltext.SQLite).In(t.Options)
	all, key := slices.Clone(t.Constraints), ""
	for _, c := range t.Constraints {
		if columns, _ := c.Tokens.Group(); c.Is("PRIMARY") && len(columns.Split()) == 1 {
			key = columns[0].Name()
		}
	}
	for _, column := range t.Columns {
		all = append(all, column.Clauses...)
		for _, c := range column.Clauses {
			if c.Is("COLLATE") && !strings.EqualFold(c.Tokens.At(1).Name(), "BINARY") {
				out.Clauses = append(out.Clauses, dialect.ColumnClause{Column: column.Name, Kind: dialect.Collation, Native: c.Tokens.In(statement)})
			} else if c.Is("PRIMARY") {
				key = column.Name
			}
		}
		isRowID := strings.EqualFold(key, column.Name) && strings.EqualFold(column.Type.In(statement), "INTEGER") && !strings.Contains(strings.ToUpper(out.Options), "ROWID")
		if isRowID {
			out.Clauses = append(out.Clauses, dialect.ColumnClause{Column: column.Name, Kind: dialect.AutoIncrement})
		}
	}
	for _, c := range all {
		if c.Is("PRIMARY") && slices.ContainsFunc(c.Tokens, func(t sqltext.Token) bool { return t.Is("AUTOINCREMENT") }) {
			out.KeyOption = "AUTOINCREMENT"
		}
		if at := c.Tokens.Find("CONFLICT"); c.Tokens.At(at - 1).Is("ON") {
			out.LeftOut = append(out.LeftOut, c.Tokens.In(statement)[c.Tokens[at-1].Start-c.Tokens[0].Start:])
		}
	}
	return out
}

// Generator implements dialect.Native. Only the alias of the row ID generates keys.
func (files) Generator(_ record.TablePath, column, _ string, key []string) (dialect.Generator, bool) {
	return dialect.Generator{Type: "INTEGER"}, slices.Equal(key, []string{column})
}

// Advances implements dialect.Native. A table with AUTOINCREMENT follows its keys by itself, but not those that the source has deleted.
func (d files) Advances(ctx context.Context, conn *sql.Conn, tables []record.TablePath, reached func(int, string) (*int64, bool)) (out []dialect.Object, err error) {
	const list = `SELECT s.name, c.name FROM sqlite_schema s, pragma_table_info(s.name) c
WHERE s.type = 'table' AND s.sql LIKE '%AUTOINCREMENT%' AND c.pk = 1 AND EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence')`
	find := finder(tables)
	err = dialect.Texts(ctx, conn, d, list, nil, func(row []string) {
		if find(row[0]) == dialect.Outside {
			return
		}
		if last, wanted := reached(find(row[0]), row[1]); wanted && last != nil {
			name := sqltext.String(row[0], sqltext.SQLite)
			value := strconv.FormatInt(*last, 10)
			out = append(out, dialect.Object{About: "last key of table " + row[0], SQL: "UPDATE sqlite_sequence SET seq = max(seq, " + value + ") WHERE name = " + name +
				"; INSERT INTO sqlite_sequence SELECT " + name + ", " + value + " WHERE changes() = 0"})
		}
	})
	return out, err
}
