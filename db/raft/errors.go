package raft

import (
	"errors"
	"fmt"
	"strings"

	hraft "github.com/hashicorp/raft"
	"github.com/rqlite/rqlite/v8/command/proto"
	"github.com/rqlite/rqlite/v8/store"

	"seikan/db"
)

// Nodes send these texts to each other and compare them: never change them.
var (
	// ErrNotLeader is inside the error of an operation that only the leader can execute; see
	// NotLeaderError.
	ErrNotLeader = db.ErrNotLeader
	// ErrDiskLow is inside the error of a write that is refused because of low disk space.
	ErrDiskLow = errors.New("too little disk is free for the state store")
	// ErrNotReady is inside the error of a write before the store is ready.
	ErrNotReady = db.ErrNotReady
	// ErrClosed is inside the error of every operation after Close.
	ErrClosed = errors.New("the state store is closed")
)

// NotLeaderError names the current leader, as far as this node knows; "" if none.
type NotLeaderError struct{ ID, Addr string }

// Error is the text that is sent to other nodes. It starts with that of ErrNotLeader.
func (e *NotLeaderError) Error() string {
	if e.Addr == "" {
		return ErrNotLeader.Error() + ", and there is no leader: wait for an election, or check that a majority of the voting nodes is online"
	}
	return fmt.Sprintf("%v; the leader is %s at %s", ErrNotLeader, e.ID, e.Addr)
}

// Is makes errors.Is(err, ErrNotLeader) true.
func (e *NotLeaderError) Is(target error) bool { return target == ErrNotLeader }

// Errors come from rqlite as values here and as text from another node, so both are compared
// as text.

// refusals are the errors after which nothing took effect and nothing will.
var refusals = []string{
	store.ErrNotLeader.Error(),
	store.ErrNotReady.Error(),
	store.ErrNotOpen.Error(),
	hraft.ErrNotLeader.Error(), // a log entry that was not appended
	hraft.ErrEnqueueTimeout.Error(),
	hraft.ErrLeadershipTransferInProgress.Error(),
	ErrNotLeader.Error(),
	ErrDiskLow.Error(),
	ErrNotReady.Error(),
	ErrClosed.Error(),
}

// unsent are the beginnings of errors of rqlite's client before it has sent a whole request: its
// length goes first, and a server that has read less does nothing.
var unsent = []string{"pool get:", "write length:", "write protobuf bytes:"}

// retryable are the refusals that may pass after a short wait or with another leader.
var retryable = []error{ErrNotLeader, ErrNotReady}

// outcomeOf returns the outcome of a request that failed as a whole.
func outcomeOf(err error) db.Outcome {
	text := err.Error()
	for _, r := range refusals {
		if text == r || strings.HasPrefix(text, r) {
			return db.Refused
		}
	}
	for _, u := range unsent {
		if strings.HasPrefix(text, u) {
			return db.Refused
		}
	}
	// SQLite rolls the transaction back when a deferred key is violated at its end.
	if strings.Contains(text, "constraint failed") {
		return db.Refused
	}
	return db.Unknown
}

// kindOf wraps an error of rqlite, which may only be a text, so that errors.Is finds the matching
// error of this package.
func kindOf(err error) error {
	text := err.Error()
	starts := func(prefixes ...string) bool {
		for _, p := range prefixes {
			if strings.HasPrefix(text, p) {
				return true
			}
		}
		return false
	}
	for _, own := range []error{ErrNotLeader, ErrDiskLow, ErrNotReady, ErrClosed} {
		if errors.Is(err, own) {
			return err
		}
		if starts(own.Error()) {
			return fmt.Errorf("%w%s", own, strings.TrimPrefix(text, own.Error()))
		}
	}
	switch {
	case starts(store.ErrNotLeader.Error(), hraft.ErrNotLeader.Error(), hraft.ErrLeadershipTransferInProgress.Error()):
		return fmt.Errorf("%w (%w)", ErrNotLeader, err)
	case starts(unsent...): // the leader that this node knows is offline
		return fmt.Errorf("%w (%w)", ErrNotLeader, err)
	case starts(store.ErrNotReady.Error(), hraft.ErrEnqueueTimeout.Error(), store.ErrStaleRead.Error()),
		strings.Contains(text, store.ErrWaitForFSMTimeout.Error()):
		return fmt.Errorf("%w (%w)", ErrNotReady, err)
	case starts(store.ErrNotOpen.Error(), hraft.ErrRaftShutdown.Error()):
		return fmt.Errorf("%w (%w)", ErrClosed, err)
	}
	return err
}

// diskFault reports whether text is a disk error of SQLite or of the log, after which this node's
// copy may differ from the others'.
func diskFault(text string) bool {
	for _, s := range []string{
		"database or disk is full",         // SQLITE_FULL
		"disk I/O error",                   // SQLITE_IOERR
		"database disk image is malformed", // SQLITE_CORRUPT
		"file is not a database",           // SQLITE_NOTADB
		"no space left on device",          // ENOSPC
		"input/output error",               // EIO
		"read-only file system",            // EROFS
		"disk quota exceeded",              // EDQUOT
	} {
		if strings.Contains(text, s) {
			return true
		}
	}
	return false
}

// resultOf turns the answers of one Execute into a result. If a statement fails, the request as a
// whole still succeeds, the error is in the statement's answer, and the transaction was rolled
// back.
func resultOf(statements []db.Statement, answers []*proto.ExecuteQueryResponse) (db.Result, error) {
	affected := make([]int64, 0, len(statements))
	for i, a := range answers {
		if text := a.GetError(); text != "" {
			err := errors.New(text)
			outcome := db.Refused
			switch {
			case diskFault(text):
				outcome = db.Unknown // it is in the log and takes effect when the log is replayed
			case i < len(statements) && db.IsGuard(statements[i].SQL) && strings.Contains(text, "constraint failed"):
				err = db.ErrGuard
			}
			sql := "?"
			if i < len(statements) {
				sql = db.Excerpt(statements[i].SQL)
			}
			return db.Result{Outcome: outcome}, fmt.Errorf("statement %d of %d (%s): %w", i+1, len(statements), sql, err)
		}
		if a.GetE() == nil {
			return db.Result{}, fmt.Errorf("statement %d of %d: unexpected type of answer", i+1, len(statements))
		}
		affected = append(affected, a.GetE().RowsAffected)
	}
	if len(affected) != len(statements) {
		return db.Result{}, fmt.Errorf("got %d answers to %d statements", len(affected), len(statements))
	}
	return db.Result{Outcome: db.Done, Affected: affected}, nil
}
