package schema

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
)

// addOnUpdate adds the triggers for the ON UPDATE clause of input column i, and reports whether there are any.
func (g *design) addOnUpdate(i int, c dialect.ColumnClause, about string) bool {
	s := g.table
	clock := sqltext.Scan(c.Expression, g.defined.flavor)
	if clock.At(0).Is("UPDATE") {
		clock = clock[1:]
	}
	kind := s.Input.Columns[i].Type.Kind
	now, ok := sqltext.TranslateDefault(clock.In(c.Expression), g.defined.flavor, g.flavor, kind, g.layout.Columns[i].Type)
	emulator := s.Dialect.Abilities().Emulator
	if !ok || emulator == nil || !kind.Temporal() {
		return false
	}
	u := dialect.UpdatedColumn{
		Target:   &s.Target,
		Column:   s.Dialect.Quote(s.Columns[i]),
		Now:      now,
		Assigned: dialect.IndexName(s.Dialect, "assigned_"+s.Path.Table, s.Columns[i]),
		Changed:  dialect.IndexName(s.Dialect, "on_update_"+s.Path.Table, s.Columns[i]),
	}
	for _, o := range emulator.OnUpdateTriggers(u) {
		o.About = about
		g.after = append(g.after, o)
	}
	g.triggers = append(g.triggers, u.Assigned, u.Changed)
	return true
}

// recordTriggers records the triggers that the design is about to create, so that a repeated copy suppresses them.
func (g *design) recordTriggers(ctx context.Context, conn *sql.Conn) error {
	d := g.table.Dialect
	var triggers []Creation
	for _, name := range g.triggers {
		triggers = append(triggers, Creation{Kind: string(dialect.Trigger), Table: d.Table(g.table.Path), Name: name})
	}
	return RecordCreated(ctx, conn, d, triggers...)
}
