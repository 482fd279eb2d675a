package api

import (
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/manage/savedjob"
	"seikan/engine/runtime/rpc"
)

// Overview is what needs attention, and how the cluster is doing. For the console, which sends the header Seikan-Wording, its lists have
// each job at most once, and none of a group that the user is not in.
type Overview struct {
	AtMS           int64            `json:"at_ms"`
	Counts         map[JobState]int `json:"counts"`                // of the last 24 hours, and of all jobs that have not ended
	Issues         []Issue          `json:"issues"`                // at most five, the worst first
	MoreIssues     []Issue          `json:"more_issues,omitempty"` // the next 100
	AlertsFiring   int              `json:"alerts_firing,omitempty"`
	IssueCount     int              `json:"issue_count"`
	SourceRowsPerS float64          `json:"source_rows_per_s"`
	SinkRowsPerS   float64          `json:"sink_rows_per_s"`
	Busiest        []Job            `json:"busiest"` // at most six
	Nodes          []Node           `json:"nodes"`
	Hours          []Hour           `json:"hours"` // ended runs of the last 24 hours, the oldest first
	Events         []Event          `json:"events"`
	AnyJobs        bool             `json:"any_jobs"` // false: no job is saved, and none was ever submitted
	// Freshness has at most eight saved jobs that are not paused: failed ones, late ones, and then those with the oldest success.
	Freshness []Freshness `json:"freshness,omitempty"`
}

// Hour counts the runs that ended within an hour.
type Hour struct {
	FromMS   int64 `json:"from_ms"`
	Finished int   `json:"finished"`
	Canceled int   `json:"canceled"`
	Failed   int   `json:"failed"`
	Paused   int   `json:"paused,omitempty"` // those of the failed runs that were only paused
}

// IssueKind selects the sentence that the console shows for an issue.
type IssueKind string

// The kinds of issues.
const (
	IssueJobFailed          IssueKind = "job_failed"
	IssueNodeOffline        IssueKind = "node_offline"
	IssueJobStalled         IssueKind = "job_stalled"
	IssueJobLate            IssueKind = "job_late" // a saved job has missed Count starts, or Detail says why it is late
	IssueHighLag            IssueKind = "high_lag"
	IssueJobWaiting         IssueKind = "job_waiting"
	IssueCheckpointsFailing IssueKind = "checkpoints_failing"
	IssueAuditFailing       IssueKind = "audit_failing"    // audit events cannot be delivered; Detail says why
	IssueCleanupPending     IssueKind = "cleanup_pending"  // something could not be deleted for a saved job
	IssueRowsRejected       IssueKind = "rows_rejected"    // Count rows are neither written nor discarded; JobID is the newest run with some
	IssueRowsMissing        IssueKind = "rows_missing"     // Count is Job.MissingRows
	IssuePeriodMissing      IssueKind = "period_missing"   // no run of a saved job has finished the period that begins at AtMS
	IssueOutOfSync          IssueKind = "out_of_sync"      // JobID, the last delivery of a saved batch job, has reported a table as out of sync
	IssueSchemaChanged      IssueKind = "schema_changed"   // changes of Count tables wait for approval
	IssueKeyMismatch        IssueKind = "key_mismatch"     // Node lacks the cluster key, or no key opens the secrets of Count objects, named in Detail
	IssueStorageMismatch    IssueKind = "storage_mismatch" // the checkpoint storage of Node lacks its data, or Detail says which nodes have which storage
	IssueStateFull          IssueKind = "state_full"
	IssueNoStandby          IssueKind = "no_standby" // the cluster stops if another node fails
)

// IssueKinds are all kinds of issues, the worst first.
var IssueKinds = []IssueKind{IssueStateFull, IssueKeyMismatch, IssueStorageMismatch, IssueNodeOffline, IssueNoStandby, IssueJobFailed, IssueJobLate, IssueJobStalled,
	IssueCheckpointsFailing, IssueAuditFailing, IssueRowsMissing, IssuePeriodMissing, IssueOutOfSync, IssueRowsRejected,
	IssueCleanupPending, IssueHighLag, IssueSchemaChanged, IssueJobWaiting}

