package schema

import (
	"cmp"
	"context"
	"database/sql"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Comparison compares the definitions of some tables with those of their source, and applies the steps that remove differences.
type Comparison struct {
	Tables      []*Table // in one database; at least one
	Definitions *Definitions
	Source      *dialect.Inventory // for the tables of Definitions
	Conn        *sql.Conn
	Log         *slog.Logger // for the steps

	designs []*design
	created *Created
	applied map[string]bool   // the steps that have run, by their text
	refused map[string]string // why the database has refused the others
}

// maxRounds limits how often steps may lead to further ones.
const maxRounds = 5

// Differences changes nothing. With pending, it leaves out what a Completion is going to remove or to accept.
func (c *Comparison) Differences(ctx context.Context, pending bool) ([]report.Difference, error) {
	findings, err := c.find(ctx)
	if err != nil {
		return nil, err
	}
	var out []report.Difference
	for _, f := range findings {
		removable := f.awaited || (f.allowed && f.statements != nil)
		if !f.quiet && !(pending && (removable || f.chosen)) {
			out = append(out, c.difference(f))
		}
	}
	return out, nil
}

// Relax makes the target accept the rows that the source accepts, as far as the copy has created what refuses them. It must
// not run in a transaction. It reports whether it has changed anything, and returns the statements for the types that it may
// not alter.
func (c *Comparison) Relax(ctx context.Context) (changed bool, forUser []string, _ error) {
	findings, err := c.revise(ctx, func(f finding) bool { return f.relaxes })
	for _, f := range findings {
		if f.relaxes && f.design == nil && f.statements != nil {
			forUser = append(forUser, f.text())
		}
	}
	return len(c.applied) > 0, forUser, err
}

// Precede prepares the only table for a schema change of its input, if the copy has created it. It creates and extends the types
// that the columns need, and keeps generated columns in their places. It must not run in a transaction.
func (c *Comparison) Precede(ctx context.Context, changes []record.ColumnChange) error {
	s := c.Tables[0]
	created, err := ReadCreated(ctx, c.Conn, s.Dialect)
	if err != nil || !created.HasTable(s.Path) {
		return err
	}
	if err := c.Definitions.CreateTypes(ctx, c.Conn, s); err != nil {
		return err
	}
	added := slices.DeleteFunc(slices.Clone(changes), func(change record.ColumnChange) bool {
		return change.Kind != record.AddColumn
	})
	_, err = c.revise(ctx, func(f finding) bool {
		precedes := func(change record.ColumnChange) bool { return change.Column.Name == f.precedes }
		return (f.design == nil && f.relaxes) || slices.ContainsFunc(added, precedes)
	})
	if err != nil {
		return err
	}
	return s.clearUnlogged(ctx, c.Conn, c.created, changes)
}

// find reads the catalog of the target, and compares.
func (c *Comparison) find(ctx context.Context) ([]finding, error) {
	if err := c.makeDesigns(ctx); err != nil {
		return nil, err
	}
	d, paths := c.Tables[0].Dialect, PathsOf(c.Tables)
	whole := c.Source.Stored != nil
	inventory, err := dialect.ReadInventory(ctx, c.Conn, d, paths, whole)
	if err != nil {
		return nil, err
	}
	target, err := d.Abilities().Native.Define(ctx, c.Conn, paths, whole)
	if err != nil {
		return nil, err
	}
	if c.created, err = ReadCreated(ctx, c.Conn, d); err != nil {
		return nil, err
	}
	return compare(&catalogs{
		defined:   c.Definitions,
		source:    c.Source,
		designs:   c.designs,
		target:    target,
		inventory: inventory,
		created:   c.created,
	}), nil
}

// makeDesigns designs the tables for a server that has every type of the source, which needs no query for each table.
func (c *Comparison) makeDesigns(ctx context.Context) error {
	if c.designs != nil {
		return nil
	}
	known, err := c.Tables[0].collations(ctx, c.Conn)
	if err != nil {
		return err
	}
	for _, s := range c.Tables {
		g, err := c.Definitions.withKeys(s).designWith(ctx, c.Conn, known, c.Definitions)
		if err != nil {
			return err
		}
		c.designs = append(c.designs, g)
	}
	return nil
}

// revise applies the chosen steps until none is left that the database takes, and returns the findings that remain.
func (c *Comparison) revise(ctx context.Context, chosen func(finding) bool) ([]finding, error) {
	if c.applied == nil {
		c.applied = map[string]bool{}
		c.refused = map[string]string{}
	}
	var before []finding
	same := func(a, b finding) bool { return a.text() == b.text() && a.Cause == b.Cause && a.Example == b.Example }
	for round := 0; ; round++ {
		findings, err := c.find(ctx)
		hadNoEffect := slices.EqualFunc(findings, before, same)
		if err != nil || round == maxRounds || hadNoEffect {
			return findings, err
		}
		before = findings
		tried, changed := map[string]bool{}, false
		for _, f := range findings {
			text := f.text()
			isRepeated := tried[text] || (f.quiet && c.applied[text])
			if !f.allowed || text == "" || !chosen(f) || isRepeated {
				continue
			}
			tried[text] = true
			applied, err := c.apply(ctx, f)
			if err != nil {
				return nil, err
			}
			changed = changed || applied
		}
		if !changed {
			return findings, nil
		}
	}
}

func (f finding) text() string { return strings.Join(f.statements, "; ") }

// apply runs a step, and reports whether the database has taken it.
func (c *Comparison) apply(ctx context.Context, f finding) (bool, error) {
	d := c.Tables[0].Dialect
	if err := RecordCreated(ctx, c.Conn, d, f.records...); err != nil {
		return false, err
	}
	reason, err := refusalOfAll(ctx, c.Conn, d, f.statements)
	if err == nil && reason != "" && f.otherwise != nil {
		reason, err = refusalOfAll(ctx, c.Conn, d, f.otherwise)
	}
	if err != nil || reason != "" {
		c.refused[f.text()] = reason
		return false, err
	}
	c.applied[f.text()] = true
	if !f.quiet || f.stopgap {
		c.Log.Info("the target follows a change of the source's definitions",
			"was", strings.TrimPrefix(f.Table+": "+f.Cause, ": "))
	}
	return true, nil
}

// refusalOfAll is refusal for statements that take effect together, if DDL is transactional.
func refusalOfAll(ctx context.Context, conn *sql.Conn, d dialect.Dialect, statements []string) (string, error) {
	if len(statements) == 1 {
		return Refusal(ctx, conn, d, statements[0])
	}
	err := dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, d, func(ctx context.Context) error {
		return dialect.ExecAll(ctx, conn, d, statements...)
	})
	if err != nil && (retry.IsPermanent(err) || d.Classify(err) == dialect.RejectedRow) {
		return err.Error(), nil
	}
	return "", err
}

