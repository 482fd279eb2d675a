package raft

import (
	"errors"
	"io"
	"testing"
	"time"

	"github.com/rqlite/rqlite/v8/command/proto"
)

// spiedStore replaces the Close of a store, and calls afterStats after each Stats.
type spiedStore struct {
	closableStore
	afterStats func()
	close      func() error
}

func (s spiedStore) Stats() (map[string]any, error) {
	stats, err := s.closableStore.Stats()
	if s.afterStats != nil {
		s.afterStats()
	}
	return stats, err
}

func (s spiedStore) Close(bool) error { return s.close() }

func TestAStoreThatHangsDoesNotHoldUpTheClose(t *testing.T) {
	t.Parallel()
	st := single(t).st()
	closing := make(chan struct{})
	expired := make(chan time.Time)
	hang := func() error {
		close(expired)
		<-closing
		return nil
	}
	defer close(closing)
	if err := closeInTime(spiedStore{closableStore: st, close: hang}, expired); !errors.Is(err, errCloseHangs) {
		t.Errorf("a store that hangs: %v", err)
	}
	fail := func() error { return io.EOF }
	if err := closeInTime(spiedStore{closableStore: st, close: fail}, nil); !errors.Is(err, io.EOF) {
		t.Errorf("a store that fails: %v", err)
	}
}

func TestTheStoreIsClosedAfterItsSnapshot(t *testing.T) {
	t.Parallel()
	st := single(t).st()

	// A binary backup holds the lock of snapshots until its output is read.
	output, input := io.Pipe()
	defer output.Close()
	go func() {
		input.CloseWithError(st.Backup(&proto.BackupRequest{Format: proto.BackupRequest_BACKUP_REQUEST_FORMAT_BINARY}, input))
	}()
	if _, err := output.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}

	checks := 0
	const checksWhileLocked = 2
	spy := spiedStore{closableStore: st, close: func() error { return nil }}
	spy.afterStats = func() {
		checks++
		if checks != checksWhileLocked {
			return
		}
		if _, err := io.Copy(io.Discard, output); err != nil {
			t.Error(err)
		}
	}
	if err := closeInTime(spy, nil); err != nil {
		t.Fatal(err)
	}
	if checks <= checksWhileLocked {
		t.Errorf("the store was closed after %d checks, during its snapshot", checks)
	}
}
