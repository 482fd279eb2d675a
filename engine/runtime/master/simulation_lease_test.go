package master

import (
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/worker"
)

// renew does what Worker.renewLease and Cluster.Renew do.
func (sw *simWorker) renew() {
	n, w := sw.n, sw.n.w
	if n.leader < 0 {
		return
	}
	m := w.nodes[n.leader]
	instance := NodeInstance{n.id, n.incarnation()}
	sent := sw.wall()
	w.on(m, w.delay(), func() {
		r := m.leadership
		if r == nil || r.ended() || !w.connected(n, m) {
			return
		}
		if w.mutant == mutantLeaseAfterJobs && r.orders == nil {
			return
		}
		r.renew(instance, func() {
			w.on(n, w.delay(), func() {
				if !sw.gone && w.connected(m, n) {
					sw.granted(rpc.Grant{Epoch: r.epoch, Lease: w.lease.Milliseconds()}, sent)
				}
			})
		})
	})
}

// renew notes a renewal, and grants it if a quorum confirms the leadership. A slow store does not delay that.
func (r *simLeadership) renew(instance NodeInstance, grant func()) {
	w := r.n.w
	r.renewed[instance] = r.now()
	w.on(r.n, w.between(time.Millisecond, 60*time.Millisecond), func() {
		leads := w.reachesStore(r.n, r.epoch) && (w.store.epoch == r.epoch || w.mutant == mutantDeposedWrites)
		if leads || w.mutant == mutantUnconfirmed {
			grant()
		}
	})
}

func (sw *simWorker) granted(grant rpc.Grant, sent time.Time) {
	w := sw.n.w
	if w.mutant == mutantLeaseFromReceipt {
		sent = sw.wall()
	}
	if sw.rules.Renew(grant, sent, sw.wall()) {
		if sw.wall().Sub(sw.renewed) > w.lease {
			sw.regained = sw.wall()
		}
		sw.renewed = sent
	}
	confirmed := sw.enforce() == worker.Confirmed
	standsForAnswer := w.mutant == mutantRenewalResumes || (w.mutant == mutantUnanswered && confirmed)
	if standsForAnswer {
		sw.rules.Accept(&rpc.DesiredTasks{Epoch: sw.rules.Epoch(), Generation: sw.rules.ObservedGeneration(), Changes: true}, sw.wall(), sw.wall())
		sw.resume()
	}
	if !confirmed {
		sw.wake()
	}
}

// enforce does what lease.enforce does.
func (sw *simWorker) enforce() worker.Standing {
	w := sw.n.w
	standing := sw.rules.Check(sw.wall())
	if standing >= sw.enforced || w.mutant == mutantLeaseIgnored {
		return standing
	}
	sw.enforced = standing
	for _, key := range slices.SortedFunc(keysOf(sw.tasks), byKey) {
		t := sw.tasks[key]
		if !t.working() {
			continue
		}
		if w.calm {
			w.fail("P4: the lease of %s expires after a change of the master alone", sw.n.id)
		}
		if standing == worker.Revoked || !t.canPause() {
			t.stop("the lease expired")
			continue
		}
		w.note("%s pauses %v", sw.n.id, key)
		t.paused = true
	}
	return standing
}

func (t *simTask) canPause() bool {
	pausable := t.state == rpc.Running && (t.spec.Role == rpc.Coordinator || t.spec.Role == rpc.Subtask)
	atRest := t.writes == 0 || t.w.n.w.mutant == mutantPausedWhileWriting
	return pausable && atRest
}