// Issue is something that needs attention.
type Issue struct {
	Kind      IssueKind `json:"kind"`
	AtMS      int64     `json:"at_ms"`
	JobID     string    `json:"job_id,omitempty"`
	JobName   string    `json:"job_name,omitempty"`
	Node      string    `json:"node,omitempty"`                   // its address
	Detail    string    `json:"detail,omitempty" wording:"brief"` // an error or a reason, in English
	LagMS     int64     `json:"lag_ms,omitempty"`
	Count     int       `json:"count,omitempty"` // moved tasks, failed checkpoints
	StalledMS int64     `json:"stalled_ms,omitempty"`
	SameCause []string  `json:"same_cause,omitempty"` // names of the other jobs of the Incident
	Vertex    string    `json:"vertex,omitempty"`     // the bottleneck's plugin
	Busy      float64   `json:"busy_ratio,omitempty"`
	// Incident is set for failed jobs. JobID, JobName and Detail are those of the first by name, and AtMS is the newest failure.
	Incident *Incident `json:"incident,omitempty"`
	// Further are the other issues of its jobs. Only the console gets them here.
	Further []FurtherIssue `json:"further,omitempty"`
	// ErrorSummary is that of the failed run, or the phrase for the cause of several.
	ErrorSummary string `json:"error_summary,omitempty"`
	// Targets are those of a job with rejected rows.
	Targets []savedjob.JobSystem `json:"targets,omitempty"`
	// Cleanup is the oldest of the job's Count cleanups that need attention.
	Cleanup *state.Cleanup `json:"cleanup,omitempty"`

	DetailParts advice.Packed `json:"-"`
}

// Node is a member of the cluster.
type Node struct {
	NodeID         string            `json:"node_id"`
	Addr           string            `json:"addr"` // host:port
	Host           string            `json:"host"`
	Role           string            `json:"role"`  // master_and_worker, master or worker
	State          string            `json:"state"` // online, draining or offline
	IsMaster       bool              `json:"is_master"`
	Version        string            `json:"version"`
	Tags           map[string]string `json:"tags"`
	Slots          int               `json:"slots"` // 0: as many as memory allows
	SlotsUsed      int               `json:"slots_used"`
	OfflineSinceMS *int64            `json:"offline_since_ms,omitempty"`
	// The next fields are null for a node that is offline.
	CPURatio       *float64 `json:"cpu_ratio"`
	CPUCores       int      `json:"cpu_cores"`
	MemUsedBytes   *int64   `json:"mem_used_bytes"`
	MemTotalBytes  *int64   `json:"mem_total_bytes"`
	DiskFreeBytes  *int64   `json:"disk_free_bytes"`
	DiskTotalBytes *int64   `json:"disk_total_bytes"`
	StateBytes     *int64   `json:"state_bytes"`
	StateMaxBytes  int64    `json:"state_max_bytes"`
	StartedMS      *int64   `json:"started_ms"`
	RowsPerS       float64  `json:"rows_per_s"` // written here
	Tasks          []Task   `json:"tasks"`
	// ConsoleURLs are the origins at which the node serves the console: by its host's name first, or only for its own host.
	ConsoleURLs []string `json:"console_urls,omitempty"`
	// Usage is missing for a node that is offline or no worker.
	Usage *NodeUsage `json:"usage,omitempty"`
	// UnreachableServers are the hosts and ports that other nodes reach and this one does not. It gets their jobs last.
	UnreachableServers []string `json:"unreachable_servers,omitempty"`

	restarting bool
}

// NodeUsage is what the master has placed on a worker.
type NodeUsage struct {
	Subtasks      int     `json:"subtasks"`
	Share         float64 `json:"share"`          // the subtasks that it would have in a perfect balance
	ReservedBytes int64   `json:"reserved_bytes"` // of memory, by its jobs
	MemoryBytes   int64   `json:"memory_bytes"`   // that jobs may reserve; 0: no limit
}

// Task is what a slot is used for.
type Task struct {
	JobID         string   `json:"job_id"`
	JobName       string   `json:"job_name"`
	PipelineID    int      `json:"pipeline_id"`
	Role          string   `json:"role"` // coordinator, subtask or committer
	Subtask       *int     `json:"subtask_index"`
	Slots         int      `json:"slots"`
	SourcePlugins []string `json:"source_plugins"`
	SinkPlugins   []string `json:"sink_plugins"`
	RowsPerS      float64  `json:"rows_per_s"`
	BusyRatio     float64  `json:"busy_ratio"`

	key rpc.TaskKey
}

// Nodes are all nodes of the cluster.
type Nodes struct {
	Nodes  []Node  `json:"nodes"`
	Health []Check `json:"health"`
}

