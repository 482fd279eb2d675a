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
}

// Event is something that has happened.
type Event interface{ event() }

type (
	// Tick indicates that time has passed.
	Tick struct{}
	// Allocated: the store has returned the next checkpoint number, whose row is PENDING. Try is copied from
	// the Allocate that it answers.
	Allocated struct{ Checkpoint, Try int64 }
	// Ack: a subtask has passed the barrier and prepared everything before it. Commits is all its prepared work
	// that no recorded checkpoint is known to hold, including that of aborted ones.
	Ack struct {
		Checkpoint int64            `json:"checkpoint"`
		Subtask    int              `json:"subtask"`
		Splits     []plugin.Split   `json:"splits,omitempty"` // those its reader had not finished at the barrier
		Writers    []WriterState    `json:"writers,omitempty"`
		Commits    []Commit         `json:"commits,omitempty"`
		Counters   map[string]int64 `json:"counters,omitempty"`    // of this attempt, at the barrier
		SplitLists []StateBlob      `json:"split_lists,omitempty"` // further Splits
		// Failed says why the checkpoint cannot be completed: some state could not be stored. Prepared work is
		// reported again with the next checkpoint.
		Failed string `json:"failed,omitempty"`
	}
	// Enumerated: what was left to read at the barrier.
	Enumerated struct {
		Checkpoint  int64
		Enumeration Enumeration
	}
	// Stored: the manifest is durable.
	Stored struct{ Checkpoint int64 }
	// Recorded: the row says COMPLETED. This is the commit point.
	Recorded struct{ Checkpoint int64 }
	// Failed: a step of the checkpoint has failed and will have no effect. Without a checkpoint number it was
	// the Allocate with this Try.
	Failed struct {
		Checkpoint int64
		Err        error
		Try        int64
	}
	// Committed: commits first reported up to and including this checkpoint are acknowledged.
	Committed struct{ Checkpoint int64 }
	// Broken: the attempt cannot continue, and retrying is useless.
	Broken struct{ Err error }
	// Drained: every split has been read and no more will come.
	Drained struct{}
	// SavepointAsked: the user wants to stop the job with a savepoint.
	SavepointAsked struct{}
	// MoveAsked: the pipeline should move to other nodes, from a checkpoint after which its readers stop.
	// (Invariant 9)
	MoveAsked struct{}
	// Wanted: the source continues when a checkpoint with a higher number than After is complete.
	Wanted struct{ After int64 }
)

func (Tick) event()           {}
func (Allocated) event()      {}
func (Ack) event()            {}
func (Enumerated) event()     {}
func (Stored) event()         {}
func (Recorded) event()       {}
func (Failed) event()         {}
func (Committed) event()      {}
func (Broken) event()         {}
func (Drained) event()        {}
func (SavepointAsked) event() {}
func (MoveAsked) event()      {}
func (Wanted) event()         {}

// Decision is something that the coordinator must do.
type Decision interface{ decision() }

type (
	// Allocate the next checkpoint number, never used before. The same write acknowledges the commits up to
	// Acknowledged. Try distinguishes the answer from a late one to an earlier Allocate.
	Allocate struct {
		Kind         record.BarrierKind
		Acknowledged int64
		Try          int64
	}
	// Send the barrier to every subtask.
	Send struct{ Barrier record.Barrier }
	// Enumerate: take a snapshot of the enumeration, now that every reader has passed the barrier.
	Enumerate struct{ Checkpoint int64 }
	// Store the manifest, to which the coordinator adds the identity fields. It must fail once Within has
	// passed (0: no limit) and say what it waited for.
	Store struct {
		Manifest *Manifest
		Within   time.Duration
	}
	// Record the checkpoint as COMPLETED in its row.
	Record struct{ Checkpoint int64 }
	// CommitAll makes prepared work visible and is retried until it succeeds. The acknowledgement can wait for
	// the next Allocate, except after the last checkpoint of an attempt.
	CommitAll struct {
		Checkpoint  int64
		Commits     []Commit
		Acknowledge bool
	}
	// Complete tells the tasks that the checkpoint is complete.
	Complete struct{ Checkpoint int64 }
	// Abort marks the checkpoint as aborted. Nothing prepared is undone.
	Abort struct {
		Checkpoint int64
		Reason     string
	}
	// Warn that subtasks have not responded.
	Warn struct {
		Checkpoint int64
		Waiting    []int // subtasks
		Reason     string
	}
	// Fail ends the attempt.
	Fail struct{ Err error }
	// Finish the pipeline: its final checkpoint is complete and committed. With the kind Checkpoint only the
	// attempt ends, see MoveAsked.
	Finish struct{ Kind record.BarrierKind }
)

func (Allocate) decision()  {}
func (Send) decision()      {}
func (Enumerate) decision() {}
func (Store) decision()     {}
func (Record) decision()    {}
func (CommitAll) decision() {}
func (Complete) decision()  {}
func (Abort) decision()     {}
func (Warn) decision()      {}
func (Fail) decision()      {}
func (Finish) decision()    {}

