package sink

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// A filtered row that refers to itself, or to a row that refers back, always has a referring row. It is deleted with its group: the rows
// that refer to it, directly or not. All of them must be waiting for their deletes.

// maxGroup is the most rows of a group. One statement must be able to name them.
const maxGroup = 200

// storedRow identifies a row of a target by the table's index in the reach, and by values as the target returns them.
type storedRow struct {
	table  int
	values string
}

// leavingRow is a row whose delete waits.
type leavingRow struct {
	step  *step
	table *tableWriter
	batch *record.Batch
	row   int

	referrers []*leavingRow
	keys      []dialect.ForeignKey // by which they refer to it
	stays     bool                 // a row that does not wait may refer to it
}

// identifying returns the input columns that tell the rows of the target apart.
func (s *sink) identifying() []int {
	if s.matchesRows() {
		return s.Stored()
	}
	return s.Keys
}

// selectList returns the identifying columns for a query, each after a prefix.
func (s *sink) selectList(prefix string) string {
	return prefix + strings.Join(dialect.QuoteAll(s.Dialect, s.Names(s.identifying())), ", "+prefix)
}

// condition returns the condition for the stored row, and appends its arguments to args.
func (r *leavingRow) condition(args []any) (string, []any, error) {
	s := r.table.s
	values, invalid := r.table.values(r.batch, r.row, s.identifying())
	if invalid != nil {
		return "", nil, invalid
	}
	if s.matchesRows() {
		return s.equalTo(s.identifying(), values, args)
	}
	return s.equals(s.Keys, len(args), " AND "), append(args, values...), nil
}

// readLeavingRows returns the waiting rows, and how they refer to each other.
func (u *unit) readLeavingRows(ctx context.Context) (rows []*leavingRow, _ error) {
	stored, sinks := map[storedRow]*leavingRow{}, map[int]*sink{}
	for _, s := range u.waiting {
		a := u.arrivals[s.spans[0].arrival]
		w := a.table
		r := &leavingRow{step: s, table: w, batch: a.batch, row: s.spans[0].from}
		rows = append(rows, r)
		table := w.outside.index[w.s.key()]
		sinks[table] = w.s
		condition, args, err := r.condition(nil)
		if err != nil {
			return nil, inTable(w, err)
		}
		query := "SELECT " + w.s.selectList("") + " FROM " + w.s.Rows() + " WHERE " + condition
		err = dialect.ScanWith(ctx, w.conn, w.d, query, args, func(values []any) {
			stored[storedRow{table, fmt.Sprintf("%#v", values)}] = r
		})
		if err != nil {
			return nil, inTable(w, err)
		}
	}
	for _, r := range rows {
		for _, c := range r.table.outside.guarding(r.table.s) {
			if err := r.readReferrers(ctx, c, sinks[c.Key.From], stored); err != nil {
				return nil, inTable(r.table, err)
			}
		}
	}
	return rows, nil
}

// readReferrers adds the rows that refer to r by the key of a chain. child is nil if no row of the key's table waits.
func (r *leavingRow) readReferrers(ctx context.Context, c dialect.Chain, child *sink, stored map[storedRow]*leavingRow) error {
	w, k := r.table, c.Key
	r.stays = r.stays || c.Hidden
	if r.stays {
		return nil
	}
	condition, args, err := r.condition(nil)
	if err != nil {
		return err
	}
	list := "1"
	if child != nil {
		list = child.selectList("seikan_child.")
	}
	terms := make([]string, len(k.Columns))
	for i, name := range k.Columns { // SQLite takes the collation from the left side
		terms[i] = "seikan_parent." + w.d.Quote(k.ParentColumns[i]) + " = seikan_child." + w.d.Quote(name)
	}
	query := fmt.Sprintf("SELECT %s FROM (SELECT %s FROM %s WHERE %s) seikan_parent JOIN %s seikan_child ON %s", list,
		strings.Join(dialect.QuoteAll(w.d, k.ParentColumns), ", "), w.s.Rows(), condition, w.d.Table(k.ChildPath), strings.Join(terms, " AND "))
	return dialect.ScanWith(ctx, w.conn, w.d, w.d.First(query, maxGroup+1), args, func(values []any) {
		referrer := stored[storedRow{k.From, fmt.Sprintf("%#v", values)}]
		r.stays = r.stays || referrer == nil || len(r.referrers) == maxGroup
		r.referrers = append(r.referrers, referrer)
		r.keys = append(r.keys, k)
	})
}

// group returns r and the rows that refer to it, and the keys among them that refuse a delete. It returns nil if one of the rows stays.
func (r *leavingRow) group(deleted map[*step]bool) (rows []*leavingRow, refusing []dialect.ForeignKey) {
	rows = []*leavingRow{r}
	for n := 0; n < len(rows); n++ {
		if rows[n].stays || len(rows) > maxGroup {
			return nil, nil
		}
		for i, referrer := range rows[n].referrers {
			if deleted[referrer.step] {
				continue
			}
			if !slices.Contains(rows, referrer) {
				rows = append(rows, referrer)
			}
			if k := rows[n].keys[i]; !k.ActsOnDelete() {
				refusing = append(refusing, k)
			}
		}
	}
	return rows, refusing
}

// canDelete reports whether the target lets a group go. A key that refuses must be checked only after a statement that deletes all its rows.
func canDelete(group []*leavingRow, refusing []dialect.ForeignKey) bool {
	w, isAlone := group[0].table, len(group) == 1
	isKeyless := func(r *leavingRow) bool { return r.table.s.matchesRows() }
	if !isAlone && slices.ContainsFunc(group, isKeyless) { // its delete must find the row as it was
		return false
	}
	if len(refusing) == 0 {
		return true
	}
	if slices.ContainsFunc(group, func(r *leavingRow) bool { return r.table != w }) {
		return false
	}
	if isSQLite := w.d.Traits().OptionalForeignKeys; isSQLite {
		return isAlone || !slices.ContainsFunc(refusing, func(k dialect.ForeignKey) bool { return k.OnDelete == "RESTRICT" })
	}
	return w.d.Abilities().ObjectRelational != nil // MySQL checks each row before it deletes it
}

// deleteAtOnce deletes rows of one table with one statement.
func deleteAtOnce(ctx context.Context, rows []*leavingRow) (err error) {
	w, conditions := rows[0].table, make([]string, len(rows))
	var args []any
	for i, r := range rows {
		if conditions[i], args, err = r.condition(args); err != nil {
			return err
		}
	}
	statement := "DELETE FROM " + w.s.Rows() + " WHERE (" + strings.Join(conditions, ") OR (") + ")"
	_, err = w.conn.ExecContext(ctx, statement, args...)
	return dialect.Failed(w.d, err, statement)
}

// deleteCycles deletes the groups of waiting rows to which no other row refers.
func (u *unit) deleteCycles(ctx context.Context) error {
	rows, err := u.readLeavingRows(ctx)
	if err != nil {
		return err
	}
	deleted := map[*step]bool{}
	for _, r := range rows {
		group, refusing := r.group(deleted)
		if deleted[r.step] || group == nil || !canDelete(group, refusing) {
			continue
		}
		if len(group) > 1 && len(refusing) > 0 {
			if err := deleteAtOnce(ctx, group); err != nil {
				return inTable(r.table, err)
			}
		}
		for _, member := range group {
			deleted[member.step] = true
			member.step.move = false
			if err := u.writeStep(ctx, member.step); err != nil {
				return err
			}
		}
	}
	u.waiting = slices.DeleteFunc(u.waiting, func(s *step) bool { return deleted[s] })
	return nil
}
