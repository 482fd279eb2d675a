package checkpoint

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Config is what the protocol needs to know. Durations are on the caller's monotonic clock.
type Config struct {
	Subtasks int
	Interval time.Duration // 0: no periodic checkpoints
	Timeout  time.Duration // 0: none
	// Tolerable is how many checkpoints in a row may fail; one more ends the attempt.
	Tolerable int
	// Counters are the totals of earlier attempts.
	Counters map[string]int64
	// SkipUnchanged allows periodic checkpoints to be skipped. All subtasks must be able to answer a Probe.
	SkipUnchanged bool
	// PositionInterval is how long after a stored checkpoint a position that has moved without rows is no reason to store another.
	PositionInterval time.Duration
	// Provisional, unless it is nil, marks all checkpoints but savepoints and the one at the end.
	Provisional *Provisional
}

// Protocol decides when a checkpoint is started, completed or aborted. It is pure: events go in, decisions come
// out. One checkpoint is pending at a time.
type Protocol struct {
	cfg Config

	// The reasons to take a checkpoint.
	nextPeriodic time.Duration // when the next periodic one is due
	drained      bool
	savepoint    bool
	moving       bool
	offer        *offer // nil unless a move is offered
	wanted       int64  // the number that a completed checkpoint must have reached for the source to continue

	pending   *pending      // nil between checkpoints
	tries     int64         // number of Allocates so far
	failures  int           // of checkpoints in a row
	notBefore time.Duration // after a failure, no requested checkpoint starts before this time

	uncommitted []Commit           // work of recorded checkpoints whose commit is not acknowledged, oldest first
	recorded    int64              // the newest completed checkpoint
	committed   int64              // all commits up to this checkpoint are acknowledged
	final       record.BarrierKind // the kind of the attempt's last checkpoint, once that is recorded
	ended       bool               // Finish or Fail was decided

	// See idle.go.
	idle       bool             // the newest checkpoint is recorded, has no new rows and no commits, and no change is known
	probe      *pendingProbe    // nil unless one is under way
	skipping   bool             // the newest checkpoint was skipped, or directly follows one that was
	recordedAt time.Duration    // when the newest completed checkpoint was recorded
	counters   map[string]int64 // of that checkpoint; nil before the attempt's first one
}

// pending is the checkpoint that is being taken.
type pending struct {
	id       int64 // 0 until it is allocated
	try      int64 // of its Allocate
	kind     record.BarrierKind
	last     bool // readers stop after it
	optional bool // it is taken for an offered move, so its failure does not count
	step     step
	since    time.Duration
	timeouts int // how often a last checkpoint has timed out

	provisional bool
	excused     bool // its failure does not count: the task was suspended meanwhile, or nobody has asked for it

	// What the subtasks have acknowledged so far.
	acked      map[int]bool // by subtask
	splits     []plugin.Split
	splitLists []StateBlob // further splits
	writers    []WriterState
	commits    []Commit
	counters   map[string]int64

	settled bool // its manifest lists no commits, so recording it acknowledges all earlier ones
}

// maxRetryPause is the longest delay before a requested checkpoint is retried. Such a checkpoint does not wait for the
// interval, and a storage that fails at once needs time to recover.
const maxRetryPause = 20 * time.Second

// step is what a pending checkpoint waits for.
type step uint8

const (
	allocating step = iota
	collecting
	enumerating
	storing
	recording
)

// NewProtocol starts a protocol at time now.
func NewProtocol(cfg Config, now time.Duration) *Protocol {
	return &Protocol{cfg: cfg, nextPeriodic: now + cfg.Interval}
}

// Step takes one event and returns what to do, in order. It ignores late answers about an aborted checkpoint.
func (p *Protocol) Step(now time.Duration, e Event) []Decision {
	if p.ended {
		return nil
	}
	decisions := p.handle(now, e)
	if p.ended {
		return decisions
	}
	return append(decisions, p.trigger(now)...)
}

func (p *Protocol) handle(now time.Duration, e Event) []Decision {
	switch e := e.(type) {
	case Drained:
		p.drained = true
	case SavepointAsked:
		p.savepoint = true
	case MoveAsked:
		p.moving = true
	case MoveOffered:
		p.acceptOffer(now, e)
	case Vanished:
		p.vanished(e)
	case Wanted:
		p.wanted = max(p.wanted, e.After+1)

	// The steps of a checkpoint, in order.
	case Allocated:
		return p.allocated(now, e)
	case Ack:
		if e.Change == Postponed {
			p.postpone(now, e.Checkpoint)
			return nil
		}
		if e.Change != 0 {
			return p.probed(now, e)
		}
		return p.ack(now, e)
	case Enumerated:
		return p.enumerated(now, e)
	case Stored:
		if cp := p.pendingAt(e.Checkpoint, storing); cp != nil {
			cp.step = recording
			return []Decision{Record{cp.id}}
		}
	case Recorded:
		if cp := p.pendingAt(e.Checkpoint, recording); cp != nil {
			return p.complete(now, cp)
		}
	case Committed:
		return p.acknowledge(e.Checkpoint)

	case Suspended:
		p.excuse(now, e)
	case Tick:
		return append(p.checkOffer(now), p.checkTimeout(now)...)
	case Failed:
		if p.concernsPending(e) {
			return p.abort(now, e.Err.Error())
		}
	case Broken:
		return p.fail(e.Err)
	}
	return nil
}

