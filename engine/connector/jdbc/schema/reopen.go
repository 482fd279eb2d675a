package schema

import (
	"context"
	"database/sql"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
)

// A cutover may be refused or killed after it has added definitions, and the job then follows changes again. Therefore a
// cutover records what it adds, and only marks the entries that a Completion would remove. Reopen or Conclude follows.

// Cutover identifies the entries of a job's cutovers in the record. It is the ID of the job.
type Cutover string

// The verbs of these entries. Each is followed by the kind of what it concerns.
const (
	cutoverAdds = "adds"
	cutoverEnds = "ends"
)

// listedTable is the kind by which a cutover refers to an entry of dialect.IncompleteList.
const listedTable = "incomplete table"

// mark returns the entry which says that the cutover does something to an object.
func (c Cutover) mark(verb string, object Creation) Creation {
	object.Kind = "cutover " + string(c) + " " + verb + " " + object.Kind
	return object
}

// marked returns the objects that have a mark in the record.
func (c Cutover) marked(verb string, created *Created) (objects []Creation) {
	prefix := c.mark(verb, Creation{}).Kind
	for _, e := range created.Matching(func(e Creation) bool { return strings.HasPrefix(e.Kind, prefix) }) {
		e.Kind = strings.TrimPrefix(e.Kind, prefix)
		objects = append(objects, e)
	}
	return objects
}

func (c Cutover) marks(verb string, objects []Creation) (out []Creation) {
	for _, o := range objects {
		out = append(out, c.mark(verb, o))
	}
	return out
}

// ProvisionalKeys returns the foreign keys that an unfinished cutover of any job has added, by quoted table and name.
func (c *Created) ProvisionalKeys() map[[2]string]bool {
	keys := map[[2]string]bool{}
	for e := range c.entries {
		if strings.HasSuffix(e.Kind, " "+cutoverAdds+" "+string(foreignKeyMember)) {
			keys[[2]string{e.Table, e.Name}] = true
		}
	}
	return keys
}

// allMarks returns the entries of the cutover.
func (c Cutover) allMarks(created *Created) []Creation {
	return append(c.marks(cutoverAdds, c.marked(cutoverAdds, created)), c.marks(cutoverEnds, c.marked(cutoverEnds, created))...)
}

// forget is ForgetCreated. During a cutover, it leaves that to Conclude.
func (c Cutover) forget(ctx context.Context, conn *sql.Conn, d dialect.Dialect, objects ...Creation) error {
	if c == "" {
		return ForgetCreated(ctx, conn, d, objects...)
	}
	return RecordCreated(ctx, conn, d, c.marks(cutoverEnds, objects)...)
}

// announce records objects that the cutover is about to add. Outside a cutover, it does nothing.
func (c Cutover) announce(ctx context.Context, conn *sql.Conn, d dialect.Dialect, objects []Creation) error {
	if c == "" {
		return nil
	}
	return RecordCreated(ctx, conn, d, c.marks(cutoverAdds, objects)...)
}

// retract undoes announce for objects that the database has refused, so that Reopen keeps those which a user creates instead.
func (c Cutover) retract(ctx context.Context, conn *sql.Conn, d dialect.Dialect, objects []Creation) error {
	if c == "" || len(objects) == 0 {
		return nil
	}
	return ForgetCreated(ctx, conn, d, c.marks(cutoverAdds, objects)...)
}

// Conclude removes from the record what only an unfinished copy needs. It may be repeated.
func (c Cutover) Conclude(ctx context.Context, conn *sql.Conn, d dialect.Dialect) error {
	created, err := ReadCreated(ctx, conn, d)
	if err != nil {
		return err
	}
	ended, marks := c.marked(cutoverEnds, created), c.allMarks(created)
	if marks == nil {
		return nil
	}
	var ids []string
	for _, e := range ended {
		if e.Kind == listedTable {
			ids = append(ids, incompleteID(e.Table))
		}
	}
	if err := unlist(ctx, conn, d, dialect.IncompleteList, ids); err != nil {
		return err
	}
	return ForgetCreated(ctx, conn, d, append(ended, marks...)...)
}

// Reopen removes the foreign keys, checks, views, routines, triggers and policies that a cutover has added to the database of
// some tables. They would change or refuse rows and columns that the source changes later. It may be repeated.
func (c Cutover) Reopen(ctx context.Context, conn *sql.Conn, tables []*Table, log *slog.Logger) error {
	d := tables[0].Dialect
	created, err := ReadCreated(ctx, conn, d)
	if err != nil {
		return err
	}
	added, marks := c.marked(cutoverAdds, created), c.allMarks(created)
	if marks == nil {
		return nil
	}
	drops, err := dropsOfObjects(ctx, conn, tables, added)
	if err != nil {
		return err
	}
	for _, e := range added {
		if e.Kind == string(foreignKeyMember) || e.Kind == string(checkMember) {
			drops = append([]string{dropConstraint(d, e)}, drops...)
		}
	}
	if drops != nil {
		log.Info("the last cutover has not finished, so what it has added is removed until the next one", "objects", len(drops))
	}
	if err := dropAll(ctx, conn, d, drops, log); err != nil {
		return err
	}
	return ForgetCreated(ctx, conn, d, marks...)
}

