package master

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// simCoordinator is a coordinator: the real protocol and enumeration on models.
type simCoordinator struct {
	t           *simTask
	sink        *sinkModel
	manifest    *checkpoint.Manifest
	protocol    *checkpoint.Protocol
	enumeration *task.Enumeration
	links       []*simLink
	barrier     record.Barrier // newest sent
	drained     bool
	try         int64            // of the newest Allocate
	asked       checkpoint.Event // requested before it led
}

// begin settles earlier attempts, then calls ready. (Invariant 1)
func (h *simCoordinator) begin(restore bool, ready func()) {
	t, w := h.t, h.t.w.n.w
	h.sink = w.sink(t.spec.JobID, t.spec.Pipeline)
	h.manifest = &checkpoint.Manifest{}
	if !restore {
		h.settle(ready)
		return
	}
	w.read(t.w.n, 0, func() {
		p := w.store.jobs[t.spec.JobID].pipes[t.spec.Pipeline]
		c := p.latest()
		if c == nil {
			return
		}
		if w.mutant == mutantOldManifest {
			for _, o := range p.rows {
				if _, there := w.blobs[o.blob]; there && o.status == c.status {
					c = o
					break
				}
			}
		}
		h.manifest = w.blobs[c.blob]
		if h.manifest == nil {
			w.fail("the manifest of checkpoint %d of %s/%d is gone", c.id, t.spec.JobID, t.spec.Pipeline)
		}
	}, t.then(func(err error) { h.settle(ready) }))
}

func (h *simCoordinator) settle(ready func()) {
	t := h.t
	w := h.t.w.n.w
	m := h.manifest
	h.commit(m.Commits, func() {
		wait := w.between(time.Millisecond, 20*time.Millisecond)
		if w.chance(12) {
			wait = w.between(500*time.Millisecond, 3*simLease)
		}
		w.after(wait, func() {
			h.sink.recover(t.spec.Attempt, m.Commits)
			w.on(t.w.n, 0, t.alive(func() {
				if m.Checkpoint == 0 {
					ready()
					return
				}
				h.sink.judgeManifest(m, "going on")
				w.write(t.w.n, 0, func() error { return w.acknowledge(t.spec.JobID, t.spec.Pipeline, m.Checkpoint) }, t.then(func(error) { ready() }))
			}))
		})
	}, func() { t.fail("the sink is away") })
}

// commit renames file by file; a failure in between leaves part of them done. A slow rename takes effect late,
// even after the coordinator has ended.
func (h *simCoordinator) commit(commits []checkpoint.Commit, done, failed func()) {
	t, w := h.t, h.t.w.n.w
	if len(commits) == 0 {
		done()
		return
	}
	if w.chance(25) {
		w.on(t.w.n, w.between(0, 50*time.Millisecond), t.alive(failed))
		return
	}
	wait := w.between(time.Millisecond, 15*time.Millisecond)
	if w.chance(12) {
		wait = w.between(500*time.Millisecond, 3*simLease)
	}
	t.writes++
	w.after(wait, func() {
		t.writes--
		h.sink.commit(string(commits[0].State.Data), t.spec.Attempt, t.w.n)
		w.on(t.w.n, time.Millisecond, t.alive(func() { h.commit(commits[1:], done, failed) }))
	})
}

// lead begins to enumerate and to take checkpoints.
func (h *simCoordinator) lead() {
	t := h.t
	e := checkpoint.Enumeration{Done: true}
	if m := h.manifest; m.Checkpoint > 0 {
		e.Splits = m.Enumeration.Splits
	} else {
		for i := range simSplits {
			e.Splits = append(e.Splits, plugin.Split{ID: strconv.Itoa(i)})
		}
	}
	subtasks := t.job().spec.shape.Pipelines[t.spec.Pipeline-1].Parallelism
	h.links = make([]*simLink, subtasks)
	h.enumeration = task.NewEnumeration(nil, subtasks, e)
	h.protocol = checkpoint.NewProtocol(checkpoint.Config{
		Subtasks:  subtasks,
		Interval:  t.w.n.w.slow * t.job().spec.interval,
		Timeout:   t.w.n.w.slow * 1200 * time.Millisecond,
		Tolerable: 3,
	}, t.w.n.clock())
	t.set(rpc.Running)
	if h.asked != nil {
		h.tell(h.asked)
	}
	h.drain()
	h.tick()
}

