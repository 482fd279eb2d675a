package schema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// member is an index or a constraint of a table, in a form in which two can be compared.
type member struct {
	kind        dialect.MemberKind
	name, about string
	definition  string // a statement or, with constraint, what follows ALTER TABLE ADD
	constraint  bool

	primary, unique bool
	columns         []string // that it names, in lower case
	plain           bool     // an index has whole columns, and all rows
	effect          string   // what it does besides, in a form that all engines share
	comparisons     []string // of a check, see comparisonsOf
	outline         []string // of the definition without its name; nil if the catalog has no text

	acts    bool // a foreign key changes rows of its table
	awaited bool // it is one of the design's additions
}

// declared returns what statements need of the member.
func (m member) declared() dialect.Member {
	return dialect.Member{Kind: m.kind, Name: m.name, Definition: m.definition, Constraint: m.constraint, Primary: m.primary}
}

// recordKind returns the Creation.Kind of the member.
func (m member) recordKind() string {
	if m.kind == dialect.IndexMember {
		return CreatedIndex
	}
	return CreatedConstraint
}

// sameEffect reports whether two members accept the same rows or serve the same queries, as far as engines can agree.
func (m member) sameEffect(o member) bool {
	sameColumns := slices.Equal(m.columns, o.columns)
	if m.unique || m.kind == dialect.CheckMember {
		sameColumns = slices.Equal(fold(m.columns), fold(o.columns))
	}
	mayCompareAlike := m.comparisons == nil || o.comparisons == nil || slices.Equal(m.comparisons, o.comparisons)
	return m.kind == o.kind && m.unique == o.unique && sameColumns && m.effect == o.effect && mayCompareAlike
}

// parseMember reads the definition of an index or a constraint in the target's SQL.
func (t *tableComparison) parseMember(name, definition string) member {
	m := member{kind: dialect.IndexMember, name: name, definition: definition}
	ts := sqltext.Scan(definition, t.flavor)
	head := "" // the words before the name
	switch {
	case ts.At(0).Is("CREATE"):
		on := ts.Find("ON")
		head = ts[1:max(on-1, 1)].In(definition)
		ts = ts[min(on+2, len(ts)):]
		for ts.At(0).Is(".") {
			ts = ts[2:]
		}
	case ts.At(0).Is("CONSTRAINT"):
		m.constraint = true
		m.name = cmp.Or(name, ts[1].Name())
		ts = ts[2:]
	default:
		m.constraint = true
		if key := ts.Find("KEY"); key < len(ts) && !ts.At(key+1).Is("(") { // MySQL's KEY name (columns)
			head = ts[:key+1].In(definition)
			m.name = cmp.Or(name, ts.At(key+1).Name())
			ts = ts[key+2:]
		}
	}
	body := head + " " + ts.In(definition)
	first := sqltext.Scan(body, t.flavor).At(0)
	m.outline = sqltext.Outline(body, t.flavor)
	switch {
	case first.Is("FOREIGN"):
		return t.foreignKeyMember(m.name, definition, sqltext.ParseReference(definition, ts))
	case first.Is("CHECK"):
		m.kind = dialect.CheckMember
		m.columns, m.effect = t.checked(ts[1:], t.flavor)
		if !t.hasBoolean(m.columns) { // engines test those in different ways
			m.comparisons = comparisonsOf(m.outline)
		}
	default:
		m.primary = first.Is("PRIMARY")
		m.unique = first.Is("PRIMARY", "UNIQUE", "EXCLUDE")
		m.columns, m.plain = t.indexed(ts)
	}
	if t.traits().ChoosesIndexMethods {
		m.outline = slices.DeleteFunc(m.outline, func(word string) bool {
			return word == "using" || word == "btree" || word == "hash"
		})
	}
	m.about = strings.TrimSpace(string(m.kind) + " " + m.name)
	return m
}

// columnsAmong returns the distinct names that are columns of either side, in lower case.
func (t *tableComparison) columnsAmong(names []string) (out []string) {
	for _, name := range names {
		isNamed := func(c record.Column) bool { return strings.EqualFold(c.Name, name) }
		known := slices.ContainsFunc(t.info.Schema.Columns, isNamed) || slices.ContainsFunc(t.source.Schema.Columns, isNamed)
		if name = strings.ToLower(name); known && !slices.Contains(out, name) {
			out = append(out, name)
		}
	}
	return out
}

