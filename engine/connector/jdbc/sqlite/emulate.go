package sqlite

import (
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
)

// OnUpdateTriggers implements dialect.Emulator.
// It updates the row again, because a trigger cannot change NEW. The older trigger fires last, and restores an
// assigned value.
func (d files) OnUpdateTriggers(u dialect.UpdatedColumn) []dialect.Object {
	table := d.Table(u.Path)
	row := func(version string) string {
		return "(" + version + "." + strings.Join(dialect.QuoteAll(d, u.Columns), ", "+version+".") + ")"
	}
	when := fmt.Sprintf("NEW.%s IS OLD.%[1]s AND %s IS NOT %s", u.Column, row("NEW"), row("OLD"))
	trigger := func(name, event, value string) dialect.Object {
		const exists = "SELECT EXISTS (SELECT 1 FROM sqlite_schema WHERE type = 'trigger' AND name = %s AND tbl_name = %s)"
		const create = "CREATE TRIGGER %s AFTER %s ON %s WHEN %s " +
			"BEGIN UPDATE %[3]s SET %[5]s = %s WHERE _rowid_ = NEW._rowid_; END"
		return dialect.Object{
			Exists: fmt.Sprintf(exists, sqltext.String(name, sqltext.SQLite), sqltext.String(u.Path.Table, sqltext.SQLite)),
			SQL:    fmt.Sprintf(create, d.Quote(name), event, table, when, u.Column, value),
		}
	}
	return []dialect.Object{trigger(u.Assigned, "UPDATE OF "+u.Column, "NEW."+u.Column), trigger(u.Changed, "UPDATE", u.Now)}
}

// LookupIndex implements dialect.Emulator.
func (files) LookupIndex(columns []dialect.IndexedColumn) string {
	parts := make([]string, len(columns))
	for n, c := range columns {
		parts[n] = c.Ordered()
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// UniqueIndex implements dialect.Emulator.
func (files) UniqueIndex(columns []dialect.IndexedColumn, _ sqltext.Flavor) string {
	parts := make([]string, len(columns))
	for n, c := range columns {
		parts[n] = c.Prefix()
		if c.FoldsCase {
			parts[n] += " COLLATE NOCASE"
		}
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// FullTextIndex implements dialect.Emulator. Only virtual tables have such indexes.
func (files) FullTextIndex([]dialect.IndexedColumn) string { return "" }
