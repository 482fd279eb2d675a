package api

import (
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/savedjob"
	"seikan/engine/plugin"
)

// JobState groups SeaTunnel's statuses as the console shows them.
type JobState string

// The states of jobs.
const (
	JobRunning   JobState = "running"
	JobWaiting   JobState = "waiting" // pending, or scheduled and waiting for slots, a node or a retry
	JobFailed    JobState = "failed"
	JobFinished  JobState = "finished"
	JobCanceled  JobState = "canceled"
	JobSavepoint JobState = "savepoint" // stopped with a savepoint
)

// JobStates are all states, in the order in which the console lists them.
var JobStates = []JobState{JobRunning, JobWaiting, JobFailed, JobFinished, JobCanceled, JobSavepoint}

// Job is a row of the list of jobs, and the top of a job's page.
type Job struct {
	JobID         string   `json:"job_id"`
	JobName       string   `json:"job_name"`
	JobMode       string   `json:"job_mode"` // BATCH or STREAMING
	Status        string   `json:"status"`   // SeaTunnel's name, such as RUNNING
	State         JobState `json:"state"`
	SourcePlugins []string `json:"source_plugins"`
	SinkPlugins   []string `json:"sink_plugins"`
	SubmittedBy   string   `json:"submitted_by"` // "" if nobody was signed in
	RunNo         int      `json:"run_no"`       // of all runs of the same job
	SubmittedMS   int64    `json:"submitted_ms"`
	StartedMS     *int64   `json:"started_ms"`
	FinishedMS    *int64   `json:"finished_ms"`
	SourceRows    int64    `json:"source_rows"`
	SinkRows      int64    `json:"sink_rows"`
	RejectedRows  int64    `json:"rejected_rows"`
	NotKeptRows   int64    `json:"not_kept_rows,omitempty"` // rejected rows beyond the limits of their store
	// MissingRows, in lists, are the rows that the newest run of a job wrote and then missed in its count of the targets.
	MissingRows int64 `json:"missing_rows,omitempty"`
	// CutOver indicates that the job has finished with a cutover.
	CutOver bool `json:"cut_over,omitempty"`
	// Paused indicates that the state is failed only because Ctrl-C or SIGTERM has suspended a job without a cluster.
	Paused bool `json:"paused,omitempty"`
	// JobSystems are absent until the job is planned, and for a job that only the history knows.
	savedjob.JobSystems
	// The next fields are of jobs that are running now.
	SourceRowsPerS *float64  `json:"source_rows_per_s,omitempty"`
	SinkRowsPerS   *float64  `json:"sink_rows_per_s,omitempty"`
	Recent         []float64 `json:"recent,omitempty"` // rows/s written, a value for each of the last minutes, the newest last
	LagMS          *int64    `json:"lag_ms,omitempty"`
	LagRising      bool      `json:"lag_rising,omitempty"`
	Slots          int       `json:"slots,omitempty"`
	// StalledMS is for how long rows have waited without any being written, once that is more than a minute and three checkpoint intervals.
	StalledMS   int64               `json:"stalled_ms,omitempty"`
	RetainedLog *plugin.RetainedLog `json:"retained_log,omitempty"` // that the source keeps for the job
	// TablesOutOfSync and TablesFailed count the tables that need a resync.
	TablesOutOfSync int `json:"tables_out_of_sync,omitempty"`
	TablesFailed    int `json:"tables_failed,omitempty"`
	// Waiting is what the job waits for.
	Waiting      string        `json:"waiting,omitempty"`
	WaitingParts advice.Packed `json:"-"`
	// Error is the first line of the root cause.
	Error string `json:"error,omitempty" wording:"brief"`
	// ErrorSummary says in plain words why the run has failed, if that is known. It quotes no error and no row.
	ErrorSummary string `json:"error_summary,omitempty"`
	// Cause is that of a failed run, unless only the history knows the run.
	Cause state.Cause `json:"cause,omitzero"`
}

