package node

import (
	"context"
	"time"

	"seikan/appliance/history"
	"seikan/db"
	"seikan/db/views"
)

// sample pushes what this node does to the holders, until ctx ends or flush is called.
func (r *record) sample(ctx context.Context, restarted bool) {
	r.sampler.Node = r.Raft.ID()
	r.sampler.Tables = func(jobID string) map[int64][]string { return r.tablesOf(ctx, jobID) }
	recorder := &history.Recorder{Sampler: r.sampler, Tasks: r.worker.Tasks, Usage: r.usage, Self: r.self, Restarted: restarted}
	pusher := &history.Pusher{Journal: r.journal, Log: r.Log, Holders: r.receivers, Send: r.send}
	sampling, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan struct{})
	defer close(ended)
	r.endSampling.Store(new(func() {
		stop()
		<-ended
	}))
	recorder.Run(sampling, pusher)
	recorder.Flush(ctx, pusher, time.Now())
}

// flush sends the last samples of a stopping node. Its own keeper must still run.
func (r *record) flush() {
	if end := r.endSampling.Load(); end != nil {
		(*end)()
	}
}

func (r *record) tablesOf(ctx context.Context, jobID string) map[int64][]string {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	job, err := r.jobs.Job(db.Stale(ctx), jobID)
	if err != nil { // the sinks count their rows without table until the next try
		return nil
	}
	return history.TablesOf(job)
}

// receivers returns the addresses of the holders.
func (r *record) receivers() (addrs []string) {
	for _, m := range r.holders.all() {
		addrs = append(addrs, m.Addr)
	}
	return addrs
}

func (r *record) send(ctx context.Context, holder string, batches []views.Batch) (life string, err error) {
	if holder == r.holders.network.Advertised() {
		return r.receive(ctx, batches)
	}
	err = methodHolderSamples.Call(ctx, r.peers.To(holder), batches, &life)
	return life, err
}

func (r *record) receive(ctx context.Context, batches []views.Batch) (life string, err error) {
	return r.withKeeper(ctx, func(ctx context.Context, k *history.Keeper) error { return k.Receive(ctx, batches) })
}

// totals asks the master for the totals that have changed.
func (r *record) totals(ctx context.Context, q history.TotalsRequest) (changes history.Totals, err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	err = methodHolderTotals.Call(ctx, r.peers.ToMaster(), q, &changes)
	return changes, err
}

func (r *record) totalsHere(context.Context) (all history.Totals, err error) {
	if all.Counters, err = r.Master.AllCounters(); err != nil {
		return all, err
	}
	all.Progress, err = r.Master.TableProgress()
	return all, err
}