func (h *simCoordinator) tick() {
	h.tell(checkpoint.Tick{})
	h.drain()
	h.t.later(h.t.w.n.w.slow*150*time.Millisecond, h.tick)
}

func (h *simCoordinator) drain() {
	if !h.drained && !h.t.w.n.w.streams.endless() && h.enumeration.Drained() {
		h.drained = true
		h.tell(checkpoint.Drained{})
	}
}

func (h *simCoordinator) tell(e checkpoint.Event) {
	if h.protocol == nil || !h.t.working() {
		return
	}
	for _, d := range h.protocol.Step(h.t.w.n.clock(), e) {
		h.obey(d)
	}
}

// ask passes a request; lead repeats one that came too early.
func (h *simCoordinator) ask(e checkpoint.Event) {
	h.asked = e
	h.tell(e)
}

// attach connects a subtask and sends it the barrier in progress. (see task.PipelineCoordinator.Attach)
func (h *simCoordinator) attach(l *simLink) {
	h.links[l.chain.spec.Subtask] = l
	if h.barrier.Checkpoint > 0 && h.t.w.n.w.mutant != mutantLateChain {
		b := h.barrier
		l.down(func() { l.chain.chain.wanted = b })
	}
}

func (h *simCoordinator) each(f func(c *simSubtask)) {
	for _, l := range h.links {
		if l != nil {
			l.down(func() { f(l.chain.chain) })
		}
	}
}