// JobList is a page of jobs.
type JobList struct {
	Jobs   []Job            `json:"jobs"`
	Counts map[JobState]int `json:"counts"` // of the jobs that match every filter but state
	Total  int              `json:"total"`  // jobs that match all filters
	Next   string           `json:"next"`   // cursor of the next page; "": this is the last one
	Users  []string         `json:"users"`  // to choose from as filters
	// Connectors are the plugins of sources and sinks to choose from as filters.
	Connectors []string `json:"connectors"`
}

// JobDetails is what a job's page shows above its tabs.
type JobDetails struct {
	Job
	Delivery string `json:"delivery"` // exactly-once, at-least-once, best-effort or unverified; "": unknown
	// Hosted lists the connectors that run from jars. The rows of such a sink are only known to be handed over.
	Hosted       []report.HostedPlugin `json:"hosted,omitempty"`
	CheckpointMS *int64                `json:"checkpoint_ms"`
	CheckpointID int64                 `json:"checkpoint_id,omitempty"`
	RestoredFrom string                `json:"restored_from,omitempty"` // such as "savepoint 12"
	// Node is the address of the node that runs the job because of local files that the nodes do not share. NodeReason is that of Plan.
	Node       string `json:"node,omitempty"`
	NodeReason string `json:"node_reason,omitempty"`
	// DeliveryReason says why rows are not delivered exactly once.
	DeliveryReason string `json:"delivery_reason,omitempty"`
	// OpenRejectedRows counts the rejected rows of all runs of the job that are neither written nor discarded.
	OpenRejectedRows int64  `json:"open_rejected_rows,omitempty"`
	Runs             int    `json:"runs"`
	Tables           int    `json:"tables"` // of its sources
	Exceptions       int    `json:"exceptions"`
	RestartCount     int    `json:"restart_count"`
	Permanent        bool   `json:"permanent,omitempty"` // not retried, because it would fail again
	CheckpointsEvery int64  `json:"checkpoint_interval_ms,omitempty"`
	SavedAs          string `json:"saved_as,omitempty"` // name of the saved job that it is a run of
	Group            string `json:"group,omitempty"`    // only its members and admins can change the job and see its rows
	RunOrigin
	// SchemaChanges counts the tables whose schema changes wait for a decision.
	SchemaChanges int `json:"waiting_schema_changes,omitempty"`
	// Actions can be done with the job now (JobAction), the most useful first.
	Actions []string `json:"actions"`
}

// Graph is a job's graph with the load of the last seconds.
type Graph struct {
	AtMS       int64       `json:"at_ms"`
	Live       bool        `json:"live"` // false: the job has ended, and the values are totals and means
	Pipelines  []Pipeline  `json:"pipelines"`
	Bottleneck *Bottleneck `json:"bottleneck"` // null: none
}

// Pipeline is a part of a graph that runs and restarts on its own.
type Pipeline struct {
	PipelineID int      `json:"pipeline_id"`
	Status     string   `json:"status"`
	Slots      int      `json:"slots"`
	Vertices   []Vertex `json:"vertices"`
	Edges      []Edge   `json:"edges"`
}

// Vertex is a source, a transform or a sink.
type Vertex struct {
	VertexID           int       `json:"vertex_id"`
	Kind               string    `json:"kind"` // source, transform or sink
	Name               string    `json:"name"` // of its connection, or else of its database product or plugin
	PluginName         string    `json:"plugin_name"`
	Tables             []string  `json:"tables"`
	RowsIn             int64     `json:"rows_in"`
	RowsOut            int64     `json:"rows_out"`
	RowsPerS           float64   `json:"rows_per_s"` // written by sinks, else sent on
	BusyRatio          float64   `json:"busy_ratio"`
	BackpressuredRatio float64   `json:"backpressured_ratio"`
	IdleRatio          float64   `json:"idle_ratio"`
	LagMS              *int64    `json:"lag_ms,omitempty"` // of sinks
	Subtasks           []Subtask `json:"subtasks"`
}

