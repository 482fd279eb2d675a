package sink

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// A trigger is suppressed within each transaction that writes its table: suspended before the first row, and resumed before
// COMMIT. So no other session and no crash ever finds it disabled, and foreign keys work as usual. Besides those that the
// option triggers names, create_constraints suppresses the triggers that an earlier copy has created.

// The values of the option triggers.
const (
	fireTriggers   = "FIRE"
	suppressShared = "SUPPRESS_SHARED"
	suppressAll    = "SUPPRESS"
)

// chooseTriggers rejects triggers = SUPPRESS where it cannot work.
func (s *sink) chooseTriggers(job plugin.Job, opts *option.Values) error {
	const key = "triggers"
	s.triggers = opts.String(key)
	if s.triggers == suppressShared && job.OldDefaults { // seikan copy sets it also for a job that continues
		s.triggers = fireTriggers
	}
	lists := s.Dialect.Abilities().Native != nil
	if s.triggers == suppressAll && (!lists || s.own != nil) {
		const text = "works only with generate_sink_sql in PostgreSQL, MySQL, MariaDB and SQLite"
		return opts.Problem(key, key+" = "+fireTriggers, text)
	}
	return nil
}

// triggerSet has the triggers that fire when some tables are written.
type triggerSet struct {
	tables     []*sink
	suppressed []dialect.TableTrigger
	firing     []dialect.TableTrigger
	acting     []dialect.ForeignKey // by which a change of one table changes another; nil if nothing is suppressed
	read       time.Time
}

// findTriggers reads the triggers of tables in one database, and decides which are suppressed. It fails if one must be
// suppressed and cannot.
func findTriggers(ctx context.Context, conn *sql.Conn, tables []*sink) (*triggerSet, error) {
	set := &triggerSet{tables: tables, read: time.Now()}
	if !slices.ContainsFunc(tables, (*sink).mindsTriggers) {
		return set, nil
	}
	d := tables[0].Dialect.Abilities().Native
	if d == nil {
		return set, nil
	}
	all, err := d.Triggers(ctx, conn, pathsOf(tables))
	all = slices.DeleteFunc(all, func(t dialect.TableTrigger) bool { return !t.Fires || !tables[t.Table].mindsTriggers() })
	if err != nil || len(all) == 0 {
		return set, err
	}
	unwanted, err := unwantedTriggers(ctx, conn, tables)
	if err != nil {
		return nil, err
	}
	for _, t := range all {
		s := tables[t.Table]
		switch isUnwanted := t.Kind == dialect.Trigger && unwanted(s, t.Name); {
		case isUnwanted && t.Suspend != "":
			set.suppressed = append(set.suppressed, t)
		case isUnwanted && s.triggers == suppressAll:
			const text = "%s of table %s cannot be suppressed, which is possible only in SQLite and for the owner of a " +
				"PostgreSQL table; drop the trigger until the job has ended, or let it fire"
			return nil, retry.Permanent(advice.AboutSetup(fmt.Errorf(text, t.About(), s.table())))
		default:
			set.firing = append(set.firing, t)
		}
	}
	if set.suppressed == nil {
		return set, nil
	}
	keys, err := foreignKeys(ctx, conn, tables)
	set.acting = slices.DeleteFunc(keys, func(k dialect.ForeignKey) bool {
		return !k.Acts() || k.From == dialect.Outside || k.To == dialect.Outside
	})
	return set, err
}

// mindsTriggers reports whether the triggers of the target may be suppressed or reported.
func (s *sink) mindsTriggers() bool {
	return s.own == nil && !s.modes.Recreates() && (s.triggers == suppressAll || s.triggers == suppressShared || s.constraints)
}

// unwantedTriggers returns the function that reports whether a trigger of one of the tables should not fire.
func unwantedTriggers(ctx context.Context, conn *sql.Conn, tables []*sink) (func(s *sink, name string) bool, error) {
	created, err := schema.ReadCreated(ctx, conn, tables[0].Dialect)
	if err != nil {
		return nil, err
	}
	var inSource map[string][]string
	source := tables[0].block.defining
	if source != nil && slices.ContainsFunc(tables, func(s *sink) bool { return s.triggers == suppressShared }) {
		if inSource, err = source.TriggerNames(ctx); err != nil {
			return nil, fmt.Errorf("reading the triggers of the source's tables: %w", err)
		}
	}
	return func(s *sink, name string) bool {
		shared := slices.ContainsFunc(inSource[s.Input.Table()], func(own string) bool { return strings.EqualFold(own, name) })
		copied := created.Has(schema.Creation{Kind: string(dialect.Trigger), Table: s.Dialect.Table(s.Path), Name: name})
		isSuppressed := s.triggers == suppressAll || (s.triggers == suppressShared && shared)
		return isSuppressed || (s.constraints && copied)
	}, nil
}

