package source

import (
	"context"
	"fmt"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/report"
)

// SQLite compares times as text, and sorts all numbers before them. So a later time in another notation may be below the cursor, as
// "2024-01-31 11:00" is below "2024-01-31T10:00". A cursor describes such rows, and the next run finds out whether they have grown.

// misordered describes the rows that are below a cursor, although they may not be older.
type misordered struct {
	Numbers extent `json:"numbers,omitzero"`
	Texts   extent `json:"texts,omitzero"` // in Julian days
}

// extent is the number of some rows, and their greatest value.
type extent struct {
	Rows     int64   `json:"rows"`
	Greatest float64 `json:"greatest"`
}

// hasGrownFrom reports whether a row was added, or has got a later time.
func (e extent) hasGrownFrom(before extent) bool {
	return e.Rows > before.Rows || (e.Rows > 0 && e.Greatest > before.Greatest)
}

// earliestText returns a date that sorts before each notation of a time, in any zone. It is nil unless the value is a time that the
// database compares as text.
func (a *advance) earliestText(v *storedValue) *storedValue {
	if v == nil || !a.source.settles || a.source.dialect.Traits().Flavor != sqltext.SQLite {
		return nil
	}
	c, isTime := parseCursorTime(v.v)
	if !isTime {
		return nil
	}
	return &storedValue{c.at.UTC().AddDate(0, 0, -1).Format(time.DateOnly)}
}

// misorderedBelow returns the rows that a cursor with a value, which may be nil, does not read.
func (a *advance) misorderedBelow(ctx context.Context, v *storedValue) (m misordered, _ error) {
	earliest := a.earliestText(v)
	if earliest == nil {
		return m, nil
	}
	statement := fmt.Sprintf(`SELECT count(*) FILTER (WHERE %[1]s < ''), coalesce(max(%[1]s) FILTER (WHERE %[1]s < ''), 0), `+
		`count(*) FILTER (WHERE %[1]s > ''), coalesce(max(julianday(%[1]s)) FILTER (WHERE %[1]s > ''), 0) FROM %[2]s `+
		`WHERE ((%[1]s < '' AND typeof(%[1]s) <> 'text') OR (%[1]s >= ? AND %[1]s < ? AND julianday(%[1]s) >= julianday(?)))`, a.column(), a.table.from)
	if pushed := a.pushed(); pushed != "" {
		statement += " AND (" + pushed + ")"
	}
	row := a.conn.QueryRowContext(ctx, statement, earliest.v, v.v, v.v)
	return m, dialect.Failed(a.source.dialect, row.Scan(&m.Numbers.Rows, &m.Numbers.Greatest, &m.Texts.Rows, &m.Texts.Greatest), statement)
}

// checkNotations looks for later times that have appeared below the cursor. Targets that upsert get those rows.
func (a *advance) checkNotations(ctx context.Context) (err error) {
	if a.next.Misordered, err = a.misorderedBelow(ctx, a.low); err != nil {
		return err
	}
	now, before := a.next.Misordered, a.stored.Misordered
	hasNewNumbers := now.Numbers.hasGrownFrom(before.Numbers)
	switch {
	case !hasNewNumbers && !now.Texts.hasGrownFrom(before.Texts):
	case a.upserts:
		report.LogStep(a.log, "rows are read again, because the incremental column has times in several notations", "table", a.table.schema.Table())
		from := a.earliestText(a.low)
		if hasNewNumbers {
			from = nil
		}
		a.rewind(from)
	case !a.stored.isBare: // such a cursor does not tell which of these rows were delivered
		a.addGap(mixedNotations)
	}
	return nil
}

// noteNotations completes the next cursor for the checkNotations of the next run.
func (a *advance) noteNotations(ctx context.Context) (err error) {
	if same(a.next.Value, a.low) && !a.next.Step.Rewound {
		return nil
	}
	a.next.Misordered, err = a.misorderedBelow(ctx, a.next.Value)
	return err
}
