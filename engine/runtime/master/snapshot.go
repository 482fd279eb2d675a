package master

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/runtime/rpc"
)

// Snapshot is everything that the master's decisions are based on: rows, and the latest reports of the workers.
// Times are on the master's monotonic clock, counted from the start of its leadership.
type Snapshot struct {
	Now   time.Duration
	Lease time.Duration
	Wait  bool // job-schedule-strategy WAIT: a job without capacity stays PENDING; else it fails
	Nodes map[string]NodeSnapshot
	Jobs  []JobSnapshot // that need a decision, oldest submit first
	// Renewed is when each process last renewed its lease, including those that have yet to report.
	Renewed map[NodeInstance]time.Duration
	// Balance is what the master remembers of rebalancing. It is nil while no pipeline may be moved.
	Balance *Balance
	// RunLimits has how many batch runs may use each named connection that has a limit. It is nil if they were not read.
	RunLimits map[string]int

	resting map[string]usage // what the jobs that are not in Jobs take, by node ID; see agenda
}

// NodeSnapshot is the latest report of a worker.
type NodeSnapshot struct {
	Info         rpc.NodeInfo
	Heard        time.Duration // from when its lease counts
	Dead         bool          // its process has certainly ended
	Disconnected bool          // its session has ended: it may be lost, or reconnect
	// Draining is when the node started to drain. It is valid if Info.Draining is set.
	Draining time.Duration
	// Loaded is since when Info.CPU has been at least overloadedFrom. It is valid while that is so.
	Loaded time.Duration
	// ObservedGeneration is the newest generation of desired tasks that Tasks reflect.
	ObservedGeneration uint64
	// Volumes names the volume of each path that the master asked about. See rpc.Report.
	Volumes map[string]string
	Tasks   map[rpc.TaskKey]rpc.TaskReport
	// Unreachable are the servers that other nodes reach and this one does not, sorted.
	Unreachable []string
	// Refusing are the servers that have lately refused this node, sorted.
	Refusing []string
}

// JobSnapshot is a job that has not ended.
type JobSnapshot struct {
	Job          state.Job
	Summary      *PlanSummary             // nil until planned
	PlanErr      error                    // planning failed, or the rows cannot be read
	NewerVersion string                   // why this program cannot interpret its rows, which a newer version wrote; "" if it can
	Missing      Wait                     // what the job waits for before more of it is started
	HomeLeft     bool                     // the node with its local data has left the cluster, see departures
	Planning     bool                     // the planner is working on the job
	Requests     int64                    // see state.LiveJob
	Dirty        int64                    // rejected rows of all pipelines as last reported, for jobs that limit them
	Since        time.Duration            // when this master first saw the job's status
	Pipelines    map[int]PipelineSnapshot // those that have started, by ID; see saveModePipeline
	InDoubt      map[int]Placement        // placements whose write may still take effect, by pipeline
}

func (j JobSnapshot) isStreaming() bool { return j.Job.Mode == "STREAMING" }

// saveModePipeline is the ID of the pipeline that runs a job's save modes. The plan's pipelines count from 1.
const saveModePipeline = 0

// PipelineSnapshot is the newest attempt of a pipeline: its row, decoded.
type PipelineSnapshot struct {
	Row       state.Pipeline
	Placement Placement
	Names     []string             // keys of Placement, sorted
	Failures  state.FailureHistory // of a failed attempt and those before it in the retry window
	Since     time.Duration        // when this master first saw the row's status
	// SinceGeneration is the first generation of desired tasks made from that status.
	SinceGeneration uint64
	// FailedOn counts the recent failures of the pipeline by the address of their node, for an attempt that has ended early.
	FailedOn map[string]int
	// RefusedOn counts those of FailedOn in which a server has refused the node, and Refused is the node if this attempt is one of them.
	RefusedOn map[string]int
	Refused   string
	// StoredBy is the attempt that has taken the newest checkpoint, if this one has ended early and a restore needs the checkpoint storage.
	// It is 0 if the rows have the whole checkpoint.
	StoredBy int64
	// FullWaits is how often the pipeline has recently found a server full, if it waits for a connection now. Failures leaves these out.
	FullWaits int64
	// Outlasts is Cluster.Outlasts, for an attempt that has ended early.
	Outlasts bool
	// Outage is why the pipeline waits, from a failure until it runs again, if its job outlasts outages or its server is full.
	Outage Wait
	// Loss is how this master has ended the attempt because of a lost node. The verdict stands even if its write is in doubt and the
	// node returns, so the attempt is never confirmed again. (Invariant 7)
	Loss *Save
}

// endedEarly reports whether an attempt with this status has ended before its pipeline finished.
func endedEarly(s state.PipelineStatus) bool {
	return s == state.PipelineFailed || s == state.PipelineCanceled
}

