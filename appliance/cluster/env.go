// Package cluster forms or joins a cluster and maintains the node's membership in it: gossip, the cluster key,
// voters, leadership transfer, and recovery. Start with formation.go.
package cluster

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"seikan/appliance/config"
	"seikan/appliance/mux"
	"seikan/db/raft"
	"seikan/engine/runtime/master"
	"seikan/storage"
)

// Env is what the parts of a node share.
type Env struct {
	Config      *config.Config
	Log         *slog.Logger
	Version     string
	Incarnation string // changes with each start of the process
	HTTPAddr    string // address of REST V2
	Disk        *Membership
	Guard       *mux.Guard
	Raft        *raft.Node
	Master      *master.Cluster
	Blobs       storage.Store          // storage for checkpoints
	Backups     storage.Store          // storage for backups; nil: no map-store
	WaitingFor  atomic.Pointer[string] // what the node is waiting for until it has joined a cluster
	Background  sync.WaitGroup         // must end before anything is closed
	Fatal       func(error)            // ends the process after an error from which the node cannot recover
}

// Ready reports whether the node is in a cluster that has a master and a schema.
func (e *Env) Ready(ctx context.Context) bool {
	ok, err := e.Raft.Ready(ctx)
	return ok && err == nil && e.Disk.ClusterID() != "" && e.Raft.RefusalReason() == ""
}

// MasterAddr returns the address of the master, which is the Raft leader; "" if there is none.
func (e *Env) MasterAddr() string {
	_, addr := e.Raft.Leader()
	return addr
}

// PollInterval returns how often a loop reads the state that does so at the given interval on a node with a replica. On other
// nodes, each read is a request to the master.
func (e *Env) PollInterval(withReplica time.Duration) time.Duration {
	if e.Raft.HasReplica() {
		return withReplica
	}
	return max(withReplica, 30*time.Second)
}
