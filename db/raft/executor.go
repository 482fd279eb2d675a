package raft

import (
	"errors"
	"fmt"
	"time"

	"github.com/rqlite/rqlite/v8/command/proto"
	"github.com/rqlite/rqlite/v8/store"
)

// executor runs writes and queries, here or at the leader.
type executor struct {
	*clusterLink
	*subscribers
	*writeRefusal
	disk   *diskGuard
	schema *schemaState
	outage *outage
	// queries and writes have an element for each forwarded call in progress. See mostForwarded.
	queries, writes chan struct{}
	prepared        preparedQueries
}

// execute runs a write on this node, which must be the leader.
func (e *executor) execute(er *proto.ExecuteRequest, migrating bool) ([]*proto.ExecuteQueryResponse, error) {
	switch {
	case !e.IsLeader():
		id, addr := e.Leader()
		return nil, &NotLeaderError{ID: id, Addr: addr}
	case e.disk.broken.Load():
		return nil, fmt.Errorf("%w: its disk has failed", ErrClosed)
	case e.disk.low.Load():
		return nil, e.disk.diskLow()
	}
	if err, tooNew := e.schema.tooNew.Load().(error); !migrating && tooNew {
		return nil, fmt.Errorf("%w: %w", ErrNotReady, err)
	}
	if !migrating && !e.schema.schemaReady() {
		return nil, fmt.Errorf("%w: its schema is being migrated", ErrNotReady)
	}
	answers, _, err := e.st().Execute(er)
	if err != nil && diskFault(err.Error()) {
		e.disk.fatal(err)
	}
	for _, a := range answers {
		if text := a.GetError(); diskFault(text) {
			e.disk.fatal(errors.New(text))
		}
	}
	return answers, err
}

// query runs a query on this node. A linearizable one is retried if it takes longer than a leader
// keeps its lease: raft never completes its leadership check if a voter is removed that was asked
// and does not respond, although the others are a majority.
func (e *executor) query(qr *proto.QueryRequest) ([]*proto.QueryRows, error) {
	if qr.Level != levelLatest {
		return e.queryOnce(qr)
	}
	const tries = 3
	type answer struct {
		rows []*proto.QueryRows
		err  error
	}
	got := make(chan answer, tries)
	wait := max(2*e.cfg.LeaderLease, 200*time.Millisecond)
	for range tries {
		own := &proto.QueryRequest{Request: qr.Request, Timings: qr.Timings, Level: qr.Level} // rqlite may change its level
		go func() {
			rows, err := e.queryOnce(own)
			got <- answer{rows, err}
		}()
		select {
		case a := <-got:
			return a.rows, a.err
		case <-e.ctx.Done():
			return nil, ErrClosed
		case <-time.After(wait):
			wait *= 2
		}
	}
	return nil, fmt.Errorf("%w: this node could not verify that it is still the leader", ErrNotReady)
}

// queryOnce runs a query on this node. A linearizable one waits until this node's copy has reached
// the commit index at its start. rqlite compares raft's commit index with the last command that was
// applied. After a membership change, which is not a command, this wait times out until something
// is written. Then the query goes through the log instead.
func (e *executor) queryOnce(qr *proto.QueryRequest) ([]*proto.QueryRows, error) {
	qr.LinearizableTimeout = int64(200 * time.Millisecond)
	if !e.HasReplica() {
		return nil, &NotLeaderError{}
	}
	rows, _, err := e.st().Query(qr)
	if !e.HasReplica() { // the store was replaced meanwhile
		return nil, &NotLeaderError{}
	}
	if errors.Is(err, store.ErrWaitForFSMTimeout) {
		qr.Level = proto.QueryRequest_QUERY_REQUEST_LEVEL_STRONG
		rows, _, err = e.st().Query(qr)
	}
	return rows, err
}
