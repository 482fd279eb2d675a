package schema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// columnPair is a column of the design and the one that the target has for it.
type columnPair struct {
	input  int           // -1 for a generated column that the input lacks
	want   record.Column // with the name that it has in the input
	stored record.Column
	exact  bool           // the design has the source's own SQL
	holds  typemap.Answer // whether stored holds the values of the input

	wanted, has map[dialect.ClauseKind]string
	lines       []string // the wanted clauses of all kinds, in their order

	// The user has added these to a table that the copy has created, see findKept.
	keepsNotNull bool
	keepsType    bool
	keeps        []dialect.ClauseKind
}

func (t *tableComparison) stored(name string) (record.Column, bool) {
	at := slices.IndexFunc(t.info.Schema.Columns, func(c record.Column) bool { return t.d.SameName(c.Name, name) })
	if at < 0 {
		return record.Column{}, false
	}
	return t.info.Schema.Columns[at], true
}

func (t *tableComparison) newPair(input int, want, stored record.Column) *columnPair {
	p := &columnPair{input: input, want: want, stored: stored, exact: t.native && !t.converted(want.Name)}
	p.wanted = map[dialect.ClauseKind]string{}
	p.has = map[dialect.ClauseKind]string{}
	for _, part := range t.parts {
		if part.column == input && part.clause+part.typ != "" {
			p.wanted[part.kind] = part.clause
			p.lines = append(p.lines, part.clause)
		}
	}
	for _, c := range t.has.Clauses {
		_, isWanted := p.wanted[c.Kind]
		if c.Column == stored.Name && (c.Native != "" || (isWanted && c.Kind == dialect.AutoIncrement)) {
			p.has[c.Kind] = c.Native
		}
	}
	return p
}

func (t *tableComparison) compareColumns() {
	s := t.table
	var surplus []string
	for _, step := range s.steps(t.info) {
		switch step.Action {
		case typemap.Add:
			t.add(finding{Difference: ofColumn(lacking("column "+step.Wanted.Name), step.Wanted.Name)})
		case typemap.Match:
			t.comparePair(t.pairOf(step))
		case typemap.Drop:
			isLeftOut := func(c record.Column) bool { return t.d.SameName(s.ColumnName(c.Name), step.Stored.Name) }
			if !slices.ContainsFunc(t.source.Schema.Columns, isLeftOut) { // those that the job leaves out are no difference
				surplus = append(surplus, step.Stored.Name)
			}
		}
	}
	t.compareUnlogged(surplus)
	t.compareOrder()
	t.compareDefaultCollation()
	t.compareComment("", s.Input.Comment, t.info.Schema.Comment, nil)
}

// pairOf returns the columns of a typemap.Match, with the nullability that the design wants.
func (t *tableComparison) pairOf(step typemap.Step) *columnPair {
	s, want := t.table, step.Wanted.Column
	name := t.defined.derivedOf(s).CopyOf(want.Name)
	if at := t.source.Schema.Index(name); at >= 0 { // the catalog may be ahead of the input
		want.NotNull = want.NotNull && t.source.Schema.Columns[at].NotNull
	}
	inPrimaryKey := s.NotNull && slices.Contains(s.Keys, step.At)
	want.NotNull = want.NotNull || inPrimaryKey
	p := t.newPair(step.At, want, step.Stored.Column)
	p.holds = step.HoldsNew()
	return p
}

func ofColumn(d report.Difference, column string) report.Difference {
	d.Column = column
	return d
}

// compareOrder reports columns that are in another order within one engine, on which SELECT * and INSERT without names depend.
func (t *tableComparison) compareOrder() {
	common := func(a, b *record.Schema) []string {
		return slices.DeleteFunc(a.Names(), func(name string) bool { return b.Index(name) < 0 })
	}
	want, has := common(t.source.Schema, t.info.Schema), common(t.info.Schema, t.source.Schema)
	if !t.native || slices.Equal(want, has) || len(t.defined.derivedOf(t.table).Columns) > 0 {
		return
	}
	f := finding{Difference: unequal("the order of the columns", strings.Join(want, ", "), strings.Join(has, ", "))}
	if t.d.Abilities().Redefiner != nil {
		f.statements = t.moveFirstMisplaced(want, has)
		f.allowed = true
	}
	t.add(f)
}

// compareDefaultCollation gives a table the collation for the columns that later migrations add: MySQL refuses a foreign key
// between two collations. It changes no column, so a target that lacks it does not differ.
func (t *tableComparison) compareDefaultCollation() {
	want := t.design.collations.Nearest(t.design.source.Collation)
	d := t.d.Abilities().Redefiner
	if d == nil || !t.native || want == "" || want == t.has.Collation {
		return
	}
	t.add(finding{
		Difference: unequal("the default collation", want, t.has.Collation),
		statements: []string{d.SetDefaultCollation(t.table.Path, want)},
		allowed:    true,
		quiet:      true,
	})
}

