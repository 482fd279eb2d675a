package postgres

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// onUpdateBody is the function of both triggers in PostgreSQL, where they fire in the order of their names. The first one leaves
// a note in a setting. *<> compares rows whose types have no equality, such as json.
const onUpdateBody = `BEGIN
  IF TG_NARGS > 0 THEN
    PERFORM set_config('{note}', TG_RELID::text, true);
  ELSIF current_setting('{note}', true) = TG_RELID::text THEN
    PERFORM set_config('{note}', '', true);
  ELSIF NEW *<> OLD THEN
    NEW.{column} := {now};
  END IF;
  RETURN NEW;
END`

// OnUpdateTriggers implements dialect.Emulator.
// It names the function after all that it depends on, so tables can share it.
func (d server) OnUpdateTriggers(u dialect.UpdatedColumn) []dialect.Object {
	text := func(s string) string { return sqltext.String(s, sqltext.PostgreSQL) }
	id := fmt.Sprintf("%.4x", sha256.Sum256([]byte(u.Column+u.Now)))
	now := strings.Replace(u.Now, "CURRENT_TIMESTAMP", "statement_timestamp()", 1)
	body := strings.NewReplacer("{note}", "seikan.assigned_"+id, "{column}", u.Column, "{now}", now).Replace(onUpdateBody)
	table := d.Table(u.Path)
	function := d.Table(record.TablePath{Database: u.Path.Database, Schema: u.Path.Schema, Table: "on_update_" + id})
	trigger := func(name, event, argument string) dialect.Object {
		const exists = "SELECT EXISTS (SELECT 1 FROM pg_trigger WHERE tgrelid = %s::regclass AND tgname = %s)"
		const create = "CREATE TRIGGER %s BEFORE %s ON %s FOR EACH ROW EXECUTE PROCEDURE %s(%s)"
		return dialect.Object{
			Exists: fmt.Sprintf(exists, text(table), text(name)),
			SQL:    fmt.Sprintf(create, d.Quote(name), event, table, function, argument),
		}
	}
	return []dialect.Object{
		{
			Exists: "SELECT to_regprocedure(" + text(function+"()") + ") IS NOT NULL",
			SQL:    "CREATE FUNCTION " + function + "() RETURNS trigger LANGUAGE plpgsql AS " + text(body),
		},
		trigger(u.Assigned, "UPDATE OF "+u.Column, "'assigned'"),
		trigger(u.Changed, "UPDATE", ""),
	}
}

const (
	// maxEntryBytes is what the values of an entry in a B-tree of PostgreSQL can have: 2,704 bytes less the headers.
	maxEntryBytes = 2600
	// maxSearched is the number of characters whose words always fit into a tsvector, which has at most 1 MiB.
	maxSearched = 100000
)

// entryBytes returns the greatest size of a value, or of its prefix.
func entryBytes(c dialect.IndexedColumn, ofPrefix bool) int {
	const scalarBytes = 40
	unit := map[record.Kind]int{record.String: 4, record.Bytes: 1}[c.Type.Kind]
	switch {
	case unit == 0:
		return scalarBytes
	case ofPrefix && c.Part.Prefix > 0:
		return c.Part.Prefix * unit
	case c.Length == nil:
		return maxEntryBytes + 1
	}
	return int(min(*c.Length, maxEntryBytes+1)) * unit
}

// fitsEntry reports whether a B-tree takes all values of some columns, or their prefixes.
func fitsEntry(columns []dialect.IndexedColumn, prefixes bool) bool {
	total := 0
	for _, c := range columns {
		total += entryBytes(c, prefixes)
	}
	return total <= maxEntryBytes
}

// LookupIndex implements dialect.Emulator. A B-tree would refuse long values, so it ends before the first column that may have one.
func (server) LookupIndex(columns []dialect.IndexedColumn) string {
	var parts []string
	for n, c := range columns {
		if !fitsEntry(columns[:n+1], false) {
			break
		}
		parts = append(parts, c.Ordered())
	}
	if parts == nil {
		return "USING hash (" + columns[0].Quoted + ")"
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// UniqueIndex implements dialect.Emulator.
func (server) UniqueIndex(columns []dialect.IndexedColumn, from sqltext.Flavor) string {
	parts := make([]string, len(columns))
	for n, c := range columns {
		value := c.Prefix()
		switch {
		case !c.FoldsCase:
		case from == sqltext.SQLite: // NOCASE knows only the letters of ASCII
			value = "lower(" + value + ` COLLATE "C")`
		default:
			value = "lower(" + value + ")"
		}
		if !fitsEntry(columns, true) && (c.IsText || c.Type.Kind == record.Bytes) {
			value = "md5(" + value + ")"
		}
		parts[n] = value
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// FullTextIndex implements dialect.Emulator.
func (server) FullTextIndex(columns []dialect.IndexedColumn) string {
	var length int64
	var parts []string
	for _, c := range columns {
		length += *cmp.Or(c.Length, new(int64(maxSearched+1)))
		parts = append(parts, "coalesce("+c.Quoted+", '')")
	}
	text := strings.Join(parts, " || ' ' || ")
	if len(columns) == 1 {
		text = columns[0].Quoted
	}
	if length > maxSearched {
		text = fmt.Sprintf("left(%s, %d)", text, maxSearched)
	}
	return "USING gin (to_tsvector('simple', " + text + "))"
}
