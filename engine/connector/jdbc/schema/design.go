package schema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// design says how a created table gets the definition of its source. Making one is a pure function, so that the attempt which completes
// a table finds the same one as the attempt which has created it.
type design struct {
	table   *Table
	defined *Definitions
	source  dialect.TableDefinition
	layout  *dialect.Layout
	native  bool
	flavor  sqltext.Flavor // of the target

	collations dialect.Collations // of the target

	creating bool             // the statements run in the transaction of the save modes, if DDL is transactional
	scratch  record.TablePath // see CreateIncomplete

	before      []dialect.Object // the table is created
	parts       []tablePart      // of CREATE TABLE
	indexes     []addition       // after the load
	constraints []addition       // after the indexes of all tables
	after       []dialect.Object
	triggers    []string // the names of those in after
	leftOut     []report.Difference
	unlogged    []dialect.ColumnClause // see addUnlogged
}

// traits returns the facts about the definitions of the target.
func (g *design) traits() dialect.DDLTraits { return g.table.Dialect.Traits().DDL }

// ddl returns the dialect of the target.
func (g *design) ddl() dialect.DDL { return g.table.Dialect.Abilities().Native }

// tablePart is an optional part of CREATE TABLE. It has one of the texts.
type tablePart struct {
	about         string
	column        int
	kind          dialect.ClauseKind // of clause
	clause, typ   string             // of the column
	unlogged      string             // the definition of another column, which precedes the column
	line          string             // after the columns
	key, keyIndex string             // a constraint, or a statement that follows CREATE TABLE, in the place of the usual key
	keyName       string             // that key, keyIndex or the constraint in line has
	keyOption     string
	check         string   // ends the definition of the column
	options       string   // after the parentheses
	then          []string // statements that follow CREATE TABLE, with options

	types map[int]string // by column; they are right only with options
}

// addition is an index or a constraint that is added to a loaded table.
type addition struct {
	about, name string
	constraint  string // for ALTER TABLE ADD, or ""
	statement   string // otherwise
	index       bool
	late        bool // a job that follows changes adds the index at the cutover
}

// newDesign returns the design of a table whose input has the types of its layout. lacking has the differences of the layout.
func newDesign(s *Table, defined *Definitions, known dialect.Collations, layout *dialect.Layout, lacking []report.Difference) *design {
	g := &design{
		table:   s,
		defined: defined,
		source:  defined.of(s),
		layout:  layout,
		native:  defined.Native(s),
		flavor:  s.Dialect.Traits().Flavor,

		collations: known,
	}
	g.leftOut = defined.leftOut(s)
	if g.native {
		g.after = slices.Clone(g.source.After)
		g.addTableOptions()
	} else {
		g.leftOut = append(g.leftOut, lacking...)
	}
	for _, c := range g.source.Clauses {
		if i := s.inputIndex(c.Column); i >= 0 {
			g.addClause(i, c)
		} else if defined.follows && !g.addUnlogged(c) { // the log does not have it
			g.leftOut = append(g.leftOut, report.Difference{
				Code:   report.ColumnOmitted,
				Column: c.Column,
				Cause:  Lacks + "column " + c.Column,
				Remedy: "add the column to the target after the cutover",
			})
		}
	}
	g.addMisspelled()
	g.addIndexes()
	for n, k := range g.source.ForeignKeys { // first, because MySQL allows either a check or a cascading key on a column
		g.addForeignKey(n, k)
	}
	for n, c := range g.source.Checks {
		g.addCheck(n, c)
	}
	return g
}

// inputIndex returns the input column that a definition names, or -1.
func (s *Table) inputIndex(name string) int {
	if i := s.Input.Index(name); i >= 0 {
		return i
	}
	return slices.IndexFunc(s.Input.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, name) })
}

// targetColumns returns the quoted names that columns of the source have in the table.
func (s *Table) targetColumns(names []string) string {
	out := make([]string, len(names))
	for n, name := range names {
		if i := s.inputIndex(name); i >= 0 {
			name = s.Columns[i]
		}
		out[n] = s.Dialect.Quote(name)
	}
	return strings.Join(out, ", ")
}

func (g *design) addTableOptions() {
	t := g.source
	if t.KeyOption != "" {
		g.parts = append(g.parts, tablePart{about: t.KeyOption, keyOption: t.KeyOption})
	}
	// With another character set, a column without a collation of its own could not have all characters.
	if collation := g.collations.Nearest(t.Collation); g.native && strings.HasPrefix(collation, "utf8mb4_") {
		g.parts = append(g.parts, tablePart{about: "the default collation", options: defaultCollate + collation})
	}
	if t.Options != "" {
		g.parts = append(g.parts, tablePart{about: t.Options, options: t.Options, types: g.strictTypes()})
	}
	for _, index := range t.Indexes { // before the column that needs it
		if g.created(index) {
			g.parts = append(g.parts, tablePart{about: "options of key " + index.Name, keyName: index.Name,
				key: index.Constraint, keyIndex: index.Create.Statement(g.table.Dialect.Table(g.table.Path))})
		} else if index.Early {
			g.parts = append(g.parts, tablePart{about: "index " + index.Name, line: index.Constraint})
		}
	}
}