// difference returns a finding for the report, with the statement that a user can run.
func (c *Comparison) difference(f finding) report.Difference {
	d := f.Difference
	if reason := c.refused[f.text()]; reason != "" {
		d.Example = strings.TrimPrefix(d.Example+"; the database refuses the change: "+reason, "; ")
	}
	editsText := len(f.statements) > 1 && c.designs[0].traits().InlineConstraints
	if !editsText {
		d.Statement = cmp.Or(d.Statement, f.text())
	}
	return d
}

// CreateTypes creates the missing ones among the objects that the tables need, for the database of a table. Completion reports
// those that the database refuses.
func (d *Definitions) CreateTypes(ctx context.Context, conn *sql.Conn, s *Table) error {
	if !d.Native(s) {
		return nil
	}
	missing, err := d.recordTypes(ctx, conn, s)
	if err != nil {
		return err
	}
	_, err = createObjects(ctx, conn, s.Dialect, missing)
	return err
}

// recordTypes records the types and sequences that the target lacks and a job that follows changes is about to create. It
// returns the objects that may be missing.
func (d *Definitions) recordTypes(ctx context.Context, conn *sql.Conn, s *Table) ([]dialect.Object, error) {
	lister := s.Dialect.Abilities().ObjectRelational
	if lister == nil || !d.follows || len(d.source.Before) == 0 {
		return d.source.Before, nil
	}
	types, err := lister.NamedTypes(ctx, conn, nil)
	if err != nil {
		return nil, err
	}
	stored := byAbout(types)
	var missing []dialect.Object
	var entries []Creation
	for _, o := range d.source.Before {
		if _, exists := stored[o.About]; exists {
			continue
		}
		missing = append(missing, o)
		if strings.HasPrefix(o.About, "type ") || strings.HasPrefix(o.About, "sequence ") {
			entries = append(entries, d.MadeObject(o.About))
		}
	}
	return missing, RecordCreated(ctx, conn, s.Dialect, entries...)
}