// CheckKind selects the sentence that the console shows for a check.
type CheckKind string

// The kinds of checks.
const (
	CheckVoters      CheckKind = "voters"      // Value: nodes that may fail before the cluster stops; Detail: the node that has the only vote of several nodes
	CheckBackup      CheckKind = "backup"      // Value: age of the newest backup in milliseconds; Detail: where it is
	CheckClock       CheckKind = "clock"       // Value: the greatest difference between clocks in milliseconds
	CheckCertificate CheckKind = "certificate" // Value: milliseconds until it expires
	CheckState       CheckKind = "state"       // Value: share of the state's limit that is in use
	CheckDisk        CheckKind = "disk"        // Value: free bytes; Detail: the node
)

// CheckKinds are all kinds of checks.
var CheckKinds = []CheckKind{CheckVoters, CheckBackup, CheckClock, CheckCertificate, CheckState, CheckDisk}

// Check is a result of a health check.
type Check struct {
	Kind   CheckKind `json:"kind"`
	OK     bool      `json:"ok"`
	Value  float64   `json:"value"`
	Detail string    `json:"detail,omitempty"`
}

// NodeConfig is the configuration that a node uses, secrets hidden.
type NodeConfig struct {
	Files    []ConfigFile `json:"files"`
	Settings []Setting    `json:"settings"` // in effect
}

// Setting is a setting in effect on a node, secrets hidden.
type Setting struct {
	Key   string `json:"key"`
	Value string `json:"value"`
	SetIn string `json:"set_in"` // file and line, such as seatunnel.yaml:9; "default" if it isn't set
}

// ConfigFile is a configuration file.
type ConfigFile struct {
	Path string `json:"path"`
	Text string `json:"text"`
}

// Event is something that happened in the cluster, or that somebody did.
type Event struct {
	EventID string `json:"event_id"`
	AtMS    int64  `json:"at_ms"`
	// Type selects the sentence that the console shows, such as job_submitted or node_offline.
	Type     string            `json:"event_type"`
	Severity string            `json:"severity"` // info, warning or error
	Actor    string            `json:"actor,omitempty"`
	Client   string            `json:"client,omitempty"` // console, rest or cli
	ClientIP string            `json:"client_ip,omitempty"`
	JobID    string            `json:"job_id,omitempty"`
	JobName  string            `json:"job_name,omitempty"`
	Node     string            `json:"node,omitempty"`
	Message  string            `json:"message,omitempty"` // in English
	Attrs    map[string]string `json:"attrs,omitempty"`
	Paused   bool              `json:"paused,omitempty"` // of job_failed: the run was only paused
	// ErrorSummary is that of the run in job_failed, unless the job was restored since.
	ErrorSummary string `json:"error_summary,omitempty"`

	runID string // of job_failed
}

// Events are a page of events, the newest first.
type Events struct {
	Events []Event `json:"events"`
	Total  int     `json:"total"`
	Next   string  `json:"next"`
}

// LogLine is an entry of a log.
type LogLine struct {
	AtMS    int64  `json:"at_ms"`
	Level   string `json:"level"`
	Node    string `json:"node"`
	Source  string `json:"source,omitempty"` // the task or part that wrote it
	Message string `json:"message"`          // may have several lines
}

// Logs are lines of a log from all nodes that respond, in the order of time.
type Logs struct {
	Lines []LogLine `json:"lines"`
	Next  string    `json:"next"` // cursor of the lines after these
	// Previous is the cursor of the lines before these; "": these are the first.
	Previous string   `json:"previous"`
	More     bool     `json:"more"`   // there are more lines now
	Silent   []string `json:"silent"` // nodes that did not respond
}

// Found is a result of the search over everything.
type Found struct {
	Kind string `json:"kind"` // job, saved (a saved job without runs, by name), node, table, connector, option or manual
	// ID is that of the job, the node's address, sink/Jdbc for a connector, sink/Jdbc#option-batch_size for an option, and
	// job-files#variables for a section of the manual.
	ID    string `json:"id"`
	Title string `json:"title"`
	State string `json:"state,omitempty"`
	In    string `json:"in,omitempty"`   // the connector of an option, or the page of a section
	Text  string `json:"text,omitempty"` // a line of the section, or what the connector does
}

// Search are the best results, of each kind a few.
type Search struct {
	Results []Found `json:"results"`
}
