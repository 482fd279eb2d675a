package schema

import (
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
)

// leavesOut reports whether the design gives a reason why a definition is not copied.
func (g *design) leavesOut(about string) bool {
	return slices.ContainsFunc(g.leftOut, func(d report.Difference) bool { return isAbout(d, about) })
}

// equal reports whether a member of the target is the wanted one, apart from its name.
func (t *tableComparison) equal(want, has member) bool {
	keepsText := t.traits().InlineConstraints && has.kind == dialect.CheckMember && t.mayDrop(has) // as the copy has written it
	if (t.native || keepsText) && want.outline != nil && has.outline != nil {
		return want.kind == has.kind && slices.Equal(want.outline, has.outline)
	}
	return want.sameEffect(has) && want.plain == has.plain
}

// compareMembers compares indexes and constraints. Drops come first, because they free names.
func (t *tableComparison) compareMembers() {
	wanted, stored := t.wantedMembers(), t.storedMembers()
	missing, rest := slices.Clone(wanted), slices.Clone(stored)
	var misnamed [][2]member
	for _, byName := range []bool{true, false} {
		missing = slices.DeleteFunc(missing, func(want member) bool {
			at := slices.IndexFunc(rest, func(has member) bool {
				return (!byName || has.name == want.name) && t.equal(want, has)
			})
			if at < 0 {
				return false
			}
			if !byName {
				misnamed = append(misnamed, [2]member{want, rest[at]})
			}
			rest = slices.Delete(rest, at, at+1)
			return true
		})
	}
	for _, has := range t.withoutUnwritten(rest) {
		at := slices.IndexFunc(missing, func(want member) bool {
			bothPrimary := want.primary && has.primary
			sameName := want.name != "" && want.name == has.name
			return want.kind == has.kind && (bothPrimary || sameName)
		})
		if at < 0 {
			t.extraMember(has, wanted)
			continue
		}
		t.changedMember(missing[at], has, stored)
		missing = slices.Delete(missing, at, at+1)
	}
	for _, pair := range misnamed {
		t.misnamedMember(pair[0], pair[1])
	}
	for _, want := range missing {
		f := finding{Difference: lacking(want.about), about: want.about, quiet: t.covered(want, stored)}
		f.statements = t.addMember(want)
		f.records = []Creation{t.made(want.recordKind(), want.name)}
		f.allowed = !want.awaited
		if want.awaited && t.owned {
			f.awaited = true
			f.addition = want.name
		}
		t.add(f)
	}
}

// withoutUnwritten returns the members that do not stand for one which the design leaves out, and notes the others.
func (t *tableComparison) withoutUnwritten(stored []member) []member {
	for _, m := range t.unwritten() {
		at := slices.IndexFunc(stored, func(has member) bool {
			sameName := m.name != "" && has.name == m.name
			return has.kind == m.kind && (sameName || (m.columns != nil && slices.Equal(has.columns, m.columns)))
		})
		if at >= 0 {
			stored = slices.Delete(stored, at, at+1)
		}
		if at >= 0 || impliedByJSON(m) {
			t.present = append(t.present, m.about)
		}
	}
	return stored
}

// covered reports whether a target of another engine has something else that does the work of a missing member.
func (t *tableComparison) covered(want member, stored []member) bool {
	if t.native {
		return false
	}
	isEnum := func(c dialect.ColumnClause) bool {
		return c.Kind == dialect.Enumeration && slices.Equal(want.columns, fold([]string{c.Column})) &&
			want.effect == effectOfValues(c.Values)
	}
	serves := func(has member) bool {
		isLookup := want.kind == dialect.IndexMember && has.kind == dialect.IndexMember && !want.unique
		leading := has.columns[:min(len(has.columns), len(want.columns))]
		return want.sameEffect(has) || (isLookup && slices.Equal(leading, want.columns))
	}
	return slices.ContainsFunc(stored, serves) || (want.kind == dialect.CheckMember && slices.ContainsFunc(t.has.Clauses, isEnum))
}

// mayDrop reports whether the copy has created a member. It creates the key with the table.
func (t *tableComparison) mayDrop(has member) bool {
	return has.primary || t.created.Has(t.made(has.recordKind(), has.name))
}

// refusesRows reports whether a member may refuse rows, and is not the key by which rows are written.
func (t *tableComparison) refusesRows(has member) bool {
	isKey := has.primary || (has.unique && slices.Equal(fold(has.columns), fold(t.table.Names(t.table.Keys))))
	return !isKey && (has.unique || has.kind != dialect.IndexMember)
}

