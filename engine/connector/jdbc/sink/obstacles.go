package sink

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
	"seikan/engine/record"
)

// checkObstacles fails, in a dry run, if the database would refuse to create or drop the table. It warns of what would refuse
// only rows, since a run may have none. info is nil if the table does not exist.
func (s *sink) checkObstacles(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo, task plugin.Task) error {
	d := s.Dialect.Abilities().Native
	if d == nil || s.own != nil {
		return nil
	}
	if info == nil {
		return s.checkNewTable(task)
	}
	found, err := d.Obstacles(ctx, conn, s.Path)
	if retry.IsPermanent(err) { // a run does not ask, so it may succeed on a server that cannot tell
		return nil
	}
	if err != nil {
		return err
	}
	if found.ReadOnly {
		task.Doubt(advice.Errorf("the session is read-only, so no row can be written; " +
			"connect to the primary server, or turn off default_transaction_read_only for the user"))
	}
	if s.modes.Recreates() {
		return cmp.Or(s.checkDroppable(found.Views), s.checkNewTable(task))
	}
	doubts := s.deniedWrites(found)
	if !task.Redefined {
		doubts = append(doubts, s.unfilledColumns(found.Required, info)...)
	}
	for _, doubt := range doubts {
		task.Doubt(doubt)
	}
	return nil
}

func (s *sink) checkDroppable(views []string) error {
	if len(views) == 0 {
		return nil
	}
	return retry.Permanent(advice.Errorf("table %s cannot be recreated, because views depend on it: %s; "+
		"drop them, or keep the table and replace only its rows", advice.Plain(s.Path), advice.Plain(strings.Join(views, ", "))))
}

// deniedWrites returns what the user may not do to the rows.
func (s *sink) deniedWrites(found dialect.Obstacles) (out []error) {
	table := advice.Plain(s.Path)
	if found.NoPolicy {
		out = append(out, advice.Errorf("table %s has row security, and no policy lets the user insert rows; create a policy", table))
	}
	if found.NoDelete && s.block.captured {
		out = append(out, advice.Errorf("the job fails when it has to delete a row of table %s; %s",
			table, dialect.NeedsGrant("DELETE", "TABLE", s.Dialect.Table(s.Path))))
	}
	for _, name := range slices.Sorted(maps.Keys(found.SequenceGrants)) {
		if !s.writesColumn(name) {
			problem := advice.Errorf("table %s refuses new rows, because the user may not use the sequence of column %s",
				table, advice.Plain(name))
			out = append(out, readiness.Solvable{Err: problem, Statements: []string{found.SequenceGrants[name]}})
		}
	}
	return out
}

// unfilledColumns returns the problems of the columns for which no row has a valid value.
func (s *sink) unfilledColumns(required []string, info *dialect.TableInfo) (out []error) {
	table := advice.Plain(s.Path)
	for _, name := range required {
		if !s.writesColumn(name) {
			out = append(out, advice.Errorf("table %s refuses new rows unless a trigger fills the NOT NULL column %s; %s",
				table, advice.Plain(name), dialect.FillColumn))
		}
	}
	for i, c := range s.Input.Columns {
		stored := s.StoredColumn(info, i)
		needsUUID := stored != nil && s.Dialect.Traits().Typed && strings.EqualFold(stored.Source, "uuid")
		if kind := c.Type.Kind; needsUUID && (kind.Numeric() || kind.Temporal() || kind == record.Boolean) {
			out = append(out, advice.Errorf("table %s refuses values of type %s in the UUID column %s; change one of the types",
				table, advice.Plain(c.Type), advice.Plain(stored.Name)))
		}
	}
	return out
}

func (s *sink) writesColumn(name string) bool {
	return slices.ContainsFunc(s.Columns, func(column string) bool { return s.Dialect.SameName(column, name) })
}

// checkNewTable fails if the table that the job creates would have invalid names, or lack a column of this sink.
func (s *sink) checkNewTable(task plugin.Task) error {
	if s.creator != nil && !task.Redefined {
		return s.checkCreator()
	}
	if !s.modes.Creates() {
		return nil
	}
	traits := s.Dialect.Traits()
	if traits.Flavor == sqltext.MySQL && utf8.RuneCountInString(s.Path.Table) > traits.MaxName { // PostgreSQL shortens the name
		return retry.Permanent(advice.Errorf("the name of the table has more than %d characters; choose a shorter one", traits.MaxName))
	}
	for i, name := range s.Columns {
		first := slices.IndexFunc(s.Columns, func(other string) bool { return s.Dialect.SameName(other, name) })
		isASCII := utf8.RuneCountInString(name) == len(name) // SQLite tells the cases of other letters apart
		if first < i && isASCII {
			return retry.Permanent(advice.Errorf("columns %s and %s have the same name in the target; rename one of them",
				advice.Plain(s.Columns[first]), advice.Plain(name)))
		}
	}
	return nil
}

// checkCreator fails if another table of the block creates the target without a column of this one.
func (s *sink) checkCreator() error {
	mayChange := s.creator.block != s.block || s.evolves || s.runsCustomSQL() || s.stages()
	lacking := slices.DeleteFunc(slices.Clone(s.Columns), s.creator.writesColumn)
	if mayChange || len(lacking) == 0 {
		return nil
	}
	return retry.Permanent(advice.Errorf("table %s is created for %s, without the column %s of %s; to add it, %s",
		advice.Plain(s.Path), advice.Table(s.creator.Input.Table()), advice.Plain(strings.Join(lacking, ", ")),
		advice.Table(s.Input.Table()), advice.Do(advice.Evolve, "set evolve_schema = true")))
}
