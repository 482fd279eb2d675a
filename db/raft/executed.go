package raft

import (
	"errors"
	"reflect"
	"time"

	hraft "github.com/hashicorp/raft"
)

// executionWait is how long hasExecuted waits for the database.
const executionWait = 50 * time.Millisecond

// hasExecuted reports whether the database contains all commands up to an index. Raft counts an entry as applied once the
// entry is queued for the database, and rqlite counts only commands, so neither index gives the answer alone.
func (s *openedStore) hasExecuted(index uint64) bool {
	if s.inner.AppliedIndex() < index {
		return false
	}
	for ; index > 0; index-- {
		var entry hraft.Log
		if err := s.logs.GetLog(index, &entry); err != nil {
			return errors.Is(err, hraft.ErrLogNotFound) // a snapshot contains the entry
		}
		if entry.Type == hraft.LogCommand {
			_, err := s.st.WaitForFSMIndex(index, executionWait)
			return err == nil
		}
	}
	return true
}

// logsOf returns the log of a raft, which neither raft nor rqlite exports.
func logsOf(r *hraft.Raft) (hraft.LogStore, error) {
	logs := fieldOf[hraft.LogStore](reflect.ValueOf(r).Elem(), "logs")
	if logs == nil {
		return nil, errors.New("unsupported version of hashicorp/raft: it has no logs field")
	}
	return *logs, nil
}
