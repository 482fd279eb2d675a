package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"seikan/appliance/cluster"
	"seikan/db/raft"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
)

// leader is what this node does while it leads the cluster.
type leader struct {
	*core
	formation *cluster.Formation
	bootstrap *cluster.Bootstrap
	keys      *cluster.Keyring
	quorum    *cluster.Quorum
	storages  *storages
	uploads   *stateBackups
	gate      *upgradeGate
	goodbyes  leavingNodes
	schedules func(context.Context, *state.Jobs) // sends the alerts of scheduled jobs
	// recheckUsers asks the providers of single sign-on about their users.
	recheckUsers func(context.Context)
	full         bool // the disk was too full to become master, which has been logged
}

// fullDiskWait is the pause before another try to become master on a full disk.
const fullDiskWait = 5 * time.Second

// leadWhenElected runs the master whenever this node is the Raft leader.
func (l *leader) leadWhenElected(ctx context.Context) {
	changes, cancel := l.Raft.LeaderChanges()
	defer cancel()
	for ctx.Err() == nil {
		if !l.Raft.IsLeader() {
			select {
			case <-ctx.Done():
			case <-changes:
			}
			continue
		}
		l.lead(ctx, changes)
	}
}

func (l *leader) lead(ctx context.Context, changes <-chan struct{}) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	wg.Go(func() {
		for l.Raft.IsLeader() && ctx.Err() == nil {
			select {
			case <-ctx.Done():
			case <-changes:
			}
		}
		cancel()
	})
	if err := l.Raft.WaitReady(ctx); err != nil {
		if ctx.Err() == nil {
			l.Log.Error("the state store is not ready", "error", err)
			_ = clock.Sleep(ctx, time.Second)
		}
		return
	}
	if l.formation.Current(ctx) != nil {
		return
	}
	wg.Go(func() { l.quorum.KeepVoters(ctx) })
	if l.Config.Witness {
		wg.Go(func() { l.quorum.Yield(ctx) })
	}
	wg.Go(func() { l.uploads.sendHeartbeats(ctx) })
	if err := l.settle(ctx); err != nil {
		if ctx.Err() == nil {
			l.Log.Error("master initialization failed; retrying", "error", err)
			_ = clock.Sleep(ctx, time.Second)
		}
		return
	}
	wg.Go(func() { l.gate.record(ctx) })
	wg.Go(func() { l.uploads.backUp(ctx) })
	wg.Go(func() { besides(ctx, l.Log, "copying cursors", l.copyCursors) })
	wg.Go(func() { l.storages.keepStorages(ctx) })
	l.keepHistory(ctx, &wg)
	wg.Go(func() { besides(ctx, l.Log, "removing stored passwords", l.scrubState) })
	wg.Go(func() { l.schedules(ctx, l.Master.Jobs) })
	wg.Go(func() { l.startSavedJobs(ctx) })
	wg.Go(func() { l.monitorAlerts(ctx) })
	wg.Go(func() { l.verifySavedJobs(ctx) })
	wg.Go(func() { l.cleanUp(ctx) })
	wg.Go(func() { l.expireRowData(ctx) })
	wg.Go(func() { l.countRejected(ctx) })
	wg.Go(func() { l.recheckUsers(ctx) })
	if l.Config.EarlyDeathProof {
		wg.Go(func() { l.quorum.ProveDeaths(ctx) })
	}
	switch err := l.Master.Run(ctx); {
	case err == nil || ctx.Err() != nil:
		l.full = false
	case errors.Is(err, raft.ErrDiskLow):
		if !l.full {
			l.Log.Error("this node cannot be master until disk space is free", "error", err)
		}
		l.full = true
		_ = clock.Sleep(ctx, fullDiskWait)
	default:
		l.full = false
		l.Log.Warn("stepped down as master", "error", err)
		_ = clock.Sleep(ctx, 200*time.Millisecond)
	}
}
