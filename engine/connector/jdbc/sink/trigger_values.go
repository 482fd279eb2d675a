package sink

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
)

// reportSettingTriggers reports the triggers that set a column which the job writes, in the tables that findTriggers leaves out.
// Other triggers, such as those of an audit, leave the target equal to the source.
func reportSettingTriggers(ctx context.Context, conn *sql.Conn, tables []*sink, to report.Reporter) error {
	var targets []*sink
	var written [][]string
	for _, s := range tables {
		if target, columns := s.insertedTable(); target != nil && !s.mindsTriggers() && !s.modes.Recreates() {
			targets = append(targets, target)
			written = append(written, columns)
		}
	}
	d := tables[0].Dialect.Abilities().Native
	if d == nil || targets == nil {
		return nil
	}
	texts, err := d.TriggerTexts(ctx, conn, pathsOf(targets))
	if retry.IsPermanent(err) { // the user may not ask
		return nil
	}
	for _, text := range texts {
		targets[text.Table].reportTrigger(ctx, conn, text, written[text.Table], to)
	}
	return err
}

var (
	suppressTrigger = advice.Define("to keep the values of the source, %s",
		advice.Set("triggers", suppressAll).InSink().For(advice.Copy, "add --no-triggers"))
	dropTrigger = advice.Define("to keep the values of the source, drop the trigger until the job has ended")
)

// reportTrigger fails a strict job only for the columns that lose their values in each row.
func (s *sink) reportTrigger(ctx context.Context, conn *sql.Conn, text dialect.TriggerText, written []string, to report.Reporter) {
	flavor := s.Dialect.Traits().Flavor
	trigger := sqltext.ReadTrigger(sqltext.Scan(text.SQL, flavor), s.Path.Table)
	if !slices.ContainsFunc(written, trigger.Sets) {
		return
	}
	mayUpdate := s.updatesRows() && !s.willBeCounted(ctx, conn, &dialect.TableInfo{}) // a counted table starts empty
	if mayFire := trigger.OnInsert || (trigger.OnUpdate && mayUpdate); !mayFire {
		return
	}
	fires := trigger.OnInsert && (trigger.Before || !mayUpdate) // an upsert fires BEFORE INSERT also for a row that exists
	var replaced, others []string
	for _, column := range written {
		if fires && trigger.Replaces(column) {
			replaced = append(replaced, column)
		} else if trigger.Sets(column) {
			others = append(others, column)
		}
	}
	d := report.Difference{Code: report.ValuesChanged, Origin: report.Predicted, Table: s.Input.Table(), Remedy: suppressTrigger}
	if s.own != nil || flavor == sqltext.MySQL {
		d.Remedy = dropTrigger
	}
	name := advice.Plain(text.Name)
	if replaced != nil {
		to(d.Because("trigger %s replaces the values of these columns: %s", name, advice.Plain(strings.Join(replaced, ", "))))
	}
	if others != nil {
		d.Strict = report.PassesStrict
		to(d.Because("trigger %s may change the values of these columns: %s", name, advice.Plain(strings.Join(others, ", "))))
	}
}

// updatesRows reports whether the sink may update a row of its table.
func (s *sink) updatesRows() bool {
	if s.own == nil {
		return s.Upserts() || s.block.captured
	}
	_, _, updates, _ := s.own.inserts(s.Dialect, len(s.Input.Columns))
	return updates
}
