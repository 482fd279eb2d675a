package raft

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/rqlite/rqlite/v8/command/proto"

	"seikan/db"
	"seikan/engine/foundation/retry"
)

// LeaderStore writes and reads on this node only, and only while it is the leader. The master uses
// it, so that it cannot write after losing leadership. A refusal for this reason is a
// NotLeaderError. Closing the store does nothing.
func (e *executor) LeaderStore() db.Store { return &view{exec: e} }

// Forwarding writes and reads through the leader, wherever it is. A write whose connection breaks
// is Unknown and never sent twice; one that reached no leader is retried until LeaderTimeout or its
// context ends. Closing the store does nothing.
func (e *executor) Forwarding() db.Store {
	return &view{exec: e, forward: true, leaderTimeout: e.cfg.LeaderTimeout}
}

// view implements db.Store.
type view struct {
	exec          *executor
	forward       bool
	leaderTimeout time.Duration // how long to wait for a leader
	migrating     bool          // it writes the schema, so it does not wait for it
}

// Close implements db.Store. The node is closed by whoever opened it.
func (v *view) Close() error { return nil }

// Write implements db.Store.
func (v *view) Write(ctx context.Context, statements ...db.Statement) (db.Result, error) {
	if err := db.CheckWrite(statements); err != nil {
		return db.Result{Outcome: db.Refused}, err
	}
	if err := ctx.Err(); err != nil {
		return db.Result{Outcome: db.Refused}, fmt.Errorf("write to the state store: %w", err)
	}
	var res db.Result
	err := v.retry(ctx, func(ctx context.Context) (err error) {
		res, err = v.write(ctx, statements)
		if err != nil && res.Outcome != db.Refused {
			return permanentError{err}
		}
		return err
	})
	if err != nil {
		return res, fmt.Errorf("write to the state store: %w", err)
	}
	return res, nil
}

func (v *view) write(ctx context.Context, statements []db.Statement) (db.Result, error) {
	type answer struct {
		all []*proto.ExecuteQueryResponse
		err error
	}
	got := make(chan answer, 1)
	go func() { // rqlite knows no contexts
		var a answer
		a.all, a.err = v.execute(ctx, executeRequest(statements))
		got <- a
	}()
	select {
	case a := <-got:
		if a.err != nil {
			return db.Result{Outcome: outcomeOf(a.err)}, v.exec.explain(a.err)
		}
		return resultOf(statements, a.all)
	case <-ctx.Done():
		return db.Result{Outcome: db.Unknown}, ctx.Err()
	}
}

// execute runs the request here or, if allowed, at the leader.
func (v *view) execute(ctx context.Context, er *proto.ExecuteRequest) ([]*proto.ExecuteQueryResponse, error) {
	e := v.exec
	if v.forward && !e.IsLeader() {
		addr, err := e.awaitTurn(ctx, e.writes, false)
		if err != nil {
			return nil, err
		}
		defer func() { <-e.writes }()
		return callLeader(e, addr, true, func() ([]*proto.ExecuteQueryResponse, error) {
			// No retries: a write may have happened when its answer is lost.
			answers, _, err := e.client.Execute(er, addr, nil, e.cfg.CallTimeout, 0)
			if err != nil && outcomeOf(err) == db.Refused {
				err = asNotLeader(err)
			}
			return answers, err
		})
	}
	if v.forward {
		if err := e.checkRefusal(); err != nil {
			return nil, err
		}
	}
	return e.execute(er, v.migrating)
}