// indexed returns the columns of an index, and whether it is plain.
func (t *tableComparison) indexed(ts sqltext.Tokens) ([]string, bool) {
	parts, rest := ts.Group()
	names, _ := sqltext.Operands(parts, t.flavor)
	partial := rest.Find("WHERE") < len(rest)
	return t.columnsAmong(names), !partial && parts.Find("(") == len(parts)
}

var beginsWithDate = lazyregexp.New(`^\d{4}-\d\d-\d\d`)

// checked returns the columns of a condition, and its literals as its effect. Operators do not count, because catalogs
// rewrite them.
func (t *tableComparison) checked(condition sqltext.Tokens, flavor sqltext.Flavor) (columns []string, effect string) {
	names, literals := sqltext.Operands(condition, flavor)
	columns = t.columnsAmong(names)
	if t.hasBoolean(columns) {
		literals = slices.DeleteFunc(literals, func(value string) bool { return value == "0" || value == "1" })
	}
	for i, value := range literals {
		literals[i] = cmp.Or(beginsWithDate.FindString(value), value)
	}
	return columns, effectOfValues(literals)
}

// hasBoolean reports whether one of some columns is a boolean on either side.
func (t *tableComparison) hasBoolean(columns []string) bool {
	return slices.ContainsFunc(slices.Concat(t.table.Input.Columns, t.info.Schema.Columns), func(c record.Column) bool {
		return c.Type.Kind == record.Boolean && slices.Contains(columns, strings.ToLower(c.Name))
	})
}

// mirrored has for each comparison the one with its operands swapped.
var mirrored = map[string]string{"<": ">", "<=": ">=", ">": "<", ">=": "<=", "=": "=", "<>": "<>"}

// comparisonsOf returns the sorted operators in the outline of a check, whichever way its comparisons are written. It returns nil
// unless the check only compares columns and literals, because catalogs rewrite other conditions.
func comparisonsOf(outline []string) (operators []string) {
	words := slices.DeleteFunc(slices.Clone(outline), func(word string) bool {
		return slices.Contains([]string{"check", "(", ")", "and", "or", "-"}, word)
	})
	for comparison := range slices.Chunk(words, 3) {
		if len(comparison) < 3 || mirrored[comparison[1]] == "" {
			return nil
		}
		operator := comparison[1]
		if strings.ToLower(comparison[0]) > strings.ToLower(comparison[2]) {
			operator = mirrored[operator]
		}
		operators = append(operators, operator)
	}
	slices.Sort(operators)
	return operators
}

func effectOfValues(values []string) string {
	return fmt.Sprintf("%q", slices.Compact(slices.Sorted(slices.Values(values))))
}

func (t *tableComparison) foreignKeyMember(name, definition string, r sqltext.Reference) member {
	m := member{kind: dialect.ForeignKeyMember, name: name, definition: definition, constraint: true, columns: t.columnsAmong(r.Columns)}
	parent := r.Parent[len(r.Parent)-1]
	action := func(text string) string { return strings.TrimPrefix(text, "RESTRICT") } // MySQL has no other default
	m.effect = strings.ToLower(parent) + " on delete " + action(r.OnDelete) + " on update " + action(r.OnUpdate)
	m.acts = dialect.ForeignKey{Reference: r}.Acts()
	m.about = aboutForeignKey(dialect.ForeignKey{Reference: r, ParentPath: record.TablePath{Table: parent}})
	if t.traits().ExactForeignKeys {
		m.outline = slices.Concat(r.Columns, []string{parent}, r.ParentColumns, sqltext.Outline(r.Options, t.flavor))
	}
	return m
}

// keyMember returns a key of which only the columns are known.
func (t *tableComparison) keyMember(name string, columns []string, primary bool) member {
	m := member{kind: dialect.IndexMember, name: name, primary: primary, unique: true, plain: true, constraint: true}
	m.columns = t.columnsAmong(columns)
	list := " (" + strings.Join(dialect.QuoteAll(t.d, columns), ", ") + ")"
	m.definition = "UNIQUE" + list
	m.about = "unique key (" + strings.Join(columns, ", ") + ")"
	if primary {
		m.definition = "PRIMARY KEY" + list
		m.about = "primary key (" + strings.Join(columns, ", ") + ")"
	}
	return m
}

