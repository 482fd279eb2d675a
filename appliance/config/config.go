// Package config reads seatunnel.yaml, the hazelcast files and the JVM options into one validated Config,
// which records the source of every setting.
package config

import (
	"net/netip"
	"time"

	"seikan/engine/foundation/cloud"
	"seikan/engine/manage/secretstore"
	"seikan/web/auth/sso"
)

// Role is what a process does in the cluster.
type Role string

// The roles. Only the command line sets them, never a file.
const (
	Hybrid Role = "master_and_worker"
	Master Role = "master"
	Worker Role = "worker"
	Client Role = "client" // talks to a cluster without being a member
)

// Config is the configuration of a node or a client.
type Config struct {
	Home       string // SEATUNNEL_HOME, or ""
	Dir        string // directory of seatunnel.yaml, even if the file does not exist; relative paths start here
	StateDir   string // everything that must survive a restart
	Role       Role
	Files      []File
	Referenced []string  // other files that may hold secrets: imports, those of ${file:…}, and the TLS key of clients
	Ignored    []Ignored // given settings that have no effect, to be logged once
	Notes      []string  // to be logged at start

	ClusterName string
	Network     Network
	RESTV1      RESTV1
	HTTP        HTTP
	TLS         TLS
	SSO         sso.Config
	Client      ClientSettings
	Tags        map[string]string // member attributes, matched by env.tag_filter

	BackupCount int // nodes that may fail at once
	Slots       Slots
	Checkpoint  Checkpoint
	MapStore    MapStore
	Telemetry   Telemetry
	EventReport EventReport

	HistoryJobExpire        time.Duration
	History                 History
	State                   StateSize
	SQL                     SQL
	Hosted                  Hosted
	Cloud                   cloud.Policy
	WebIdentityFile         string   // AWS_WEB_IDENTITY_TOKEN_FILE of the node
	JobScheduleStrategy     string   // REJECT or WAIT
	AllowedFolders          []string // to which jobs are limited; empty: no limit
	KeepWarm                bool     // keep connections open for the next job
	PrintExecutionInfoEvery time.Duration
	PrintJobMetricsEvery    time.Duration // the client's progress table

	Lease           time.Duration // how long a worker may run without hearing from the master
	VoterReplace    time.Duration // how long a voter may be offline before another node replaces it
	Drain           time.Duration // how long a stopping node waits for its tasks
	Compatibility   string        // the default of env.compatibility, or ""
	Rebalance       bool          // as master, it moves streaming pipelines between nodes
	Witness         bool          // it only votes, and hands leadership to other nodes
	EarlyDeathProof bool          // a refused connection, seen by two nodes, ends a lease early
	MinFreeBytes    int64         // below this on the state disk no job is accepted
	MemoryBytes     int64         // memory limit of the process; 0: from the machine or its cgroup
	ClusterKeyFile  string

	Secrets        secretstore.Store // for the references in connections
	CredentialsDir string            // $CREDENTIALS_DIRECTORY of systemd, or ""

	MaxTokenDays int // longest lifetime of an API token; 0: no limit
	Audit        Audit

	JVM  JVM
	Logs Logs

	settings  func() []Setting
	documents []givenDocument
}

// File is a configuration file, whether it exists or not.
type File struct {
	Name  string // seatunnel.yaml
	Path  string // actual or expected path
	Found bool
	Why   string // what set the path: "SEATUNNEL_HOME", "environment HAZELCAST_CONFIG", …
}

// Ignored is a setting without effect.
type Ignored struct {
	Key, From, Reason string
}

// Network is how nodes find and reach each other.
type Network struct {
	BindAddress   string   // "" means loopback if Members has only localhost, otherwise all addresses
	Interfaces    []string // hazelcast.network.interfaces: patterns such as 10.3.10.*, see Listen
	PublicAddress string   // host or host:port for other nodes; "" means the bound address
	Port          int
	AutoIncrement bool
	PortCount     int // number of ports to try with AutoIncrement, from Port on
	Members       []Member
	PortTries     int // number of ports to try for members without a port
}

// RESTV1 says which parts of the REST API are available on the node port.
type RESTV1 struct {
	Enabled bool
	Groups  map[string]bool // HEALTH_CHECK, CLUSTER_READ, CLUSTER_WRITE, DATA, …
}

// HTTP is the port of REST V2.
type HTTP struct {
	Enabled                 bool
	BindAddress             string // like Network.BindAddress
	Port                    int
	DynamicPort             bool // try Port … Port+PortRange-1
	PortRange               int
	ContextPath             string // "" or "/x", without a slash at the end
	AllowRemoteWithoutLogin bool
	RequireLogin            bool
	BasicAuth               BasicAuth
	PublicURL               string         // at which people open the cluster; may be empty
	MetricsFrom             []netip.Prefix // hosts that may read metrics without a login
	TrustedProxies          []netip.Prefix // whose X-Forwarded-For header is believed
	MaxBodyBytes            int64
	Cert, Key               string // paths of the port's own certificate; "": that of TLS, if any
}

// BasicAuth is the login of SeaTunnel's REST API. An empty Password matches none.
type BasicAuth struct {
	Enabled        bool
	User, Password string
}

// TLS is used by every port when Cert is set.
type TLS struct {
	Cert, Key, CA string // paths
	ClientAuth    string // none, optional or require
}

// On reports whether connections use TLS. Clients may have no certificate of their own.
func (t TLS) On() bool { return t.Cert != "" || t.CA != "" }

// ClientSettings is how a client reaches the cluster.
type ClientSettings struct {
	ClusterName    string
	Members        []Member
	ConnectTimeout time.Duration // for connecting to any member; negative means no limit
}

// Slots configures the slots of a worker.
type Slots struct {
	Dynamic bool
	Num     int // unless Dynamic
}

// Checkpoint has defaults for jobs and the checkpoint storage.
type Checkpoint struct {
	Interval    time.Duration
	Timeout     time.Duration
	MaxRetained int
	Storage     Storage
}

// MapStore is the backup storage of the state database.
type MapStore struct {
	Map         string // key of its entry in hazelcast.map
	Enabled     bool
	ClusterName string  // separates clusters that share a storage
	Storage     Storage // of the namespace, without ClusterName; zero unless Enabled
}

// Telemetry configures metrics and job logs.
type Telemetry struct {
	Metrics       bool // Prometheus on the node port
	DeleteJobLogs bool // delete a job's log together with its history
}

// EventReport is where job events are posted, if URL is set.
type EventReport struct {
	URL     string
	Headers map[string]string
}

// JVM has the effects of JVM options.
type JVM struct {
	Xmx, Xms    int64 // bytes; 0 if not given
	DumpOnOOM   bool
	DumpPath    string
	Processors  int    // GOMAXPROCS; 0 if not given
	MemoryShare int    // -XX:MaxRAMPercentage, percent of the machine's memory; 0 if not given
	TimeZone    string // -Duser.timezone
	Properties  map[string]string
	Hosted      []string // the options for the JVMs of hosted connectors
}

// Logs configures the logs of the process.
type Logs struct {
	Dir      string
	FileName string // without .log
	PerJob   bool   // write a separate file for each job
	Level    string // debug, info, warn or error
	JSON     bool   // write one JSON object per line instead of text
	MaxBytes int64  // of one file
	MaxTotal int64  // of all files, bytes
	MaxAge   time.Duration
	MaxFiles int
}