// tasks returns the names of the attempt's tasks, sorted.
func (p PipelineSnapshot) tasks() []string {
	if len(p.Names) == len(p.Placement) {
		return p.Names
	}
	return slices.Sorted(maps.Keys(p.Placement))
}

// Placement maps each task of an attempt to its location.
type Placement map[string]TaskLocation

// TaskLocation is a node in one incarnation: a restarted process is another location.
type TaskLocation struct {
	Node        string `json:"node"`
	Incarnation string `json:"incarnation"`
	Addr        string `json:"addr"`
	Files       string `json:"files,omitempty"` // see rpc.NodeInfo
	// Volumes are the volumes that hold the job's paths on this node. See NodeSnapshot.volumes.
	Volumes string `json:"volumes,omitempty"`
	// Checkpoints is the rpc.NodeInfo.CheckpointFolder of the attempt's first task. Inherits indicates that the checkpoint from which the
	// attempt starts is there.
	Checkpoints string `json:"checkpoints,omitempty"`
	Inherits    bool   `json:"inherits,omitempty"`
	// Origin is the ID of the task's previous node, in the attempt that follows a Rebalance.
	Origin string `json:"origin,omitempty"`
}

// name is how messages name the node: by its address, as users do.
func (l TaskLocation) name() string { return cmp.Or(l.Addr, l.Node) }

// NodeInstance is a node in one incarnation; desired tasks are addressed to it.
type NodeInstance struct{ Node, Incarnation string }

// TaskName is the key of a task in a Placement.
func TaskName(role rpc.Role, subtask int) string {
	if role == rpc.Subtask {
		return fmt.Sprintf("chain-%d", subtask)
	}
	return string(role)
}

// PlanSummary is what the master needs to know of a job's plan.
type PlanSummary struct {
	Version     int               `json:"version,omitempty"` // see PlanSummaryVersion
	Pipelines   []PipelineSummary `json:"pipelines"`
	NoPrepare   bool              `json:"no_prepare,omitempty"`   // it has no save modes
	Replaces    bool              `json:"replaces,omitempty"`     // a sink deletes what its target holds
	Mirror      bool              `json:"mirror,omitempty"`       // env.mirror
	VerbatimLog bool              `json:"verbatim_log,omitempty"` // see readsLogVerbatim
	Tags        map[string]string `json:"tags,omitempty"`
	RetryTimes  int64             `json:"retry_times"`
	RetryWaitMS int64             `json:"retry_wait_ms"`
	MemoryBytes int64             `json:"memory_bytes"`
	// DirtyMaxCount is how many rows all pipelines together may reject, 0 for no limit.
	DirtyMaxCount int64 `json:"dirty_max_count,omitempty"`
	// CheckpointTimeoutMS is the job's own timeout, 0 for the engine's.
	CheckpointTimeoutMS int64             `json:"checkpoint_timeout_ms,omitempty"`
	EnvOptions          map[string]string `json:"env_options,omitempty"`
	Baseline            map[string]int64  `json:"before,omitempty"` // see BaselineCounters
	Dag                 json.RawMessage   `json:"dag,omitempty"`    // vertices and edges, for display
	Flows               []plan.Flow       `json:"flows,omitempty"`  // as of the start of the run
	// Masked are the targets in Flows that get masked columns. Releases before 0.6.0 leave it empty.
	Masked []plan.TargetTable `json:"masked,omitempty"`
	// Servers are the hosts and ports in Flows, sorted. Releases before 0.5.0 leave it empty.
	Servers []string `json:"servers,omitempty"`
	// Connections are the named connections of a batch job, sorted. Releases before 0.5.0 leave it empty.
	Connections []string `json:"connections,omitempty"`
	// Delivery is the weakest guarantee of all sinks, for display: exactly-once, at-least-once, best-effort or Unverified.
	Delivery string `json:"delivery,omitempty"`
	// DeliveryReason says, for display, why a sink does not get its rows exactly once.
	DeliveryReason string `json:"delivery_reason,omitempty"`
	// Overwrites are the sink plugins that overwrite a row by its key when it is written again.
	Overwrites []string `json:"overwrites,omitempty"`
	// Ledgers are the sink plugins that store the positions of their rows in their target.
	Ledgers []string `json:"ledgers,omitempty"`
	// Effects are those of a batch job. Releases before 0.6.0 leave them nil.
	Effects *plan.Effects `json:"effects,omitempty"`
	// SeaTunnelZone is the name of plugin.Job.SeaTunnelZone for all tasks of the run, or "".
	SeaTunnelZone string `json:"seatunnel_zone,omitempty"`
	// OldestRelease is plugin.Job.OldestRelease for all tasks of the run. Masters up to 0.2.0 record none.
	OldestRelease string `json:"oldest_release,omitempty"`
	// LocalRelease is the release that has started a run of local mode. Releases before 0.5.0 leave it empty.
	LocalRelease string `json:"local_release,omitempty"`
	// Binding is the node that has planned the job, and has its files. It is nil unless the job has local data that some node does not see.
	Binding *Binding `json:"binding,omitempty"`
	// Spreads indicates that the subtasks of a node-bound pipeline may run on any node that sees the job's paths.
	Spreads bool `json:"spreads,omitempty"`
	// Hosted has the jars with which the run was planned. MemoryBytes includes their JVMs.
	Hosted []report.HostedPlugin `json:"hosted,omitempty"`
}

