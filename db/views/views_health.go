package views

// healthTable does not raise the version of the file, for the reason that tables_report.sql gives.
const healthTable = `
CREATE TABLE IF NOT EXISTS saved_health (
  name TEXT NOT NULL PRIMARY KEY ON CONFLICT IGNORE,
  failing INTEGER NOT NULL,
  failing_since_ms INTEGER NOT NULL,
  failed_job_id TEXT NOT NULL,
  cause_code TEXT NOT NULL,
  cause_side TEXT NOT NULL,
  cause_connection TEXT NOT NULL,
  cause_table TEXT NOT NULL,
  success_ms INTEGER NOT NULL,
  due_ms INTEGER NOT NULL,
  late INTEGER NOT NULL,
  out_of_sync INTEGER NOT NULL,
  paused_by TEXT NOT NULL,
  paused_ms INTEGER NOT NULL
) STRICT;`

var healthColumns = [][]column{
	count("is_failing", "h.failing", "1 from a failed run until the next success, unless the job is paused; else 0"),
	instant("failing_since", "nullif(h.failing_since_ms, 0)", "when the first run since the last success failed; a pause keeps it"),
	text("failed_job_id", "h.failed_job_id", "job ID of the newest run that has failed since then"),
	text("cause_code", "h.cause_code", "why that run failed, or start_refused; empty if nothing has"),
	text("cause_side", "h.cause_side", "source, transform or sink; empty for the engine"),
	text("cause_connection", "h.cause_connection", "the connection of that side"),
	text("cause_table", "h.cause_table", "the table that the failure is about"),
	instant("last_success", "nullif(h.success_ms, 0)", "when a run last finished, or a streaming run last stored a checkpoint"),
	instant("next_due", "nullif(h.due_ms, 0)", "first scheduled start that has neither happened nor been skipped"),
	count("is_late", "h.late", "1 if a start was refused, is overdue, or was skipped for the active run; else 0"),
	count("is_out_of_sync", "h.out_of_sync", "1 if a table is known to differ from its source or waits for a schema change, else 0"),
	text("paused_by", "h.paused_by", "who paused the job; empty if it is not paused or the user is unknown"),
	instant("paused", "nullif(h.paused_ms, 0)", "when it was paused"),
}