// concernsPending reports whether a failure is that of the pending checkpoint.
func (p *Protocol) concernsPending(e Failed) bool {
	cp := p.pending
	if cp == nil || cp.id != e.Checkpoint {
		return false
	}
	return cp.id != 0 || cp.try == e.Try
}

// barrier returns the barrier that subtasks receive. To them a move is the same as a savepoint, unless it is optional.
func (cp *pending) barrier() record.Barrier {
	b := record.Barrier{Checkpoint: cp.id, Kind: cp.kind, Provisional: cp.provisional}
	switch {
	case cp.optional:
		b.Hold = cp.last
	case cp.last && !cp.kind.Final():
		b.Kind = record.Savepoint
	}
	return b
}

// pendingAt returns the pending checkpoint if it has this number and is at this step, or else nil.
func (p *Protocol) pendingAt(checkpoint int64, s step) *pending {
	if cp := p.pending; cp != nil && cp.id == checkpoint && cp.step == s {
		return cp
	}
	return nil
}

// trigger starts the next checkpoint if one is due and none is pending.
func (p *Protocol) trigger(now time.Duration) []Decision {
	if p.pending != nil || p.final != "" {
		return nil
	}
	kind, due := p.dueKind(now)
	if !due {
		return nil
	}
	if p.awaitsProbe(now) {
		return p.sendProbe(now)
	}
	wasIdle := p.idle || p.probe != nil
	p.skipping = p.skipping && wasIdle
	p.idle = false
	p.probe = nil
	counters := map[string]int64{}
	maps.Copy(counters, p.cfg.Counters)
	p.tries++
	p.pending = &pending{
		try:      p.tries,
		kind:     kind,
		last:     kind.Final() || p.moving,
		since:    now,
		acked:    map[int]bool{},
		counters: counters,
		step:     allocating,
	}
	p.pending.provisional = p.cfg.Provisional != nil && !kind.Final()
	p.pending.excused = p.pending.provisional && !p.requested()
	if p.offer != nil && !p.pending.last {
		p.pending.last = true
		p.pending.optional = true
		p.offer.checkpoint = p.pending
	}
	return []Decision{Allocate{Kind: kind, Acknowledged: p.committed, Try: p.tries}}
}

// requested reports whether there is another reason for a checkpoint than the interval.
func (p *Protocol) requested() bool {
	sourceWaits := p.recorded < p.wanted
	return p.savepoint || p.drained || p.moving || p.offer != nil || sourceWaits
}

// dueKind returns the kind of checkpoint that is due, if one is.
func (p *Protocol) dueKind(now time.Duration) (kind record.BarrierKind, due bool) {
	requested := p.requested()
	switch {
	case requested && now < p.notBefore:
		return "", false
	case p.savepoint:
		return record.Savepoint, true
	case p.drained:
		return record.CompletedPoint, true
	case requested:
		return record.Checkpoint, true
	case p.cfg.Interval > 0 && now >= p.nextPeriodic:
		return record.Checkpoint, true
	}
	return "", false
}

// allocated sends the barrier of a checkpoint that has got its number.
func (p *Protocol) allocated(now time.Duration, e Allocated) []Decision {
	cp := p.pending
	if cp == nil || cp.step != allocating || cp.try != e.Try {
		// The pending checkpoint must not take over this number, whose row may have another kind.
		return []Decision{Abort{e.Checkpoint, "aborted before its number was known"}}
	}
	cp.id = e.Checkpoint
	cp.step = collecting
	cp.since = now
	return []Decision{Send{cp.barrier()}}
}

// ack takes a subtask's answer to a barrier. Answers to an aborted checkpoint are ignored, because the subtask
// reports the same work again with the next one.
func (p *Protocol) ack(now time.Duration, e Ack) []Decision {
	cp := p.pendingAt(e.Checkpoint, collecting)
	if cp == nil || cp.acked[e.Subtask] {
		return nil
	}
	if e.Failed != "" {
		return p.abort(now, fmt.Sprintf("subtask %d: %s", e.Subtask, e.Failed))
	}
	cp.acked[e.Subtask] = true
	cp.splits = append(cp.splits, e.Splits...)
	cp.splitLists = append(cp.splitLists, e.SplitLists...)
	cp.writers = append(cp.writers, e.Writers...)
	for _, c := range e.Commits {
		// A recorded checkpoint holds everything its subtasks had prepared. A subtask that does not know this
		// yet reports the same work again.
		if c.Checkpoint > p.recorded {
			cp.commits = append(cp.commits, c)
		}
	}
	for k, n := range e.Counters {
		cp.counters[k] += n
	}
	if len(cp.acked) < p.cfg.Subtasks {
		return nil
	}
	cp.step = enumerating
	return []Decision{Enumerate{cp.id}}
}

