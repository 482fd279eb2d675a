package schema

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// updateColumns gives the columns of a job that has followed changes the defaults and NOT NULL constraints that the source has by now.
// Schema changes carry only what the rows need.
func (c *Completion) updateColumns(ctx context.Context) error {
	if !c.Definitions.follows || len(c.designs) == 0 {
		return nil
	}
	d := c.Tables[0].Dialect
	paths := make([]record.TablePath, len(c.designs))
	for i, g := range c.designs {
		paths[i] = g.table.Path
	}
	defined, err := d.(dialect.Definer).Define(ctx, c.Conn, paths, false)
	if err != nil {
		return err
	}
	infos, err := dialect.DescribeAll(ctx, c.Conn, d, paths)
	if err != nil {
		return err
	}
	for i, g := range c.designs {
		if infos[i] == nil {
			return fmt.Errorf("table %s no longer exists", g.table.Path)
		}
		for _, u := range g.columnUpdates(infos[i].Schema, defined.Tables[i].Clauses) {
			lacking := omitted(u.about + ": it was added to the source after the table was created")
			if u.statement != "" {
				reason, err := refusal(ctx, c.Conn, d, u.statement)
				if err != nil {
					return err
				}
				if reason == "" {
					continue
				}
				lacking = refusedObject(u.about, reason)
			}
			reported := slices.ContainsFunc(g.leftOut, func(other report.Difference) bool { return isAbout(other, u.about) })
			if !u.uncertain && !reported {
				g.leftOut = append(g.leftOut, lacking)
			}
		}
	}
	return nil
}

// columnUpdate is a difference between a column of the target and its design.
type columnUpdate struct {
	about     string
	statement string // "" if none can remove the difference
	uncertain bool   // the target may only spell its default differently
}

// columnUpdates compares the design with the columns and clauses that the target has.
func (g *design) columnUpdates(target *record.Schema, clauses []dialect.ColumnClause) (out []columnUpdate) {
	d := g.table.Dialect
	flavor := d.(dialect.Definer).Flavor()
	for i, name := range g.table.Columns {
		at := target.Index(name)
		if at < 0 {
			continue
		}
		alter := func(action string) string {
			if flavor == sqltext.SQLite || flavor == sqltext.MySQL && action == "SET NOT NULL" {
				return ""
			}
			return "ALTER TABLE " + d.Table(g.table.Path) + " ALTER COLUMN " + d.Quote(name) + " " + action
		}
		find := func(kind dialect.ClauseKind) int {
			return slices.IndexFunc(clauses, func(c dialect.ColumnClause) bool { return c.Column == name && c.Kind == kind })
		}
		for _, p := range g.parts {
			if p.column != i || p.clause == "" {
				continue
			}
			if has := find(p.kind); p.kind == dialect.Default && (has < 0 || clauses[has].Native != p.clause) {
				out = append(out, columnUpdate{about: p.about, statement: alter("SET " + p.clause), uncertain: has >= 0})
			} else if has < 0 {
				out = append(out, columnUpdate{about: p.about})
			}
		}
		if find(dialect.Default) >= 0 && !slices.ContainsFunc(g.source.Clauses, func(c dialect.ColumnClause) bool { return g.table.inputIndex(c.Column) == i }) {
			action := "DROP DEFAULT"
			if !target.Columns[at].NotNull { // for which MySQL would then require a value
				action = "SET DEFAULT NULL"
			}
			out = append(out, columnUpdate{about: "removal of the default of column " + name, statement: alter(action)})
		}
		if g.table.Input.Columns[i].NotNull && !target.Columns[at].NotNull {
			out = append(out, columnUpdate{about: "NOT NULL of column " + name, statement: alter("SET NOT NULL")})
		}
	}
	return out
}
