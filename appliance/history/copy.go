package history

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/runtime/master"
)

// Copy keeps the history database of this node up to date with the replicated state. It reads only this node's copy of
// the state, and little of it while nothing changes.
type Copy struct {
	Jobs *state.Jobs
	To   *views.Writer
	Log  *slog.Logger
	Now  func() time.Time

	// missed is called when events have left the state before they were copied. It is nil if no other node can have them.
	missed func(context.Context) error

	started   bool
	lists     copiedLists
	seq       int64 // of the newest write that was copied
	event     int64 // the newest event that was copied
	report    int64 // the write until which reports were copied
	rest      *rest // what this node has missed of the state; nil: nothing
	numbering state.EventNumbering
	live      liveJobs
	known     map[views.StartKey]bool
	told      time.Time // when the age of the copy was last stored
}

const (
	copyEvery = time.Second
	// tellEvery is how often the age of the copy is stored while nothing changes.
	tellEvery = 2 * time.Second
	// atOnce is how many jobs or events one transaction copies.
	atOnce = 500
)

// Pass copies what has changed since the last pass.
func (c *Copy) Pass(ctx context.Context) error {
	ctx = db.Stale(ctx)
	err := c.pass(ctx)
	if err == nil {
		err = c.copyLists(ctx)
	}
	if err == nil && c.rest != nil {
		err = c.copyRest(ctx)
	}
	if err == nil && c.rest == nil { // a report needs its run
		err = c.copyReports(ctx)
	}
	return err
}

func (c *Copy) pass(ctx context.Context) error {
	now := c.Now()
	if !c.started {
		if err := c.start(ctx); err != nil {
			return err
		}
	}
	replaying, err := c.isReplaying(ctx)
	if err != nil {
		return err
	}
	if replaying {
		c.started = false // the replica may yet turn out to be of another incarnation
		return nil
	}
	seq, err := c.Jobs.Changes(ctx)
	if err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	if seq == c.seq && c.live.sweptAt(seq) {
		if now.Sub(c.told) < tellEvery {
			return nil
		}
		c.told = now
		return c.To.Put(ctx, views.Batch{AsOf: now})
	}
	err = c.changes(ctx, seq, now)
	if errors.Is(err, errStartOver) {
		c.started = false
		return c.pass(ctx)
	}
	if err != nil {
		c.started = false // what was read may be lost: begin again
		return fmt.Errorf("copy the history: %w", err)
	}
	c.seq, c.told = seq, now
	return nil
}

// rest is what is left to copy of a state that existed before. There may be 100,000 jobs after an upgrade, so they are copied beside
// the changes, the newest first.
type rest struct {
	job          string // the last one that was copied
	jobs         bool   // all were
	event, until int64  // the last event that was copied, and the last one to copy
}

// restWithin is how long a pass spends on the rest.
const restWithin = 250 * time.Millisecond

func (c *Copy) copyRest(ctx context.Context) error {
	for began := time.Now(); c.rest != nil && time.Since(began) < restWithin; {
		var b views.Batch
		next := *c.rest
		done := false
		if !next.jobs {
			ids, err := c.Jobs.RecordedIDs(ctx, next.job, atOnce/5)
			if err != nil {
				return fmt.Errorf("copy the history: %w", err)
			}
			next.jobs = len(ids) == 0
			if !next.jobs {
				next.job = ids[len(ids)-1]
				if err := c.withCheckpoints(ctx, ids, &b); err != nil {
					return err
				}
			}
		} else {
			events, err := c.Jobs.EventsFrom(ctx, next.event, atOnce)
			if err != nil {
				return fmt.Errorf("copy the history: %w", err)
			}
			done = len(events) == 0 || next.event >= next.until
			for _, e := range events {
				next.event = e.ID
				if e.ID <= next.until {
					addEvent(&b, e, c.numbering.Of(e))
				}
			}
		}
		if done { // from now on, a restart continues here
			b.Marks = c.eventMarks(c.event)
		}
		if err := c.putRedacted(ctx, b); err != nil {
			return err
		}
		c.rest = &next
		if done {
			c.rest = nil
		}
	}
	return nil
}

