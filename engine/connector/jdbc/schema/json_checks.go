package schema

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// jsonColumn returns the input column that a check makes JSON in MariaDB, or -1. As a constraint of the table, it would not.
func (g *design) jsonColumn(c dialect.Check) int {
	ts := sqltext.Scan(c.Condition, g.defined.flavor)
	function := g.defined.from.Traits().DDL.JSONCheck
	if function == "" || c.Name != "" || len(ts) != 4 || !ts[0].Is(function) {
		return -1
	}
	return g.table.inputIndex(ts[2].Name())
}

// addMissingJSONChecks adds the checks of JSON columns to a table that version 0.2.0 has created without them.
func (g *design) addMissingJSONChecks(ctx context.Context, conn *sql.Conn) error {
	if !slices.ContainsFunc(g.parts, func(p tablePart) bool { return p.check != "" }) {
		return nil
	}
	s := g.table
	stored, err := s.Dialect.Abilities().Native.Define(ctx, conn, []record.TablePath{s.Path}, false)
	if err != nil {
		return err
	}
	var missing []addition
	for _, p := range g.parts {
		same := func(c dialect.Check) bool { return sameOutline(c.Native, p.check, g.flavor) }
		if p.check != "" && !slices.ContainsFunc(stored.Tables[0].Checks, same) {
			missing = append(missing, addition{about: p.about, constraint: p.check})
		}
	}
	return g.add(ctx, conn, missing)
}