// moveFirstMisplaced returns the statement that puts all columns from the first misplaced one on into the wanted order.
func (t *tableComparison) moveFirstMisplaced(want, has []string) []string {
	var moved []dialect.DefinedColumn
	after := ""
	for n, name := range want {
		if moved == nil && has[n] == name {
			after = name
			continue
		}
		stored, _ := t.stored(name)
		moved = append(moved, dialect.DefinedColumn{Column: stored, Clauses: storedClauses(t.has, name)})
	}
	return []string{t.d.Abilities().Redefiner.MoveColumns(t.table.Path, after, moved)}
}

// storedClauses returns the clauses of a column as its table has them.
func storedClauses(t dialect.TableDefinition, column string) (out []string) {
	for _, c := range t.Clauses {
		if c.Column == column && c.Native != "" {
			out = append(out, c.Native)
		}
	}
	return out
}

// alteration returns the statements of an edit whose result is the wanted definition of a column.
func (t *tableComparison) alteration(p *columnPair, edit dialect.ColumnEdit) []string {
	c := p.stored
	c.NotNull = p.want.NotNull || p.keepsNotNull
	c.Comment = t.wantedComment(p)
	retypes := edit.Action == dialect.SetType || edit.Action == dialect.SetTypeThroughText
	if t.hasOtherNativeType(p) && (retypes || !p.keepsType) {
		c.Origin = p.want.Origin
		c.Content = p.want.Content
		if p.input >= 0 {
			c.Collation = t.layout.Columns[p.input].Collation
		}
	}
	clauses := slices.Clone(p.lines)
	for _, clause := range t.has.Clauses {
		if _, wanted := p.wanted[clause.Kind]; clause.Column == c.Name && !wanted && t.untranslated(p, clause.Kind) {
			clauses = append(clauses, clause.Native)
		}
	}
	for _, kind := range p.keeps {
		if kind != edit.Kind {
			clauses = slices.DeleteFunc(clauses, func(clause string) bool { return clause == p.wanted[kind] })
			clauses = append(clauses, p.has[kind])
		}
	}
	edit.Result = dialect.DefinedColumn{Column: c, Clauses: clauses}
	statements := t.ddl().AlterColumn(t.table.Path, edit)
	if retypes && slices.Contains(p.keeps, dialect.Default) && t.d.Abilities().Redefiner == nil { // the new type has dropped it
		statements = append(statements, t.defaultAgain(c, p.has[dialect.Default])...)
	}
	return statements
}

func (t *tableComparison) addOfColumn(p *columnPair, f finding) {
	f.Column = p.want.Name
	f.allowed = !f.kept
	t.add(f)
}

func (t *tableComparison) comparePair(p *columnPair) {
	t.findKept(p)
	about := "NOT NULL of column " + p.want.Name
	isKey := t.info.Schema.PrimaryKey != nil && slices.Contains(t.info.Schema.PrimaryKey.Columns, p.stored.Name)
	if p.stored.NotNull && !p.want.NotNull && !isKey {
		f := finding{Difference: extra(about), about: about, kept: p.keepsNotNull}
		f.relaxes = p.input >= 0 && t.table.Input.Columns[p.input].NotNull // otherwise the user has added the constraint
		nullable := dialect.DefinedColumn{Column: p.stored, Clauses: storedClauses(t.has, p.stored.Name)}
		nullable.NotNull = false
		f.statements = t.ddl().AlterColumn(t.table.Path, dialect.ColumnEdit{Action: dialect.DropNotNull, Result: nullable})
		t.addOfColumn(p, f)
	}
	t.compareType(p)
	if p.want.NotNull && !p.stored.NotNull && !isKey {
		f := finding{Difference: lacking(about), about: about, records: []Creation{columnEntry(t.name, p.stored.Name, notNull)}}
		f.statements = t.alteration(p, dialect.ColumnEdit{Action: dialect.SetNotNull})
		t.addOfColumn(p, f)
	}
	t.compareClauses(p)
	t.compareComment(p.want.Name, t.wantedComment(p), p.stored.Comment, p)
}

// wantedComment never adds or removes InstantsMark, which says how the values are stored.
func (t *tableComparison) wantedComment(p *columnPair) string {
	if IsMarkedForInstants(p.stored) {
		return p.stored.Comment
	}
	return p.want.Comment
}

