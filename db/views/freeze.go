package views

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
)

// Freeze makes a copy of a history simpler, which nobody writes to any more: its table day gets the days that are not over. DuckDB
// reads views with its own parser, which does not understand UNION within them, and one such view hides all others.
// withoutRows erases the row data, also from the free space of the file.
func Freeze(ctx context.Context, path string, withoutRows bool) (err error) {
	address, err := dsn(path, "rw", "journal_mode(DELETE)", "synchronous(OFF)")
	if err != nil {
		return err
	}
	db, err := sql.Open("sqlite", address)
	if err != nil {
		return fmt.Errorf("simplify a copy of the history: %w", err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	all := all()
	days := all[slices.IndexFunc(all, func(v view) bool { return v.name == "daily_job_stats" })]
	days.from = "day"
	statements := []string{"INSERT OR REPLACE INTO day(" + dayColumns + ") " + dayStats(openDays), "DROP VIEW " + days.name, days.create()}
	if withoutRows {
		statements = append(statements, withheldTables, "DELETE FROM "+WithheldTable, "VACUUM")
	}
	for _, s := range statements {
		if _, err := db.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("simplify a copy of the history: %w", err)
		}
	}
	return nil
}
