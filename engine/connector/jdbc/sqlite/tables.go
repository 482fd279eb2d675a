package sqlite

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/location"
	"seikan/engine/record"
)

// Used returns the tables that a statement reads or writes, also through views, subqueries and triggers. SQLite's byte
// code names their root pages (https://sqlite.org/opcode.html).
func (d files) Used(ctx context.Context, conn *sql.Conn, statement string, write bool) ([]record.TablePath, error) {
	tables := map[int64]string{}
	const list = "SELECT rootpage, tbl_name FROM sqlite_schema WHERE rootpage > 0"
	err := dialect.Scan(ctx, conn, d, list, func(row []any) {
		page, _ := row[0].(int64)
		tables[page], _ = row[1].(string)
	})
	if err != nil {
		return nil, err
	}
	var out []record.TablePath
	err = dialect.Scan(ctx, conn, d, "EXPLAIN "+statement, func(row []any) {
		code, _ := row[1].(string)
		page, _ := row[3].(int64)
		opensToRead := code == "OpenRead" || code == "ReopenIdx"
		opens := code == "OpenWrite" || (!write && opensToRead)
		if path := (record.TablePath{Table: tables[page]}); path.Table != "" && !slices.Contains(out, path) && opens {
			out = append(out, path)
		}
	})
	return out, err
}

func (files) Version() string { return "SELECT sqlite_version()" }

func (files) Tables() string {
	return `SELECT iif(name LIKE '%.%', printf('"%w"', name), name), type = 'view' FROM pragma_table_list WHERE schema = 'main' AND type <> 'shadow' AND name NOT LIKE 'sqlite\_%' ESCAPE '\'`
}

func (files) Location(c dialect.Endpoint) []string { return location.Within(sqliteFile(c)) }

// AltersText reports a column that turns texts like 007 into numbers. A type name that SQLite does not know, such as
// STRING, has NUMERIC affinity (https://sqlite.org/datatype3.html, 3.1).
func (files) AltersText(c record.Column) bool {
	declared := strings.ToUpper(c.Source)
	if c.Type.Kind != record.String || declared == "" || declared == "UUID" || declared == "JSON" {
		return false
	}
	return !slices.ContainsFunc([]string{"CHAR", "CLOB", "TEXT", "BLOB"}, func(part string) bool { return strings.Contains(declared, part) })
}

// CheckStatement implements dialect.Native.
func (d files) CheckStatement(ctx context.Context, conn *sql.Conn, statement string) error {
	_, err := d.Used(ctx, conn, statement, true)
	return err
}