// dropsOfObjects returns the statements that drop the target's objects among some entries.
func dropsOfObjects(ctx context.Context, conn *sql.Conn, tables []*Table, entries []Creation) (drops []string, _ error) {
	d := tables[0].Dialect
	definer := d.Abilities().Native
	if definer == nil || entries == nil {
		return nil, nil
	}
	target, err := definer.Objects(ctx, conn, pathsOf(tables))
	if err != nil {
		return nil, err
	}
	chosen := map[Creation]bool{}
	for _, e := range entries {
		chosen[e] = true
	}
	for _, o := range slices.Backward(target.All) {
		entry := Creation{Kind: string(o.Kind), Name: o.Name}
		if o.Table != dialect.Outside {
			entry.Table = d.Table(tables[o.Table].Path)
		}
		switch {
		case !chosen[entry]:
		case o.Suspend != nil:
			drops = append(drops, o.Suspend...)
		default:
			drops = append(drops, o.Drop...)
		}
	}
	return drops, nil
}

// dropConstraint returns the statement for an entry of lateConstraints. It does not need the input of the table, which the
// source may have renamed or dropped. The record is data, so its names are quoted anew.
func dropConstraint(d dialect.Dialect, e Creation) string {
	flavor := d.Traits().Flavor
	var names []string
	for _, t := range sqltext.Scan(e.Table, flavor) {
		if !t.Is(".") {
			names = append(names, d.Quote(t.Name()))
		}
	}
	what := "CONSTRAINT"
	if flavor == sqltext.MySQL && e.Kind == string(foreignKeyMember) {
		what = "FOREIGN KEY"
	}
	return "ALTER TABLE " + strings.Join(names, ".") + " DROP " + what + " " + d.Quote(e.Name)
}

// dropAll tries the refused statements again as long as others succeed, because objects depend on each other.
func dropAll(ctx context.Context, conn *sql.Conn, d dialect.Dialect, statements []string, log *slog.Logger) error {
	for {
		var refused, reasons []string
		for _, statement := range statements {
			reason, err := refusal(ctx, conn, d, statement)
			if err != nil {
				return err
			}
			if reason != "" {
				refused = append(refused, statement)
				reasons = append(reasons, reason)
			}
		}
		if len(refused) == len(statements) {
			for i, statement := range refused {
				log.Info("an object of the last cutover is missing or in use", "statement", statement, "reason", reasons[i])
			}
			return nil
		}
		statements = refused
	}
}

// lateConstraints returns the foreign keys and checks among the additions that a function accepts.
func (c *Completion) lateConstraints(accepts func(*design, addition) bool) (out []Creation) {
	for _, g := range c.designs {
		for _, a := range g.constraints {
			if a.index || a.constraint == "" || !accepts(g, a) {
				continue
			}
			entry := Creation{Kind: string(checkMember), Table: g.table.Dialect.Table(g.table.Path), Name: a.name}
			if ts := sqltext.Scan(a.constraint, g.flavor); ts.Find("FOREIGN") < len(ts) {
				entry.Kind = string(foreignKeyMember)
			}
			out = append(out, entry)
			if other, possible := g.substitute(a); possible {
				entry.Name = other.name
				out = append(out, entry)
			}
		}
	}
	return out
}

// addRevocably is add, after which Reopen can remove the constraints.
func (c *Completion) addRevocably(ctx context.Context) error {
	d, cutover := c.Tables[0].Dialect, c.Definitions.Cutover
	if cutover == "" {
		return c.add(ctx)
	}
	if err := cutover.announce(ctx, c.Conn, d, c.lateConstraints(func(*design, addition) bool { return true })); err != nil {
		return err
	}
	if err := c.add(ctx); err != nil {
		return err
	}
	return cutover.retract(ctx, c.Conn, d, c.lateConstraints(func(g *design, a addition) bool { return g.leavesOut(a.about) }))
}

// lateObjects returns the entries of those among some objects that follow the tables, and that the target lacks.
func (c *objectCopy) lateObjects(objects []*plannedObject) (out []Creation) {
	for _, o := range objects {
		if o.Phase != dialect.BeforeTables && !o.present() {
			out = append(out, c.creation("", &o.DatabaseObject))
		}
	}
	return out
}
