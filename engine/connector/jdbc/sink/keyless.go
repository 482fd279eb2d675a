package sink

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// If the source follows tables without a key, the sink has whichever key its input has at the time. Without one, an update is
// a delete and an insert, and a delete removes one row that has all the old values.

// chooseMatching decides whether the sink can do that.
func (s *sink) chooseMatching(job plugin.Job, opts *option.Values) {
	able := s.Dialect.Abilities().Native != nil
	if !able || !cdc.MatchesRows(job.Origin) {
		return
	}
	named := opts.List("primary_keys")
	choosesKey := len(named) > 0 && !placeholder(named)
	keepsKey := job.Derivation == nil || (job.Derivation.Source.PrimaryKey == nil) == (s.Input.PrimaryKey == nil)
	s.matches = keepsKey && !choosesKey && !job.History && s.Upsert && !s.InsertOnly
}

// adoptKey notes what kind of key the input has, and returns its columns.
func (s *sink) adoptKey() []string {
	s.byIndex = cdc.HasIndexKey(s.Input)
	s.NotNull = s.Input.PrimaryKey != nil && !s.byIndex
	return schemadiff.Key(s.Input)
}

// matchesRows reports whether rows are found by all their values.
func (s *sink) matchesRows() bool { return s.matches && len(s.Keys) == 0 }

// describeRecreated reads the definition of the table if the job has recreated it.
func (w *tableWriter) describeRecreated(ctx context.Context) error {
	if w.s.Info != nil {
		return nil
	}
	info, err := w.d.Describe(ctx, w.conn, w.s.Path)
	return errors.Join(err, w.setInfo(info))
}

// writeMatched writes a batch with changes of a table without a key.
func (w *tableWriter) writeMatched(ctx context.Context, b *record.Batch) error {
	if err := w.describeRecreated(ctx); err != nil {
		return err
	}
	// Foreign keys that refer to a unique column must see an update as one.
	updates := w.referenced || w.dependent != ""
	var inserts []int
	for row := 0; row < b.Rows(); row++ {
		kind := b.Kind(row)
		if kind == record.Insert || kind == record.UpdateAfter {
			inserts = append(inserts, row)
			continue
		}
		if len(inserts) > 0 {
			w.inserts = append(w.inserts, dialect.Piece{Batch: b, Rows: inserts})
			inserts = nil
		}
		if err := w.insert(ctx); err != nil {
			return err
		}
		isUpdate := updates && kind == record.UpdateBefore && row+1 < b.Rows() && b.Kind(row+1) == record.UpdateAfter
		if err := w.changeMatching(ctx, b, row, isUpdate); err != nil {
			return err
		}
		if isUpdate {
			row++
		}
	}
	if len(inserts) > 0 {
		w.inserts = append(w.inserts, dialect.Piece{Batch: b, Rows: inserts})
	}
	return nil
}

// changeMatching deletes one row of the table that equals a row of b. With isUpdate, that row gets the values of the
// next one instead.
func (w *tableWriter) changeMatching(ctx context.Context, b *record.Batch, row int, isUpdate bool) error {
	s := w.s
	columns := s.Stored()
	old, invalid := w.values(b, row, columns)
	statement := "DELETE FROM " + s.Rows()
	var args []any
	if isUpdate && invalid == nil {
		statement = "UPDATE " + s.Rows() + " SET " + s.equals(columns, 0, ", ")
		args, invalid = w.values(b, row+1, columns)
	}
	if invalid != nil {
		w.refuse(b, row, invalid)
		return nil
	}
	condition, args, err := s.matching(columns, old, args)
	if err != nil {
		return err
	}
	statement += " WHERE " + condition
	if err := w.savepoint(ctx); err != nil {
		return err
	}
	result, err := w.conn.ExecContext(w.d.Running(ctx), statement, args...)
	if err != nil && w.d.Classify(err) == dialect.RejectedRow {
		err = w.escalateRefusal(err)
	}
	if err != nil {
		return (&binding{w: w, b: b}).refused(ctx, row, &prepared{text: statement}, err)
	}
	changed, err := result.RowsAffected()
	if err == nil && changed == 0 && isUpdate { // MySQL does not count a row that keeps its values
		changed, err = w.countMatching(ctx, columns, old)
	}
	w.lacksRow = w.lacksRow || changed == 0
	return dialect.Failed(w.d, err, statement)
}

// countMatching returns 1 if the table has a row with some values, and otherwise 0.
func (w *tableWriter) countMatching(ctx context.Context, columns []int, values []any) (rows int64, _ error) {
	condition, args, err := w.s.matching(columns, values, nil)
	if err != nil {
		return 0, err
	}
	err = w.conn.QueryRowContext(ctx, "SELECT COUNT(*) FROM "+w.s.Rows()+" WHERE "+condition, args...).Scan(&rows)
	return rows, err
}

