package raft

import (
	"errors"
	"time"
)

// closeWithin is how long the store may take to close, including the wait for a snapshot.
const closeWithin = 30 * time.Second

var errCloseHangs = errors.New("a goroutine of the Raft library has not stopped; the stored state is not affected")

// closableStore is the part of rqlite's store that closeInTime uses.
type closableStore interface {
	Stats() (map[string]any, error)
	Close(wait bool) error
}

// closeInTime closes the store, or returns errCloseHangs once expired is ready. In hashicorp/raft 1.7, a leader that is deposed
// while its pipeline to a follower is full keeps a goroutine that sends forever, and a shutdown waits for it.
func closeInTime(st closableStore, expired <-chan time.Time) error {
	closed := make(chan error, 1)
	go func() { closed <- closeAfterSnapshot(st) }()
	select {
	case err := <-closed:
		return err
	case <-expired:
		return errCloseHangs
	}
}

// closeAfterSnapshot closes the store once it takes no snapshot. In rqlite 8.43, a Close that meets a snapshot sleeps for ten
// seconds, which is as long as pipelines wait for a node that restarts.
func closeAfterSnapshot(st closableStore) error {
	for isTakingSnapshot(st) {
		time.Sleep(10 * time.Millisecond)
	}
	return st.Close(true)
}

// isTakingSnapshot reports whether the store's snapshot lock is held. If the store cannot tell, its Close does the waiting.
func isTakingSnapshot(st closableStore) bool {
	stats, err := st.Stats()
	if err != nil {
		return false
	}
	lock, _ := stats["snapshot_cas"].(map[string]any)
	return lock["owner"] != nil
}