// obey does what checkpoint.Coordinator does.
func (h *simCoordinator) obey(d checkpoint.Decision) {
	t, w := h.t, h.t.w.n.w
	job := t.spec.JobID
	pipeline := t.spec.Pipeline
	attempt := t.spec.Attempt
	switch d := d.(type) {
	case checkpoint.Allocate:
		h.try = d.Try
		var id int64
		w.write(t.w.n, 0, func() (err error) {
			id, err = w.beginCheckpoint(job, pipeline, attempt, d.Kind, d.Acknowledged)
			return err
		}, t.alive1(func(err error) {
			if err != nil {
				h.tell(checkpoint.Failed{Err: err, Try: d.Try})
				return
			}
			try := d.Try
			if w.mutant == mutantLateNumber {
				try = h.try
			}
			h.tell(checkpoint.Allocated{Checkpoint: id, Try: try})
		}))
	case checkpoint.Send:
		if w.mutant == mutantMoveReadsOn && h.asked == (checkpoint.MoveAsked{}) {
			d.Barrier.Kind = record.Checkpoint
		}
		if w.mutant == mutantNeverReleased && d.Barrier.Checkpoint == h.barrier.Checkpoint {
			return
		}
		d.Barrier.Hold = d.Barrier.Hold && w.mutant != mutantHoldIgnored
		h.barrier = d.Barrier
		h.each(func(c *simSubtask) {
			if d.Barrier.Checkpoint >= c.wanted.Checkpoint {
				c.wanted = d.Barrier
			}
		})
	case checkpoint.Enumerate:
		e := h.enumeration.Snapshot(d.Checkpoint)
		slices.SortFunc(e.Splits, func(a, b plugin.Split) int { return strings.Compare(a.ID, b.ID) })
		h.tell(checkpoint.Enumerated{Checkpoint: d.Checkpoint, Enumeration: e})
	case checkpoint.Store:
		m := d.Manifest
		if w.mutant == mutantForgotten {
			m.Commits = slices.DeleteFunc(m.Commits, func(c checkpoint.Commit) bool { return c.Checkpoint != m.Checkpoint })
		}
		if w.mutant == mutantEarlyCommit {
			h.commitAll(checkpoint.CommitAll{Checkpoint: m.Checkpoint, Commits: m.Commits})
		}
		name := blobName{job, pipeline, m.Checkpoint, attempt}
		lost := w.chance(15)
		w.after(w.between(2*time.Millisecond, 30*time.Millisecond), func() {
			if lost && w.random.IntN(2) == 0 {
				w.on(t.w.n, w.between(0, 400*time.Millisecond), t.alive(func() {
					h.tell(checkpoint.Failed{Checkpoint: m.Checkpoint, Err: errors.New("blob storage is away")})
				}))
				return
			}
			w.putManifest(name, m)
			w.on(t.w.n, w.between(time.Millisecond, 20*time.Millisecond), t.alive(func() {
				if lost {
					h.tell(checkpoint.Failed{Checkpoint: m.Checkpoint, Err: errors.New("blob storage did not answer")})
					return
				}
				h.tell(checkpoint.Stored{Checkpoint: m.Checkpoint})
			}))
		})
	case checkpoint.Record:
		w.write(t.w.n, 0, func() error {
			return w.completeCheckpoint(job, pipeline, d.Checkpoint, blobName{job, pipeline, d.Checkpoint, attempt})
		}, t.alive1(func(err error) {
			if err != nil {
				h.tell(checkpoint.Failed{Checkpoint: d.Checkpoint, Err: err})
				return
			}
			h.tell(checkpoint.Recorded(d))
		}))
	case checkpoint.Abort:
		if w.mutant != mutantLateRecord { // there the abort gets lost as well
			w.write(t.w.n, 0, func() error { return w.abortCheckpoint(job, pipeline, d.Checkpoint) }, func(error) {})
		}
		if w.mutant == mutantDropOnAbort {
			h.each(func(c *simSubtask) { c.kept = nil })
		}
	case checkpoint.CommitAll:
		if w.mutant != mutantEarlyCommit {
			h.commitAll(d)
		}
	case checkpoint.Complete:
		h.each(func(c *simSubtask) {
			c.kept = slices.DeleteFunc(c.kept, func(k checkpoint.Commit) bool { return k.Checkpoint <= d.Checkpoint })
		})
		w.on(t.w.n, w.between(time.Millisecond, 50*time.Millisecond), func() { w.prune(job, pipeline, d.Checkpoint) })
	case checkpoint.Stay:
		t.abandoned = d.Reason
		t.later(0, h.checkReleased)
	case checkpoint.Fail:
		t.fail(d.Err.Error())
	case checkpoint.Finish:
		for _, l := range h.links {
			if d.Kind == record.Checkpoint && !l.chain.chain.stopped() {
				w.fail("P2: %s/%d is moved while subtask %d reads on", job, pipeline, l.chain.spec.Subtask)
			}
		}
		h.each(func(c *simSubtask) { c.t.end(rpc.Finished, "") })
		t.kind = d.Kind
		t.end(rpc.Finished, "")
	}
}

// commitAll retries until the commits are acknowledged.
func (h *simCoordinator) commitAll(d checkpoint.CommitAll) {
	t, w := h.t, h.t.w.n.w
	again := func() { t.later(w.between(50*time.Millisecond, 300*time.Millisecond), func() { h.commitAll(d) }) }
	h.commit(d.Commits, func() {
		if !d.Acknowledge || w.mutant == mutantUnacknowledged {
			h.tell(checkpoint.Committed{Checkpoint: d.Checkpoint})
			return
		}
		w.write(t.w.n, 0, func() error { return w.acknowledge(t.spec.JobID, t.spec.Pipeline, d.Checkpoint) }, t.alive1(func(err error) {
			if err != nil {
				again()
				return
			}
			h.tell(checkpoint.Committed{Checkpoint: d.Checkpoint})
		}))
	}, again)
}
