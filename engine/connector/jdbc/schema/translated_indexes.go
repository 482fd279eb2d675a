package schema

import (
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// This file has the indexes that PostgreSQL and SQLite need expressions for. Their names always begin with that of the table, so
// they depend on no other table.

// indexedColumns returns the parts of an index, or false if the input lacks a column or a prefix does not suit it.
func (g *design) indexedColumns(parts []sqltext.IndexPart) (out []dialect.IndexedColumn, ok bool) {
	s := g.table
	for _, part := range parts {
		i := s.inputIndex(part.Column)
		if i < 0 {
			return nil, false
		}
		c := dialect.IndexedColumn{Part: part, Column: s.Input.Columns[i], Quoted: s.Dialect.Quote(s.Columns[i])}
		c.IsText = c.Type.Kind == record.String && textType.MatchString(g.layout.Columns[i].Type)
		if part.Prefix > 0 && !c.IsText && c.Type.Kind != record.Bytes {
			return nil, false
		}
		c.FoldsCase = foldsCase(c)
		out = append(out, c)
	}
	return out, true
}

// foldsCase reports whether the source takes values for equal that differ in case, and the column in the target does not.
func foldsCase(c dialect.IndexedColumn) bool {
	if !c.IsText || c.Sink != "" {
		return false
	}
	if c.Part.Collation != "" {
		return strings.EqualFold(c.Part.Collation, "NOCASE")
	}
	return ignoresCase(c.Column)
}

// addTranslatedIndex adds the equivalent of an index that is not on plain columns, and reports whether there is one.
func (g *design) addTranslatedIndex(source dialect.Index) bool {
	index, ok := sqltext.ParseIndex(source.Constraint, g.defined.flavor)
	columns, known := g.indexedColumns(index.Parts)
	emulator := g.table.Dialect.Abilities().Emulator
	if !ok || !known || emulator == nil {
		return false
	}
	about := "index " + source.Name
	switch {
	case index.FullText:
		definition := emulator.FullTextIndex(columns)
		if definition == "" || slices.ContainsFunc(columns, func(c dialect.IndexedColumn) bool { return !c.IsText }) {
			return false
		}
		g.addLateIndex(about, source.Name, false, definition)
	case index.Unique: // no query names the expressions that are unique
		g.addLateIndex(about, source.Name, true, g.uniqueValues(columns))
		g.addLateIndex("lookups by "+about, source.Name+"_lookup", false, emulator.LookupIndex(columns))
	default:
		g.addLateIndex(about, source.Name, false, emulator.LookupIndex(columns))
	}
	return true
}

// addPartialIndex adds an index with a condition, and reports whether the target has an equivalent.
func (g *design) addPartialIndex(source dialect.Index) bool {
	index, condition, ok := sqltext.ParsePartialIndex(source.Create.Statement("t"), g.defined.flavor)
	columns, known := g.indexedColumns(index.Parts)
	if !ok || !known || g.table.Dialect.Abilities().Emulator == nil {
		return false
	}
	condition, ok = sqltext.Translate(condition, g.defined.flavor, g.flavor, func(name string) (string, bool) {
		return g.operand(name, false)
	})
	if !ok {
		return false
	}
	parts := make([]string, len(columns))
	for n, c := range columns {
		parts[n] = c.Quoted
		if c.Part.Desc {
			parts[n] += " DESC"
		}
	}
	values := "(" + strings.Join(parts, ", ") + ")"
	if index.Unique && slices.ContainsFunc(columns, foldsCase) {
		values = g.uniqueValues(columns)
	}
	g.addLateIndex("index "+source.Name, source.Name, index.Unique, values+" WHERE "+condition)
	return true
}

// uniqueValues returns the definition of an index on the values as the source compares them.
func (g *design) uniqueValues(columns []dialect.IndexedColumn) string {
	return g.table.Dialect.Abilities().Emulator.UniqueIndex(columns, g.defined.flavor)
}

// addLateIndex adds an index whose definition follows the name of the table.
func (g *design) addLateIndex(about, name string, unique bool, definition string) {
	d, path := g.table.Dialect, g.table.Path
	name = dialect.IndexName(d, path.Table, name)
	kind := indexKind(dialect.LayoutIndex{Unique: unique})
	statement := "CREATE " + kind + d.Quote(name) + " ON " + d.Table(path) + " " + definition
	g.indexes = append(g.indexes, addition{about: about, name: name, statement: statement, index: true, late: true})
}

// addCaselessKeys gives each unique key that ignores case in the source a second index that does so. The plain one stays, because
// upserts and foreign keys need it.
func (g *design) addCaselessKeys() {
	if !g.defined.addsCaselessKeys(g.table) {
		return
	}
	add := func(name string, parts []sqltext.IndexPart) {
		columns, ok := g.indexedColumns(parts)
		if ok && slices.ContainsFunc(columns, foldsCase) {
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
	return t.Dialect.Abilities().Emulator != nil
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
