package views

// metrics is a view of a table of metrics.
func metrics(name, table, doc, step string) view {
	return view{name, doc, [][]column{
		moment("bucket", "start of the "+step),
		text("run_id", "r.run_id", "the run"),
		text("job_id", "r.job_id", "the job ID"),
		text("node_id", "(SELECT node_id FROM node n WHERE n.n = s.node)", "the node that measured"),
		count("pipeline_id", "s.pipeline", "the pipeline"),
		count("vertex_id", "s.vertex", "the vertex"),
		text("table_path", "COALESCE((SELECT name FROM table_name t WHERE t.n = s.tab), '')", "the table; empty if the rows are not counted by table"),
		count("rows_in", "m.rows_in", "rows from the vertices before; NULL if unknown for this table"),
		count("rows_out", "m.rows_out", "rows sent on, or written by a sink"),
		bytes("bytes_in", "m.bytes_in", "size of rows_in; NULL if unknown"),
		bytes("bytes_out", "m.bytes_out", "size of rows_out; NULL if unknown"),
		ratio("busy_ratio", "m.busy / 1000.0", "fraction of the time that the vertex worked"),
		ratio("idle_ratio", "max(0, 1000 - m.busy - m.backpressured) / 1000.0", "fraction of the time that it waited for rows"),
		ratio("backpressured_ratio", "m.backpressured / 1000.0", "fraction of the time that it waited for the vertices after it"),
		ratio("queue_fill_ratio", "m.queue / 1000.0", "how full the queue before it was; NULL if it has none"),
		real("process_ns_per_row", "ns", "m.per_row * 1.0", "mean processing time per row; NULL if it had no rows"),
		millis("lag_ms_p50", "m.lag_p50", "median lag of the rows that a sink wrote; NULL if unknown"),
		millis("lag_ms_p95", "m.lag_p95", "95 % of the lags were at most this; NULL if unknown"),
	}, table + ` m JOIN series s ON s.n = m.series LEFT JOIN run r ON r.n = s.run LEFT JOIN moment b ON b.at = m.at`}
}

func nodeMetrics(name, table, doc, step string) view {
	return view{name, doc, [][]column{
		moment("bucket", "start of the "+step),
		text("node_id", "n.node_id", "the node"),
		ratio("cpu_ratio", "m.cpu / 1000.0", "fraction of the machine's processor time in use"),
		bytes("mem_used_bytes", "m.mem_used", "memory of the machine in use"),
		bytes("heap_bytes", "m.heap", "memory that Seikan has allocated"),
		count("goroutines", "m.goroutines", "goroutines"),
		count("open_files", "m.open_files", "open files; NULL if unknown"),
		bytes("disk_free_bytes", "m.disk_free", "free space in the state directory"),
		count("slots_used", "m.slots_used", "slots in use"),
		count("rows_in", "m.rows_in", "rows read on the node"),
		count("rows_out", "m.rows_out", "rows written on the node"),
	}, table + " m LEFT JOIN node n ON n.n = m.node LEFT JOIN moment b ON b.at = m.at"}
}