// Protocol decides when a checkpoint is started, completed or aborted. It is pure: events go in, decisions come
// out. One checkpoint is pending at a time.
type Protocol struct {
	cfg          Config
	nextPeriodic time.Duration // next periodic checkpoint
	drained      bool
	savepoint    bool
	moving       bool
	wanted       int64 // the number that a completed checkpoint must have reached for the source to continue
	pending      *pending
	tries        int64         // number of Allocates so far
	failures     int           // in a row
	notBefore    time.Duration // no final checkpoint before this time
	uncommitted  []Commit      // work of recorded checkpoints whose commit is not acknowledged, oldest first
	recorded     int64         // newest completed checkpoint
	committed    int64         // all commits up to this checkpoint are acknowledged
	final        record.BarrierKind
	ended        bool
}

type pending struct {
	id         int64
	try        int64 // of its Allocate
	kind       record.BarrierKind
	last       bool // readers stop after it
	since      time.Duration
	timeouts   int
	acked      map[int]bool
	splits     []plugin.Split
	splitLists []StateBlob // further splits
	writers    []WriterState
	commits    []Commit
	counters   map[string]int64
	step       step
}

// maxRetryPause is the longest delay before a final checkpoint is retried. It has no interval, and a storage
// that fails at once needs time to recover.
const maxRetryPause = 20 * time.Second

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

// Pending is the number of the pending checkpoint, or 0.
func (p *Protocol) Pending() int64 {
	if p.pending == nil {
		return 0
	}
	return p.pending.id
}

// Step takes one event and returns what to do.
func (p *Protocol) Step(now time.Duration, e Event) []Decision {
	if p.ended {
		return nil
	}
	var out []Decision
	switch e := e.(type) {
	case Tick:
		out = p.checkTimeout(now)
	case Broken:
		return p.fail(e.Err)
	case Drained:
		p.drained = true
	case SavepointAsked:
		p.savepoint = true
	case MoveAsked:
		p.moving = true
	case Wanted:
		p.wanted = max(p.wanted, e.After+1)
	case Allocated:
		q := p.pending
		if q == nil || q.step != allocating || q.try != e.Try {
			out = append(out, Abort{e.Checkpoint, "aborted before its number was known"}) // its kind may differ from that of q
			break
		}
		q.id = e.Checkpoint
		q.step = collecting
		q.since = now
		out = append(out, Send{q.barrier()})
	case Ack:
		out = p.ack(now, e)
	case Enumerated:
		if q := p.pendingAt(e.Checkpoint, enumerating); q != nil {
			q.step = storing
			e.Enumeration.Splits = append(e.Enumeration.Splits, q.splits...)
			e.Enumeration.SplitLists = append(e.Enumeration.SplitLists, q.splitLists...)
			m := &Manifest{Checkpoint: q.id, Kind: q.kind, Parallelism: p.cfg.Subtasks,
				Enumeration: e.Enumeration, Writers: q.writers, Commits: slices.Concat(p.uncommitted, q.commits), Counters: q.counters}
			out = append(out, Store{m, p.timeLeft(now, q)})
		}
	case Stored:
		if q := p.pendingAt(e.Checkpoint, storing); q != nil {
			q.step = recording
			out = append(out, Record{q.id})
		}
	case Recorded:
		if q := p.pendingAt(e.Checkpoint, recording); q != nil {
			out = p.complete(now, q)
		}
	case Failed:
		if q := p.pending; q != nil && q.id == e.Checkpoint && (q.id != 0 || q.try == e.Try) {
			out = p.abort(now, e.Err.Error())
		}
	case Committed:
		out = p.acknowledge(e.Checkpoint)
	}
	if p.ended {
		return out
	}
	return append(out, p.trigger(now)...)
}

// barrier is what subtasks receive. To them a move is the same as a savepoint.
func (q *pending) barrier() record.Barrier {
	b := record.Barrier{Checkpoint: q.id, Kind: q.kind}
	if q.last && !q.kind.Final() {
		b.Kind = record.Savepoint
	}
	return b
}

func (p *Protocol) pendingAt(checkpoint int64, s step) *pending {
	if q := p.pending; q != nil && q.id == checkpoint && q.step == s {
		return q
	}
	return nil
}

// trigger starts the next checkpoint if one is due and none is pending.
func (p *Protocol) trigger(now time.Duration) []Decision {
	if p.pending != nil || p.final != "" {
		return nil
	}
	var kind record.BarrierKind
	switch {
	case (p.savepoint || p.drained || p.moving || p.recorded < p.wanted) && now < p.notBefore:
		return nil
	case p.savepoint:
		kind = record.Savepoint
	case p.drained:
		kind = record.CompletedPoint
	case p.moving, p.recorded < p.wanted:
		kind = record.Checkpoint
	case p.cfg.Interval > 0 && now >= p.nextPeriodic:
		kind = record.Checkpoint
	default:
		return nil
	}
	p.tries++
	p.pending = &pending{try: p.tries, kind: kind, last: kind.Final() || p.moving, since: now, acked: map[int]bool{}, counters: maps.Clone(p.cfg.Counters)}
	if p.pending.counters == nil {
		p.pending.counters = map[string]int64{}
	}
	return []Decision{Allocate{kind, p.committed, p.tries}}
}

