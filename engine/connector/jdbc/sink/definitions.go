package sink

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

// chooseConstraints rejects create_constraints where it cannot work.
func (s *sink) chooseConstraints(opts *option.Values) error {
	const key = "create_constraints"
	s.constraints = s.own == nil && opts.Bool(key)
	if !s.constraints {
		s.plainTables = opts.Given(key)
		return nil
	}
	source := s.block.defining
	if source == nil {
		return opts.Problem(key, key+" = false", "needs a Jdbc source whose tables no transform renames, merges or drops")
	}
	for _, d := range []dialect.Dialect{source.Dialect(), s.Dialect} {
		if d.Abilities().Native == nil {
			return opts.Problem(key, key+" = false", "works between PostgreSQL, MySQL, MariaDB and SQLite, and not with %s", d.Name())
		}
	}
	if !s.modes.Creates() || s.modes.Recreates() {
		return opts.Problem(key, "schema_save_mode = "+savemode.CreateIfMissing, "does not work with %s", s.modes.SchemaMode)
	}
	return nil
}

// chooseObjects rejects create_objects and copy_privileges without create_constraints.
func (s *sink) chooseObjects(job plugin.Job, opts *option.Values) error {
	const scopeKey, privilegesKey = "create_objects", "copy_privileges"
	objects := schema.ObjectOptions{Scope: opts.String(scopeKey), Privileges: opts.Bool(privilegesKey)}
	switch {
	case !s.constraints && objects.Scope == schema.AllObjects:
		return opts.Problem(scopeKey, "create_constraints = true", "%s needs create_constraints", scopeKey)
	case !s.constraints && objects.Privileges:
		return opts.Problem(privilegesKey, "create_constraints = true", "%s needs create_constraints", privilegesKey)
	case !s.constraints:
		opts.Ignore(scopeKey, "it applies only with create_constraints")
		return nil
	}
	if objects.Scope == schema.ObjectsIfEmpty && (job.OldDefaults || !s.block.whole) {
		objects.Scope = schema.NoObjects
	}
	objects.Source = s.block.defining
	s.block.objects = objects
	return nil
}

// migration reads the definitions of the source, once.
func (b *block) migration(ctx context.Context) (schema.Migration, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.begun != nil {
		return b.begun, nil
	}
	begun, err := b.beginMigration(ctx, b.createdObjects())
	b.begun = begun
	return begun, err
}

// beginMigration reads the definitions that the source has now.
func (b *block) beginMigration(ctx context.Context, objects schema.ObjectOptions) (schema.Migration, error) {
	defined, inputs, err := b.defining.Definitions(ctx, b.whole)
	if err != nil {
		return nil, fmt.Errorf("reading the definitions of the source's tables: %w", err)
	}
	tables := make([]*schema.Table, len(inputs))
	for i, name := range inputs {
		tables[i] = &b.byInput[name].Table
	}
	return b.migrator.Begin(schema.NewDefinitions(defined, b.defining.Dialect(), tables, b.captured), objects), nil
}

// createdObjects returns which objects the job creates.
func (b *block) createdObjects() schema.ObjectOptions {
	if inOneDatabase := len(b.sinks[0].siblings()) == len(b.sinks); inOneDatabase {
		return b.objects
	}
	return schema.ObjectOptions{}
}

// tablesOf returns the target tables of sinks.
func tablesOf(sinks []*sink) []*schema.Table {
	tables := make([]*schema.Table, len(sinks))
	for i, s := range sinks {
		tables[i] = &s.Table
	}
	return tables
}

// prepareDefinitions creates what the missing tables need, such as types, once for all calls of PrepareTables.
func (j *joined) prepareDefinitions(ctx context.Context, conn *sql.Conn, task plugin.Task) error {
	j.defining.Lock()
	defer j.defining.Unlock()
	if j.defined {
		return nil
	}
	if err := j.checkApart(); err != nil {
		return err
	}
	if err := j.findFilled(ctx, conn, task.Log); err != nil {
		return err
	}
	migration, err := j.first.block.migration(ctx)
	if err != nil || task.DryRun {
		return err
	}
	err = migration.Prepare(ctx, conn, tablesOf(j.tables), task.Report)
	j.defined = err == nil
	return err
}

