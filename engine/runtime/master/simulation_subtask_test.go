package master

import (
	"context"
	"slices"
	"strconv"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rpc"
)

// simSubtask is a subtask with its reader and writer.
type simSubtask struct {
	t      *simTask
	sink   *sinkModel
	link   *simLink
	wanted record.Barrier // newest asked for
	passed int64
	split  int // -1: none
	asked  bool
	at     int // next row of split
	flush  int // ledger: rows before it are in the target
	open   []rowID
	kept   []checkpoint.Commit
	final  bool
}

// linkUp connects to the coordinator once it is there.
func (c *simSubtask) linkUp() {
	t, w := c.t, c.t.w.n.w
	for _, n := range w.nodes {
		if n.addr != t.spec.CoordinatorAddr || !n.alive || n.paused() || !w.connected(t.w.n, n) || !w.connected(n, t.w.n) {
			continue
		}
		key := t.spec.TaskKey
		key.Role, key.Subtask = rpc.Coordinator, 0
		if h := n.worker.tasks[key]; h != nil && h.working() && h.head.protocol != nil {
			if !t.connect() {
				return
			}
			c.link = &simLink{w: w, head: h, chain: t}
			c.link.up(func() { h.head.attach(c.link) })
			t.set(rpc.Running)
			c.work()
			return
		}
	}
	t.later(w.between(20*time.Millisecond, 90*time.Millisecond), c.linkUp)
}

// stopped reports whether the reader has stopped at a barrier, or waits there.
func (c *simSubtask) stopped() bool {
	held := c.wanted.Hold && c.wanted.Checkpoint == c.passed
	return c.final || held
}

func (c *simSubtask) next() {
	w := c.t.w.n.w
	c.t.later(w.slow*w.between(10*time.Millisecond, 70*time.Millisecond), c.work)
}

// work does one thing: answer a barrier, take a split, move rows.
func (c *simSubtask) work() {
	t, w := c.t, c.t.w.n.w
	switch {
	case w.chance(300):
		t.fail("the source broke")
	case c.asked: // a reader waits for the answer before it looks at barriers
		c.next()
	case c.wanted.Checkpoint > c.passed:
		c.pass(c.wanted)
	case c.stopped(), w.streams.endless() && w.random.IntN(30) > 0: // the rows of a stream arrive slowly
		c.next()
	case c.split < 0:
		c.asked = true
		passed, h := c.passed, c.link.head.head
		c.link.up(func() {
			s, ok, _ := h.enumeration.Next(context.Background(), t.spec.Subtask, passed)
			c.link.down(func() { c.got(s, ok) })
		})
		c.next()
	default:
		c.move()
	}
}

func (c *simSubtask) got(s plugin.Split, ok bool) {
	c.asked = false
	if !ok {
		return
	}
	c.split, _ = strconv.Atoi(s.ID)
	c.at, c.flush = int(s.At.Rows), int(s.At.Rows)
	if c.sink.kind != ledgerSink {
		return
	}
	at, ok := c.sink.take(c.split, c.t.spec.Attempt)
	if !ok {
		c.t.fail("a newer attempt of this task has taken over")
		return
	}
	if at < c.at {
		c.t.w.n.w.fail("P2: split %d of %v begins at %d, its ledger holds %d", c.split, c.sink.key, c.at, at)
	}
	c.at, c.flush = at, at
	c.finishSplit()
}

func (c *simSubtask) finishSplit() {
	if c.at < simRows || (c.flush < c.at && c.sink.kind == ledgerSink) {
		return
	}
	id, h := strconv.Itoa(c.split), c.link.head.head
	c.split = -1
	c.link.up(func() {
		h.enumeration.Finished(id, record.Position{Done: true}, 0)
		h.drain()
	})
}

