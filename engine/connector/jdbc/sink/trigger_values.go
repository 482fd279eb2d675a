package sink

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
)

// findSettingTriggers returns the triggers that set a column which the job writes, in the tables that findTriggers leaves out.
// Other triggers, such as those of an audit, leave the target equal to the source.
func findSettingTriggers(ctx context.Context, conn *sql.Conn, tables []*sink) (*triggerSet, error) {
	set := &triggerSet{}
	var written [][]string
	for _, s := range tables {
		if target, columns := s.insertedTable(); target != nil && !s.mindsTriggers() && !s.modes.Recreates() {
			set.tables = append(set.tables, target)
			written = append(written, columns)
		}
	}
	d := tables[0].Dialect
	if d.Abilities().Native == nil || set.tables == nil {
		return set, nil
	}
	texts, err := d.Abilities().Native.TriggerTexts(ctx, conn, pathsOf(set.tables))
	if retry.IsPermanent(err) { // the user may not ask
		return set, nil
	}
	for _, text := range texts {
		s := set.tables[text.Table]
		trigger := sqltext.ReadTrigger(sqltext.Scan(text.SQL, d.Traits().Flavor), s.Path.Table)
		fires := trigger.OnInsert || (trigger.OnUpdate && s.updatesRows())
		if fires && slices.ContainsFunc(written[text.Table], trigger.Sets) {
			set.firing = append(set.firing, dialect.TableTrigger{Kind: dialect.Trigger, Name: text.Name, Table: text.Table})
		}
	}
	return set, err
}

// updatesRows reports whether the sink may update a row of its table.
func (s *sink) updatesRows() bool {
	if s.own == nil {
		return s.Upserts() || s.block.captured
	}
	_, _, updates, _ := s.own.inserts(s.Dialect, len(s.Input.Columns))
	return updates
}
