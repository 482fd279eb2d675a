package master

import (
	"maps"
	"slices"

	"seikan/engine/runtime/rpc"
)

// hear does what workers.admit and handleReport do.
func (n *simNode) hear(s *simSession, report *rpc.Report) {
	r := n.leadership
	if r == nil || r.ended() {
		s.lost()
		return
	}
	if s.leadership != nil && s.leadership != r { // it ended with its leadership
		s.lost()
		return
	}
	id, incarnation := report.Node.ID, report.Node.Incarnation
	p := r.peers[id]
	if p == nil {
		p = &simPeer{first: map[string]uint64{}}
		r.peers[id] = p
	}
	if s.leadership == nil {
		r.sessions++
		s.leadership = r
		s.number = r.sessions
		s.id = id
		s.incarnation = incarnation
		if p.first[incarnation] == 0 {
			p.first[incarnation] = r.sessions
		}
	}
	late := n.w.mutant == mutantPastIncarnation
	if (p.first[incarnation] < p.proven && !late) || s.number < p.number { // a late message of a process that has ended
		s.lost()
		return
	}
	if !late && report.Epoch != r.epoch { // it counts once its worker knows this master
		p.hello = s
		if r.orders != nil {
			r.order(p.hello, 0)
		}
		return
	}
	entered := false
	if p.session != s {
		p.proven = max(p.proven, p.first[incarnation])
		p.session = s
		p.number = s.number
		p.confirmed = 0
		entered = true
		r.renewed[NodeInstance{id, incarnation}] = r.now()
	}
	tasks, changed := p.fact.apply(report, r.now(), r.number)
	for _, key := range tasks {
		if n.w.mutant != mutantReportUnnoticed {
			r.agenda.touch(key.JobID)
		}
	}
	r.acknowledge(p, s, report.Seq)
	if changed || entered || len(tasks) > 0 {
		r.poke()
	}
}

// acknowledge does what workers.acknowledge does.
func (r *simLeadership) acknowledge(p *simPeer, s *simSession, seq uint64) {
	if p.session != s {
		return
	}
	p.confirmed = max(p.confirmed, seq)
	if r.orders != nil {
		r.order(s, p.confirmed)
	}
}

// order sends a worker all that it shall run.
func (r *simLeadership) order(s *simSession, confirmed uint64) {
	w, id := r.n.w, s.id
	o := &rpc.DesiredTasks{Epoch: r.epoch, Generation: r.number, Seq: confirmed, Paths: r.paths}
	o.Tasks = slices.Collect(maps.Values(r.orders.byNode[NodeInstance{id, s.incarnation}]))
	if w.mutant == mutantUnknownNode && !r.decided[id] {
		o.Tasks = nil
	}
	if w.mutant == mutantAnyIncarnation {
		for instance, tasks := range r.orders.byNode {
			if instance.Node == id && instance.Incarnation != s.incarnation {
				o.Tasks = slices.AppendSeq(o.Tasks, maps.Values(tasks))
			}
		}
	}
	slices.SortFunc(o.Tasks, func(a, b rpc.TaskSpec) int { return byKey(a.TaskKey, b.TaskKey) })
	at := max(s.toWorker, w.now+w.delay())
	s.toWorker = at
	deliver := func() {
		to := s.worker.n
		if s.broken {
			return
		}
		if !to.alive || !w.connected(r.n, to) {
			s.lost()
			return
		}
		w.on(to, 0, func() { s.worker.take(s, o) })
	}
	w.after(at-w.now, deliver)
	if w.chance(60) { // the same once more, late
		w.after(at-w.now+w.between(0, simLease), deliver)
	}
}
