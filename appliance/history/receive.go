package history

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"seikan/db/views"
)

// inbox has the samples that wait for the next pass, which stores those of all nodes in one transaction.
type inbox struct {
	mu      sync.Mutex
	waiting map[chan error][]views.Batch // by the channel for the result
	wake    context.CancelFunc           // ends the latest sleep
	urgent  bool                         // a node may be waiting to stop
}

// sleep waits until the next pass is due, and reports whether ctx is still alive.
func (in *inbox) sleep(ctx context.Context) bool {
	sleeping, wake := context.WithTimeout(ctx, copyEvery)
	defer wake()
	in.mu.Lock()
	in.wake = wake
	if in.urgent {
		wake()
	}
	in.urgent = false
	in.mu.Unlock()
	<-sleeping.Done()
	return ctx.Err() == nil
}

func hasPartialMinute(b views.Batch) bool {
	return slices.ContainsFunc(b.Measures, func(m views.Measures) bool { return m.Partial })
}

// pendingReports is what nodes have reported of jobs that this node does not know yet.
type pendingReports struct {
	views.Batch
	since time.Time
}

// waitForJob is how long reports wait for their jobs: a node that has just started may be far behind.
const waitForJob = 2 * time.Minute

// Receive returns when a pass has stored the samples of a node. Samples that arrive again replace themselves. It may be called
// while Run runs.
func (k *Keeper) Receive(ctx context.Context, batches []views.Batch) error {
	in := &k.inbox
	stored := make(chan error, 1)
	in.mu.Lock()
	if in.waiting == nil {
		in.waiting = map[chan error][]views.Batch{}
	}
	in.waiting[stored] = batches
	in.urgent = in.urgent || slices.ContainsFunc(batches, hasPartialMinute)
	if in.urgent && in.wake != nil {
		in.wake()
	}
	in.mu.Unlock()
	select {
	case err := <-stored:
		return err
	case <-ctx.Done():
		in.mu.Lock()
		defer in.mu.Unlock()
		delete(in.waiting, stored)
		return ctx.Err()
	}
}

func (in *inbox) take() map[chan error][]views.Batch {
	in.mu.Lock()
	defer in.mu.Unlock()
	all := in.waiting
	in.waiting = nil
	in.urgent = false
	return all
}

// collect stores the samples that have arrived and, once in each step, the members.
func (k *Keeper) collect(ctx context.Context) error {
	now := k.Now()
	received := k.inbox.take()
	newStep := !now.Truncate(step).Equal(k.collected)
	if !newStep && len(received) == 0 {
		return nil
	}
	k.collected = now.Truncate(step)
	failed := k.putWaiting(ctx) // first, because later reports of a task replace earlier ones
	var all views.Batch
	for _, batches := range received {
		for _, b := range batches {
			all.AddSampled(b)
		}
	}
	if newStep {
		failed = errors.Join(failed, k.addStep(ctx, &all))
	}
	err := k.putSampled(ctx, pendingReports{all, now})
	for stored := range received {
		stored <- err
	}
	return errors.Join(failed, err)
}

// addStep adds what Collect returns, and the members.
func (k *Keeper) addStep(ctx context.Context, to *views.Batch) (err error) {
	var collected []views.Batch
	if k.Collect != nil {
		collected, err = k.Collect(ctx)
	}
	for _, b := range collected {
		to.AddSampled(b)
	}
	for _, n := range k.Nodes() {
		to.Nodes = append(to.Nodes, n)
		to.Members = append(to.Members, n.ID)
	}
	return err
}

func (k *Keeper) putWaiting(ctx context.Context) error {
	again := k.waiting
	k.waiting = nil
	for i, reports := range again {
		if err := k.putSampled(ctx, reports); err != nil {
			k.waiting = append(k.waiting, again[i:]...)
			return err
		}
	}
	return nil
}

func (k *Keeper) putSampled(ctx context.Context, reports pendingReports) error {
	err := k.Copy.To.Put(ctx, reports.Batch)
	if left := k.Copy.To.Left(); !left.Empty() && k.Now().Sub(reports.since) < waitForJob {
		k.waiting = append(k.waiting, pendingReports{left, reports.since})
	}
	return err
}
