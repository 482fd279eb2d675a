package views

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
)

// Freeze makes a copy of a history simpler, which nobody writes to any more: its table day gets the days that are not over, and
// the jobs of lineage become a table. DuckDB reads views with its own parser, which does not understand UNION within them, and one
// such view hides all others.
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
	statements := []string{
		"INSERT OR REPLACE INTO day(" + dayColumns + ") " + dayStats(openDays),
		recreate("daily_job_stats", "day"),
		startTables,
		"CREATE TABLE IF NOT EXISTS lineage_job (job_key TEXT PRIMARY KEY) STRICT",
		"INSERT OR IGNORE INTO lineage_job " + lineageJobs,
		recreate("lineage", lineageOf("lineage_job")),
	}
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

// recreate returns the statements that let a view read other tables.
func recreate(name, from string) string {
	all := all()
	v := all[slices.IndexFunc(all, func(v view) bool { return v.name == name })]
	v.from = from
	return "DROP VIEW " + name + ";\n" + v.create()
}