// compareComment compares the comment of a column or, if p is nil, that of the table.
func (t *tableComparison) compareComment(column, want, has string, p *columnPair) {
	if want == has || !t.traits().Comments {
		return
	}
	about := "the comment of the table"
	if p != nil {
		about = "the comment of column " + column
	}
	f := finding{Difference: ofColumn(unequal(about, want, has), column), about: about, allowed: true}
	f.quiet = !t.native && (want == "" || (has != "" && strings.HasPrefix(want, has))) // MySQL cuts long comments
	if p != nil {
		f.statements = t.alteration(p, dialect.ColumnEdit{Action: dialect.SetComment})
	} else {
		f.statements = t.ddl().CommentOnTable(t.table.Path, want)
	}
	t.add(f)
}

// onlyInMariaDB are the types for which MySQL gets a substitute.
var onlyInMariaDB = []string{"uuid", "inet4", "inet6"}

// keepsNativeType reports whether a column is to have the very type of the source.
func (p *columnPair) keepsNativeType() bool {
	isVerbatim := p.want.Verbatim && p.want.Sink == ""
	return p.exact && (isVerbatim || p.input < 0) && !slices.Contains(onlyInMariaDB, p.want.Source)
}

func (t *tableComparison) hasOtherNativeType(p *columnPair) bool {
	if !p.keepsNativeType() {
		return false
	}
	otherType := t.ddl().ComparedType(p.want) != t.ddl().ComparedType(p.stored)
	if t.d.Traits().Collations == "" || p.want.Content == record.JSON {
		return otherType
	}
	chosen := t.layout.Columns[p.input].Collation
	if chosen == p.want.Collation {
		const unnamed = "binary" // checkpoints of release 0.3.0 lack this collation of an enum or a set
		return otherType || cmp.Or(chosen, unnamed) != cmp.Or(p.stored.Collation, unnamed)
	}
	// The server lacks the collation of the source, so any substitute will do unless it begins to respect case.
	return otherType || (strings.HasSuffix(chosen, "_ci") && !strings.HasSuffix(p.stored.Collation, "_ci"))
}

func (t *tableComparison) compareType(p *columnPair) {
	about := "the type of column " + p.want.Name
	want, has := t.defined.from.Abilities().Native.ComparedType(p.want), t.ddl().ComparedType(p.stored)
	if t.hasOtherNativeType(p) {
		f := finding{Difference: unequal(about, want+spaced(p.want.Collation), has+spaced(p.stored.Collation)), about: about, kept: p.keepsType}
		old := cmp.Or(p.has[dialect.Default], p.has[dialect.AutoIncrement])
		f.statements = t.alteration(p, dialect.ColumnEdit{Action: dialect.SetType, Old: old})
		f.otherwise = t.alteration(p, dialect.ColumnEdit{Action: dialect.SetTypeThroughText, Old: old})
		t.addOfColumn(p, f)
	} else if !p.keepsNativeType() && t.reportsType(p) {
		t.addOfColumn(p, finding{Difference: unequal(about, want, has), about: about})
	}
}

// reportsType reports whether the type of a column that need not have the source's type is a difference. The other reasons of
// typemap.Holds show in the rows, which are rejected or counted.
func (t *tableComparison) reportsType(p *columnPair) bool {
	want, has := p.want, p.stored
	if !t.d.Traits().Typed || !t.defined.from.Traits().Typed || want.Sink != "" || p.input < 0 {
		return false // SQLite does not enforce its declarations
	}
	declared := strings.ToLower(t.layout.Columns[p.input].Type)
	if declared == strings.ToLower(has.Source) {
		return false
	}
	from, to := want.Type.Kind, has.Type.Kind
	switch {
	case p.holds.Has(typemap.Prints):
		isText := func(typ string) bool { return strings.Contains(typ, "char") || strings.Contains(typ, "text") }
		return (from.Numeric() || from.Temporal()) && isText(has.Source) && !isText(declared)
	case p.holds.Has(typemap.Parses):
		return want.Numeral == nil && !want.Verbatim && (to.Numeric() || to.Temporal() || to == record.Boolean)
	case p.holds.Has(typemap.TooLong) && from == record.String:
		limited := want.Length != nil && *want.Length > 0 && strings.Contains(want.Source, "char")
		return limited && strings.Contains(has.Source, "char") && !strings.Contains(declared, fmt.Sprintf("(%d)", *has.Length))
	case from.Integer() && to.Integer(): // frameworks declare a signed type for an unsigned one
		return p.holds.Has(typemap.Overflows) && !strings.Contains(want.Source, "unsigned")
	case from == record.Decimal && to == record.Decimal:
		return p.holds.Has(typemap.Rounds) && strings.Contains(want.Source, "(")
	}
	return false
}
