package raft

import (
	"errors"
	"time"
)

// closeWithin is how long the store may take to close. It waits up to ten seconds for a snapshot.
const closeWithin = 30 * time.Second

var errCloseHangs = errors.New("a goroutine of the Raft library has not stopped; the stored state is not affected")

// closeInTime returns the result of closeStore, or errCloseHangs once expired is ready. In hashicorp/raft 1.7, a leader that is deposed
// while its pipeline to a follower is full keeps a goroutine that sends forever, and a shutdown waits for it.
func closeInTime(closeStore func(wait bool) error, expired <-chan time.Time) error {
	closed := make(chan error, 1)
	go func() { closed <- closeStore(true) }()
	select {
	case err := <-closed:
		return err
	case <-expired:
		return errCloseHangs
	}
}
