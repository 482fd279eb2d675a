package schema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// This file has the indexes that PostgreSQL and SQLite need expressions for. Their names always begin with that of the table, so
// they depend on no other table.

const (
	// maxEntryBytes is what the values of an entry in a B-tree of PostgreSQL can have: 2,704 bytes less the headers.
	maxEntryBytes = 2600
	// maxSearched is the number of characters whose words always fit into a tsvector, which has at most 1 MiB.
	maxSearched = 100000
)

// indexedColumn is a part of an index in the target.
type indexedColumn struct {
	record.Column
	part   sqltext.IndexPart
	quoted string
	isText bool // in the target
}

// indexedColumns returns the parts of an index, or false if the input lacks a column or a prefix does not suit it.
func (g *design) indexedColumns(parts []sqltext.IndexPart) (out []indexedColumn, ok bool) {
	s := g.table
	for _, part := range parts {
		i := s.inputIndex(part.Column)
		if i < 0 {
			return nil, false
		}
		c := indexedColumn{part: part, Column: s.Input.Columns[i], quoted: s.Dialect.Quote(s.Columns[i])}
		c.isText = c.Type.Kind == record.String && textType.MatchString(g.layout.Columns[i].Type)
		if part.Prefix > 0 && !c.isText && c.Type.Kind != record.Bytes {
			return nil, false
		}
		out = append(out, c)
	}
	return out, true
}

// bytes returns the greatest size of a value, or of its prefix.
func (c indexedColumn) bytes(ofPrefix bool) int {
	const scalarBytes = 40
	unit := map[record.Kind]int{record.String: 4, record.Bytes: 1}[c.Type.Kind]
	switch {
	case unit == 0:
		return scalarBytes
	case ofPrefix && c.part.Prefix > 0:
		return c.part.Prefix * unit
	case c.Length == nil:
		return maxEntryBytes + 1
	}
	return int(min(*c.Length, maxEntryBytes+1)) * unit
}

// foldsCase reports whether the source takes values for equal that differ in case, and the column in the target does not.
func (c indexedColumn) foldsCase() bool {
	if !c.isText || c.Sink != "" {
		return false
	}
	if c.part.Collation != "" {
		return strings.EqualFold(c.part.Collation, "NOCASE")
	}
	return ignoresCase(c.Column)
}

// fits reports whether the target can index all values of some columns, or their prefixes.
func (g *design) fits(columns []indexedColumn, prefixes bool) bool {
	total := 0
	for _, c := range columns {
		total += c.bytes(prefixes)
	}
	return g.flavor != sqltext.PostgreSQL || total <= maxEntryBytes
}

// addTranslatedIndex adds the equivalent of an index that is not on plain columns, and reports whether there is one.
func (g *design) addTranslatedIndex(source dialect.Index) bool {
	index, ok := sqltext.ParseIndex(source.Constraint, g.defined.flavor)
	columns, known := g.indexedColumns(index.Parts)
	if !ok || !known || g.flavor == sqltext.MySQL {
		return false
	}
	about := "index " + source.Name
	switch {
	case index.FullText:
		if g.flavor != sqltext.PostgreSQL || slices.ContainsFunc(columns, func(c indexedColumn) bool { return !c.isText }) {
			return false
		}
		g.addLateIndex(about, source.Name, false, fullText(columns))
	case index.Unique: // no query names the expressions that are unique
		g.addLateIndex(about, source.Name, true, g.uniqueValues(columns))
		g.addLateIndex("lookups by "+about, source.Name+"_lookup", false, g.lookup(columns))
	default:
		g.addLateIndex(about, source.Name, false, g.lookup(columns))
	}
	return true
}

// addLateIndex adds an index whose definition follows the name of the table.
func (g *design) addLateIndex(about, name string, unique bool, definition string) {
	d, path := g.table.Dialect, g.table.Path
	name = dialect.IndexName(d, path.Table, name)
	kind := indexKind(dialect.LayoutIndex{Unique: unique})
	statement := "CREATE " + kind + d.Quote(name) + " ON " + d.Table(path) + " " + definition
	g.indexes = append(g.indexes, addition{about: about, name: name, statement: statement, index: true, late: true})
}