// strictTypes returns the types that columns need with the options of the table.
func (g *design) strictTypes() map[int]string {
	d := g.table.Dialect.Abilities().DynamicTyper
	if d == nil {
		return nil
	}
	types := map[int]string{}
	for i, c := range g.table.Input.Columns {
		if typ := d.StrictType(g.source.Options, c, g.layout.Columns[i].Type); typ != "" {
			types[i] = typ
		}
	}
	return types
}

func (g *design) addClause(i int, c dialect.ColumnClause) {
	s, ok := g.table, true
	column, typ := s.Input.Columns[i], g.layout.Columns[i].Type
	p := tablePart{about: fmt.Sprintf("%s of column %s", c.Kind, c.Column), column: i, kind: c.Kind}
	converted := g.converted(column.Name)
	stillCounts := c.Kind == dialect.AutoIncrement && column.Type.Kind.Integer()
	switch {
	case g.native && (!converted || stillCounts):
		p.clause = c.Native
	case c.Kind == dialect.Default && g.nullReplacesZeroDate(column, c.Expression):
	case c.Kind == dialect.Default:
		p.clause, ok = sqltext.TranslateDefault(c.Expression, g.defined.flavor, g.flavor, column.Type.Kind, typ)
		if p.clause != "" {
			p.clause = "DEFAULT " + p.clause
		}
		p.about = fmt.Sprintf("default %s of column %s", c.Expression, c.Column)
	case c.Kind == dialect.OnUpdate:
		ok = g.addOnUpdate(i, c, p.about)
	case c.Kind == dialect.AutoIncrement:
		var made dialect.Generator
		made, ok = s.Dialect.Abilities().Native.Generator(s.Path, s.Columns[i], typ, s.Names(s.Keys))
		ok = ok && column.NotNull && column.Type.Kind.Numeric()
		if ok { // it would replace nulls
			p.clause = made.Clause
			p.typ = made.Type
			g.before = append(g.before, made.Before...)
			g.after = append(g.after, made.After...)
		}
	case c.Kind == dialect.Enumeration && len(c.Values) > 0 && !converted:
		values := make([]string, len(c.Values))
		for n, v := range c.Values {
			values[n] = sqltext.String(v, g.flavor)
		}
		g.addConstraint(p.about, dialect.IndexName(s.Dialect, s.Path.Table, s.Columns[i]+"_enum"), "CHECK ("+s.Dialect.Quote(s.Columns[i])+" IN ("+strings.Join(values, ", ")+"))")
	default:
		ok = false
	}
	if !ok {
		g.leftOut = append(g.leftOut, untranslated(p.about))
	} else if p.clause != "" || p.typ != "" {
		g.parts = append(g.parts, p)
	}
}

// converted reports whether a transform has given a column of the input another declaration than it has in the source.
func (g *design) converted(column string) bool {
	derived := g.defined.derivedOf(g.table)
	for _, c := range derived.Columns {
		if c == (plugin.DerivedColumn{Name: column, Values: plugin.Converted}) {
			return true
		}
	}
	return false
}

// name returns the name of an index or a constraint in the target. Databases differ in where it must be unique, so it keeps the source's
// name only if nothing else has that. class is the prefix by which it is counted.
func (g *design) name(class, name, otherwise string) string {
	limit := g.table.Dialect.Traits().MaxName
	unique := g.defined.names[strings.ToLower(class+name)] == 1 && (limit == 0 || len(name) <= limit)
	switch {
	case name == "" || strings.HasPrefix(name, "sqlite_"):
		name = otherwise
	case unique, g.native && !g.traits().IndexNamesPerTable:
		return name
	}
	return dialect.IndexName(g.table.Dialect, g.table.Path.Table, name)
}

// addConstraint adds a check or a foreign key. SQLite takes them only in CREATE TABLE, and does not enforce foreign keys by default.
func (g *design) addConstraint(about, name, text string) {
	text = "CONSTRAINT " + g.table.Dialect.Quote(name) + " " + text
	if g.traits().InlineConstraints {
		g.parts = append(g.parts, tablePart{about: about, line: text, keyName: name})
	} else {
		g.constraints = append(g.constraints, addition{about: about, name: name, constraint: text})
	}
}

// created reports whether an index is the key with which the table is created.
func (g *design) created(index dialect.Index) bool {
	s := g.table
	if index.Primary && len(s.Keys) > 0 && slices.Equal(fold(g.primaryColumns(index)), fold(s.Names(s.Keys))) {
		return true
	}
	isColumn := func(c record.KeyColumn, i int) bool { return c.Name == s.Input.Columns[i].Name }
	return slices.ContainsFunc(s.Input.Constraints, func(k record.ConstraintKey) bool {
		return k.Name == index.Name && k.Kind == record.UniqueKey && slices.EqualFunc(k.Columns, s.Keys, isColumn)
	})
}