// withdrawDefinitions restores the objects that prepareDefinitions has removed, and drops the list that it has created.
func (j *joined) withdrawDefinitions(ctx context.Context, conn *sql.Conn) error {
	j.defining.Lock()
	defer j.defining.Unlock()
	if !j.defined {
		return nil
	}
	j.defined = false
	migration, err := j.first.block.migration(ctx)
	if err != nil {
		return err
	}
	if err := migration.Withdraw(ctx, conn); err != nil {
		return err
	}
	return schema.ForgetIncomplete(ctx, conn, j.first.Dialect, nil)
}

// createIncomplete creates the table for create_constraints.
func (s *sink) createIncomplete(ctx context.Context, conn *sql.Conn) error {
	migration, err := s.block.migration(ctx)
	if err != nil || s.dry {
		return err
	}
	return s.CreateIncomplete(ctx, conn, migration.Definitions(), s.staging("").Path)
}

// emptyIfIncomplete deletes the rows of a table that an unfinished job has created, and reports whether it was one. It fails if the
// table may have other rows than those of that job.
func (s *sink) emptyIfIncomplete(ctx context.Context, conn *sql.Conn) (bool, error) {
	incomplete, err := s.IsIncomplete(ctx, conn)
	if err != nil || !incomplete || !s.constraints {
		return false, err
	}
	onlyCopied, err := s.holdsOnlyCopiedRows(ctx, conn)
	if err != nil {
		return false, err
	}
	if !onlyCopied {
		return false, retry.Permanent(advice.Errorf("an unfinished copy has created table %s, which has no key, but another program "+
			"may have written to it since; save the rows that you need and empty the table, or %s",
			advice.Plain(s.Path), advice.Do(advice.Replace, "set data_save_mode = DROP_DATA")))
	}
	if s.Log != nil {
		s.Log.Warn("an unfinished copy has created this table, which has no key; its rows are deleted and copied again", "table", s.table())
	}
	return true, s.truncate(ctx, conn)
}

// checkApart fails if two input tables have one target, which cannot have the definitions of both.
func (j *joined) checkApart() error {
	d := j.first.Dialect
	seen := map[string]*sink{}
	for _, s := range j.tables {
		path := s.Path
		if limit := d.Traits().MaxName; limit > 0 {
			path.Table = dialect.Shortened(path.Table, limit)
		}
		name := d.Table(path)
		if d.SameName("a", "A") && (s.c.Target == nil || s.modes.Deletes()) { // SQLite ignores case, and so may MySQL, see key
			name = strings.ToLower(name)
		}
		if other := seen[name]; other != nil {
			return retry.Permanent(fmt.Errorf("tables %s and %s would both be written to %s; exclude one of them, and copy it under another name", other.Input.Table(), s.Input.Table(), s.Path))
		}
		seen[name] = s
	}
	return nil
}

var recreateWithConstraints = advice.Define("drop the table and %s%s", advice.Set("create_constraints", "true"),
	advice.New(", as seikan copy does between two databases").For(advice.Console, ""))

// reportDefaults reports that a created table lacks what an application needs. Only the first such table is logged. A single table is
// copied for its rows, and with create_constraints = false the user has asked for plain tables, unless the databases leave no choice.
func (s *sink) reportDefaults(task plugin.Task) {
	source := s.block.source
	if source == nil || s.constraints {
		return
	}
	if info := source.TableInfo(s.Input.Table()); info == nil || !info.Defaults {
		return
	}
	d := report.Difference{
		Code:   report.ObjectOmitted,
		Table:  s.Input.Table(),
		Cause:  "tables are created without the defaults, auto-increment, checks and foreign keys of the source",
		Remedy: recreateWithConstraints,
		Origin: report.Predicted,
	}
	hasChoice := source.Dialect().Abilities().Native != nil && s.Dialect.Abilities().Native != nil
	if len(s.block.sinks) == 1 || (s.plainTables && hasChoice) {
		d.Origin = report.Chosen
	}
	if dialect.IsBridged(source.Dialect()) || dialect.IsBridged(s.Dialect) {
		d.Remedy = "create the table with them before the job"
	}
	s.block.warnedOfDefaults.Do(func() {
		d.Log(task.Log)
		if d.Origin == report.Chosen && !s.plainTables && !task.DryRun {
			report.LogStep(task.Log, d.Cause, "table", d.Table)
		}
	})
	if !s.plainTables {
		task.Differences.Add(d)
	}
}
