package query

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"sync"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"seikan/db/views"
)

// limits are SQLite's own for a connection.
var limits = map[int32]int32{
	sqlite3.SQLITE_LIMIT_ATTACHED:            0, // also what VACUUM INTO needs
	sqlite3.SQLITE_LIMIT_LENGTH:              64 << 20,
	sqlite3.SQLITE_LIMIT_SQL_LENGTH:          1 << 20,
	sqlite3.SQLITE_LIMIT_LIKE_PATTERN_LENGTH: 1000,
	sqlite3.SQLITE_LIMIT_VDBE_OP:             1 << 20,
	sqlite3.SQLITE_LIMIT_WORKER_THREADS:      0,
	sqlite3.SQLITE_LIMIT_TRIGGER_DEPTH:       1,
}

// guard decides what a statement may do. SQLite asks it while it prepares the statement.
type guard struct {
	isOff  bool              // for the gateway's own statements
	views  map[string]bool   // which users may read
	kinds  map[string]string // of columns that the statement reads, by name
	denied *Error            // why the statement was rejected

	withoutRows bool // see Asker
}

// newGuard knows the views of this version. After an upgrade, the file may get them only while the guard is in use.
func newGuard() *guard {
	g := &guard{views: map[string]bool{}}
	for _, v := range views.Describe() {
		g.views[v.Name] = true
	}
	return g
}

// off turns the guard off until the returned function is called.
func (g *guard) off() func() {
	g.isOff = true
	return func() { g.isOff = false }
}

// learn reads which other views there are.
func (g *guard) learn(ctx context.Context, conn *sql.Conn) error {
	rows, err := conn.QueryContext(ctx, "SELECT name FROM sqlite_schema WHERE type = 'view'")
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			return err
		}
		g.views[strings.ToLower(name)] = true
	}
	return rows.Err()
}

// begin forgets the last statement.
func (g *guard) begin() { g.kinds, g.denied = map[string]string{}, nil }

func (g *guard) check(action sqlite.AuthorizerActionCode, first, second, db, within string) sqlite.AuthorizerReturnCode {
	if g.isOff {
		return sqlite.AuthorizerOK
	}
	var why string
	switch action {
	case sqlite3.SQLITE_SELECT, sqlite3.SQLITE_RECURSIVE:
		return sqlite.AuthorizerOK
	case sqlite3.SQLITE_READ:
		if g.withoutRows && mayHaveRowData(first) {
			return sqlite.AuthorizerIgnore // the column is NULL
		}
		if g.mayRead(first, second, db, within) {
			return sqlite.AuthorizerOK
		}
		why = fmt.Sprintf("%s is an internal table, which changes with versions. Query the views instead: %s.", first, viewNames())
	case sqlite3.SQLITE_FUNCTION:
		if !deniedFunctions[strings.ToLower(second)] {
			return sqlite.AuthorizerOK
		}
		why = fmt.Sprintf("The function %s cannot be used here.", second)
	case sqlite3.SQLITE_PRAGMA:
		if allowed, withValue := pragmas[strings.ToLower(first)], second != ""; allowed == always || (allowed == toRead && !withValue) {
			return sqlite.AuthorizerOK
		}
		why = fmt.Sprintf("PRAGMA %s cannot be used here. Those that describe tables can, such as PRAGMA table_info(job_runs).", first)
	case sqlite3.SQLITE_TRANSACTION, sqlite3.SQLITE_SAVEPOINT:
		why = "Transactions are not needed: each query reads the history as it was at one moment."
	case sqlite3.SQLITE_ATTACH, sqlite3.SQLITE_DETACH:
		why = "No other database can be attached here. Download the history file to combine it with other data."
	default:
		why = errReadOnly.Message
	}
	if g.denied == nil {
		g.denied = &Error{Code: ReadOnly, Message: why, Offset: -1}
		if action == sqlite3.SQLITE_READ {
			g.denied.name = first
		}
	}
	return sqlite.AuthorizerDeny
}

// mayHaveRowData reports whether a table has row data, or the raw pages of the file.
func mayHaveRowData(table string) bool {
	return strings.EqualFold(table, views.WithheldTable) || strings.EqualFold(table, "sqlite_dbpage")
}

// mayRead decides about a table or view. within is the view, CTE or subquery in which it is read. A CTE can have the name
// of a view, and then reads internal tables as well: they have no secrets, but users should not rely on them by mistake.
func (g *guard) mayRead(table, column, db, within string) bool {
	table = strings.ToLower(table)
	if g.views[table] {
		g.note(table, column)
		return true
	}
	isReadByView := g.views[strings.ToLower(within)]
	readsNoColumn := column == "" // as in SELECT count(*)
	isOfDialect := db != "main" && db != "temp" && db != ""
	return isReadByView || readsNoColumn || isOfDialect || schemaTables[table] || strings.HasPrefix(table, "pragma_")
}

func (g *guard) note(view, column string) {
	if kind, again := g.kinds[column]; again && kind != columnKinds()[view+"."+column] {
		g.kinds[column] = "" // two views mean different things by it
		return
	}
	g.kinds[column] = columnKinds()[view+"."+column]
}

// columnKinds are the kinds of the columns of all views.
var columnKinds = sync.OnceValue(func() map[string]string {
	out := map[string]string{}
	for _, v := range views.Describe() {
		for _, c := range v.Columns {
			out[v.Name+"."+c.Name] = c.Kind
		}
	}
	return out
})

// schemaTables can be read beside the views.
var schemaTables = map[string]bool{
	"sqlite_schema": true, "sqlite_master": true, "sqlite_temp_schema": true, "sqlite_temp_master": true, "json_each": true, "json_tree": true,
}

var deniedFunctions = map[string]bool{"load_extension": true, "fts3_tokenizer": true, "rtreecheck": true}

type pragma int

const (
	toRead pragma = 1 // without a value
	always pragma = 2 // the value says what to describe
)

var pragmas = map[string]pragma{
	"table_info": always, "table_xinfo": always, "table_list": always, "index_list": always, "index_info": always, "index_xinfo": always,
	"foreign_key_list": always, "function_list": always, "module_list": always, "pragma_list": always, "collation_list": always,
	"database_list": always, "compile_options": always,
	"user_version": toRead, "schema_version": toRead, "application_id": toRead, "encoding": toRead, "page_size": toRead, "page_count": toRead,
	"freelist_count": toRead, "foreign_keys": toRead, "query_only": toRead, "data_version": toRead, "read_uncommitted": toRead,
}