// primaryColumns returns the columns of the source's primary key. The input may have another key, or none.
func (g *design) primaryColumns(index dialect.Index) (names []string) {
	parts, _ := sqltext.Scan(index.Constraint, g.defined.flavor).Group()
	for _, part := range parts.Split() {
		names = append(names, part.At(0).Name())
	}
	return names
}

// replacedKey reports whether an index is the source's primary key, and the input has another.
func (g *design) replacedKey(index dialect.Index) bool {
	chosen := g.table.Input.PrimaryKey
	return index.Primary && chosen != nil && !slices.Equal(fold(g.primaryColumns(index)), fold(chosen.Columns))
}

func (g *design) addIndexes() {
	s, table := g.table, g.table.Dialect.Table(g.table.Path)
	if !s.CreatesIndexes {
		return
	}
	for _, index := range g.source.Indexes {
		a := addition{about: "index " + index.Name, name: index.Name, constraint: index.Constraint, statement: index.Create.Statement(table), index: true}
		plain := slices.ContainsFunc(s.Input.Constraints, func(k record.ConstraintKey) bool {
			return k.Name == index.Name && k.Kind != record.PrefixKey
		})
		switch {
		case g.created(index), g.native && index.Early:
		case g.replacedKey(index):
			g.leftOut = append(g.leftOut, Omitted(a.about+": the job chooses another primary key"))
		case g.native:
			g.indexes = append(g.indexes, a)
		case !plain && (!index.Primary || s.Input.PrimaryKey == nil):
			g.leftOut = slices.DeleteFunc(g.leftOut, func(d report.Difference) bool { return s.isAboutPrefixKey(d, index.Name) })
			if !g.addTranslatedIndex(index) && !g.addPartialIndex(index) {
				g.leftOut = append(g.leftOut, untranslated(a.about))
			}
		}
	}
	for n, index := range g.layout.Indexes {
		if g.native && slices.ContainsFunc(g.source.Indexes, func(i dialect.Index) bool { return i.Name == index.Name }) {
			continue
		}
		a := addition{about: "index " + index.Name, name: g.name("", index.Name, fmt.Sprint("key", n+1)), index: true}
		a.statement = s.createIndex(a.name, index)
		g.indexes = append(g.indexes, a)
	}
	g.addCaselessKeys()
}

func (g *design) addForeignKey(n int, k dialect.ForeignKey) {
	s := g.table
	about := aboutForeignKey(k)
	if k.To == dialect.Outside {
		d := Omitted(fmt.Sprintf("%s: table %s is not copied", about, k.ParentPath))
		d.Remedy = "drop the target table, and copy both tables together"
		g.leftOut = append(g.leftOut, d)
		return
	}
	parent, options := g.defined.targets[k.To], k.Options
	if !g.native {
		options = ""
		if k.OnDelete != "" {
			options += "ON DELETE " + k.OnDelete + " "
		}
		if k.OnUpdate != "" {
			options += "ON UPDATE " + k.OnUpdate + " "
		}
		if k.Deferral != "" && !g.traits().DeferrableKeys {
			g.leftOut = append(g.leftOut, untranslated("DEFERRABLE of "+about))
		} else {
			options += k.Deferral
		}
	}
	text := fmt.Sprintf("FOREIGN KEY (%s) REFERENCES %s (%s) %s",
		s.targetColumns(k.Columns), s.Dialect.Table(parent.Path), parent.targetColumns(k.ParentColumns), options)
	g.addConstraint(about, g.name("foreign key ", k.Name, fmt.Sprint("fkey", n+1)), strings.TrimSpace(text))
}

func (g *design) addCheck(n int, c dialect.Check) {
	about, text := aboutCheck(c), c.Native
	if i := g.jsonColumn(c); i >= 0 && g.native {
		g.parts = append(g.parts, tablePart{about: about, column: i, check: text})
		return
	} else if i >= 0 && g.traits().ValidatesJSON && strings.HasPrefix(strings.ToUpper(g.layout.Columns[i].Type), "JSON") {
		return
	}
	if !g.native {
		condition, ok := sqltext.Translate(c.Condition, g.defined.flavor, g.flavor, func(name string) (string, bool) {
			return g.operand(cmp.Or(c.Column, name), c.Column != "" && name != "VALUE")
		})
		text = "CHECK (" + condition + ")"
		if !ok || condition == "" {
			g.leftOut = append(g.leftOut, untranslated(about))
			return
		}
	}
	if text != "" {
		g.addConstraint(about, g.name("", c.Name, fmt.Sprint("check", n+1)), text)
	}
}

// operand returns the expression for a column in a translated condition. It returns false if foreign is set, or if the values of the
// column compare differently in the target.
func (g *design) operand(name string, foreign bool) (string, bool) {
	i := g.table.inputIndex(name)
	if i < 0 || foreign {
		return "", false
	}
	kind := g.table.Input.Columns[i].Type.Kind
	quoted := g.table.Dialect.Quote(g.table.Columns[i])
	if kind == record.Decimal && !g.table.Dialect.Traits().Typed { // it may be stored as text
		return "CAST(" + quoted + " AS NUMERIC)", true
	}
	return quoted, kind != record.Array
}