// Subtask is a vertex's part on one node.
type Subtask struct {
	Subtask            int     `json:"subtask_index"`
	Node               string  `json:"node"` // its address
	RowsPerS           float64 `json:"rows_per_s"`
	BusyRatio          float64 `json:"busy_ratio"`
	BackpressuredRatio float64 `json:"backpressured_ratio"`
}

// Edge joins two vertices.
type Edge struct {
	From           int      `json:"from_vertex_id"`
	To             int      `json:"to_vertex_id"`
	RowsPerS       float64  `json:"rows_per_s"`
	QueueFillRatio *float64 `json:"queue_fill_ratio"` // null: the vertices have no queue between them
}

// Bottleneck is the first vertex that is busy more than half of the time, is not backpressured and has a backpressured
// vertex before it.
type Bottleneck struct {
	VertexID      int     `json:"vertex_id"`
	BusyRatio     float64 `json:"busy_ratio"`
	Backpressured []int   `json:"backpressured"` // vertices that wait for it
}

// TableStats are the rows of one table.
type TableStats struct {
	Table        string   `json:"table_path"`
	RowsPerS     float64  `json:"rows_per_s"`
	SourceRows   int64    `json:"source_rows"`
	SinkRows     int64    `json:"sink_rows"`
	SourceBytes  int64    `json:"source_bytes"`
	SinkBytes    int64    `json:"sink_bytes"`
	RejectedRows int64    `json:"rejected_rows"`
	Source       string   `json:"source_table,omitempty"`  // the table, topic or path in the source
	Targets      []string `json:"target_tables,omitempty"` // and in each target
	Inserts      int64    `json:"inserts"`                 // that were read
	Updates      int64    `json:"updates"`
	Deletes      int64    `json:"deletes"`
	LagMS        *int64   `json:"lag_ms,omitempty"`   // while it follows changes
	EqualMS      *int64   `json:"equal_ms,omitempty"` // when a comparison last found its targets equal
	// DifferedBefore says that the last comparison found a difference, but that it was made before this run.
	DifferedBefore bool `json:"differed_before,omitempty"`
	CopyProgress
	// State is waiting, copying, following, done, out_of_sync or failed.
	State string `json:"state,omitempty"`
	// The next fields are of the tables of a change data capture source.
	StateSinceMS *int64 `json:"state_since_ms,omitempty"`
	Reason       string `json:"reason,omitempty"` // why it is out of sync, has failed, or is copied again
	// Prunes are the target tables from which a resync can delete the rows that the source no longer has.
	Prunes          []string `json:"prunes,omitempty"`
	NoResync        string   `json:"no_resync,omitempty"`        // why it cannot be resynced
	ResyncRequested bool     `json:"resync_requested,omitempty"` // the resync has not begun yet
	// AllRead indicates that the copy has read every row. The state changes at the next checkpoint.
	AllRead bool `json:"all_read,omitempty"`
}

// CopyProgress is how far a copy is that has not ended. Unknown values are omitted.
type CopyProgress struct {
	CopiedRows    int64 `json:"copied_rows,omitempty"`
	EstimatedRows int64 `json:"estimated_rows,omitempty"`
	LeftMS        int64 `json:"time_left_ms,omitempty"`
}

// Tables are the tables of a job: problems first, then those that are being copied, then the busiest.
type Tables struct {
	Tables []TableStats   `json:"tables"`
	Counts map[string]int `json:"counts"` // of all tables, by state
	// CopiedTables counts the tables whose copy has ended or has read every row.
	CopiedTables int `json:"copied_tables"`
	// DeferredTables counts those of the waiting tables that are only copied at the cutover.
	DeferredTables int `json:"deferred_tables,omitempty"`
	CopyProgress
	Total int    `json:"total"`
	Next  string `json:"next"`
}

// Checkpoint is a checkpoint or savepoint of one pipeline.
type Checkpoint struct {
	CheckpointID  int64  `json:"checkpoint_id"`
	PipelineID    int    `json:"pipeline_id"`
	Type          string `json:"type"`   // checkpoint, savepoint or completed-point
	Status        string `json:"status"` // running, completed or failed
	TriggeredMS   int64  `json:"triggered_ms"`
	DurationMS    int64  `json:"duration_ms"`
	StateBytes    int64  `json:"state_bytes"`
	TasksTotal    int    `json:"tasks_total,omitempty"`
	TasksAcked    int    `json:"tasks_acked,omitempty"`
	FailureReason string `json:"failure_reason,omitempty"`
	Restorable    bool   `json:"restorable"`
}