// lookup returns the definition of an index for queries. It has the whole values, because the target does not use an index on a
// prefix to find them. A B-tree would refuse long values, so it ends before the first column that may have one.
func (g *design) lookup(columns []indexedColumn) string {
	var parts []string
	for n, c := range columns {
		if !g.fits(columns[:n+1], false) {
			break
		}
		if c.part.Desc {
			c.quoted += " DESC"
		}
		parts = append(parts, c.quoted)
	}
	if parts == nil {
		return "USING hash (" + columns[0].quoted + ")"
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// uniqueValues returns the definition of an index on the values as the source compares them.
func (g *design) uniqueValues(columns []indexedColumn) string {
	parts := make([]string, len(columns))
	for n, c := range columns {
		value := c.quoted
		if c.part.Prefix > 0 {
			value = fmt.Sprintf("substr(%s, 1, %d)", value, c.part.Prefix)
		}
		switch {
		case !c.foldsCase():
		case g.flavor == sqltext.SQLite:
			value += " COLLATE NOCASE"
		case g.defined.flavor == sqltext.SQLite: // NOCASE knows only the letters of ASCII
			value = "lower(" + value + ` COLLATE "C")`
		default:
			value = "lower(" + value + ")"
		}
		if !g.fits(columns, true) && (c.isText || c.Type.Kind == record.Bytes) {
			value = "md5(" + value + ")"
		}
		parts[n] = value
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// fullText returns the definition of an index of PostgreSQL on the words of some columns.
func fullText(columns []indexedColumn) string {
	var length int64
	var parts []string
	for _, c := range columns {
		length += *cmp.Or(c.Length, new(int64(maxSearched+1)))
		parts = append(parts, "coalesce("+c.quoted+", '')")
	}
	text := strings.Join(parts, " || ' ' || ")
	if len(columns) == 1 {
		text = columns[0].quoted
	}
	if length > maxSearched {
		text = fmt.Sprintf("left(%s, %d)", text, maxSearched)
	}
	return "USING gin (to_tsvector('simple', " + text + "))"
}

// addCaselessKeys gives each unique key that ignores case in the source a second index that does so. The plain one stays, because
// upserts and foreign keys need it.
func (g *design) addCaselessKeys() {
	if !g.defined.addsCaselessKeys(g.table) {
		return
	}
	add := func(name string, parts []sqltext.IndexPart) {
		columns, ok := g.indexedColumns(parts)
		if ok && slices.ContainsFunc(columns, indexedColumn.foldsCase) {
			g.addLateIndex("the case-insensitive form of key "+name, name+"_ci", true, g.uniqueValues(columns))
		}
	}
	if key := g.table.Input.PrimaryKey; key != nil && !slices.ContainsFunc(g.source.Indexes, g.replacedKey) {
		add("pkey", plainParts(key.Columns))
	}
	for _, k := range g.table.Input.Constraints {
		if k.Kind == record.UniqueKey {
			add(g.uniqueKey(k))
		}
	}
}

// addsCaselessKeys reports whether a created table gets the indexes of addCaselessKeys. d may be nil.
func (d *Definitions) addsCaselessKeys(t *Table) bool {
	if d == nil || d.Native(t) || !t.CreatesIndexes {
		return false
	}
	return t.Dialect.Traits().Flavor != sqltext.MySQL // MariaDB has no indexes on expressions
}

// uniqueKey returns the name and the parts of a unique key. In SQLite, its statement may give a column another collation.
func (g *design) uniqueKey(k record.ConstraintKey) (string, []sqltext.IndexPart) {
	for _, source := range g.source.Indexes {
		if source.Name != k.Name {
			continue
		}
		if index, ok := sqltext.ParseIndex(source.Create.Statement("t"), g.defined.flavor); ok {
			return k.Name, index.Parts
		}
	}
	var names []string
	for _, c := range k.Columns {
		names = append(names, c.Name)
	}
	if strings.HasPrefix(k.Name, "sqlite_") {
		return strings.Join(names, "_"), plainParts(names)
	}
	return k.Name, plainParts(names)
}

func plainParts(columns []string) []sqltext.IndexPart {
	parts := make([]sqltext.IndexPart, len(columns))
	for n, name := range columns {
		parts[n].Column = name
	}
	return parts
}