// checkTriggers precedes the save modes, once for all calls of PrepareTables. It fails if triggers = SUPPRESS cannot be
// kept, and reports the triggers that fire.
func (j *joined) checkTriggers(ctx context.Context, conn *sql.Conn, to report.Reporter) error {
	if j.checked.Load() {
		return nil
	}
	if err := requireVisibleTriggers(ctx, conn, j.tables); err != nil {
		return err
	}
	set, err := findTriggers(ctx, conn, j.tables)
	if err != nil {
		return err
	}
	set.report(to)
	if err := reportSettingTriggers(ctx, conn, j.tables, to); err != nil {
		return err
	}
	j.checked.Store(true)
	return nil
}

// requireVisibleTriggers fails if all triggers must be suppressed, and an existing table may have some that the user cannot see.
func requireVisibleTriggers(ctx context.Context, conn *sql.Conn, tables []*sink) error {
	d := tables[0].Dialect.Abilities().TriggerHider
	visible := map[string]bool{} // by database
	for _, s := range tables {
		database := s.Path.Database + "." + s.Path.Schema
		if d == nil || s.triggers != suppressAll || !s.mindsTriggers() || visible[database] {
			continue
		}
		grant, err := d.TriggerGrant(ctx, conn, s.Path)
		if err != nil {
			return err
		}
		if visible[database] = grant == ""; visible[database] {
			continue
		}
		info, err := s.Dialect.Describe(ctx, conn, s.Path)
		if err != nil {
			return err
		}
		if info != nil {
			return retry.Permanent(advice.AboutSetup(fmt.Errorf("the user cannot see whether table %s has triggers; grant %s",
				s.table(), grant)))
		}
	}
	return nil
}

var postponeTriggers = advice.Define("drop them and create them after the copy, or %s",
	advice.Do(advice.Verify, "check the result with seikan verify"))

// report names the triggers that fire, for each table.
func (set *triggerSet) report(to report.Reporter) {
	abouts := make([][]string, len(set.tables))
	for _, t := range set.firing {
		abouts[t.Table] = append(abouts[t.Table], t.About())
	}
	for i, names := range abouts {
		if names == nil {
			continue
		}
		slices.Sort(names)
		list := strings.Join(slices.Compact(names), ", ")
		to(report.Difference{
			Code:   report.ValuesChanged,
			Origin: report.Predicted,
			Table:  set.tables[i].Input.Table(),
			Remedy: postponeTriggers,
		}.Because("the table has triggers, which may change the copied rows or other tables: %s", advice.Plain(list)))
	}
}

// reachedBy returns the suppressed triggers that changes of some tables would fire, also through foreign keys.
func (set *triggerSet) reachedBy(written []*sink) []dialect.TableTrigger {
	if set == nil || set.suppressed == nil {
		return nil
	}
	inputs := map[string]bool{}
	for _, s := range written {
		inputs[s.Input.Table()] = true
	}
	reached := func(table int) bool { return inputs[set.tables[table].Input.Table()] }
	for {
		i := slices.IndexFunc(set.acting, func(k dialect.ForeignKey) bool { return reached(k.To) && !reached(k.From) })
		if i < 0 {
			break
		}
		inputs[set.tables[set.acting[i].From].Input.Table()] = true
	}
	return slices.DeleteFunc(slices.Clone(set.suppressed), func(t dialect.TableTrigger) bool { return !reached(t.Table) })
}