var clusterViews = []view{
	metrics("metrics_1m", "sample_1m", "What each vertex did in each minute, by node and table, unless its pipeline was idle. The ratios are those of the vertex, whatever the table.", "minute"),
	metrics("metrics_5s", "sample_5s", "The same as metrics_1m in steps of 5 seconds, for the last hour.", "5 seconds"),

	{"events", "What happened in the cluster, and who did what.", [][]column{
		text("event_id", "CAST(e.n AS TEXT)", "ID, as text; to sort or poll, use event_no"),
		instant("event", "e.at_ms", "when it happened"),
		text("severity", "e.severity", "info, warning or error"),
		text("event_type", "e.type", "kind of the event: job_submitted, job_restored, job_canceled, job_savepoint, job_started, job_finished, job_failed, job_status, job_warning, start_skipped, task_failed, task_interrupted, task_moved, table_out_of_sync, table_failed, table_resync_started, table_in_sync, node_joined, node_offline, node_online, node_stopped, node_left, master_changed, history_queried, or an action of a user such as token_created"),
		text("actor", "e.actor", "who did it; empty if nobody was signed in"),
		text("client", "e.client", "rest, cli, console, rqlite or postgres; empty if unknown"),
		text("client_ip", "e.client_ip", "address of the client"),
		text("job_id", "e.job_id", "the job ID"),
		text("run_id", "CASE WHEN e.job_id <> '' AND e.start_no > 0 THEN e.job_id || '-' || e.start_no ELSE '' END", "the run; empty if it concerns none"),
		text("node_id", "e.node", "the node"),
		text("message", "CASE e.type WHEN 'history_queried' THEN COALESCE(json_extract(e.attrs_json, '$.sql'), '') ELSE "+eventMessage+" END",
			"what happened; of history_queried, the SQL"),
		text("attrs_json", eventAttrs, "details"),
		count("event_no", "p.n", "number for polling, the same on all nodes; later events have higher ones. NULL while this node lacks earlier events"),
	}, "event e LEFT JOIN event p ON p.n = e.n AND p.n <= " + completeUntil},

	{"nodes", "Nodes that are or were in the cluster.", [][]column{
		text("node_id", "n.node_id", "ID"),
		text("addr", "n.addr", "address for other nodes"),
		text("host", "CASE WHEN instr(n.addr, ']:') THEN substr(n.addr, 2, instr(n.addr, ']:') - 2) ELSE substr(n.addr, 1, instr(n.addr || ':', ':') - 1) END", "host"),
		text("http_addr", "n.http_addr", "address of its HTTP port"),
		text("role", "n.role", "master_and_worker, master or worker"),
		text("state", "n.state", "online, offline or left"),
		count("is_leader", "n.is_leader", "1 if it is master"),
		text("engine_version", "n.version", "version of Seikan"),
		text("os", "n.os", "operating system"),
		text("arch", "n.arch", "processor architecture"),
		count("cpu_cores", "n.cpu_cores", "processor cores"),
		bytes("mem_total_bytes", "n.mem_total", "memory"),
		count("slot_total", "n.slots", "slots; 0: as many as memory allows"),
		text("tags_json", "n.tags_json", "its tags"),
		instant("first_seen", "n.first_ms", "when it was first seen"),
		instant("last_seen", "n.last_ms", "when it was last seen"),
	}, "node n WHERE n.addr <> ''"},

	nodeMetrics("node_metrics_1m", "node_metric_1m", "What each node used in each minute.", "minute"),
	nodeMetrics("node_metrics_5s", "node_metric_5s", "The same as node_metrics_1m in steps of 5 seconds, for the last hour.", "5 seconds"),

	{"slots", "Slots in use now.", [][]column{
		text("node_id", "t.node", "the node"),
		text("slot_id", "t.node || '/' || r.run_id || '/' || t.pipeline || '/' || t.role || t.subtask", "ID of the slot"),
		text("state", "'used'", "used"),
		text("run_id", "r.run_id", "the run"),
		count("pipeline_id", "t.pipeline", "the pipeline"),
		text("task_group_id", "t.pipeline || '-' || CASE t.role WHEN 'chain' THEN 'subtask-' || t.subtask WHEN 'head' THEN 'coordinator' ELSE t.role END", "the task in tasks"),
		count("slots", "t.slots", "how many slots the task takes"),
		instant("assigned", "COALESCE(t.schedule_ms, t.start_ms)", "since when"),
	}, `run r JOIN pipeline p ON p.run = r.n JOIN task t ON t.run = r.n AND t.pipeline = p.pipeline AND t.attempt = p.attempt
WHERE r.finish_ms IS NULL AND t.slots > 0 AND t.status IN ('STARTING', 'RUNNING')`},

	{"schema_docs", "What the columns mean.", [][]column{
		text("view", "d.view", "the view"),
		text("column", "d.col", "the column; empty for the view itself"),
		text("type", "d.type", "text, integer or real"),
		text("unit", "d.unit", "unit"),
		text("description", "d.description", "meaning"),
		count("since", "d.since", "first version of the schema that has it"),
	}, "doc d"},

	{"schema_info", "Version of the views and age of the data.", [][]column{
		count("version", "i.version", "version of the views"),
		text("engine_version", "i.engine_version", "version of Seikan that writes the file"),
		instant("snapshot", asOf, "the views show everything until this time"),
	}, "info i"},
}
