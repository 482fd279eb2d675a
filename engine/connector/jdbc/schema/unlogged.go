package schema

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// PostgreSQL's log has no generated columns, so the input of a job that follows changes lacks them. Within PostgreSQL, a
// created table has them all the same, in their places, and computes their values itself.

// addUnlogged adds a generated column that the input lacks, and reports whether the target can have it.
func (g *design) addUnlogged(c dialect.ColumnClause) bool {
	if !g.native || c.Kind != dialect.Generated || c.Type == "" {
		return false
	}
	s := g.table
	next := s.inputIndex(g.defined.derivedOf(s).column(c.Next).Name)
	if next < 0 {
		next = len(s.Input.Columns)
	}
	g.parts = append(g.parts, tablePart{
		about:    "column " + c.Column,
		column:   next,
		unlogged: s.Dialect.Quote(s.ColumnName(c.Column)) + " " + c.Type + " " + c.Native,
	})
	g.unlogged = append(g.unlogged, c)
	return true
}

func (t *tableComparison) dropColumn(name string) string {
	return "ALTER TABLE " + t.name + " DROP COLUMN " + t.d.Quote(name)
}

// compareUnlogged compares the generated columns that the input lacks. surplus has the columns that only the target has.
func (t *tableComparison) compareUnlogged(surplus []string) {
	var missing []finding
	for _, c := range t.unlogged {
		name, at := t.table.ColumnName(c.Column), t.source.Schema.Index(c.Column)
		if stored, exists := t.stored(name); exists && at >= 0 {
			p := t.newPair(-1, t.source.Schema.Columns[at], stored)
			p.wanted[dialect.Generated] = c.Native
			t.comparePair(p)
			continue
		}
		about := "column " + c.Column
		f := finding{Difference: ofColumn(lacking(about), c.Column), about: about, allowed: true, precedes: c.Next}
		f.records = []Creation{t.made(CreatedColumn, name)}
		f.statements = []string{"ALTER TABLE " + t.name + " ADD COLUMN " + t.d.Quote(name) + " " + c.Type + " " + c.Native}
		old := slices.IndexFunc(surplus, func(old string) bool {
			return t.created.Has(t.made(CreatedColumn, old)) && slices.Equal(storedClauses(t.has, old), []string{c.Native})
		})
		if old >= 0 {
			rename := " RENAME COLUMN " + t.d.Quote(surplus[old]) + " TO " + t.d.Quote(name)
			f.statements = []string{"ALTER TABLE " + t.name + rename}
			surplus = slices.Delete(surplus, old, old+1)
		}
		missing = append(missing, f)
	}
	for _, name := range surplus {
		f := finding{Difference: ofColumn(extra("column "+name), name), about: "column " + name}
		if slices.Contains(t.info.Generated, name) { // so no data is lost
			f.statements = []string{t.dropColumn(name)}
			f.allowed = t.created.Has(t.made(CreatedColumn, name))
			f.relaxes = true
		}
		t.add(f)
	}
	for _, f := range missing {
		t.add(f)
	}
}

// clearUnlogged removes the generated columns that the copy has created and that are in the way of a schema change. The
// source has done so too, without telling. A later comparison adds those that the source has again.
func (s *Table) clearUnlogged(ctx context.Context, conn *sql.Conn, created *Created, changes []record.ColumnChange) error {
	d, table := s.Dialect, s.Dialect.Table(s.Path)
	defined, err := d.Abilities().Native.Define(ctx, conn, []record.TablePath{s.Path}, false)
	if err != nil {
		return err
	}
	for _, c := range defined.Tables[0].Clauses {
		if c.Kind != dialect.Generated || !created.Has(Creation{Kind: CreatedColumn, Table: table, Name: c.Column}) {
			continue
		}
		if action := s.clearing(c, changes); action != "" {
			// Another writer may have been faster. Any other refusal makes the change itself fail.
			if _, err := Refusal(ctx, conn, d, "ALTER TABLE "+table+" "+action); err != nil {
				return err
			}
		}
	}
	return nil
}

// clearing returns the action that takes a generated column out of the way of some changes, or "".
func (s *Table) clearing(c dialect.ColumnClause, changes []record.ColumnChange) string {
	d, flavor := s.Dialect.Abilities().Native, s.Dialect.Traits().Flavor
	expression, _ := sqltext.Scan(c.Native, flavor).Group()
	operands, _ := sqltext.Operands(expression, flavor)
	for _, change := range changes {
		takesName := s.ColumnName(change.Column.Name) == c.Column
		usesOld := slices.Contains(operands, s.ColumnName(change.OldName))
		old := s.Input.Index(change.OldName)
		retypes := change.Kind == record.ModifyColumn && old >= 0 &&
			d.ComparedType(s.Input.Columns[old]) != d.ComparedType(change.Column)
		switch {
		case takesName && change.Kind == record.AddColumn && change.Column.Source == c.Type:
			return "ALTER COLUMN " + s.Dialect.Quote(c.Column) + " DROP EXPRESSION"
		case takesName, usesOld && (retypes || change.Kind == record.DropColumn):
			return "DROP COLUMN " + s.Dialect.Quote(c.Column)
		}
	}
	return ""
}