// withCheckpoints adds jobs with their runs, pipelines and checkpoints.
func (c *Copy) withCheckpoints(ctx context.Context, ids []string, b *views.Batch) error {
	if err := c.records(ctx, ids, b); err != nil {
		return err
	}
	var pipelines []state.Key
	for _, p := range b.Pipelines {
		pipelines = append(pipelines, state.Key{JobID: p.JobID, PipelineID: p.Pipeline})
	}
	checkpoints, err := c.Jobs.CheckpointsFrom(ctx, pipelines)
	if err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	for _, r := range checkpoints {
		b.Checkpoints = append(b.Checkpoints, checkpointOf(r))
	}
	return nil
}

// records adds jobs with their runs and pipelines.
func (c *Copy) records(ctx context.Context, ids []string, b *views.Batch) error {
	all, err := c.Jobs.Records(ctx, ids)
	if err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	return c.addRecords(ctx, ids, all, b)
}

func (c *Copy) addRecords(ctx context.Context, ids []string, all map[string]*state.Record, b *views.Batch) error {
	master, err := c.Jobs.MasterNode(ctx)
	if err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	for _, id := range ids {
		r := all[id]
		if r == nil {
			continue
		}
		var before map[string]int64 // a restored run continues the counters
		for _, ended := range r.Ended {
			run := runOf(ended)
			run.Tables = tablesOf(ended.Metrics, before)
			_ = json.Unmarshal([]byte(ended.Metrics), &before) // a run that never started has none
			if r.Job.ID != "" && r.Job.RunNo == ended.RunNo {
				addPlan(&run, r)
			}
			if err := c.addRun(ctx, b, run); err != nil {
				return err
			}
		}
		if r.Job.ID == "" {
			continue
		}
		if !r.Job.Status.Ended() {
			run := liveRunOf(r.Job)
			run.Master = master
			addPlan(&run, r)
			if err := c.addRun(ctx, b, run); err != nil {
				return err
			}
		}
		for _, p := range r.Pipelines {
			b.Pipelines = append(b.Pipelines, pipelineOf(p))
		}
	}
	return nil
}

// addRun adds a run, the first time with its job file.
func (c *Copy) addRun(ctx context.Context, b *views.Batch, run views.Run) error {
	if !c.known[run.StartKey] {
		text, err := c.Jobs.TextOfRun(ctx, run.JobID, run.StartNo)
		if err != nil && !errors.Is(err, state.ErrNotFound) {
			return fmt.Errorf("copy the history: %w", err)
		}
		if err == nil {
			if run.Config, err = configOf(run.JobID, text); err != nil {
				c.Log.Debug("the history lacks a job file", "job", run.JobID, "error", err)
			}
		}
	}
	if run.FinishMS == 0 {
		c.known[run.StartKey] = true
	} else {
		delete(c.known, run.StartKey)
	}
	b.Runs = append(b.Runs, run)
	return nil
}

// Tables returns the tables of the vertices of a job that runs.
func (c *Copy) Tables(jobID string) map[int64][]string {
	j := c.live.byID[jobID]
	if j == nil {
		return nil
	}
	return TablesOf(j.row)
}

// TablesOf returns the tables of the vertices of a job, nil if it has no plan.
func TablesOf(j state.Job) map[int64][]string {
	if j.Shape == "" {
		return nil
	}
	s, err := master.ReadPlanSummary(j.Shape)
	if err != nil {
		return nil
	}
	out := map[int64][]string{}
	if g := graphOf(s); g != nil {
		for _, v := range g.Vertices {
			out[v.ID] = v.Tables
		}
	}
	return out
}

// LiveIDs returns the IDs of the jobs that have not ended.
func (c *Copy) LiveIDs() []string { return slices.Collect(maps.Keys(c.live.byID)) }
