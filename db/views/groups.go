package views

// Group is the views on one subject, the most useful first.
type Group struct {
	ID    string
	Views []string
}

// Groups returns the order in which to present the views. Each view is in one group.
func Groups() []Group {
	return []Group{
		{"runs", []string{"job_runs", "jobs", "daily_job_stats", "exceptions", "job_configs"}},
		{"saved_jobs", []string{"saved_jobs", "schedules", "skipped_starts", "job_versions", "connections", "cleanups"}},
		{"tables", []string{"lineage", "run_tables", "table_stats", "report_tables", "report_differences"}},
		{"execution", []string{"pipelines", "vertices", "edges", "tasks", "checkpoints", "daily_checkpoint_stats", "metrics_1m", "metrics_5s"}},
		{"cluster", []string{"events", "nodes", "slots", "node_metrics_1m", "node_metrics_5s"}},
		{"alerts", []string{"alerts", "alert_rules", "alert_channels"}},
		{"schema", []string{"schema_docs", "schema_info"}},
	}
}
