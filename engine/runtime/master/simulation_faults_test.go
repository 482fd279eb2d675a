package master

import (
	"fmt"
	"time"

	"seikan/engine/runtime/rpc"
)

// The faults of nodes and of what is between them; those of single writes, tasks and messages are
// where these are.

func (n *simNode) crash() {
	w := n.w
	w.note("%s crashes", n.id)
	back := w.between(50*time.Millisecond, 3*simLease)
	if n.leader >= 0 && w.chance(2) { // its last word, a new session, is late
		n.worker.open(w.between(0, 3*time.Second))
		back = w.between(50*time.Millisecond, 300*time.Millisecond)
	}
	n.alive = false
	n.life++
	n.pausedUntil = 0
	n.leadership = nil
	if w.raft.leader == n.index {
		w.raft.leader, w.raft.silent = -1, 0
	}
	n.worker.gone = true
	if w.chance(5) { // its disk is lost; what others see on its host is there still
		n.disks++
		n.id = fmt.Sprintf("%s%d", n.addr, n.disks)
	}
	for _, t := range n.worker.tasks {
		t.state = rpc.Stopped
		w.forgetLive(t)
	}
	life := n.life
	w.after(back, func() {
		if n.life == life {
			n.start()
		}
	})
}

func (n *simNode) pause(d time.Duration) {
	n.w.note("%s pauses for %v", n.id, d)
	n.pausedUntil = n.w.now + d
}

// transfer changes the leader without any other fault.
func (w *world) transfer() {
	if w.raft.leader < 0 {
		return
	}
	old := w.raft.leader
	w.depose(time.Millisecond, 300*time.Millisecond)
	for _, i := range w.random.Perm(simVoters) {
		if i != old && w.canLead(w.nodes[i]) {
			w.elect(i)
			return
		}
	}
}

// drain moves what runs on a node elsewhere, and then stops the process or lets it take tasks again.
func (n *simNode) drain() {
	w := n.w
	for _, o := range w.nodes[:simVoters] {
		if o.draining {
			return // one after the other, as in a rolling upgrade
		}
	}
	w.note("%s is drained", n.id)
	n.draining = true
	n.worker.wake()
	n.worker.patience(n.life)
	if w.streams != nil && w.random.IntN(2) == 0 {
		w.note("%s announces its return", n.id)
		n.restarting = true
		w.after(time.Second, n.restart)
		return
	}
	stop := w.random.IntN(2) == 0
	w.after(w.between(time.Second, 25*time.Second), func() {
		if stop {
			n.restart()
			return
		}
		n.draining = false
		n.worker.wake()
	})
}

// restart ends a process in good order.
func (n *simNode) restart() {
	w := n.w
	switch {
	case !n.alive: // it crashed meanwhile
	case n.worker.busy():
		w.after(100*time.Millisecond, n.restart)
	case w.calm && w.raft.leader == n.index: // leadership is handed over first
		w.transfer()
		w.after(time.Second, n.restart)
	default:
		n.crash()
	}
}

// trouble makes one fault and the next.
func (w *world) trouble() {
	if !w.faulty {
		return
	}
	n := w.nodes[w.random.IntN(simVoters)]
	switch k := w.random.IntN(15); {
	case k == 14 && !w.calm:
		w.note("the store is slow")
		w.sluggish = w.now + w.between(simLease/4, 2*simLease)
	case (k >= 12 && n.alive) || (w.calm && k%2 == 0):
		n.drain()
	case w.calm || k < 2:
		w.transfer()
	case k < 4 && n.alive:
		n.crash()
	case k < 8 && n.alive && !n.paused():
		n.pause(w.between(simLease/10, 3*simLease))
	case k < 11:
		w.partition(n)
	case w.seed%32 == 4:
		n.hangSession()
	}
	w.after(w.between(300*time.Millisecond, 4*time.Second), w.trouble)
}

// partition cuts a node off the others, both ways or one way, or one pair.
func (w *world) partition(n *simNode) {
	out := w.random.IntN(3) > 0
	in := w.random.IntN(3) > 0
	one := w.random.IntN(2) == 0
	other := w.random.IntN(simVoters)
	w.note("%s is cut off: out %v, in %v, from one %v", n.id, out, in, one)
	set := func(v bool) {
		for i := range simVoters {
			if i == n.index || (one && i != other) {
				continue
			}
			w.blocked[n.index][i] = (v && out) || (!v && w.blocked[n.index][i] && !out)
			w.blocked[i][n.index] = (v && in) || (!v && w.blocked[i][n.index] && !in)
		}
	}
	set(true)
	w.after(w.between(100*time.Millisecond, 3*simLease), func() { set(false) })
}
