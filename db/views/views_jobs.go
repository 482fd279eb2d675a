package views

// perSecond is SQL for the mean of a counter over a run, without what earlier runs of its job ID had counted.
func perSecond(counter, before string) string {
	const ran = "(COALESCE(r.finish_ms, " + asOf + ") - r.start_ms)"
	return "CASE WHEN " + ran + " > 0 THEN max(0, " + counter + " - " + before + ") * 1.0 / (" + ran + " / 1000 + " + ran + " % 1000 * 1000000 / 1e9) ELSE 0.0 END" // rounded as the REST API does
}

// graph is SQL for a column of the graph of run r, and cause for one of the error that it failed with. These are subqueries and not
// joins: SQLite then reads them only for queries that use the column.
func graph(column string) string {
	return "(SELECT g." + column + " FROM graph g WHERE g.n = r.graph)"
}

func cause(column string) string {
	return "CASE r.status WHEN 'FAILED' THEN (SELECT x." + column + " FROM exception x WHERE x.n = r.cause) END"
}

// errorSummary is SQL for the root cause of the error of run r, as state.Jobs.Cause returns it.
var errorSummary = summaryOf(exceptionCause, runError)

func summaryOf(rootCause, whole string) string {
	return "CASE r.error WHEN '' THEN '' ELSE COALESCE((SELECT " + firstLine(rootCause) +
		" FROM exception x WHERE x.run = r.n AND instr(r.error, x.message) > 0 ORDER BY x.n DESC LIMIT 1), " + firstLine(whole) + ") END"
}

func firstLine(text string) string {
	return "substr(" + text + ", 1, instr(" + text + " || '\n', '\n') - 1)"
}

// rejectedBefore is SQL for the rejected rows with which run r began: a restored run continues the count of its predecessor.
const rejectedBefore = `CASE r.restored_from WHEN '' THEN 0 ELSE COALESCE((SELECT e.rejected_rows FROM run e
	WHERE e.job_id = r.job_id AND e.start_no < r.start_no ORDER BY e.start_no DESC LIMIT 1), 0) END`

// asOf is SQL for the time of the newest copy.
const asOf = "(SELECT value FROM mark WHERE name = '" + MarkAsOf + "')"