// Checkpoints are a page of a job's checkpoints, the newest first.
type Checkpoints struct {
	Checkpoints []Checkpoint `json:"checkpoints"`
	Completed   int          `json:"completed"`
	Failed      int          `json:"failed"`
	IntervalMS  int64        `json:"interval_ms"` // 0: no checkpoints at intervals
	StoredIn    string       `json:"stored_in"`
	Kept        int          `json:"kept"` // how many can be restored
	Next        string       `json:"next"`
}

// Exception is an error of a job with all its occurrences, the root cause first.
type Exception struct {
	Fingerprint    string        `json:"fingerprint"`
	Code           string        `json:"error_code,omitempty"`
	RootCause      string        `json:"root_cause"`
	Message        string        `json:"message"`         // the whole error
	Place          string        `json:"place,omitempty"` // the message without the root cause and the plugin
	RootCauseParts advice.Packed `json:"-"`
	MessageParts   advice.Packed `json:"-"`
	Count          int           `json:"count"`
	FirstMS        int64         `json:"first_ms"`
	LastMS         int64         `json:"last_ms"`
	Resolved       bool          `json:"resolved"` // the job went on after it
	PipelineID     int           `json:"pipeline_id,omitempty"`
	VertexID       int           `json:"vertex_id,omitempty"`
	Vertex         string        `json:"vertex,omitempty"` // its plugin
	Subtask        *int          `json:"subtask_index,omitempty"`
	Node           string        `json:"node,omitempty"`
	Stack          string        `json:"stack,omitempty"`
	Line           int           `json:"line,omitempty"`         // of the job file; 0: unknown
	Excerpt        []string      `json:"excerpt,omitempty"`      // lines of the job file, secrets hidden
	ExcerptFrom    int           `json:"excerpt_from,omitempty"` // number of the excerpt's first line
}

// Exceptions are the errors of a job, unresolved ones first.
type Exceptions struct {
	Exceptions []Exception `json:"exceptions"`
	Diagnosis  *Diagnosis  `json:"diagnosis,omitempty"` // of a run that has failed
	Guided     bool        `json:"guided,omitempty"`    // the job file has nothing but choices of the wizard
}

// JobConfig is a job's file with secrets hidden.
type JobConfig struct {
	RunNo  int    `json:"run_no"`
	Format string `json:"format"` // hocon, json or sql
	Text   string `json:"text"`
	// Previous is the text of the run before, or of the run that the request names; null: there is none.
	Previous      *string `json:"previous"`
	PreviousRunNo int     `json:"previous_run_no,omitempty"`
}

// Run is one run of a job. All jobs with the same name are runs of the same job.
type Run struct {
	RunNo         int      `json:"run_no"`
	JobID         string   `json:"job_id"`
	Status        string   `json:"status"`
	State         JobState `json:"state"`
	Paused        bool     `json:"paused,omitempty"` // as for a job
	SubmittedMS   int64    `json:"submitted_ms"`
	StartedMS     *int64   `json:"started_ms"`
	FinishedMS    *int64   `json:"finished_ms"`
	RestoredFrom  string   `json:"restored_from,omitempty"`
	SourceRows    int64    `json:"source_rows"`
	SinkRows      int64    `json:"sink_rows"`
	RunSinkRows   int64    `json:"run_sink_rows"` // without those of the runs that this one continues
	SubmittedBy   string   `json:"submitted_by"`
	Error         string   `json:"error,omitempty"`
	ConfigChanged bool     `json:"config_changed"` // since the run before
	RunOrigin
}

// Runs are a page of runs, the newest first.
type Runs struct {
	Runs  []Run  `json:"runs"`
	Total int    `json:"total"`
	Next  string `json:"next"`
}
