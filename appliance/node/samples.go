package node

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/history"
	"seikan/db"
	"seikan/db/raft"
	"seikan/db/views"
	"seikan/engine/foundation/release"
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

// receivers returns the addresses of the holders, except those of earlier releases, which ask for the journal.
func (r *record) receivers() (addrs []string) {
	old := r.oldNodes()
	for _, m := range r.holders.all() {
		if !old[m.ID] {
			addrs = append(addrs, m.Addr)
		}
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

// oldNodes returns the IDs of the nodes that are online with a release in which every node keeps the history.
func (r *record) oldNodes() map[string]bool {
	old := map[string]bool{}
	for _, m := range r.gossip.Members() {
		if !release.BoundedReplicas.In(cmp.Or(m.Release, release.Unreported)) {
			old[m.NodeID] = true
		}
	}
	return old
}

// collect asks the nodes of earlier releases, which do not push, for what they have sampled.
func (r *record) collect(ctx context.Context) ([]views.Batch, error) {
	members, err := r.Raft.Members()
	if err != nil {
		return nil, err
	}
	old := r.oldNodes()
	members = slices.DeleteFunc(slices.Clone(members), func(m raft.Member) bool { return !old[m.ID] })
	var wg sync.WaitGroup
	found := make([][]views.Batch, len(members))
	failed := make([]error, len(members))
	next := make([]history.Cursor, len(members))
	for i, m := range members {
		next[i] = r.read[m.ID]
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			for more := true; more; {
				var page history.JournalPage
				if failed[i] = methodHistorySince.Call(ctx, r.peers.To(m.Addr), next[i], &page); failed[i] != nil {
					return
				}
				found[i] = append(found[i], page.Batches...)
				next[i] = history.Cursor{Life: page.Life, After: page.Last}
				more = page.More
			}
		})
	}
	wg.Wait()
	for i, m := range members {
		r.read[m.ID] = next[i]
	}
	if err := errors.Join(failed...); err != nil { // nodes that are offline or older are no problem of this one
		r.Log.Debug("some nodes did not report their history", "error", err)
	}
	return slices.Concat(found...), nil
}

// totals asks the master for the totals that have changed.
func (r *record) totals(ctx context.Context, q history.TotalsRequest) (changes history.Totals, err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if leader, _ := r.Raft.Leader(); r.oldNodes()[leader] {
		return r.oldFeed.Since(ctx, q)
	}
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

func (r *record) oldTotals(ctx context.Context) (all history.Totals, err error) {
	if err := methodCountersAll.Call(ctx, r.peers.ToMaster(), api.Empty{}, &all.Counters); err != nil {
		return all, err
	}
	_ = methodTablesProgress.Call(ctx, r.peers.ToMaster(), api.Empty{}, &all.Progress) // not every earlier release has it
	return all, nil
}