// resume does what lease.resume does.
func (sw *simWorker) resume() (mayRun bool) {
	w := sw.n.w
	if sw.enforce() != worker.Confirmed {
		return false
	}
	if sw.enforced == worker.Confirmed {
		return true
	}
	sw.enforced = worker.Confirmed
	for _, key := range slices.SortedFunc(keysOf(sw.tasks), byKey) {
		t := sw.tasks[key]
		if !t.paused || !t.working() {
			continue
		}
		w.note("%s resumes %v", sw.n.id, key)
		if w.live.lost[verdict{sw.rules.Epoch(), sinkKey{key.JobID, key.Pipeline}, key.Attempt, sw.n.id}] {
			w.fail("P3: %v is confirmed by the master that has declared its node lost", key)
		}
		w.stats.resumes++
		t.paused = false
		held := t.held
		t.held = nil
		for _, f := range held {
			t.alive(f)()
		}
	}
	return true
}

// watch is Worker.watchLease, which looks only when something can have changed, and at times late.
func (sw *simWorker) watch() {
	if sw.watched || sw.rules.Check(sw.wall()) != worker.Confirmed {
		return
	}
	sw.watched = true
	w := sw.n.w
	late := w.between(0, 20*time.Millisecond)
	if w.chance(8) {
		late *= 30
	}
	w.on(sw.n, sw.n.real(sw.rules.Expires().Sub(sw.wall()))+late, func() {
		sw.watched = false
		sw.enforce()
		sw.watch()
	})
}

// retryWrite models a sink without a fence whose client retries in the background. Only stopping the task ends the retries.
func (t *simTask) retryWrite(tries int) {
	w := t.w.n.w
	t.writes++
	w.on(t.w.n, 200*time.Millisecond, func() {
		t.writes--
		if t.working() && tries > 0 {
			w.effective(t)
			t.retryWrite(tries - 1)
		}
	})
}

// sendLate models a write to a sink without a fence, which the kernel holds while the network is down. The end of the task or of
// its process discards the write. (Invariant 16)
func (t *simTask) sendLate(outage time.Duration) {
	w := t.w.n.w
	t.writes++
	w.after(outage, func() {
		t.writes--
		if t.working() || w.mutant != mutantUnsentKept {
			return
		}
		for _, o := range w.live.running[sinkKey{t.spec.JobID, t.spec.Pipeline}] {
			if o.spec.Attempt > t.spec.Attempt && o.state == rpc.Running {
				w.fail("P3: a write of attempt %d of %s arrives while attempt %d runs", t.spec.Attempt, t.spec.JobID, o.spec.Attempt)
			}
		}
	})
}

// verdict says that a master has ended an attempt because it took a node for lost.
type verdict struct {
	epoch    int64
	pipeline sinkKey
	attempt  int64
	node     string
}

// noteLosses does what leadership.noteLosses does.
func (r *simLeadership) noteLosses(f Snapshot, actions []Action) {
	w := r.n.w
	for _, a := range actions {
		end, isSave := a.(Save)
		if !isSave || end.Failure != state.ReasonOffline {
			continue
		}
		key := sinkKey{end.Pipeline.JobID, int(end.Pipeline.ID)}
		pipelines := f.Jobs[slices.IndexFunc(f.Jobs, func(j JobSnapshot) bool { return j.Job.ID == key.job })].Pipelines
		attempt := pipelines[key.pipeline]
		for _, at := range attempt.Placement {
			if (&decider{Snapshot: f}).isLost(at.Node, at.Incarnation) {
				w.live.lost[verdict{r.epoch, key, attempt.Row.Attempt, at.Node}] = true
			}
		}
		if w.mutant != mutantLossForgotten {
			r.losses[key] = &end
			attempt.Loss = &end
			pipelines[key.pipeline] = attempt
		}
	}
}

// hangSession holds back the answers to a node for longer than the master waits for a task to stop. Its renewals still pass.
func (n *simNode) hangSession() {
	if s := n.worker.session; s != nil {
		n.w.note("the session of %s hangs", n.id)
		s.toWorker = n.w.now + abandonAfter + 20*time.Second
	}
}

func (s *simSession) hangs() bool { return s != nil && s.toWorker > s.master.w.now+simLease }
