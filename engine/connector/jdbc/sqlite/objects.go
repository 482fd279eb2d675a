package sqlite

import (
	"context"
	"database/sql"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// The kinds of entries in sqlite_schema that objects can name, besides views.
const (
	plainTable   = "table"
	virtualTable = "virtual table"
)

// schemaEntry is a row of sqlite_schema.
type schemaEntry struct{ kind, name, table, statement string }

// Objects implements dialect.Native. Triggers keep the order of their creation, which decides when they fire.
func (d files) Objects(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (*dialect.Objects, error) {
	const list = `SELECT iif(sql LIKE 'CREATE VIRTUAL%', '` + virtualTable + `', type), name, tbl_name, iif(type = 'table', '', sql)
FROM sqlite_schema WHERE type <> 'index' AND name NOT LIKE 'sqlite\_%' ESCAPE '\' ORDER BY rowid`
	var entries []schemaEntry
	relations := map[string]schemaEntry{}
	err := dialect.Texts(ctx, conn, d, list, nil, func(row []string) {
		e := schemaEntry{kind: row[0], name: row[1], table: row[2], statement: row[3]}
		if e.statement != "" {
			entries = append(entries, e)
		}
		if e.kind != string(dialect.Trigger) {
			relations[strings.ToLower(e.name)] = e
		}
	})
	if err != nil {
		return nil, err
	}
	out, find := &dialect.Objects{}, finder(tables)
	for _, e := range entries {
		onOtherTable := relations[strings.ToLower(e.table)].kind == plainTable && find(e.table) == dialect.Outside
		if onOtherTable {
			continue
		}
		o := e.object(relations, find)
		if err := d.noticeRowIDs(ctx, conn, e, &o); err != nil {
			return nil, err
		}
		out.All = append(out.All, o)
	}
	err = dialect.Texts(ctx, conn, d, listVersions, nil, func(row []string) {
		out.All = append(out.All, dialect.DatabaseObject{
			Kind:       "PRAGMA",
			Name:       row[0],
			Table:      dialect.Outside,
			Entry:      pragma(row),
			Phase:      dialect.Last,
			Statements: []string{pragma(row)},
		})
	})
	return out, err
}

// listVersions returns the names and values of the numbers by which an application recognizes its file.
const listVersions = `SELECT 'user_version', user_version FROM pragma_user_version WHERE user_version <> 0
UNION ALL SELECT 'application_id', application_id FROM pragma_application_id WHERE application_id <> 0`

// pragma returns the statement that sets a row of listVersions.
func pragma(row []string) string { return "PRAGMA " + row[0] + " = " + row[1] }

// object returns a view or a trigger. SQLite checks neither for the tables that it names before it is used.
func (e schemaEntry) object(relations map[string]schemaEntry, find func(string) int) dialect.DatabaseObject {
	o := dialect.DatabaseObject{Kind: dialect.ObjectKind(e.kind), Name: e.name, Table: find(e.table), Phase: dialect.Last}
	o.Statements = []string{e.statement}
	ts := sqltext.Scan(e.statement, sqltext.SQLite)
	if as := ts.Find("AS"); o.Kind == dialect.View && as < len(ts) {
		o.Table = dialect.Outside
		o.Drop = []string{"DROP VIEW " + files{}.Quote(e.name)}
		o.Phase = dialect.AfterTables
		o.Query = ts[as+1:].In(e.statement)
		columns, _ := ts[:as].Group()
		for _, c := range columns.Split() {
			o.Columns = append(o.Columns, c.At(0).Name())
		}
	}
	names := sqltext.Mentioned(withoutMain(ts)).Relations
	if o.Kind == dialect.Trigger {
		names = append(names, e.table)
	}
	for _, name := range names {
		switch other := relations[strings.ToLower(name)]; {
		case other.kind == plainTable:
			o.Uses = append(o.Uses, dialect.Use{Table: find(name), Name: other.name})
		case other.kind == virtualTable:
			o.Omit = "it uses the virtual table " + other.name + ", whose module is not copied"
		case other.kind != "" && other != e:
			o.Needs = append(o.Needs, other.kind+" "+other.name)
		}
	}
	return o
}

// withoutMain removes the name of the database, which is the same in every file.
func withoutMain(ts sqltext.Tokens) (out sqltext.Tokens) {
	for i := 0; i < len(ts); i++ {
		if strings.EqualFold(ts[i].Name(), "main") && ts.At(i+1).Is(".") {
			i++
			continue
		}
		out = append(out, ts[i])
	}
	return out
}
