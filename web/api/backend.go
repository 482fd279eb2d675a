package api

import (
	"context"
	"database/sql"
	"log/slog"
	"sync"
	"time"

	"github.com/labstack/echo/v4"

	"seikan/db/query"
	"seikan/db/state"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
	"seikan/web/auth"
	"seikan/web/rest"
)

// Backend is what the API needs from its node. Every node implements all of it: a node that is not the master asks the
// master. Its methods are called concurrently, but not more often than once a second for all open consoles together.
type Backend interface {
	// Addr returns the address of this node.
	Addr() string
	// Settings returns those that the console shows.
	Settings() Settings
	// Jobs returns the store of jobs.
	Jobs() *state.Jobs
	// Nodes returns the nodes of the cluster.
	Nodes(ctx context.Context) (NodeFacts, error)
	// Running returns what the master knows about jobs that have not ended.
	Running(ctx context.Context, ids []string) (Running, error)
	// Live returns what the tasks of a job do; nil if it does not run.
	Live(ctx context.Context, jobID string) (*master.Live, error)
	// Logs reads the logs of a node, or of all nodes if node is "". The part of a node that does not respond is marked as silent.
	Logs(ctx context.Context, node string, s LogSearch) ([]LogPart, error)
	// History returns the history database, opened for reading.
	History() *sql.DB
	// Control changes jobs and nodes; nil: there is no cluster.
	Control() Control
	// SQL runs users' queries of the history; nil: there is none.
	SQL() *query.Gateway
	// Config returns the configuration of a node, secrets hidden.
	Config(ctx context.Context, node string) (NodeConfig, error)
}

// Settings are settings of the cluster.
type Settings struct {
	CheckpointInterval time.Duration // of streaming jobs that do not set their own
	CheckpointStorage  string        // where checkpoints are
}

// Running is what the master knows about the jobs that have not ended, by their IDs.
type Running struct {
	Rates    map[string]master.JobRate   `json:"rates"`
	Counters map[string]map[string]int64 `json:"counters"` // with the names of task.Counters.Map
	Waiting  map[string]string           `json:"waiting"`  // the texts of Waits
	Waits    map[string]master.Wait      `json:"waits,omitempty"`
	Current  master.CurrentCheckpoints   `json:"current_checkpoints,omitzero"`

	tables map[string]state.TableCounts // the API adds them from the state
}

// NodeFacts is what is known about the nodes.
type NodeFacts struct {
	Nodes  []NodeFact
	Backup *BackupFact // nil: the state is not backed up
	Key    KeyFact

	StorageChanged      []string // addresses of the nodes whose checkpoint storage was changed without the data
	StorageDisagreement string   // which nodes have which checkpoint storage; "": all have the same
}

// KeyFact says where the cluster key does not match the state.
type KeyFact struct {
	Lacking    []string // addresses of the nodes that run without the active key
	Unreadable []string // names of what has secrets that no key opens
}

// NodeFact is what is known about a node.
type NodeFact struct {
	ID, Addr  string
	Role      string // master_and_worker, master or worker
	Version   string
	Voter     bool
	Master    bool
	Reachable bool
	Draining  bool
	Tags      map[string]string
	Slots     int // 0: as many as memory allows
	SlotsUsed int
	Tasks     []rpc.TaskReport
	Stats     *rest.NodeStats // nil: it did not respond
	Usage     *NodeUsage      // nil: the master does not tell

	Restarting  bool     // it has announced its return, and is still expected
	Unreachable []string // servers that other nodes reach and this one does not
}

// BackupFact is the state of the backups.
type BackupFact struct {
	Storage string
	Behind  time.Duration // changes older than this are in the newest backup
	Late    bool          // it should be newer
}

// Config configures the API.
type Config struct {
	// Forwards reports whether other nodes keep the history and the list of jobs for this one; nil: never.
	Forwards func() bool
	// CheckEdition then calls API.CheckEdition on one of them.
	CheckEdition func(context.Context, Edition) error

	Clock func() time.Time // nil: time.Now
	Log   *slog.Logger     // nil: slog.Default()
	// Site describes the cluster and how to open the console; the API adds what depends on the request. nil: nothing is known.
	Site func() Access
	// Accounts are the users who can sign in. The operations of access need them.
	Accounts *auth.Accounts
}

// API implements the operations.
type API struct {
	b         Backend
	cfg       Config
	now       func() time.Time
	log       *slog.Logger
	index     index
	cluster   cached[NodeFacts]
	live      cached[Running]
	hub       *hub
	growth    growth
	recent    recent
	systems   savedSystems
	saved     savedList
	loads     loads
	following logTailCache
	trying    chan struct{} // has an element for each job file that connects to its systems
	removals  removals
	failing   cached[map[string]int]   // checkpoints that have failed in a row, by job
	missing   cached[map[string]int64] // Job.MissingRows, by job
	// consoles has the last ConsoleURLs of each node by its ID, because a busy node may miss a request for them.
	consoles sync.Map
}

func (a *API) forwards() bool { return a.cfg.Forwards != nil && a.cfg.Forwards() }

// New returns the API of a node.
func New(b Backend, cfg Config) *API {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	if cfg.Site == nil {
		cfg.Site = func() Access { return Access{} }
	}
	a := &API{b: b, cfg: cfg, now: cfg.Clock, log: cfg.Log, trying: make(chan struct{}, tries)}
	a.cluster = cached[NodeFacts]{now: cfg.Clock, read: a.readNodes}
	a.failing = cached[map[string]int]{now: cfg.Clock, read: a.readFailing, every: 5 * time.Second}
	a.missing = cached[map[string]int64]{now: cfg.Clock, read: a.readMissing, every: 5 * time.Second}
	a.live = cached[Running]{now: cfg.Clock, read: a.readRunning}
	a.hub = &hub{api: a, echo: echo.New(), topics: map[string]*topic{}}
	return a
}