func (c *simSubtask) move() {
	w := c.t.w.n.w
	if w.chance(20) {
		tries := w.random.IntN(40)
		c.t.retryWrite(tries)
		c.t.sendLate(time.Duration(tries) * 200 * time.Millisecond)
	}
	to := min(c.at+1+w.random.IntN(2), simRows)
	if c.sink.kind == stagedSink {
		for r := c.at; r < to; r++ {
			c.open = append(c.open, rowID{c.split, r})
		}
		c.at = to
		c.finishSplit()
		c.next()
		return
	}
	c.at = to
	if to < simRows && w.random.IntN(2) == 0 {
		c.next()
		return
	}
	c.flushLedger(func() {
		c.finishSplit()
		c.next()
	})
}

// flushLedger commits a transaction, whose effect may be late.
func (c *simSubtask) flushLedger(done func()) {
	t, w := c.t, c.t.w.n.w
	if c.split < 0 || c.flush == c.at {
		done()
		return
	}
	split := c.split
	from := c.flush
	to := c.at
	wait := w.between(time.Millisecond, 10*time.Millisecond)
	if w.chance(30) {
		wait = w.between(100*time.Millisecond, 2*simLease)
	}
	t.writes++
	w.after(wait, func() {
		t.writes--
		ok := c.sink.transact(split, t.spec.Attempt, from, to)
		w.on(t.w.n, time.Millisecond, t.alive(func() {
			if !ok {
				t.fail("a newer attempt of this task has taken over")
				return
			}
			c.flush = to
			done()
		}))
	})
}

// pass answers a barrier: everything before it is prepared.
func (c *simSubtask) pass(b record.Barrier) {
	t, w := c.t, c.t.w.n.w
	c.passed = b.Checkpoint
	c.final = c.final || b.Kind.Final()
	ack := checkpoint.Ack{Checkpoint: b.Checkpoint, Subtask: t.spec.Subtask}
	if c.split >= 0 {
		ack.Splits = []plugin.Split{{ID: strconv.Itoa(c.split), At: record.Position{Rows: int64(c.at)}}}
	}
	answer := func() {
		ack.Commits = slices.Clone(c.kept) // Invariant 3
		h := c.link.head.head
		c.link.up(func() { h.tell(ack) })
		c.next()
	}
	switch {
	case c.sink.kind == ledgerSink:
		c.flushLedger(answer)
	case len(c.open) == 0:
		answer()
	default:
		name := "a" + strconv.FormatInt(t.spec.Attempt, 10) + "-c" + strconv.FormatInt(b.Checkpoint, 10) + "-s" + strconv.Itoa(t.spec.Subtask)
		rows := c.open
		c.open = nil
		w.after(w.between(time.Millisecond, 20*time.Millisecond), func() {
			if _, there := c.sink.staged[name]; there || c.sink.committed[name] {
				w.fail("P3: staged work %s of %v is written over", name, c.sink.key)
			}
			c.sink.staged[name] = stagedWork{t.spec.Attempt, c.sink.place(t.w.n), rows}
			w.on(t.w.n, time.Millisecond, t.alive(func() {
				c.kept = append(c.kept, checkpoint.Commit{Checkpoint: b.Checkpoint, State: plugin.State{Version: 1, Data: []byte(name)}})
				answer()
			}))
		})
	}
}

// simLink is the stream between a subtask and its coordinator: in order, until it breaks.
type simLink struct {
	w           *world
	head, chain *simTask
	toHead      time.Duration // when the newest message comes in
	toChain     time.Duration
	broken      bool
}

func (l *simLink) up(f func())   { l.send(l.chain, l.head, &l.toHead, f) }
func (l *simLink) down(f func()) { l.send(l.head, l.chain, &l.toChain, f) }

func (l *simLink) send(from, to *simTask, last *time.Duration, f func()) {
	w := l.w
	at := max(*last, w.now+w.between(500*time.Microsecond, 8*time.Millisecond))
	*last = at
	w.after(at-w.now, func() {
		switch {
		case l.broken:
		case !w.connected(from.w.n, to.w.n) || !to.working():
			l.broken = true
			c := l.chain
			w.on(c.w.n, w.between(10*time.Millisecond, time.Second), c.alive(func() {
				c.link = true
				c.fail("lost the connection to the pipeline's coordinator")
			}))
		default:
			w.on(to.w.n, 0, to.alive(f))
		}
	})
}