// Query implements db.Store. With db.Stale it reads this node's copy, or another node's if it has none;
// with db.StaleIfLeaderless it does so after there has been no leader for as long as other callers wait for one.
func (v *view) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	if err := db.CheckQuery(s); err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("query (%s) on the state store: %w", db.Excerpt(s.SQL), err)
	}
	var rows *db.Rows
	err := v.retry(ctx, func(ctx context.Context) (err error) {
		rows, err = v.query(ctx, s)
		return err
	})
	var noLeader *db.Unavailable
	if allow := db.StaleFallback(ctx); allow != nil && errors.As(err, &noLeader) {
		if own, failed := v.query(db.Stale(ctx), s); failed == nil && allow() {
			rows, err = own, nil
		}
	}
	switch {
	case err != nil && noLeader != nil: // the query does not matter
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("query (%s) on the state store: %w", db.Excerpt(s.SQL), err)
	}
	return rows, nil
}

func (v *view) query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	type answer struct {
		rows *db.Rows
		err  error
	}
	got := make(chan answer, 1)
	go func() {
		var a answer
		a.rows, a.err = v.ask(ctx, s)
		got <- a
	}()
	select {
	case a := <-got:
		return a.rows, a.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (v *view) ask(ctx context.Context, s db.Statement) (*db.Rows, error) {
	e := v.exec
	timeout := e.cfg.CallTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(timeout, max(time.Millisecond, time.Until(deadline)))
	}
	level := levelLatest
	if db.IsWeak(ctx) {
		level = levelLeader
	}
	if db.IsStale(ctx) {
		level = levelHere
	}
	local := e.IsLeader() || (level == levelHere && e.HasReplica())
	if v.forward && !local {
		addr, err := e.awaitTurn(ctx, e.queries, level == levelHere)
		if err != nil {
			return nil, e.explain(err)
		}
		defer func() { <-e.queries }()
		rows, err := callLeader(e, addr, false, func() ([]*proto.QueryRows, error) {
			rows, _, err := e.client.Query(queryRequest(s, level, timeout), addr, nil, e.cfg.CallTimeout)
			return rows, asNotLeader(err)
		})
		if errors.Is(err, errReplaced) || isBroken(err) {
			err = &NotLeaderError{} // a query can be retried
		}
		if err != nil {
			return nil, e.explain(err)
		}
		return rowsOf(rows)
	}
	return e.read(s, level, timeout)
}

// isBroken reports whether a call failed with its connection, possibly because the leader died.
func isBroken(err error) bool {
	var network net.Error
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &network)
}

// permanentError is an error after which nothing may be retried.
type permanentError struct{ error }

func (f permanentError) Unwrap() error { return f.error }

// retry repeats do while there is no leader. When LeaderTimeout is over, it returns db.Unavailable.
func (v *view) retry(ctx context.Context, do func(context.Context) error) error {
	const pause = 20 * time.Millisecond
	policy := retry.Policy{
		First:       pause,
		Max:         pause,
		Wake:        v.exec.ctx.Done(),
		Interrupted: func(ctx context.Context, last error) error { return errors.Join(ctx.Err(), last) },
	}
	var deadline time.Time
	var err error
	return policy.While(ctx, func() (bool, error) {
		if err != nil && v.exec.ctx.Err() != nil {
			return false, errors.Join(ErrClosed, err)
		}
		err = do(ctx)
		if err == nil || v.leaderTimeout == 0 || errors.As(err, new(permanentError)) || !isRetryable(err) {
			return false, err
		}
		if deadline.IsZero() {
			deadline = v.leaderDeadline(ctx)
		}
		if time.Now().After(deadline) {
			return false, &db.Unavailable{Err: v.exec.outage.explainNoLeader(err)}
		}
		return true, err
	})
}

// leaderDeadline returns until when a request that has just failed waits for a leader.
func (v *view) leaderDeadline(ctx context.Context) time.Time {
	election := v.exec.inner().ReloadableConfig().ElectionTimeout
	deadline := time.Now().Add(max(v.leaderTimeout, v.exec.cfg.maxElectionTime(election)))
	if db.StaleFallback(ctx) != nil {
		return deadline.Add(-v.exec.leaderless())
	}
	return deadline
}

func isRetryable(err error) bool {
	for _, p := range retryable {
		if errors.Is(err, p) {
			return true
		}
	}
	return false
}