// chainOfMatching returns the first chain that selects a stored row which equals a row of b, or nil.
func (w *tableWriter) chainOfMatching(ctx context.Context, chains []dialect.Chain, b *record.Batch, row int) (*dialect.Chain, error) {
	if err := w.describeRecreated(ctx); err != nil {
		return nil, err
	}
	columns := w.s.Stored()
	values, invalid := w.values(b, row, columns)
	if invalid != nil { // the delete is rejected
		return nil, nil
	}
	condition, args, err := w.s.equalTo(columns, values, nil)
	if err != nil {
		return nil, err
	}
	return dialect.FindChain(ctx, w.conn, w.d, chains, w.s.Rows()+" WHERE ("+condition+")", args...)
}

// matching returns the condition for one row that has some values, and appends its arguments to args.
func (s *sink) matching(columns []int, values, args []any) (string, []any, error) {
	condition, args, err := s.equalTo(columns, values, args)
	return s.Dialect.Abilities().Native.OneRow(s.Rows(), condition), args, err
}

// equalTo is matching for all such rows.
func (s *sink) equalTo(columns []int, values, args []any) (string, []any, error) {
	d := s.Dialect.Abilities().Native
	terms := make([]string, len(columns))
	for i, c := range columns {
		stored := s.Existing(c)
		if stored == nil {
			return "", nil, retry.Permanent(fmt.Errorf("table %s has no column %s", s.table(), s.Columns[c]))
		}
		if values[i] == nil {
			terms[i] = s.Dialect.Quote(stored.Name) + " IS NULL"
			continue
		}
		term, uses := d.Holds(*stored, len(args)+1)
		terms[i] = term
		args = append(args, slices.Repeat(values[i:i+1], uses)...)
	}
	return strings.Join(terms, " AND "), args, nil
}

// checkUpdated notes whether an update without some of its values has found no row, so that the row cannot be restored. That is
// expected while rows are copied, held or written again.
func (w *tableWriter) checkUpdated(ctx context.Context, b *record.Batch, row int) error {
	note := b.Note(row)
	mayLackRow := note.MayBeAbsent || !b.Consistent || w.holder != nil || w.held
	if w.lacksRow || w.result == nil || note.Unchanged == nil || mayLackRow {
		return nil
	}
	if changed, err := w.result.RowsAffected(); err == nil && changed > 0 {
		return nil
	}
	found, err := w.anyLeft(ctx, []dialect.Piece{{Batch: b, Rows: []int{row}}}) // MySQL counts only rows that get other values
	w.lacksRow = err == nil && !found
	return err
}

// missingRow is why a table is out of sync after lacksRow.
const missingRow = "a row that was changed in the source is missing in the target"

var copyMissingRows = advice.Define("%s finds such rows, and %s",
	dialect.Verify, advice.Do(advice.Resync, "seikan job resync copies them"))

// reportMissingRow marks the table as out of sync before its transaction commits. once indicates that no change is written twice;
// otherwise a later change may have deleted the row.
func (w *tableWriter) reportMissingRow(ctx context.Context, once bool) error {
	table := w.s.Input.Table()
	switch {
	case !w.lacksRow:
	case w.task.OutOfSync != nil && (once || w.task.Attempt <= 1):
		return w.task.OutOfSync(ctx, table, missingRow, false)
	default:
		w.task.Report(report.Difference{
			Code:   report.ChangesMissed,
			Table:  table,
			Cause:  missingRow + ", unless its changes were written again after a failure",
			Remedy: copyMissingRows,
		})
	}
	return nil
}

// changesKind reports whether a change gives the table a key of another kind, or another index as its key.
func (s *sink) changesKind(change *record.SchemaChange, after *sink) bool {
	if !s.matches {
		return false
	}
	lost := change.Before.PrimaryKey != nil && change.After.PrimaryKey == nil
	staysPrimary := change.Before.PrimaryKey != nil && !cdc.HasIndexKey(change.Before) && after.NotNull
	return lost || (schemadiff.Has(change.Changes, record.ChangeKey) && !staysPrimary)
}

// alterKind is alter for a change of which changesKind is true.
func (s *sink) alterKind(
	ctx context.Context, conn *sql.Conn, transact schema.Transact, task plugin.Task, change *record.SchemaChange, after *sink,
) error {
	if err := s.DropPrimaryKey(ctx, conn, schemadiff.Key(change.Before)); err != nil {
		return err
	}
	if err := after.DropUniqueKeys(ctx, conn, change); err != nil {
		return err
	}
	columns, _ := columnChanges(change, false, nil)
	if err := after.Following(change).Reporting(task.Report).Alter(ctx, conn, transact, columns); err != nil {
		return err
	}
	return after.AddKey(ctx, conn, change)
}
