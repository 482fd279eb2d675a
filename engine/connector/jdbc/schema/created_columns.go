package schema

import (
	"context"
	"database/sql"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// If a column has a NOT NULL, a default, an ON UPDATE or a key generator that its source lacks, either the source has dropped that
// part or the user has added it. Only the record tells which, so a copy that follows changes lists the parts that it gives to
// columns.

// notNull is the part of a column that refuses null. The others are named by partOf.
const notNull = "NOT NULL"

// partOf returns how the record names a clause, or "" if it has none of that kind. A default has its text, because a user may
// replace one.
func partOf(kind dialect.ClauseKind, clause string) string {
	switch kind {
	case dialect.Default:
		return clause
	case dialect.AutoIncrement, dialect.OnUpdate:
		return string(kind)
	}
	return ""
}

// columnEntry returns the entry for a part of a column. It is in ASCII, because the list has the database's default character set.
func columnEntry(table, column, part string) Creation {
	return Creation{Kind: CreatedConstraint, Table: table, Name: strconv.QuoteToASCII(column) + strconv.QuoteToASCII(part)}
}

// clauseEntries returns the entry for a clause, if it needs one.
func clauseEntries(table, column string, kind dialect.ClauseKind, clause string) []Creation {
	part := partOf(kind, clause)
	if part == "" {
		return nil
	}
	return []Creation{columnEntry(table, column, part)}
}

// partsOf returns all parts that a copy has ever given to a column.
func (c *Created) partsOf(table, column string) []string {
	if c.columns == nil {
		c.columns = map[[2]string][]string{}
		for e := range c.entries {
			quoted, _ := strconv.QuotedPrefix(e.Name) // "" for other entries
			if part, err := strconv.Unquote(e.Name[len(quoted):]); err == nil && e.Kind == CreatedConstraint {
				key := [2]string{e.Table, quoted}
				c.columns[key] = append(c.columns[key], part)
			}
		}
	}
	return c.columns[[2]string{table, strconv.QuoteToASCII(column)}]
}

// columnEntries returns the entries for the parts with which the columns are created.
func (g *design) columnEntries() (out []Creation) {
	s := g.table
	table := s.Dialect.Table(s.Path)
	for i, c := range s.Input.Columns {
		if c.NotNull || (s.NotNull && slices.Contains(s.Keys, i)) {
			out = append(out, columnEntry(table, s.Columns[i], notNull))
		}
	}
	for _, p := range g.parts {
		if p.clause != "" && p.column >= 0 {
			out = append(out, clauseEntries(table, s.Columns[p.column], p.kind, p.clause)...)
		}
	}
	return out
}

// RecordAltered records the parts that schema changes have given to the columns of the table, if a copy has created it. It follows
// Alter, and may be repeated.
func (s *Table) RecordAltered(ctx context.Context, conn *sql.Conn, changes []record.ColumnChange) error {
	d := s.Dialect
	created, err := ReadCreated(ctx, conn, d)
	if err != nil || !created.HasTable(s.Path) {
		return err
	}
	defined, err := d.Abilities().Native.Define(ctx, conn, []record.TablePath{s.Path}, false)
	if err != nil {
		return err
	}
	table := d.Table(s.Path)
	var entries []Creation
	for _, c := range changes {
		column := s.ColumnName(c.Column.Name)
		isAdded := c.Kind == record.AddColumn
		if c.Kind == record.RenameColumn {
			for _, part := range created.partsOf(table, s.ColumnName(c.OldName)) {
				entries = append(entries, columnEntry(table, column, part))
			}
		}
		if isAdded && c.Column.NotNull && c.Column.Default != nil { // see addition
			entries = append(entries, columnEntry(table, column, notNull))
		}
		getsSourceDefault := d.Abilities().Redefiner != nil && c.Column.Default != nil && !s.keepsDefault(c.Column)
		for _, clause := range defined.Tables[0].Clauses {
			isRestored := s.former[c.Column.Name].retyped && !isDefaultOf(c.Column, clause.Native) // see restoreDefault
			if clause.Column == column && (isAdded || (getsSourceDefault && clause.Kind == dialect.Default && !isRestored)) {
				entries = append(entries, clauseEntries(table, column, clause.Kind, clause.Native)...)
			}
		}
	}
	for _, key := range s.Names(s.Keys) {
		if s.NotNull {
			entries = append(entries, columnEntry(table, key, notNull))
		}
	}
	return RecordCreated(ctx, conn, d, slices.DeleteFunc(entries, created.Has)...)
}

// findKept finds the parts of a column that differ from the design, and that the copy has not made.
func (t *tableComparison) findKept(p *columnPair) {
	if !t.owned || p.input < 0 {
		return
	}
	made := t.created.partsOf(t.name, p.stored.Name)
	sourceHadNotNull := p.want.NotNull || t.table.Input.Columns[p.input].NotNull
	p.keepsNotNull = p.stored.NotNull && !sourceHadNotNull && !slices.Contains(made, notNull)
	// The target has followed each change of a type in the source, so more room is the user's.
	// MySQL's MODIFY also resets the collation to that of the table.
	widened := p.stored
	widened.Collation = p.want.Collation
	widened.Native.Collation = p.want.Native.Collation
	p.keepsType = t.defined.follows && hasRoomFor(widened, p.want) && !hasRoomFor(p.want, widened)
	for _, kind := range []dialect.ClauseKind{dialect.Default, dialect.AutoIncrement, dialect.OnUpdate} {
		has, present := p.has[kind]
		want, wanted := p.wanted[kind]
		isLeftAlone := !wanted && t.untranslated(p, kind)
		if !present || has == want || isLeftAlone || slices.Contains(made, partOf(kind, has)) {
			continue
		}
		if (kind != dialect.Default && !wanted) || (kind == dialect.Default && !t.mayHaveMadeDefault(p, made)) {
			p.keeps = append(p.keeps, kind)
		}
	}
}

// mayHaveMadeDefault reports whether the default of a column may be the catalog's spelling of one among some parts.
func (t *tableComparison) mayHaveMadeDefault(p *columnPair, made []string) bool {
	defaults := slices.DeleteFunc(slices.Clone(made), func(part string) bool {
		return part == notNull || part == partOf(dialect.AutoIncrement, "") || part == partOf(dialect.OnUpdate, "")
	})
	if slices.ContainsFunc(defaults, func(text string) bool { return sameOutline(text, p.has[dialect.Default], t.flavor) }) {
		return true
	}
	if want, wanted := p.wanted[dialect.Default]; wanted {
		if slices.Contains(defaults, want) { // the source has not changed, so there is nothing to follow
			return false
		}
		defaults = append(defaults, want)
	}
	return slices.ContainsFunc(defaults, func(text string) bool {
		former := *p
		former.wanted = map[dialect.ClauseKind]string{dialect.Default: text}
		return t.mayBeEqual(&former, dialect.Default)
	})
}

// keptDefaultsOf returns the statements that bring back the user's defaults of a type, after that was replaced.
func (t *tableComparison) keptDefaultsOf(typ string) (statements []string) {
	for _, c := range t.has.Clauses {
		isMade := func(part string) bool { return sameOutline(part, c.Native, t.flavor) }
		if c.Kind != dialect.Default || !strings.Contains(c.Native, "::"+typ) || slices.ContainsFunc(t.created.partsOf(t.name, c.Column), isMade) {
			continue
		}
		statements = append(statements, t.defaultAgain(record.Column{Name: c.Column}, c.Native)...)
	}
	return statements
}

// defaultAgain returns the statements that set a default, in a database that alters one part of a column at a time.
func (t *tableComparison) defaultAgain(c record.Column, clause string) []string {
	edit := dialect.ColumnEdit{Action: dialect.SetClause, Kind: dialect.Default, New: clause, Result: dialect.DefinedColumn{Column: c}}
	return t.ddl().AlterColumn(t.table.Path, edit)
}