// postpone restarts the timeout of a checkpoint that waits for its subtasks.
func (p *Protocol) postpone(now time.Duration, checkpoint int64) {
	if cp := p.pendingAt(checkpoint, collecting); cp != nil {
		cp.since = now
		cp.timeouts = 0
	}
}

// enumerated assembles the manifest. It lists the uncommitted work of earlier checkpoints too, so that a restore needs
// only the newest manifest.
func (p *Protocol) enumerated(now time.Duration, e Enumerated) []Decision {
	cp := p.pendingAt(e.Checkpoint, enumerating)
	if cp == nil {
		return nil
	}
	cp.step = storing
	enumeration := e.Enumeration
	enumeration.Splits = append(enumeration.Splits, cp.splits...)
	enumeration.SplitLists = append(enumeration.SplitLists, cp.splitLists...)
	m := &Manifest{
		Checkpoint:  cp.id,
		Kind:        cp.kind,
		Parallelism: p.cfg.Subtasks,
		Enumeration: enumeration,
		Writers:     cp.writers,
		Commits:     slices.Concat(p.uncommitted, cp.commits),
		Counters:    cp.counters,
	}
	if cp.provisional {
		m.Provisional = p.cfg.Provisional
	}
	cp.settled = len(m.Commits) == 0
	return []Decision{Store{Manifest: m, Within: p.timeLeft(now, cp)}}
}

// complete has the work of a recorded checkpoint committed.
func (p *Protocol) complete(now time.Duration, cp *pending) []Decision {
	p.pending = nil
	p.failures = 0
	p.notBefore = 0
	p.recorded = cp.id
	p.recordedAt = now
	sameRows := p.counters != nil && maps.Equal(cp.counters, p.counters)
	p.idle = p.cfg.SkipUnchanged && cp.settled && sameRows
	p.counters = cp.counters
	p.uncommitted = append(p.uncommitted, cp.commits...)
	p.nextPeriodic = now + p.cfg.Interval
	if cp.last {
		p.final = cp.kind
	}
	// Invariant 2: commits are made only for work that a recorded checkpoint holds. Even without any, the row
	// has to be acknowledged.
	commit := CommitAll{Checkpoint: cp.id, Commits: slices.Clone(p.uncommitted), Acknowledge: cp.last}
	return []Decision{Complete{cp.id}, commit}
}

// acknowledge forgets the work of the checkpoints up to this one, which is committed. It finishes the pipeline if that
// includes the last checkpoint.
func (p *Protocol) acknowledge(checkpoint int64) []Decision {
	p.committed = max(p.committed, checkpoint)
	p.uncommitted = slices.DeleteFunc(p.uncommitted, func(c Commit) bool { return c.Checkpoint <= checkpoint })
	if p.final == "" || p.committed < p.recorded {
		return nil
	}
	p.ended = true
	return []Decision{Finish{p.final}}
}

// abort gives up the pending checkpoint, and fails the attempt if too many have failed in a row. It undoes nothing.
// (Invariant 3)
func (p *Protocol) abort(now time.Duration, reason string) []Decision {
	cp := p.pending
	p.pending = nil
	p.skipping = false
	if !cp.optional && !cp.excused {
		p.failures++
	}
	p.nextPeriodic = now + p.cfg.Interval
	backoff := time.Second << min(max(0, p.failures-1), 5)
	p.notBefore = now + min(backoff, maxRetryPause)
	decisions := []Decision{Warn{cp.id, unackedSubtasks(cp, p.cfg.Subtasks), reason}}
	if cp.id != 0 {
		decisions = append(decisions, Abort{cp.id, reason})
	}
	decisions = append(decisions, p.abandonOffer("the checkpoint failed: "+reason)...)
	if p.failures <= p.cfg.Tolerable {
		return decisions
	}
	err := fmt.Errorf("%d checkpoints failed in a row, the last (%s %d): %s", p.failures, cp.kind, cp.id, reason)
	return append(decisions, p.fail(err)...)
}

// fail ends the attempt, unless it has ended already.
func (p *Protocol) fail(err error) []Decision {
	if p.ended {
		return nil
	}
	p.ended = true
	return []Decision{Fail{err}}
}

// unackedSubtasks returns the subtasks for which a checkpoint waits.
func unackedSubtasks(cp *pending, subtasks int) []int {
	if cp.step != collecting {
		return nil
	}
	var out []int
	for i := range subtasks {
		if !cp.acked[i] {
			out = append(out, i)
		}
	}
	return out
}