// wantedMembers returns the indexes and constraints of the design.
func (t *tableComparison) wantedMembers() (out []member) {
	s, merged := t.table, mergeParts(t.parts)
	if key := cmp.Or(merged.key, merged.keyIndex); key != "" {
		at := slices.IndexFunc(t.parts, func(p tablePart) bool { return p.key != "" || p.keyIndex != "" })
		out = append(out, t.parseMember(t.parts[at].keyName, key))
	} else if len(s.Keys) > 0 {
		out = append(out, t.keyMember("", s.Names(s.Keys), s.NotNull))
	}
	for _, p := range t.parts {
		if p.line != "" {
			m := t.parseMember("", p.line)
			m.about = p.about
			out = append(out, m)
		}
	}
	for _, a := range slices.Concat(t.indexes, t.constraints) {
		m := t.parseMember(a.name, cmp.Or(a.constraint, a.statement))
		m.about = a.about
		m.awaited = true
		hasText := slices.ContainsFunc(t.design.source.Indexes, func(i dialect.Index) bool { return i.Name == a.name })
		if a.index && !hasText {
			m.outline = nil
		}
		out = append(out, m)
	}
	return slices.DeleteFunc(out, impliedByJSON)
}

// storedMembers returns the indexes and constraints of the target.
func (t *tableComparison) storedMembers() (out []member) {
	for _, index := range t.has.Indexes {
		out = append(out, t.parseMember(index.Name, cmp.Or(index.Constraint, index.Create.Statement(t.name))))
	}
	if key := t.info.Schema.PrimaryKey; key != nil && !slices.ContainsFunc(out, func(m member) bool { return m.primary }) {
		out = append(out, t.keyMember("", key.Columns, true))
	}
	for _, k := range t.info.Schema.Constraints { // SQLite has no statement for the index of a UNIQUE clause
		if k.Kind == record.UniqueKey && !slices.ContainsFunc(out, func(m member) bool { return m.name == k.Name }) {
			var columns []string
			for _, c := range k.Columns {
				columns = append(columns, c.Name)
			}
			out = append(out, t.keyMember("", columns, false))
		}
	}
	for _, c := range t.has.Checks {
		if c.Native != "" {
			m := t.parseMember(c.Name, c.Native)
			m.about = aboutCheck(c)
			out = append(out, m)
		}
	}
	for _, k := range t.has.ForeignKeys {
		k.Parent = []string{k.ParentPath.Table}
		definition := fmt.Sprintf("FOREIGN KEY (%s) REFERENCES %s %s",
			strings.Join(k.Columns, ", "), k.ParentPath.Table, k.Options)
		out = append(out, t.foreignKeyMember(k.Name, strings.TrimSpace(definition), k.Reference))
	}
	return slices.DeleteFunc(out, impliedByJSON)
}

// impliedByJSON reports whether a member is the check that MariaDB gives each JSON column.
func impliedByJSON(m member) bool {
	return m.kind == dialect.CheckMember && len(m.outline) == 3 && m.outline[1] == "json_valid"
}

// unwritten returns the source's members that the design leaves out, with only their names and columns. A user may have
// written them in the target's SQL.
func (t *tableComparison) unwritten() (out []member) {
	source := t.design.source
	for _, index := range source.Indexes {
		out = append(out, member{kind: dialect.IndexMember, name: index.Name, about: "index " + index.Name})
	}
	for _, c := range source.Checks {
		m := member{kind: dialect.CheckMember, name: c.Name, about: aboutCheck(c)}
		m.columns, _ = t.checked(sqltext.Scan(c.Native+" "+c.Column, t.defined.flavor), t.defined.flavor)
		m.outline = sqltext.Outline(c.Native, t.defined.flavor)
		out = append(out, m)
	}
	for _, k := range source.ForeignKeys {
		out = append(out, member{kind: dialect.ForeignKeyMember, about: aboutForeignKey(k), columns: t.columnsAmong(k.Columns)})
	}
	return slices.DeleteFunc(out, func(m member) bool { return !t.leavesOut(m.about) })
}
