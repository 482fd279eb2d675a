package history

import (
	"context"
	"maps"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/db/views"
)

// liveJobs is what Copy knows of the jobs that have not ended. Events and new checkpoints tell which of them have changed. A
// pipeline changes without an event, but usually soon after one, so jobs stay active for some passes. A sweep finds the rest.
type liveJobs struct {
	byID     map[string]*liveJob
	active   map[string]int  // for how many more passes a job is examined
	reread   map[string]bool // jobs whose rows were read since the totals took this set
	sweep    []string        // jobs that the present sweep has yet to examine
	sweepSeq int64           // the newest write when it began
}

type liveJob struct {
	row     state.Job
	version string
	next    map[int64]int64 // by pipeline: the first checkpoint that may still change
}

const (
	activePasses = 15
	sweptAtOnce  = 100
)

func newLiveJobs() liveJobs {
	return liveJobs{byID: map[string]*liveJob{}, active: map[string]int{}, reread: map[string]bool{}}
}

// sweptAt reports whether all jobs were examined after a write.
func (l *liveJobs) sweptAt(seq int64) bool { return len(l.sweep) == 0 && l.sweepSeq == seq }

// due returns the active jobs and the next ones of the sweep.
func (l *liveJobs) due(seq int64) []string {
	if len(l.sweep) == 0 {
		l.sweep = slices.Collect(maps.Keys(l.byID))
		l.sweepSeq = seq
	}
	n := min(len(l.sweep), sweptAtOnce)
	ids := slices.Clone(l.sweep[:n])
	l.sweep = l.sweep[n:]
	for id := range l.active {
		ids = append(ids, id)
		l.active[id]--
		if l.active[id] == 0 {
			delete(l.active, id)
		}
	}
	return ids
}

// update takes the rows of a job that were read. r is nil if the job was deleted.
func (l *liveJobs) update(id, version string, r *state.Record) {
	l.reread[id] = true
	if r == nil || r.Job.ID == "" {
		delete(l.byID, id)
		return
	}
	j := &liveJob{row: r.Job, version: version, next: map[int64]int64{}}
	var before map[int64]int64
	if old := l.byID[id]; old != nil && old.row.RunNo == r.Job.RunNo {
		before = old.next
	}
	for _, p := range r.Pipelines {
		j.next[p.ID] = before[p.ID]
	}
	l.byID[id] = j
	l.active[id] = activePasses
}

// candidates returns the jobs that may have changed without an event.
func (c *Copy) candidates(ctx context.Context, seq int64) ([]string, error) {
	if c.seq < 0 {
		c.live.sweepSeq = seq
		return c.Jobs.LiveIDs(ctx)
	}
	ids, err := c.Jobs.CheckpointedAfter(ctx, c.seq)
	return append(ids, c.live.due(seq)...), err
}

// changes copies new events, and the jobs and checkpoints that have changed until the write seq.
func (c *Copy) changes(ctx context.Context, seq int64, now time.Time) error {
	ids, err := c.candidates(ctx, seq)
	if err != nil {
		return err
	}
	for more := true; more; ids = nil {
		events, err := c.nextEvents(ctx)
		if err != nil {
			return err
		}
		var b views.Batch
		last := c.event
		for _, e := range events {
			addEvent(&b, e, c.numbering.Of(e))
			last = e.ID
			if e.JobID != "" {
				ids = append(ids, e.JobID)
			}
			if j := c.live.byID[e.JobID]; j != nil {
				j.version = "outdated"
			}
		}
		if err := c.examine(ctx, ids, &b); err != nil {
			return err
		}
		if c.rest == nil {
			b.Marks = c.eventMarks(last)
		}
		more = len(events) == atOnce
		if !more {
			b.AsOf = now
		}
		if err := c.putRedacted(ctx, b); err != nil {
			return err
		}
		c.event = last
	}
	return nil
}

// examine adds what has changed of some jobs, and forgets those that have ended.
func (c *Copy) examine(ctx context.Context, ids []string, b *views.Batch) error {
	slices.Sort(ids)
	for some := range slices.Chunk(slices.Compact(ids), atOnce) {
		if err := c.changedRecords(ctx, some, b); err != nil {
			return err
		}
		if err := c.newCheckpoints(ctx, some, b); err != nil {
			return err
		}
		for _, id := range some {
			if j := c.live.byID[id]; j == nil || j.row.Status.Ended() {
				delete(c.live.byID, id)
				delete(c.live.active, id)
			}
		}
	}
	return nil
}

// changedRecords adds the jobs whose version is new. Versions are read first, so a row that changes in between is read again.
func (c *Copy) changedRecords(ctx context.Context, ids []string, b *views.Batch) error {
	versions, err := c.Jobs.RecordVersions(ctx, ids)
	if err != nil {
		return err
	}
	changed := slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		j := c.live.byID[id]
		return j != nil && j.version == versions[id]
	})
	if len(changed) == 0 {
		return nil
	}
	records, err := c.Jobs.Records(ctx, changed)
	if err != nil {
		return err
	}
	for _, id := range changed {
		c.live.update(id, versions[id], records[id])
	}
	return c.addRecords(ctx, changed, records, b)
}

// newCheckpoints adds the checkpoints of some jobs that are new or were pending.
func (c *Copy) newCheckpoints(ctx context.Context, ids []string, b *views.Batch) error {
	var from []state.Key
	for _, id := range ids {
		if j := c.live.byID[id]; j != nil {
			for pipeline, next := range j.next {
				from = append(from, state.Key{JobID: id, PipelineID: pipeline, ID: next})
			}
		}
	}
	if len(from) == 0 {
		return nil
	}
	rows, err := c.Jobs.CheckpointsFrom(ctx, from)
	if err != nil {
		return err
	}
	pending := map[state.Key]bool{}
	for _, r := range rows { // in the order of their numbers
		b.Checkpoints = append(b.Checkpoints, checkpointOf(r))
		pipeline := state.Key{JobID: r.JobID, PipelineID: r.PipelineID}
		if r.Status == state.CheckpointPending {
			pending[pipeline] = true
			c.live.active[r.JobID] = max(c.live.active[r.JobID], 1)
		}
		if !pending[pipeline] {
			c.live.byID[r.JobID].next[r.PipelineID] = r.ID + 1
		}
	}
	return nil
}
