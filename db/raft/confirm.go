package raft

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"

	hraft "github.com/hashicorp/raft"

	"seikan/db"
)

// Leadership returns a check of this node's present term as leader. If the check succeeds, no other leader had been elected when it
// was called. It reads no SQL and waits for no write. Once the term is over, its error contains db.ErrNotLeader.
//
// Raft's own VerifyLeader proves less: it counts answers to heartbeats that were sent before the call, and after a stall of the
// process those can be older than the next leader.
func (n *Node) Leadership() (confirm func(context.Context) error) {
	if !n.IsLeader() {
		return func(context.Context) error { return db.ErrNotLeader }
	}
	c := &termCheck{raft: n.inner(), term: n.inner().CurrentTerm(), self: hraft.ServerID(n.ID()), addr: hraft.ServerAddress(n.Addr())}
	return c.confirm
}

// termCheck asks the voters whether they still follow a leader.
type termCheck struct {
	raft    *hraft.Raft
	term    uint64
	self    hraft.ServerID
	addr    hraft.ServerAddress
	awaited sync.Map // IDs of the voters that have yet to answer a heartbeat, so that one that hangs costs one connection
}

func (c *termCheck) confirm(ctx context.Context) error {
	if c.raft.State() != hraft.Leader || c.raft.CurrentTerm() != c.term {
		return db.ErrNotLeader
	}
	transport, err := transportOf(c.raft)
	if err != nil {
		return err
	}
	servers := slices.Clone(c.raft.GetConfiguration().Configuration().Servers)
	voters := slices.DeleteFunc(servers, func(s hraft.Server) bool { return s.Suffrage != hraft.Voter })
	answers := make(chan error, len(voters))
	for _, voter := range voters {
		go func() { answers <- c.ask(transport, voter) }()
	}
	var failures []error
	for missing := len(voters)/2 + 1; missing > 0; {
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for a majority of the voters: %w", ctx.Err())
		case err := <-answers:
			if err == nil {
				missing--
				continue
			}
			failures = append(failures, err)
		}
		if 2*len(failures) >= len(voters) {
			return errors.Join(failures...)
		}
	}
	return nil
}

// ask sends a heartbeat, which a voter accepts unless it knows a later term.
func (c *termCheck) ask(transport hraft.Transport, voter hraft.Server) error {
	if voter.ID == c.self {
		return nil
	}
	if _, busy := c.awaited.LoadOrStore(voter.ID, true); busy {
		return fmt.Errorf("voter %s has not answered an earlier heartbeat", voter.Address)
	}
	defer c.awaited.Delete(voter.ID)
	header := hraft.RPCHeader{ProtocolVersion: hraft.ProtocolVersionMax, ID: []byte(c.self), Addr: transport.EncodePeer(c.self, c.addr)}
	heartbeat := hraft.AppendEntriesRequest{RPCHeader: header, Term: c.term}
	var answer hraft.AppendEntriesResponse
	if err := transport.AppendEntries(voter.ID, voter.Address, &heartbeat, &answer); err != nil {
		return fmt.Errorf("voter %s: %w", voter.Address, err)
	}
	if !answer.Success {
		return fmt.Errorf("voter %s is in term %d, not %d", voter.Address, answer.Term, c.term)
	}
	return nil
}

// transportOf returns the transport of a raft, which neither raft nor rqlite exports.
func transportOf(r *hraft.Raft) (hraft.Transport, error) {
	transport := fieldOf[hraft.Transport](reflect.ValueOf(r).Elem(), "trans")
	if transport == nil {
		return nil, errors.New("unsupported version of hashicorp/raft: it has no trans field")
	}
	return *transport, nil
}
