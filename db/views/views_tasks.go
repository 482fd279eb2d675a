package views

// subtasks is SQL for how many subtasks take part in checkpoint c.
const subtasks = "(SELECT nullif(count(1), 0) FROM task t WHERE t.run = c.run AND t.pipeline = c.pipeline AND t.attempt = c.attempt AND t.role = 'chain')"

var taskViews = []view{
	{"vertices", "Vertices: the sources, transforms and sinks of each run.", [][]column{
		text("run_id", "r.run_id", "the run"),
		count("pipeline_id", "v.pipeline", "its pipeline"),
		count("vertex_id", "v.vertex", "number of the vertex in the run's graph"),
		text("kind", "v.kind", "source, transform or sink"),
		text("plugin_name", "v.plugin", "connector or transform"),
		text("vertex_name", "v.name", "name in the graph"),
		count("parallelism", "v.parallelism", "subtasks"),
		text("table_paths_json", "v.tables_json", "tables"),
		count("rows_in", "(SELECT sum(l.rows_in) FROM task_load l WHERE l.run = r.n AND l.pipeline = v.pipeline AND l.vertex = v.vertex)", "rows from the vertices before it"),
		count("rows_out", rowsOut, "rows sent on, or written by a sink"),
		bytes("bytes_in", "(SELECT sum(l.bytes_in) FROM task_load l WHERE l.run = r.n AND l.pipeline = v.pipeline AND l.vertex = v.vertex)", "size of rows_in; NULL if unknown"),
		bytes("bytes_out", "(SELECT sum(l.bytes_out) FROM task_load l WHERE l.run = r.n AND l.pipeline = v.pipeline AND l.vertex = v.vertex)", "size of rows_out; NULL if unknown"),
		ratio("busy_ratio_avg", part("l.busy_ms"), "fraction of the time that it worked"),
		ratio("idle_ratio_avg", part("l.elapsed_ms - l.busy_ms - l.backpressured_ms"), "fraction of the time that it waited for rows"),
		ratio("backpressured_ratio_avg", part("l.backpressured_ms"), "fraction of the time that it waited for the vertices after it"),
	}, "run r JOIN graph_vertex v ON v.graph = r.graph"},

	{"edges", "Edges: which vertex passes rows to which.", [][]column{
		text("run_id", "r.run_id", "the run"),
		count("pipeline_id", "e.pipeline", "its pipeline"),
		count("from_vertex_id", "e.from_v", "vertex that sends"),
		count("to_vertex_id", "e.to_v", "vertex that receives"),
		bytes("queue_capacity", "e.queue", "size of the queue between them; NULL if there is none, or it is unknown"),
	}, "run r JOIN graph_edge e ON e.graph = r.graph"},

	{"tasks", "Tasks: what each task did for each vertex. A coordinator has one row without a vertex.", [][]column{
		text("run_id", "r.run_id", "the run"),
		count("pipeline_id", "t.pipeline", "its pipeline"),
		count("vertex_id", "l.vertex", "the vertex; NULL for a coordinator"),
		text("task_id", "t.pipeline || '-' || CASE t.role WHEN 'chain' THEN 'subtask-' || t.subtask WHEN 'head' THEN 'coordinator' ELSE t.role END", "name of the task within the run"),
		count("subtask_index", "CASE t.role WHEN 'chain' THEN t.subtask END", "number of the subtask, from 0"),
		count("attempt", "t.attempt", "attempt of the pipeline"),
		text("node_id", "t.node", "node on which it ran"),
		text("slot_id", "CASE WHEN t.slots > 0 THEN t.node || '/' || r.run_id || '/' || t.pipeline || '/' || t.role || t.subtask ELSE '' END", "its slot in slots; empty if it takes none"),
		text("status", "CASE WHEN t.finish_ms IS NULL AND (r.finish_ms IS NOT NULL OR t.attempt < p.attempt) THEN 'LOST' "+
			// a node may stop a task that is done before it has reported so
			"WHEN t.status = 'STOPPED' AND p.status = 'FINISHED' AND t.attempt = p.attempt THEN 'FINISHED' ELSE t.status END",
			"STARTING, RUNNING, FINISHED, FAILED or STOPPED; LOST if its node did not report the end"),
		instant("scheduled", "t.schedule_ms", "when it was assigned to the node"),
		instant("started", "t.start_ms", "when it ran"),
		instant("finished", "t.finish_ms", "when it ended"),
		millis("duration_ms", "COALESCE(t.finish_ms, "+asOf+") - t.start_ms", "time from the start to the end, or until now"),
		count("rows_in", "l.rows_in", "rows from the vertices before"),
		count("rows_out", "l.rows_out", "rows sent on, or written by a sink"),
		bytes("bytes_in", "l.bytes_in", "size of rows_in; NULL if unknown"),
		bytes("bytes_out", "l.bytes_out", "size of rows_out; NULL if unknown"),
		millis("busy_ms", "l.busy_ms", "time that it worked"),
		millis("idle_ms", "max(0, l.elapsed_ms - l.busy_ms - l.backpressured_ms)", "time that it waited for rows"),
		millis("backpressured_ms", "l.backpressured_ms", "time that it waited for the vertices after it"),
		text("error_summary", taskError, "its error"),
	}, `task t JOIN run r ON r.n = t.run LEFT JOIN pipeline p ON p.run = t.run AND p.pipeline = t.pipeline LEFT JOIN task_load l
  ON t.role = 'chain' AND l.run = t.run AND l.pipeline = t.pipeline AND l.attempt = t.attempt AND l.subtask = t.subtask`},

	{"table_stats", "Rows of each table that a run read or wrote.", [][]column{
		text("run_id", "r.run_id", "the run"),
		text("table_path", "s.table_path", "the table"),
		text("side", "s.side", "source or sink"),
		count("rows", "s.rows", "rows, including those of the runs that it was restored from"),
		bytes("bytes", "s.bytes", "size of the rows"),
		count("rejected_rows", "s.rejected_rows", "rows that could not be written and were left out"),
		real("avg_qps", "rows/s", perSecond("s.rows", "s.rows_before"), "mean rows per second"),
		real("avg_bytes_per_s", "bytes/s", perSecond("s.bytes", "s.bytes_before"), "mean bytes per second"),
		count("inserts", changes("inserts"), "inserted rows; NULL if unknown"),
		count("updates", changes("updates"), "updated rows, each of which may count twice in rows; NULL if unknown"),
		count("deletes", changes("deletes"), "deleted rows; NULL if unknown"),
		instant("first_row", withinRun("t.first_ms"), "when the first row passed, to 5 seconds; NULL if unknown"),
		instant("last_row", withinRun("t.last_ms"), "when the last row passed, to 5 seconds; NULL if unknown"),
		text("table_name", `COALESCE(CASE s.side WHEN 'sink' THEN (SELECT group_concat(DISTINCT nullif(target_table, '')) FROM graph_route WHERE graph = r.graph AND wrote = s.table_path)
			ELSE (SELECT group_concat(DISTINCT nullif(source_table, '')) FROM graph_route WHERE graph = r.graph AND read = s.table_path) END, s.table_path)`,
			"the table, topic or path in the source or target; several are separated by commas"),
		count("run_rows", "s.rows - s.rows_before", "rows of this run alone"),
		bytes("run_bytes", "s.bytes - s.bytes_before", "their size"),
	}, "table_stat s JOIN run r ON r.n = s.run LEFT JOIN table_span t ON t.run = s.run AND t.side = s.side AND t.table_path = s.table_path"},

	{"daily_checkpoint_stats", "Routine checkpoints that are no longer in checkpoints, by day and pipeline.", [][]column{
		text("date_utc", "d.date_utc", "day on which they began"),
		text("run_id", "r.run_id", "the run"),
		text("job_id", "r.job_id", "the job ID"),
		count("pipeline_id", "d.pipeline", "the pipeline"),
		count("completed", "d.completed", "checkpoints"),
		millis("avg_duration_ms", "(d.total_ms - d.total_ms % d.completed) / d.completed", "their mean duration"), // DuckDB would round a fraction
		millis("max_duration_ms", "d.max_ms", "the longest duration"),
		bytes("total_state_bytes", "d.total_bytes", "sum of the sizes of their manifests"),
		bytes("max_state_bytes", "d.max_bytes", "size of the largest manifest"),
	}, "checkpoint_day d JOIN run r ON r.n = d.run"},

	{"checkpoints", "Checkpoints and savepoints. After a day, routine checkpoints move to daily_checkpoint_stats.", [][]column{
		text("run_id", "r.run_id", "the run"),
		text("job_id", "r.job_id", "the job ID"),
		count("pipeline_id", "c.pipeline", "its pipeline"),
		count("checkpoint_id", "c.id", "number of the checkpoint within the pipeline"),
		text("type", "c.kind", "CHECKPOINT, SAVEPOINT or COMPLETED_POINT, which is the end of a batch job"),
		text("status", "c.status", "RUNNING, COMPLETED or FAILED"),
		instant("triggered", "c.trigger_ms", "when it began"),
		instant("completed", "c.complete_ms", "when it was stored"),
		millis("duration_ms", "c.complete_ms - c.trigger_ms", "how long it took"),
		bytes("state_bytes", "c.bytes", "size of its manifest"),
		count("tasks_total", subtasks, "subtasks that take part; NULL if unknown"),
		count("tasks_acked", "CASE c.status WHEN 'COMPLETED' THEN "+subtasks+" END", "subtasks that answered; NULL unless it is complete"),
		text("storage_uri", "c.manifest", "name of its manifest in the checkpoint storage"),
		text("failure_reason", "c.error", "why it failed"),
	}, "checkpoint c JOIN run r ON r.n = c.run"},

	{"exceptions", "Errors of runs, with those that a restart has fixed.", [][]column{
		text("exception_id", "CAST(x.n AS TEXT)", "ID"),
		text("run_id", "r.run_id", "the run"),
		text("job_id", "r.job_id", "the job ID"),
		instant("occurred", "x.at_ms", "when it was reported"),
		count("pipeline_id", "x.pipeline", "the pipeline"),
		count("vertex_id", "x.vertex", "the vertex; NULL if unknown"),
		text("task_id", "CASE WHEN x.subtask IS NOT NULL THEN x.pipeline || '-subtask-' || x.subtask ELSE '' END", "the task; empty if unknown"),
		text("node_id", "x.node", "the node; empty if unknown"),
		text("error_code", "x.code", "code, such as CFG-081"),
		text("error_class", "x.class", "kind of the error: configuration, database, node or panic; empty if it is another one"),
		text("message", exceptionMessage, "the whole error"),
		text("root_cause", exceptionCause, "its cause"),
		text("fingerprint", exceptionFingerprint, "the same for errors that differ only in values"),
		count("is_root", "x.is_root", "1 if no other error caused it"),
		text("stack", "x.stack", "stack trace of a panic"),
		count("config_line", "x.line", "line of the job file; NULL if unknown"),
		causeColumns("x.n IS NOT NULL", "x.n"),
	}, "exception x JOIN run r ON r.n = x.run"},
}

// part is SQL for the part of the time that the tasks of vertex v spent.
func part(time string) string {
	return "(SELECT sum(" + time + ") * 1.0 / nullif(sum(l.elapsed_ms), 0) FROM task_load l WHERE l.run = r.n AND l.pipeline = v.pipeline AND l.vertex = v.vertex)"
}

// changes is SQL for a count of table s by kind of change, which earlier releases did not record.
func changes(column string) string {
	return "CASE WHEN s.inserts + s.updates + s.deletes > 0 OR s.rows = 0 THEN s." + column + " END"
}

// withinRun is SQL that limits a time to the duration of run r.
func withinRun(at string) string {
	const end = "COALESCE(r.finish_ms, " + asOf + ")"
	return "CASE WHEN " + at + " < r.start_ms THEN r.start_ms WHEN " + at + " > " + end + " THEN " + end + " ELSE " + at + " END"
}