// ack takes a subtask's answer to a barrier. Answers to an aborted checkpoint are ignored, because the subtask
// reports the same work again with the next one.
func (p *Protocol) ack(now time.Duration, e Ack) []Decision {
	q := p.pendingAt(e.Checkpoint, collecting)
	if q == nil || q.acked[e.Subtask] {
		return nil
	}
	if e.Failed != "" {
		return p.abort(now, fmt.Sprintf("subtask %d: %s", e.Subtask, e.Failed))
	}
	q.acked[e.Subtask] = true
	q.splits = append(q.splits, e.Splits...)
	q.splitLists = append(q.splitLists, e.SplitLists...)
	q.writers = append(q.writers, e.Writers...)
	for _, c := range e.Commits {
		// A recorded checkpoint holds everything its subtasks had prepared. A subtask that does not know this
		// yet reports the same work again.
		if c.Checkpoint > p.recorded {
			q.commits = append(q.commits, c)
		}
	}
	for k, n := range e.Counters {
		q.counters[k] += n
	}
	if len(q.acked) < p.cfg.Subtasks {
		return nil
	}
	q.step = enumerating
	return []Decision{Enumerate{q.id}}
}

func (p *Protocol) complete(now time.Duration, q *pending) []Decision {
	p.pending = nil
	p.failures = 0
	p.notBefore = 0
	p.recorded = q.id
	p.uncommitted = append(p.uncommitted, q.commits...)
	p.nextPeriodic = now + p.cfg.Interval
	if q.last {
		p.final = q.kind
	}
	out := []Decision{Complete{q.id}}
	// Invariant 2: commits are made only for work that a recorded checkpoint holds. Even without any, the row
	// has to be acknowledged.
	return append(out, CommitAll{q.id, slices.Clone(p.uncommitted), q.last})
}

// acknowledge removes commits that are done: those of checkpoints up to this one.
func (p *Protocol) acknowledge(checkpoint int64) []Decision {
	p.committed = max(p.committed, checkpoint)
	p.uncommitted = slices.DeleteFunc(p.uncommitted, func(c Commit) bool { return c.Checkpoint <= checkpoint })
	if p.final == "" || p.committed < p.recorded {
		return nil
	}
	p.ended = true
	return []Decision{Finish{p.final}}
}

// timeLeft is how much longer a checkpoint may take, 0 without a timeout.
func (p *Protocol) timeLeft(now time.Duration, q *pending) time.Duration {
	if p.cfg.Timeout <= 0 {
		return 0
	}
	return max(1, q.since+p.cfg.Timeout*time.Duration(q.timeouts+1)-now)
}

func (p *Protocol) checkTimeout(now time.Duration) []Decision {
	q := p.pending
	if q == nil || p.cfg.Timeout <= 0 {
		return nil
	}
	limit := p.cfg.Timeout * time.Duration(q.timeouts+1)
	if q.step == storing { // the storage is about to fail with an error that says more
		limit += p.cfg.Timeout / 2
	}
	if now-q.since < limit {
		return nil
	}
	reason := "Checkpoint expired before completing. Please increase checkpoint timeout in the seatunnel.yaml or jobConfig env."
	if !q.last {
		return p.abort(now, reason)
	}
	// Readers have stopped at a final barrier, and aborting it would undo their work, so it gets several
	// timeouts.
	q.timeouts++
	if q.timeouts > p.cfg.Tolerable {
		return append(p.abort(now, reason), p.fail(fmt.Errorf("%s %d: %s", q.kind, q.id, reason))...)
	}
	return []Decision{Warn{q.id, p.waiting(), reason}}
}

func (p *Protocol) abort(now time.Duration, reason string) []Decision {
	q := p.pending
	p.pending = nil
	p.failures++
	p.nextPeriodic = now + p.cfg.Interval
	p.notBefore = now + min(time.Second<<min(p.failures-1, 5), maxRetryPause)
	out := []Decision{Warn{q.id, unackedSubtasks(q, p.cfg.Subtasks), reason}}
	if q.id != 0 {
		out = append(out, Abort{q.id, reason})
	}
	if p.failures > p.cfg.Tolerable {
		return append(out, p.fail(fmt.Errorf("%d checkpoints failed in a row, the last (%s %d): %s", p.failures, q.kind, q.id, reason))...)
	}
	return out
}

func (p *Protocol) fail(err error) []Decision {
	if p.ended {
		return nil
	}
	p.ended = true
	return []Decision{Fail{err}}
}

func (p *Protocol) waiting() []int { return unackedSubtasks(p.pending, p.cfg.Subtasks) }

func unackedSubtasks(q *pending, subtasks int) []int {
	if q.step != collecting {
		return nil
	}
	var out []int
	for i := range subtasks {
		if !q.acked[i] {
			out = append(out, i)
		}
	}
	return out
}