// without runs do, which changes the rows of some tables, without the suppressed triggers. conn must be in a transaction
// that is rolled back after an error. set may be nil.
func (set *triggerSet) without(ctx context.Context, conn *sql.Conn, written []*sink, do func(context.Context) error) error {
	triggers := set.reachedBy(written)
	if len(triggers) == 0 {
		return do(ctx)
	}
	triggers, err := set.lock(ctx, conn, triggers)
	if err != nil {
		return err
	}
	d := set.tables[0].Dialect
	suspend := statementsOf(triggers, func(t dialect.TableTrigger) string { return t.Suspend })
	if err := dialect.ExecAll(ctx, conn, d, suspend...); err != nil {
		return err
	}
	if err := do(ctx); err != nil {
		return err
	}
	settle := statementsOf(triggers, func(t dialect.TableTrigger) string { return t.Settle })
	resume := statementsOf(triggers, func(t dialect.TableTrigger) string { return t.Resume })
	return dialect.ExecAll(ctx, conn, d, append(settle, resume...)...)
}

// lock locks the tables of some triggers, in the same order as all other writers, and returns the triggers as they are
// then. Somebody may have disabled, replaced or dropped one since the set was read.
func (set *triggerSet) lock(
	ctx context.Context, conn *sql.Conn, triggers []dialect.TableTrigger,
) ([]dialect.TableTrigger, error) {
	d := set.tables[0].Dialect
	locks := statementsOf(triggers, func(t dialect.TableTrigger) string { return t.Lock })
	if err := dialect.ExecAll(ctx, conn, d, locks...); err != nil {
		return nil, err
	}
	var tables []*sink
	names := map[*sink][]string{}
	for _, t := range triggers {
		s := set.tables[t.Table]
		if names[s] == nil {
			tables = append(tables, s)
		}
		names[s] = append(names[s], t.Name)
	}
	current, err := d.Abilities().Native.Triggers(ctx, conn, pathsOf(tables))
	return slices.DeleteFunc(current, func(t dialect.TableTrigger) bool {
		return !t.Fires || t.Suspend == "" || !slices.Contains(names[tables[t.Table]], t.Name)
	}), err
}

// statementsOf returns the distinct statements of one kind, in the order of the triggers.
func statementsOf(triggers []dialect.TableTrigger, kind func(dialect.TableTrigger) string) (out []string) {
	for _, t := range triggers {
		if statement := kind(t); statement != "" && !slices.Contains(out, statement) {
			out = append(out, statement)
		}
	}
	return out
}

// withoutTriggers is triggerSet.without for a transaction that is not one of a writer. all are the tables of the job in
// the database of conn.
func withoutTriggers(ctx context.Context, conn *sql.Conn, all, written []*sink, do func(context.Context) error) error {
	set, err := findTriggers(ctx, conn, all)
	if err != nil {
		return err
	}
	return set.without(ctx, conn, written, do)
}

// truncate deletes all rows of the table for a save mode. Where triggers can be suspended, conn is in a transaction.
func (s *sink) truncate(ctx context.Context, conn *sql.Conn) error {
	if s.dry {
		return nil
	}
	if err := s.checkDiscardable(ctx, conn, s.siblings); err != nil {
		return err
	}
	table, err := s.ownRows(ctx, conn)
	if err != nil {
		return err
	}
	own := []*sink{s}
	return withoutTriggers(ctx, conn, own, own, func(ctx context.Context) error {
		return s.execute(ctx, conn, s.Dialect.Truncate(table))
	})
}

// catalogKnownFor is how long a writer assumes that its tables have no new triggers, rules or foreign keys.
const catalogKnownFor = 10 * time.Second

// refreshTriggers reads the triggers of the writer's tables unless they are known.
func (w *writer) refreshTriggers(ctx context.Context) error {
	if w.triggers != nil && time.Since(w.triggers.read) < catalogKnownFor {
		return nil
	}
	set, err := findTriggers(ctx, w.conn, w.sinks)
	if err != nil {
		return err
	}
	set.report(w.task.Report)
	w.triggers = set
	return nil
}

// deleteRows runs a statement that deletes rows of a table, outside a transaction, and returns their number.
func (s *session) deleteRows(ctx context.Context, table *sink, statement string) (rows int64, _ error) {
	run := func(ctx context.Context) error {
		result, err := s.conn.ExecContext(ctx, statement)
		if err != nil {
			return dialect.Failed(s.d, err, statement)
		}
		rows, _ = result.RowsAffected() // every driver of a database with foreign keys tells; only a log line depends on it
		return nil
	}
	written := []*sink{table}
	if len(s.triggers.reachedBy(written)) == 0 {
		err := run(ctx)
		return rows, err
	}
	err := s.transaction(ctx, func(ctx context.Context) error { return s.triggers.without(ctx, s.conn, written, run) })
	return rows, err
}
