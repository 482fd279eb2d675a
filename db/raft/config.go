// Package raft is the state store of a cluster: rqlite v8 as a library, one SQLite database that
// the Raft log replicates to a bounded number of nodes. The other members forward their calls
// (roster.go, watch.go, local_copy.go). No type of rqlite is visible outside this package.
package raft

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"time"

	"seikan/migrations"
)

// Layer is one stream of a node's multiplexed port: it accepts connections and dials the same
// stream of another node. TLS, if configured, is inside.
type Layer interface {
	net.Listener
	Dial(address string, timeout time.Duration) (net.Conn, error)
}

// Config configures Open. Zero values are replaced by the defaults named here.
type Config struct {
	// Dir holds the node's state and its ID. It must be on a local disk and be used by one process at
	// a time.
	Dir string
	// ID is proposed for a new Dir; empty means a random one. An ID already stored in Dir takes
	// precedence.
	ID string
	// Advertise is the host:port at which the other nodes reach this one.
	Advertise string
	// KnownAddresses returns the host:port of every node in the member list. It is needed when all
	// nodes have new addresses. Nil means that there is no list.
	KnownAddresses func(context.Context) []string
	// ClusterID returns the ID of this node's cluster, or "" before it has joined one. Nil means always "".
	ClusterID func() string
	// NonVoter nodes never vote or lead. Workers are non-voters.
	NonVoter bool
	// RefuseWrites, if not empty, refuses forwarded writes from the start and gives the reason, like
	// Node.RefuseWrites. The release that the next call of Node.RefuseWrites returns ends it.
	RefuseWrites string
	// Raft and Cluster are two streams of the node's port. Node.Close closes both.
	Raft, Cluster Layer
	// Log also receives the messages of rqlite and hashicorp/raft; nil means slog.Default().
	Log *slog.Logger
	// Level is the lowest level of hashicorp/raft's messages: DEBUG, INFO, WARN (default) or ERROR.
	Level string

	// WorkerLease (8 s) is how long tasks keep running without a master. The timeouts below are
	// derived from it.
	WorkerLease time.Duration
	// Heartbeat (a sixth of WorkerLease, at most 1 s) is the shortest time after which a follower
	// without a leader starts an election; the longest is twice that.
	Heartbeat time.Duration
	// Election (as Heartbeat) is the shortest time that a candidate waits for votes; the longest is
	// twice that. Slow disks make it longer.
	Election time.Duration
	// LeaderLease (three quarters of Heartbeat, at most Heartbeat) is how long a leader stays leader
	// without contact to a majority.
	LeaderLease time.Duration
	// CallTimeout (10 s) limits a call to another node.
	CallTimeout time.Duration
	// LeaderTimeout (6 s) is how long Forwarding waits for a leader before it fails. It is longer if
	// slow disks make elections take longer.
	LeaderTimeout time.Duration

	// MinFreeBytes (128 MiB) is the free disk space below which writes are refused. Below an eighth of
	// it the node stops.
	MinFreeBytes uint64
	// SnapshotEntries (8192) is the number of log entries after which a snapshot is taken.
	SnapshotEntries uint64

	// Migrations is the schema; nil means migrations.All().
	Migrations []migrations.Migration
	// OldestSchema is the oldest schema that this program supports; 0 means
	// migrations.OldestSupported, or all of Migrations if there are fewer.
	OldestSchema int
	// Step is called at each step of joining a cluster, for fault injection; nil means no calls.
	Step func(JoinStep)
	// Clock gives the time at which migrations are applied; nil means time.Now.
	Clock func() time.Time
	// Fatal is called once, when the disk is full or failing and this node's copy may differ from the
	// others'. It must end the process without calling Close; nil means log and exit(1).
	Fatal func(error)

	freeBytes   func(dir string) (uint64, error)        // replaced by tests
	measureSync func(dir string) (time.Duration, error) // replaced by tests

	grace func() <-chan time.Time // replaced by tests
}

func (c *Config) fill() error {
	switch {
	case c.Dir == "":
		return errors.New("no state directory given")
	case c.Raft == nil || c.Cluster == nil:
		return errors.New("no network layers given")
	}
	if _, _, err := net.SplitHostPort(c.Advertise); err != nil {
		return fmt.Errorf("advertised address %q: %w; it must be host:port", c.Advertise, err)
	}
	if c.Log == nil {
		c.Log = slog.Default()
	}
	if c.Level == "" {
		c.Level = "WARN"
	}
	defaults := func(d *time.Duration, v time.Duration) {
		if *d == 0 {
			*d = v
		}
	}
	defaults(&c.WorkerLease, 8*time.Second)
	c.deriveTimeouts()
	defaults(&c.CallTimeout, 10*time.Second)
	defaults(&c.LeaderTimeout, 6*time.Second)
	if c.MinFreeBytes == 0 {
		c.MinFreeBytes = 128 << 20
	}
	if c.SnapshotEntries == 0 {
		c.SnapshotEntries = 8192
	}
	if c.Migrations == nil {
		c.Migrations = migrations.All()
	}
	if c.OldestSchema == 0 {
		c.OldestSchema = min(migrations.OldestSupported, len(c.Migrations))
	}
	if c.ClusterID == nil {
		c.ClusterID = func() string { return "" }
	}
	if c.Step == nil {
		c.Step = func(JoinStep) {}
	}
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.freeBytes == nil {
		c.freeBytes = freeBytes
	}
	if c.grace == nil {
		c.grace = replacedLeaderGrace
	}
	if c.measureSync == nil {
		c.measureSync = syncTime
	}
	if c.Fatal == nil {
		log := c.Log
		c.Fatal = func(err error) {
			log.Error("state store failed, stopping this process", "error", err)
			os.Exit(1)
		}
	}
	return nil
}