// PipelineSummary is one pipeline of a plan.
type PipelineSummary struct {
	ID          int    `json:"id"`
	Parallelism int    `json:"parallelism"`
	Committers  int    `json:"committers"`
	NodeBound   string `json:"node_bound,omitempty"`
	// Paths are the local paths that bind the pipeline to a node. (plugin.NodeAffinity)
	Paths []string `json:"paths,omitempty"`
	// Rerun and Direct say what a failure leaves behind, see rerunOf.
	Rerun  Rerun `json:"rerun,omitempty"`
	Direct bool  `json:"direct,omitempty"`
	// OnlyNew is the trait of the source.
	OnlyNew bool `json:"only_new,omitempty"`
	// MoveWaits is plan.Pipeline.MoveWaits.
	MoveWaits bool `json:"move_waits,omitempty"`
	// SavepointWaits is plan.Pipeline.SavepointWaits. MoveWaits implies it, also where a release before 0.6.0 has left it out.
	SavepointWaits bool `json:"savepoint_waits,omitempty"`
}

// slots is how many slots a task takes: one for each subtask, and for the coordinator one for its enumerator
// and one for each committer.
func (p PipelineSummary) slots(name string) int {
	if name == string(rpc.Coordinator) {
		return 1 + p.Committers
	}
	return 1
}

// totalSlots is how many slots the whole pipeline takes.
func (p PipelineSummary) totalSlots() int { return 1 + p.Committers + p.Parallelism }

// Action is something the master does to a job.
type Action interface{ action() }

type (
	// Plan starts to plan a job, beside the control loop.
	Plan struct{ JobID string }
	// Move changes a job's status.
	Move struct {
		JobID string
		Move  state.Move
	}
	// Begin starts an attempt of a pipeline at a placement. All its tasks must run within the time limit.
	Begin struct {
		JobID     string
		Pipeline  int
		Placement Placement
		After     int64 // number of the previous attempt
		Within    time.Duration
	}
	// Save stores the status of a pipeline's attempt, with the reason if the attempt has failed.
	Save struct {
		Pipeline state.Pipeline
		Failure  state.FailureReason
	}
	// End gives a job its final status. Forced means that the job was not settled in time: with uncommitted work it
	// cannot be CANCELED and fails instead.
	End struct {
		JobID  string
		Status state.Status
		Error  string
		Forced bool
	}
	// Rebalance asks the coordinator of an attempt to end it at a checkpoint, so that the next attempt can run at To.
	Rebalance struct {
		Pipeline state.Pipeline
		From, To Placement
		Work     map[string]int // the millicores that the move adds to each node, by ID
		Relieves string         // the address of the overloaded node, if that is the reason
	}
	// AbandonMove gives up the last Rebalance of a pipeline, which continues or returns to where it was.
	AbandonMove struct {
		Pipeline state.Pipeline
		Reason   string
	}
	// Hold says why a job waits.
	Hold struct {
		JobID  string
		Reason Wait
	}
)

func (Plan) action()        {}
func (Move) action()        {}
func (Begin) action()       {}
func (Save) action()        {}
func (End) action()         {}
func (Hold) action()        {}
func (Rebalance) action()   {}
func (AbandonMove) action() {}

// taskTitle names a task of a Placement in messages.
func taskTitle(name string) string { return taskKey(JobSnapshot{}, 0, 0, name).Title() }

// taskKey returns the key of the task that has a name in a Placement. It is the inverse of TaskName.
func taskKey(j JobSnapshot, pipeline int, attempt int64, name string) rpc.TaskKey {
	key := rpc.TaskKey{JobID: j.Job.ID, Pipeline: pipeline, Attempt: attempt, Role: rpc.Role(name)}
	if n, isChain := strings.CutPrefix(name, "chain-"); isChain {
		key.Role = rpc.Subtask
		key.Subtask, _ = strconv.Atoi(n) // made by TaskName
	}
	return key
}
