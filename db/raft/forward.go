package raft

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// errReplaced is inside the error of a call that was abandoned, because the leader it was sent to
// does not respond and has been replaced. The outcome of a write is unknown.
var errReplaced = errors.New("the leader was replaced and did not respond")

// errNotReached is inside the error of a connection that was abandoned while dialing: nothing was
// sent.
var errNotReached = errors.New("the leader was replaced before a connection was established")

// replacedLeaderGrace fires when a leader that has been replaced has had enough time to respond.
func replacedLeaderGrace() <-chan time.Time { return time.After(300 * time.Millisecond) }

// mostForwarded is how many queries, and how many writes, a node sends to the leader at the same time. Each needs a connection.
// Without a limit, the handshakes of all calls that have waited for an election keep the new leader from sending its heartbeats.
const mostForwarded = 16

// awaitTurn waits until turns has room for a call to the leader, and returns the leader's address. The caller must receive from
// turns when the call is over. After an error, nothing was sent. With anyReplica, another replica stands in for a missing leader.
func (e *executor) awaitTurn(ctx context.Context, turns chan<- struct{}, anyReplica bool) (addr string, err error) {
	changes, cancel := e.LeaderChanges()
	defer cancel()
	_, leader := e.Leader()
	addr = leader
	if addr == "" && anyReplica {
		addr = e.heard.anyReplica()
	}
	if addr == "" {
		return "", &NotLeaderError{}
	}
	for {
		select {
		case turns <- struct{}{}:
			return addr, nil
		case <-ctx.Done():
			return "", ctx.Err()
		case <-e.ctx.Done():
			return "", ErrClosed
		case <-changes:
		}
		if id, now := e.Leader(); now != leader {
			return "", &NotLeaderError{ID: id, Addr: now}
		}
	}
}

// callLeader calls the leader at addr until it responds or is replaced: a node that is cut off
// would otherwise block callers long after there is a new leader. An abandoned call ends by its own
// timeout. A write keeps waiting if its leader becomes leader again, since the response may still
// arrive; anything else can be retried.
func callLeader[T any](e *executor, addr string, write bool, call func() (T, error)) (T, error) {
	type answer struct {
		t   T
		err error
	}
	got := make(chan answer, 1)
	go func() {
		var a answer
		a.t, a.err = call()
		got <- a
	}()
	changes, cancel := e.LeaderChanges()
	defer cancel()
	var over <-chan time.Time
	for {
		select {
		case a := <-got:
			return a.t, a.err
		case <-changes:
		case <-over:
			_, now := e.Leader()
			if write && now == addr {
				over = nil
				continue
			}
			if e.clusterGate.Load().giveUp(addr) {
				select { // this call may not have been sent
				case a := <-got:
					return a.t, a.err
				case <-e.cfg.grace():
				}
			}
			var none T
			return none, fmt.Errorf("%w (it was %s, now it is %s)", errReplaced, addr, now)
		}
		switch _, now := e.Leader(); {
		case now == addr && write:
			over = nil
		case now != "" && now != addr && over == nil:
			over = e.cfg.grace()
		}
	}
}

// asNotLeader turns the error of a node that is shutting down, and has not executed the call, into
// one after which the next leader is asked.
func asNotLeader(err error) error {
	if err != nil && errors.Is(kindOf(err), ErrClosed) {
		return fmt.Errorf("%w (%w)", &NotLeaderError{}, err)
	}
	return err
}
