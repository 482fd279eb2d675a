package node

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
	"seikan/storage/open"
)

// settle completes a restore that a crash interrupted. Jobs must not resume before that. Otherwise it reads no job, because
// no lease is renewed until it returns.
func (l *leader) settle(ctx context.Context) error {
	if err := l.bootstrap.AfterRecover(ctx); err != nil {
		return err
	}
	if err := checkpoint.FinishRecovery(ctx, l.Master.Jobs, l.Blobs, l.Log); err != nil {
		return fmt.Errorf("settle the restored state: %w", err)
	}
	return l.keys.Refresh(ctx) // backups must not begin with an older key
}

// letGo is how long storage operations may take to stop once this node is no longer master.
const letGo = 5 * time.Second

// besides runs a storage operation of the master until ctx ends. If a storage hangs, such as a mount whose
// server is offline, the operation is abandoned, so that the node can still become master again or stop. An
// abandoned operation does no harm next to those of another master.
func besides(ctx context.Context, log *slog.Logger, what string, do func(context.Context)) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		do(ctx)
	}()
	select {
	case <-done:
		return
	case <-ctx.Done():
	}
	patience := time.NewTimer(letGo)
	defer patience.Stop()
	select {
	case <-done:
	case <-patience.C:
		log.Warn("a storage is not responding: an operation on it is abandoned", "operation", what, "after", letGo)
	}
}

// keepStorages keeps the storages clean while this node is the master.
func (t *storages) keepStorages(ctx context.Context) {
	k := storageKeeper{sweeper: checkpoint.Sweeper{Jobs: t.Master.Jobs, Blobs: t.Blobs, Log: t.Log, Retained: t.Config.Checkpoint.MaxRetained},
		stores: []storage.Store{t.Blobs}, log: t.Log, after: time.Minute, every: time.Hour, daily: 24 * time.Hour}
	if t.Backups != nil {
		k.stores = append(k.stores, t.Backups)
	}
	besides(ctx, t.Log, "cleaning up storages", k.run)
}

// storageKeeper deletes expired checkpoints, and files that killed writers left behind at least a day ago.
type storageKeeper struct {
	sweeper checkpoint.Sweeper
	stores  []storage.Store
	log     *slog.Logger
	after   time.Duration // before the first sweep, so that jobs resume first
	every   time.Duration // between sweeps
	daily   time.Duration // between removals of what killed writers left
}

func (k storageKeeper) run(ctx context.Context) {
	warned := map[string]bool{}
	if others, err := k.sweeper.ForeignClusters(ctx); err == nil { // otherwise the first sweep reports the error
		k.tellOf(others, warned)
	}
	k.tidy(ctx)
	tidied := time.Now()
	for wait := k.after; clock.Sleep(ctx, wait) == nil; wait = k.every {
		did, err := k.sweeper.Run(ctx)
		k.tellOf(did.Others, warned)
		if err != nil && ctx.Err() == nil {
			k.log.Warn("cannot delete all expired checkpoints; retrying later", "error", err)
		} else if len(did.Deleted) > 0 {
			k.log.Info("deleted expired checkpoints", "objects", len(did.Deleted), "bytes", did.Bytes)
		}
		if time.Since(tidied) >= k.daily {
			k.tidy(ctx)
			tidied = time.Now()
		}
	}
}

// tellOf warns once about each other cluster that uses the same checkpoint storage.
func (k storageKeeper) tellOf(others []checkpoint.ForeignCluster, warned map[string]bool) {
	for _, o := range others {
		if !warned[o.Cluster] {
			k.log.Warn("ANOTHER CLUSTER KEEPS ITS CHECKPOINTS IN THE SAME PLACE, or has left them there; they are left alone. Give each cluster its own namespace: seatunnel.engine.checkpoint.storage.plugin-config.namespace in seatunnel.yaml",
				"storage", k.sweeper.Blobs.String(), "cluster", o.Name, "id", o.Cluster, "job", o.Job)
		}
		warned[o.Cluster] = true
	}
}

func (k storageKeeper) tidy(ctx context.Context) {
	for _, store := range k.stores {
		if err := open.Sweep(ctx, store); err != nil && ctx.Err() == nil {
			k.log.Warn("cannot remove all unfinished uploads; retrying later", "storage", store.String(), "error", err)
		}
	}
}
