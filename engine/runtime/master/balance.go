package master

import (
	"context"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
)

// balanceTimes set the pace of rebalancing.
type balanceTimes struct {
	stable   time.Duration // how long the workers must be unchanged; also the first pause after an abandoned move
	cooldown time.Duration // between two moves of one pipeline
	settle   time.Duration // how long a moved pipeline runs before the next move
	limit    time.Duration // how long a move may take
	overload time.Duration // how long a node must be overloaded before it is relieved
	measure  time.Duration // how long the nodes take to report the effect of a move
}

var usualBalanceTimes = balanceTimes{
	stable:   30 * time.Second,
	cooldown: 10 * time.Minute,
	settle:   2 * time.Second,
	limit:    2 * time.Minute,
	overload: 2 * time.Minute,
	measure:  time.Minute,
}

// maxBalanceDoublings limits the pause after abandoned moves to about an hour.
const maxBalanceDoublings = 7

// Balance is what one master remembers of rebalancing. The next master needs none of it: a coordinator ends or abandons its move
// by itself, and the events tell which pipelines were moved recently. Only the control loop may use it.
type Balance struct {
	times      balanceTimes
	workers    []weightedWorker
	notBefore  time.Duration // no move starts before this time
	nextRelief time.Duration // no move by load starts before this time
	abandoned  int           // moves since the workers last changed
	moves      map[pipelineKey]move
	latest     pipelineKey // of the newest move
}

// weightedWorker is a worker that accepts tasks.
type weightedWorker struct {
	NodeInstance
	weight int
}

// move is the newest Rebalance of a pipeline. One of an earlier master has only a time.
type move struct {
	at        time.Duration // also the number of the request
	attempt   int64         // that was asked to end
	to        Placement
	work      map[string]int // see Rebalance
	relieves  string
	abandoned bool
}

func newBalance(times balanceTimes) *Balance {
	return &Balance{times: times, moves: map[pipelineKey]move{}}
}

func keyOf(p state.Pipeline) pipelineKey { return pipelineKey{p.JobID, int(p.ID)} }

// observe postpones all moves if the workers have changed. It must see each snapshot before Decide does.
func (b *Balance) observe(s Snapshot) {
	d := &decider{Snapshot: s}
	d.listCapacities()
	var workers []weightedWorker
	for i := range d.capacities {
		if c := &d.capacities[i]; c.acceptsTasks() && !c.silent {
			workers = append(workers, weightedWorker{NodeInstance{c.id, c.node.Info.Incarnation}, c.weight})
		}
	}
	if !slices.Equal(workers, b.workers) {
		b.workers = workers
		b.notBefore = s.Now + b.times.stable
		b.abandoned = 0
	}
}

// note remembers the moves that a step has started, ended or abandoned.
func (b *Balance) note(actions []Action, now time.Duration) {
	for _, a := range actions {
		switch a := a.(type) {
		case Rebalance:
			b.latest = keyOf(a.Pipeline)
			b.moves[b.latest] = move{at: now, attempt: a.Pipeline.Attempt, to: a.To, work: a.Work, relieves: a.Relieves}
			if a.Relieves != "" {
				b.nextRelief = now + b.times.measure
			}
		case AbandonMove:
			m := b.moves[keyOf(a.Pipeline)]
			m.abandoned = true
			b.moves[keyOf(a.Pipeline)] = m
			b.notBefore = now + b.times.stable<<min(b.abandoned, maxBalanceDoublings)
			b.abandoned++
		case Save:
			if f := a.Pipeline.Failure; f != nil && f.Rebalanced {
				m := b.moves[keyOf(a.Pipeline)]
				m.at = now
				b.moves[keyOf(a.Pipeline)] = m
			}
		}
	}
}

// moveOf returns the newest move of a pipeline, or the zero value. b may be nil.
func (b *Balance) moveOf(p state.Pipeline) move {
	if b == nil {
		return move{}
	}
	return b.moves[keyOf(p)]
}

// request returns rpc.TaskSpec.Rebalance for the coordinator of an attempt.
func (b *Balance) request(p state.Pipeline) int64 {
	m := b.moveOf(p)
	if m.attempt != p.Attempt || m.abandoned {
		return 0
	}
	return int64(m.at)
}

// destination returns where a move takes a pipeline after this attempt, or nil.
func (b *Balance) destination(p state.Pipeline) Placement {
	if m := b.moveOf(p); p.Attempt == m.attempt && !m.abandoned {
		return m.to
	}
	return nil
}

// balancer connects a Balance to the control loop.
type balancer struct {
	*term
	balance *Balance
	loaded  bool // balance has the moves of earlier masters
}

func newBalancer(t *term) *balancer {
	times := usualBalanceTimes
	if _, hurried := failpoint.Gate(hurryGate); hurried {
		times.stable = 2 * time.Second
		times.settle = 0
		times.overload = 2 * time.Second
	}
	return &balancer{term: t, balance: newBalance(times)}
}

// hurryGate is the gate with which a test shortens the waits of rebalancing, in a build with failpoints.
const hurryGate = "hurry-rebalancing"

// current returns Snapshot.Balance.
func (b *balancer) current(ctx context.Context) (*Balance, error) {
	if b.cluster.MayRebalance == nil || !b.cluster.MayRebalance() {
		return nil, nil
	}
	if b.loaded {
		return b.balance, nil
	}
	moved, err := b.jobs.Rebalanced(ctx, time.Now().Add(-b.balance.times.cooldown))
	if err != nil {
		return nil, err
	}
	for _, p := range moved {
		b.balance.moves[keyOf(p)] = move{at: b.now()} // the clock of an earlier master must not shorten the cooldown
	}
	b.loaded = true
	return b.balance, nil
}
