package views

import (
	"context"
	"slices"
)

// Cause is the state.Cause of an Exception. It is zero if the release that has recorded the error had no causes.
type Cause struct{ Code, Side, Connection, Table string }

func (w *Writer) putCause(ctx context.Context, x Exception) error {
	c := x.Cause
	if c.Code == "" {
		return nil
	}
	const insert = "INSERT OR IGNORE INTO exception_cause SELECT n, ?, ?, ?, ?, ? FROM run WHERE run_id = ?"
	return w.exec(ctx, insert, x.N, c.Code, c.Side, c.Connection, c.Table, x.RunID())
}

// endingException is SQL for the number of the exception with which run r has failed: the one that error_summary shows, or else the newest.
const endingException = "COALESCE((SELECT x.n FROM exception x WHERE x.run = r.n AND instr(r.error, x.message) > 0 ORDER BY x.n DESC LIMIT 1), r.cause)"

// causeColumns are the cause of an exception of run r. exception is SQL for its number, and hasOne for whether there is an error.
func causeColumns(hasOne, exception string) []column {
	of := func(column, unknown string) string {
		stored := "(SELECT u." + column + " FROM exception_cause u WHERE u.run = r.n AND u.n = " + exception + ")"
		return "CASE WHEN " + hasOne + " THEN COALESCE(" + stored + ", '" + unknown + "') ELSE '' END"
	}
	return slices.Concat(
		text("cause_code", of("code", "unknown"), "cause of the failure, such as login_rejected; unknown if none was recorded; empty without a failure"),
		text("cause_side", of("side", ""), "where it arose: source, transform or sink; empty for the engine, or if unknown"),
		text("cause_connection", of("connection_name", ""), "the named connection of that side; empty if it has none"),
		text("cause_table", of("table_name", ""), "the table that it concerns; empty if it concerns none"))
}
