package node

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"seikan/appliance/testbed/testlog"
	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/storage"
	blobs "seikan/storage/local"
)

// loner is a cluster of one node that may lose its disk, but keeps its configuration and storages.
type loner struct {
	t       *testing.T
	dir     string
	port    int
	name    string
	blobs   storage.Store // replaces the local one
	backups storage.Store
	minFree int64
	node    *Server
	log     testlog.Log
}

func newLoner(t *testing.T) *loner {
	l := &loner{t: t, dir: t.TempDir(), port: freePorts(t, 1)[0], name: "test"}
	l.backups = l.store("backups")
	t.Cleanup(func() {
		l.stop()
		if t.Failed() {
			t.Log(l.log.String())
		}
	})
	return l
}

func (l *loner) store(name string) storage.Store {
	l.t.Helper()
	s, err := blobs.Open(filepath.Join(l.dir, name))
	if err != nil {
		l.t.Fatal(err)
	}
	return s
}

func (l *loner) keyFile() string  { return filepath.Join(l.dir, "config", "key") }
func (l *loner) stateDir() string { return filepath.Join(l.dir, "state") }

func (l *loner) start() error {
	l.t.Helper()
	if l.blobs == nil {
		l.blobs = l.store("checkpoints")
	}
	cfg := &config.Config{StateDir: l.stateDir(), MinFreeBytes: l.minFree, Role: config.Hybrid, ClusterName: l.name, BackupCount: 1, Slots: config.Slots{Dynamic: true},
		Network:    config.Network{Port: l.port, PortCount: 1, Members: []config.Member{{Host: "127.0.0.1", Port: l.port}}},
		Checkpoint: config.Checkpoint{Interval: time.Second, Timeout: 30 * time.Second, MaxRetained: 3}, Lease: 4 * time.Second,
		MapStore: config.MapStore{Enabled: true, ClusterName: "copied"}, VoterReplace: time.Minute, ClusterKeyFile: l.keyFile()}
	s, err := Start(l.t.Context(), StartOptions{Config: cfg, Blobs: l.blobs, Backups: l.backups, Version: "test", Log: slog.New(slog.NewTextHandler(&l.log, nil)),
		Fatal: func(err error) { l.t.Error(err) }})
	l.node = s
	return err
}

func (l *loner) stop() {
	if l.node != nil {
		l.node.Stop(context.Background())
		l.node = nil
	}
}

func (l *loner) serve() {
	l.t.Helper()
	if err := l.start(); err != nil {
		l.t.Fatal(err)
	}
	wait.For(l.t, "the node serves", func() bool { return l.node.Ready(l.t.Context()) })
}

// loseDisk stops the node and deletes its disk. It also deletes the last heartbeat, which would delay the next
// start by some seconds.
func (l *loner) loseDisk() {
	l.t.Helper()
	l.stop()
	if err := errors.Join(os.RemoveAll(l.stateDir()), os.RemoveAll(filepath.Join(l.dir, "backups", "copied", "state", "alive"))); err != nil {
		l.t.Fatal(err)
	}
}

// submit submits a small job and waits until it ends.
func (l *loner) submit(id string) {
	l.t.Helper()
	text := `{"env":{},"source":[{"plugin_name":"FakeSource","row.num":1,"schema":{"fields":{"id":"bigint"}}}],"sink":[{"plugin_name":"Assert","rules":{"row_rules":[{"rule_type":"MIN_ROW","rule_value":1}]}}]}`
	if _, err := l.node.jobs.CreateJob(l.t.Context(), state.Submit{ID: id, Name: "n", Mode: "BATCH", Text: text, TextFormat: "json"}, "op-"+id); err != nil {
		l.t.Fatal(err)
	}
	l.ended(id)
}

func (l *loner) ended(id string) {
	l.t.Helper()
	wait.For(l.t, "job "+id+" is finished", func() bool {
		j, err := l.node.jobs.Job(l.t.Context(), id)
		return err == nil && j.Status == state.Finished
	})
}

func (l *loner) knows(id string) bool {
	l.t.Helper()
	_, err := l.node.jobs.Job(l.t.Context(), id)
	if err != nil && !errors.Is(err, state.ErrNotFound) {
		l.t.Fatal(err)
	}
	return err == nil
}

// backUp makes a backup and returns its file.
func (l *loner) backUp() string {
	l.t.Helper()
	var b api.BackupStatus
	wait.For(l.t, "there is a backup", func() (ok bool) {
		var err error
		b, err = l.node.uploads.backUpNow(l.t.Context(), api.Empty{})
		return err == nil
	})
	return filepath.Join(l.dir, "backups", b.Newest)
}

func (l *loner) incarnation() state.Incarnation {
	l.t.Helper()
	i, err := l.node.jobs.Incarnation(l.t.Context())
	if err != nil {
		l.t.Fatal(err)
	}
	return i
}

// A cluster that lost all disks is restored from its newest good backup, in a new incarnation and without
// reusing numbers.
