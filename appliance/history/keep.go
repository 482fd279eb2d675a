package history

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"seikan/db/views"
	"seikan/engine/foundation/outage"
)

// Keeper keeps the history database of a node: it copies the replicated state, stores what the nodes have sampled, and deletes
// what has expired. Everything is written by one goroutine, so nothing of it can delay a job.
type Keeper struct {
	Copy *Copy
	Log  *slog.Logger
	Now  func() time.Time
	// Room returns an error while too little disk space is free: the state and the jobs need it more. nil: there is always enough.
	Room func() error
	// Self describes this node, and Nodes are the members of the cluster as it sees them.
	Self  func() views.Node
	Nodes func() []views.Node
	// Totals is Feed.Since of the master.
	Totals func(context.Context, TotalsRequest) (Totals, error)
	// Collect returns the new samples of nodes that do not call Receive. It is called once in each step, and may be nil.
	Collect func(ctx context.Context) ([]views.Batch, error)
	Gap     *Gap // nil: there is no cluster

	// Kept is how long runs, events and checkpoints are kept, MetricsKept how long metrics are.
	Kept, MetricsKept time.Duration

	missing  atomic.Int64 // see MissingSince
	examined atomic.Bool  // missing is known
	complete bool         // this is stored

	expired    time.Time // when old rows were deleted last
	tidied     time.Time // and those that no run needs
	introduced bool      // the nodes are in the database
	collected  time.Time // begin of the step
	counted    time.Time
	totals     storedTotals
	inbox      inbox
	waiting    []pendingReports
}

// Run keeps the history until ctx ends, or until the file is damaged, which the error then says.
func (k *Keeper) Run(ctx context.Context) error {
	for {
		if err := k.keep(ctx); !errors.Is(err, errNewGap) {
			return err
		}
	}
}

// errNewGap ends keep, so that it looks for the gap again.
var errNewGap = errors.New("this node has missed events")

func (k *Keeper) keep(ctx context.Context) error {
	missed := false
	if k.Gap != nil {
		k.complete = false
		k.Copy.missed = func(ctx context.Context) error {
			missed = true
			return widenGap(ctx, k.Copy.To)
		}
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	failures := outage.Log{To: k.Log, What: "the history of jobs is not up to date; jobs are not affected", Tolerate: 5}
	filling := k.fillGap(ctx)
	for more := true; more; more = k.inbox.sleep(ctx) {
		err := k.Pass(ctx)
		switch {
		case missed && !views.Damaged(err):
			err = errNewGap
		case err == nil:
			err = k.merge(ctx)
		}
		if views.Damaged(err) || errors.Is(err, errNewGap) {
			stop()
			<-filling
			return err
		}
		failures.Note(ctx, err)
	}
	<-filling
	return nil
}

// Once brings the history up to date, for a process that does not keep it.
func (k *Keeper) Once(ctx context.Context) error {
	err := k.Pass(ctx)
	for err == nil && k.Copy.behind() {
		err = k.Copy.Pass(ctx)
	}
	return err
}

// fillGap begins to get what this node has missed. The channel is closed at the end.
func (k *Keeper) fillGap(ctx context.Context) <-chan struct{} {
	over := make(chan struct{})
	if k.Gap == nil {
		close(over)
		return over
	}
	if k.Gap.parts == nil {
		k.Gap.parts = make(chan part)
	}
	defer k.examined.Store(true)
	since, err := findGap(ctx, k.Copy.To, k.Now())
	if err != nil || since.IsZero() {
		close(over)
		return over
	}
	k.missing.Store(since.UnixMilli())
	go func() {
		defer close(over)
		if k.Gap.fill(ctx, since, k.Now().Add(-k.Kept)) {
			k.missing.Store(0)
		}
	}()
	return over
}

// Started reports whether Run has looked for a gap, so that MissingSince is valid.
func (k *Keeper) Started() bool { return k.examined.Load() }

// Complete reports whether this node is known to lack nothing.
func (k *Keeper) Complete() bool { return k.Started() && k.MissingSince().IsZero() }

// MissingSince returns since when this node lacks history, zero if it has everything.
func (k *Keeper) MissingSince() time.Time {
	if since := k.missing.Load(); since > 0 {
		return time.UnixMilli(since)
	}
	return time.Time{}
}

// Adopt merges the history that another node has from a time on, so that the node can delete it. It may be called while Run runs,
// and ctx must end with Run.
func (k *Keeper) Adopt(ctx context.Context, node string, since, until time.Time) error {
	if !k.Complete() || !k.Gap.adopting.TryLock() {
		return ErrBusy
	}
	defer k.Gap.adopting.Unlock()
	if oldest := k.Now().Add(-k.Kept); since.Before(oldest) {
		since = oldest
	}
	return k.Gap.fillFrom(ctx, node, since, until)
}

// ErrBusy is the error of Adopt while the history of another node is being copied.
var ErrBusy = errors.New("the node is copying the history of another node")

// merge adds a part that has arrived from another node, and notes when nothing is missing any more.
func (k *Keeper) merge(ctx context.Context) error {
	if k.Gap == nil {
		return nil
	}
	select {
	case p := <-k.Gap.parts:
		err := k.Copy.To.Merge(ctx, p.path)
		p.merged <- err
		return err
	default:
	}
	if k.complete || k.missing.Load() > 0 {
		return nil
	}
	k.complete = true
	return k.Copy.To.Put(ctx, views.Batch{Marks: map[string]int64{views.MarkGap: 0}})
}

// Pass does what is due.
func (k *Keeper) Pass(ctx context.Context) error {
	if k.Room != nil {
		if err := k.Room(); err != nil {
			return err
		}
	}
	if !k.introduced { // runs and events refer to nodes
		if err := k.Copy.To.Put(ctx, views.Batch{Nodes: append([]views.Node{k.Self()}, k.Nodes()...)}); err != nil {
			return err
		}
		k.introduced = true
	}
	_, err := k.Copy.To.Upkeep(ctx, k.Now())
	return errors.Join(k.Copy.Pass(ctx), k.collect(ctx), k.count(ctx), k.expire(ctx), err)
}

const (
	expireEvery = time.Minute
	tidyEvery   = 24 * time.Hour
	// stepsKept is how long metrics every 5 seconds are kept.
	stepsKept = time.Hour
)

func (k *Keeper) expire(ctx context.Context) error {
	now := k.Now()
	if now.Sub(k.expired) < expireEvery {
		return nil
	}
	k.expired = now
	if err := k.Copy.To.Expire(ctx, views.Limits{Runs: now.Add(-k.Kept), Minutes: now.Add(-k.MetricsKept), Steps: now.Add(-stepsKept)}); err != nil {
		return err
	}
	if now.Sub(k.tidied) < tidyEvery {
		return nil
	}
	k.tidied = now
	return k.Copy.To.Tidy(ctx)
}
