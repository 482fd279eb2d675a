package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"seikan/appliance/api"
	"seikan/db/durable"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/worker"
)

// drainedFile exists in the state directory while an administrator has drained the node.
const drainedFile = "drained"

const (
	// drainPatience is how long the tasks of a draining node may take to end with a checkpoint, unless
	// drain-seconds is set: somewhat longer than the master waits for a checkpoint.
	drainPatience = 20 * time.Second
	// drainWithin is the limit for the whole drain, unless drain-seconds is set.
	drainWithin = 30 * time.Second
)

// draining reports whether the node accepts no tasks, because it is drained or stops.
func (p *placement) draining() bool { return p.drained.Load() || p.stopping.Load() }

// announceLeaving must follow each change of whether the node is drained or stops.
func (p *placement) announceLeaving() { p.quorum.Gossip.SetLeaving(p.draining() && !p.restarting()) }

// recallDrain continues the drain of an earlier process.
func (p *placement) recallDrain() error {
	_, err := os.Stat(filepath.Join(p.Config.StateDir, drainedFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read whether this node is drained: %w", err)
	}
	p.drained.Store(true)
	p.announceLeaving()
	p.Log.Warn("this node is still drained and accepts no tasks", "hint", p.undrainAdvice())
	return nil
}

func (p *placement) undrainAdvice() string {
	return "to end the drain, run: seikan node drain " + p.Raft.Addr() + " --off"
}

// storeDrain makes a drain, or its end, outlast this process.
func (p *placement) storeDrain(on bool) error {
	path := filepath.Join(p.Config.StateDir, drainedFile)
	if on {
		return durable.Write(path, nil)
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return durable.SyncDir(p.Config.StateDir)
}

func (p *placement) drainNode(ctx context.Context, q api.NodeRequest) (api.Drained, error) {
	var out api.Drained
	id, addr, err := p.peers.Find(q.Node)
	if err != nil {
		return out, err
	}
	var homeless map[string]string
	if q.On { // an error is ignored, because a drain needs no master
		asking, cancel := context.WithTimeout(ctx, askReleaseWithin)
		_ = methodHomeless.Call(asking, p.peers.ToMaster(), api.NodeRequest{Node: id}, &homeless)
		cancel()
	}
	err = methodDraining.Call(ctx, p.peers.To(addr), q, &out)
	out.Waiting = homeless
	if err == nil && q.On {
		p.audit(ctx, state.NodeDrained, q.Node)
	} else if err == nil {
		p.audit(ctx, state.NodeResumed, q.Node)
	}
	return out, err
}

func (p *placement) setDraining(ctx context.Context, q api.NodeRequest) (api.Drained, error) {
	p.changingDrain.Lock()
	defer p.changingDrain.Unlock()
	if err := p.storeDrain(q.On); err != nil {
		return api.Drained{}, fmt.Errorf("record whether this node is drained: %w", err)
	}
	p.drained.Store(q.On)
	p.announceLeaving()
	p.Log.Info("drain setting changed by an administrator", "draining", q.On)
	if p.stopping.Load() { // the setting is for the next process
		return api.Drained{}, nil
	}
	if !q.On {
		p.worker.Resume()
		return api.Drained{}, p.waitReported(ctx)
	}
	awaited, wait := p.worker.CompleteSplits()
	if len(awaited) > 0 {
		p.Log.Info("the drain waits for jobs that would repeat rows if they moved within a split", "jobs", awaited)
	}
	p.Background.Go(func() {
		if !wait() || p.stopping.Load() {
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(p.Config.Drain, drainWithin))
		defer cancel()
		p.drain(ctx)
	})
	return api.Drained{Awaited: awaited}, nil
}

// drain waits until the master, which may be this node, has ended the tasks of this node with a checkpoint, and then
// transfers leadership and its vote.
func (p *placement) drain(ctx context.Context) {
	patience := drainPatience
	if end, ok := ctx.Deadline(); ok { // leave time to stop what has not ended by then
		patience = time.Until(end) * 2 / 3
	}
	switch err := p.worker.Drain(ctx, patience); {
	case errors.Is(err, worker.ErrResumed):
		return
	case err != nil:
		p.Log.Warn("could not tell the master that the tasks of this node have stopped", "error", err)
	default:
		p.awaitRecorded(ctx)
	}
	p.handOver(ctx)
	p.giveUpVote(ctx)
}

// giveUpVote waits until a spare has taken the vote of this node, if there is one.
func (p *placement) giveUpVote(ctx context.Context) {
	if !p.quorum.LosesVote() {
		return
	}
	if err := p.quorum.GiveUpVote(ctx); err != nil {
		p.Log.Warn("this node keeps its vote; wait until the cluster has replaced it before you stop another voter", "error", err)
	}
}

// awaitRecorded waits briefly until the master has recorded how the tasks of this node ended, which makes the worker forget them.
// Until then it has only their reports, and the next master would take them for lost.
func (p *placement) awaitRecorded(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	for len(p.worker.Tasks()) > 0 {
		if clock.Sleep(ctx, 10*time.Millisecond) != nil {
			return
		}
	}
}

// handOver transfers leadership, if this node leads others.
func (p *placement) handOver(ctx context.Context) {
	members, err := p.Raft.Members()
	alone := err == nil && len(members) <= 1
	if alone || !p.Raft.IsLeader() {
		return
	}
	if _, err := p.quorum.HandOver(ctx, api.NodeRequest{}); err != nil {
		p.Log.Info("leadership was not transferred", "error", err)
	}
}

// announceReturn makes the streaming pipelines of this node wait for its next process, unless that would be drained.
// It must precede the drain.
func (p *placement) announceReturn(ctx context.Context) {
	if p.drained.Load() {
		return
	}
	p.handOver(ctx) // only a master that has seen the announcement waits
	p.returning.Store(true)
	p.Log.Info("restarting: streaming pipelines wait for this node")
}

// restarting reports whether the node stops, and its next process will accept tasks.
func (p *placement) restarting() bool {
	return p.stopping.Load() && p.returning.Load() && !p.drained.Load()
}