var jobViews = []view{
	{"jobs", "Jobs. Runs with the same name belong to the same job; without a name, those of the same file.", [][]column{
		text("job_key", "k.job_key", "what the runs of the job have in common: their name, or the path of the job file, or the job ID"),
		text("job_id", "l.job_id", "ID of the newest run"),
		text("job_name", "l.name", "name of the newest run"),
		text("job_mode", "l.mode", "BATCH or STREAMING"),
		text("owner", "l.submitted_by", "who submitted the newest run; empty if nobody was signed in"),
		text("tags_json", "COALESCE(g.tags_json, '{}')", "tags that nodes need to run the job"),
		text("source_plugins", "COALESCE(g.source_plugins, '')", "connectors that it reads from, separated by commas"),
		text("sink_plugins", "COALESCE(g.sink_plugins, '')", "connectors that it writes to, separated by commas"),
		instant("first_submitted", "k.first_ms", "when its first run was submitted"),
		text("last_run_id", "l.run_id", "its newest run"),
		text("last_status", "l.status", "status of the newest run"),
		instant("last_started", "l.start_ms", "when the newest run started"),
		count("run_count", "l.run_no", "runs so far, with those that have expired"),
		count("success_count", "k.ok", "runs that finished"),
		count("failed_count", "k.failed", "runs that failed"),
	}, `(SELECT job_key, CAST(min(submit_ms) AS INTEGER) AS first_ms, CAST(sum(status = 'FINISHED') AS INTEGER) AS ok, CAST(sum(status = 'FAILED') AS INTEGER) AS failed
  FROM run GROUP BY job_key) k
JOIN run l ON l.n = (SELECT n FROM run WHERE job_key = k.job_key ORDER BY submit_ms DESC, run_no DESC LIMIT 1) LEFT JOIN graph g ON g.n = l.graph`},

	{"job_runs", "Runs: one row for each start of a job, new or restored.", [][]column{
		text("run_id", "r.run_id", "ID of the run"),
		text("job_id", "r.job_id", "ID that the job got when it was submitted; a restore keeps it"),
		text("job_key", "r.job_key", "the job in jobs"),
		count("run_no", "r.run_no", "number of the run among those of the same job, from 1"),
		count("is_latest", "r.latest", "1 if no later run has this job_id, else 0"),
		text("job_name", "r.name", "name"),
		text("job_mode", "r.mode", "BATCH or STREAMING"),
		text("status", "r.status", "status, such as RUNNING, FINISHED, FAILED, CANCELED or SAVEPOINT_DONE. A job that waits for slots or its node after it has started is RUNNING, too"),
		text("start_type", "CASE WHEN r.restored_from = '' THEN 'NEW' WHEN instr(r.restored_from, 'savepoint') THEN 'SAVEPOINT' ELSE 'CHECKPOINT' END",
			"NEW, SAVEPOINT or CHECKPOINT"),
		text("restored_checkpoint_id", "r.restored_from", "what the run was restored from; empty for a new one"),
		instant("submitted", "r.submit_ms", "when it was submitted"),
		instant("started", "r.start_ms", "when its tasks ran"),
		instant("finished", "r.finish_ms", "when it ended"),
		text("date_utc", "strftime('%Y-%m-%d', r.submit_ms / 1000, 'unixepoch')", "day of submission"),
		count("hour_utc", "r.submit_ms / 3600000 % 24", "hour of submission, 0 to 23"),
		millis("queue_ms", "COALESCE(r.start_ms, r.finish_ms, "+asOf+") - r.submit_ms", "time from submission to the start"),
		millis("duration_ms", "COALESCE(r.finish_ms, "+asOf+") - r.start_ms", "time from the start to the end, or until now"),
		text("submitted_by", "r.submitted_by", "who submitted it; empty if nobody was signed in"),
		text("client", "r.client", "what started it: rest, cli, console, schedule or continuous; empty if unknown"),
		text("config_sha256", "(SELECT sha256 FROM config c WHERE c.n = r.config)", "its job file in job_configs"),
		text("engine_version", "r.version", "version of Seikan"),
		text("master_node_id", "r.master", "node that was master when it started"),
		count("parallelism", graph("parallelism"), "highest parallelism of its pipelines"),
		count("pipeline_count", graph("pipelines"), "pipelines"),
		count("task_count", graph("tasks"), "tasks"),
		text("source_plugins", "COALESCE("+graph("source_plugins")+", '')", "connectors that it reads from, separated by commas"),
		text("sink_plugins", "COALESCE("+graph("sink_plugins")+", '')", "connectors that it writes to, separated by commas"),
		count("source_rows", "r.source_rows", "rows read, including rejected ones"),
		count("sink_rows", "r.sink_rows", "rows that the targets accepted; a restored run continues both counts"),
		bytes("source_bytes", "r.source_bytes", "size of the rows read"),
		bytes("sink_bytes", "r.sink_bytes", "size of the rows written"),
		real("avg_source_qps", "rows/s", perSecond("r.source_rows", "r.source_rows_before"), "mean rows read per second"),
		real("avg_sink_qps", "rows/s", perSecond("r.sink_rows", "r.sink_rows_before"), "mean rows written per second"),
		real("avg_source_bytes_per_s", "bytes/s", perSecond("r.source_bytes", "r.source_bytes_before"), "mean bytes read per second"),
		real("avg_sink_bytes_per_s", "bytes/s", perSecond("r.sink_bytes", "r.sink_bytes_before"), "mean bytes written per second"),
		count("rows_delta", "r.source_rows - r.sink_rows", "rows read minus rows written"),
		count("rejected_rows", "r.rejected_rows", "rows that could not be written and were left out"),
		count("checkpoint_ok", "(SELECT count(1) FROM checkpoint c WHERE c.run = r.n AND c.status = 'COMPLETED') + "+
			"COALESCE((SELECT sum(d.completed) FROM checkpoint_day d WHERE d.run = r.n), 0)", "completed checkpoints"),
		count("checkpoint_failed", "(SELECT count(1) FROM checkpoint c WHERE c.run = r.n AND c.status = 'FAILED')", "failed checkpoints"),
		count("restart_count", "r.restarts", "restarts of its pipelines"),
		text("error_code", "COALESCE("+cause("code")+", '')", "code of the error that it failed with, such as CFG-081; empty if it has none"),
		text("error_class", "COALESCE("+cause("class")+", '')", "kind of the error: configuration, database, node or panic; empty if it is another one"),
		text("error_summary", errorSummary, "root cause of the error, in one line"),
		count("failed_vertex_id", cause("vertex"), "vertex that failed"),
		text("failed_node_id", "COALESCE("+cause("node")+", '')", "node on which it failed; empty if unknown"),
		text("stop_reason", "r.stop_reason", "why it was stopped: CANCEL, SAVEPOINT or STOP; empty if nobody asked"),
		count("difference_count", "(SELECT p.differences FROM report p WHERE p.run = r.n)",
			"its rows in report_differences; NULL if it has no report"),
		count("run_source_rows", "max(0, r.source_rows - r.source_rows_before)", "rows that this run alone has read; use it for sums"),
		count("run_sink_rows", "max(0, r.sink_rows - r.sink_rows_before)", "rows that this run alone has written; use it for sums"),
		bytes("run_source_bytes", "max(0, r.source_bytes - r.source_bytes_before)", "size of the rows that this run alone has read"),
		bytes("run_sink_bytes", "max(0, r.sink_bytes - r.sink_bytes_before)", "size of the rows that this run alone has written"),
		count("run_rejected_rows", "max(0, r.rejected_rows - "+rejectedBefore+")", "rows that this run alone has rejected"),
		instant("planned", plannedStart, "when its schedule was to start it, also if it was queued or caught up; NULL for other starts, or if unknown"),
		millis("delay_ms", "COALESCE(r.start_ms, r.finish_ms, "+asOf+") - "+plannedStart, "time from planned_at to the start; it includes queue_ms"),
		causeColumns("r.status = 'FAILED'", endingException),
	}, "run r"},

	{"job_configs", "Job files, with secrets masked. Runs with the same file share a row.", [][]column{
		text("config_sha256", "c.sha256", "hash of the file with secrets masked"),
		text("format", "c.format", "hocon, json or sql"),
		text("config_masked", "c.masked", "the file, secrets masked"),
		text("resolved_json", "CASE WHEN c.format = 'json' THEN c.masked ELSE c.resolved END", "the file as JSON, variables filled in and secrets masked"),
		instant("created", "c.created_ms", "when a run used it first"),
	}, "config c"},

	{"pipelines", "Pipelines: parts of a run that start and restart on their own.", [][]column{
		text("run_id", "r.run_id", "the run"),
		text("job_id", "r.job_id", "the job ID"),
		count("pipeline_id", "p.pipeline", "number of the pipeline, from 1"),
		text("status", "p.status", "status"),
		count("attempt", "p.attempt", "number of its last attempt"),
		instant("started", "p.start_ms", "when its tasks ran first"),
		instant("finished", "p.finish_ms", "when it ended"),
		millis("duration_ms", "COALESCE(p.finish_ms, r.finish_ms, "+asOf+") - p.start_ms", "time from the start to the end, or until now"),
		count("vertex_count", "(SELECT count(1) FROM graph_vertex v WHERE v.graph = r.graph AND v.pipeline = p.pipeline)", "vertices"),
		count("task_count", "(SELECT count(1) FROM task t WHERE t.run = p.run AND t.pipeline = p.pipeline AND t.attempt = p.attempt)", "tasks of its last attempt"),
		count("restore_count", "p.restores", "how often it was restarted"),
		text("error_summary", "CASE WHEN p.error <> '' AND instr(r.error, p.error) > 0 THEN "+errorSummary+" ELSE "+pipelineError+" END",
			"its last error"),
		count("slots", "(SELECT sum(t.slots) FROM task t WHERE t.run = p.run AND t.pipeline = p.pipeline AND t.attempt = p.attempt)", "slots that the tasks of its last attempt took"),
	}, "pipeline p JOIN run r ON r.n = p.run WHERE p.pipeline > 0"},

	{"daily_job_stats", "Ended runs by day and job.", [][]column{
		text("date_utc", "date_utc", "day on which the runs ended"),
		text("job_id", "job_id", "ID of the newest of these runs"),
		text("job_key", "job_key", "the job in jobs"),
		text("job_name", "name", "name"),
		count("runs", "runs", "ended runs"),
		count("ok", "ok", "runs that finished"),
		count("failed", "failed", "runs that failed"),
		count("canceled", "canceled", "runs that were stopped, with or without a savepoint"),
		millis("p50_ms", "p50", "median of their durations"),
		millis("p95_ms", "p95", "95 % of the runs took at most this long"),
		count("rows", "rows", "rows written"),
		bytes("bytes", "bytes", "size of the rows written"),
	}, "(SELECT " + dayColumns + " FROM day UNION ALL " + dayStats(openDays) + ")"},
}