func (t *tableComparison) extraMember(has member, wanted []member) {
	f := finding{Difference: extra(has.about), about: has.about, statements: t.dropMember(has)}
	f.allowed = t.mayDrop(has)
	f.relaxes = t.refusesRows(has)
	f.acts = has.acts && !slices.ContainsFunc(wanted, has.sameEffect)
	// Frameworks add indexes that only one engine needs, and checks for what another engine's types imply.
	harmless := (has.kind == dialect.IndexMember && !has.unique) || slices.ContainsFunc(wanted, has.sameEffect) || t.standsForUnsigned(has)
	f.quiet = !t.native && harmless
	if has.kind == dialect.IndexMember && !t.table.CreatesIndexes {
		return
	}
	t.add(f)
}

// standsForUnsigned reports whether a member is a check that compares an unsigned column of the source with zero.
func (t *tableComparison) standsForUnsigned(has member) bool {
	if has.kind != dialect.CheckMember || len(has.columns) != 1 || has.effect != effectOfValues([]string{"0"}) {
		return false
	}
	i := t.table.inputIndex(has.columns[0])
	return i >= 0 && strings.Contains(t.table.Input.Columns[i].Source, "unsigned")
}

// changedMember drops a member that has another definition. The next comparison finds the wanted one missing.
func (t *tableComparison) changedMember(want, has member, stored []member) {
	f := finding{Difference: unequal(want.about, want.definition, has.definition), about: want.about}
	f.statements = t.dropMember(has)
	f.allowed = t.mayDrop(has)
	f.relaxes = t.refusesRows(has)
	f.acts = has.acts && !want.sameEffect(has)
	f.quiet = t.covered(want, stored)
	if has.primary && want.primary && f.statements != nil { // a column with AUTO_INCREMENT needs a key at all times
		f.statements[0] += ", ADD " + want.definition
	}
	t.add(f)
}

func (t *tableComparison) misnamedMember(want, has member) {
	if want.name == "" || has.name == "" || t.renamed() {
		return
	}
	about := "the name of " + want.about
	f := finding{Difference: unequal(about, want.name, has.name), about: about, allowed: t.mayDrop(has)}
	f.records = []Creation{t.made(want.recordKind(), want.name)}
	f.statements = t.renameMember(has, want.name)
	f.renames = t.newRenaming(has, want.name)
	// In MySQL, the name of a constraint must be unique in its database, so the design may have chosen another.
	f.quiet = !t.native || (!t.traits().KeepsConstraintNames && has.kind != dialect.IndexMember)
	if other, possible := t.substitute(addition{name: want.name, index: true}); possible && other.name == has.name && t.owned {
		f.quiet = true // Completion says why
		f.addition = want.name
	}
	t.add(f)
}

// renameMember returns the statement that renames a member, or nil if the database has none.
func (t *tableComparison) renameMember(m member, name string) []string {
	return t.ddl().RenameMember(t.table.Path, m.declared(), name)
}

// renaming is the step that gives a member its name. Its names are qualified by where they must be unique.
type renaming struct {
	from, to string
	aside    []string // gives the member a temporary name instead
	entry    Creation // for the temporary name
}

func (t *tableComparison) newRenaming(m member, name string) *renaming {
	scope := t.name
	if !t.traits().IndexNamesPerTable && m.recordKind() == CreatedIndex {
		scope = t.besideTable("index")
	}
	temporary := "seikan_renamed_" + t.made(m.recordKind(), m.name).id()[:16]
	return &renaming{
		from:  scope + "." + m.name,
		to:    scope + "." + name,
		aside: t.renameMember(m, temporary),
		entry: t.made(m.recordKind(), temporary),
	}
}

// breakNameCycles lets one member step aside wherever several wait for each other's names, as after two tables were swapped.
// The next comparison finds that member misnamed again.
func breakNameCycles(findings []finding) {
	next := map[string]string{}
	for _, f := range findings {
		if f.renames != nil && f.allowed && f.statements != nil {
			next[f.renames.from] = f.renames.to
		}
	}
	for i, f := range findings {
		if f.renames == nil {
			continue
		}
		name := next[f.renames.from]
		for steps := 0; name != "" && name != f.renames.from && steps < len(next); steps++ {
			name = next[name]
		}
		if name == f.renames.from {
			findings[i].otherwise = f.renames.aside
			findings[i].records = append(f.records, f.renames.entry)
			delete(next, name)
		}
	}
}

// besideTable returns the quoted name of an object in the schema of the table.
func (t *tableComparison) besideTable(name string) string {
	path := t.table.Path
	path.Table = name
	return t.d.Table(path)
}

// addMember returns the statements that add a member, or nil if the database has none.
func (t *tableComparison) addMember(m member) []string {
	if !m.constraint {
		return []string{m.definition}
	}
	return t.ddl().AddConstraint(t.table.Path, m.declared())
}

// dropMember returns the statements that drop a member, or nil if the database has none.
func (t *tableComparison) dropMember(m member) []string {
	switch {
	case m.name == "":
		return nil
	case !m.constraint:
		return []string{"DROP INDEX " + t.besideTable(m.name)}
	}
	return t.ddl().DropConstraint(t.table.Path, m.declared())
}
