// Package wait is how tests wait for a condition. All waits have the same generous timeout, because a timeout only
// detects a hang: no test asserts how fast something happens.
package wait

import (
	"errors"
	"testing"
	"time"
)

// Timeout is how long a test waits for anything that must happen.
const Timeout = 3 * time.Minute

// TimedOut begins the message of a wait that has failed. CI may run a test again if that is its only failure, so
// do not wait for data to be equal with For or NoError: use Equal or Arrived.
const TimedOut = "timed out waiting until"

// The pause between two polls grows with the time already spent, so that short waits are quick and long ones cheap.
const (
	shortestPause = time.Millisecond
	longestPause  = 150 * time.Millisecond // InnoDB refreshes its status tables only after 100 ms without a query
)

// A check that starts a client or reads a table would take the processor from the job that the test waits for. The pause
// after it is therefore idleFactor times its duration, up to longestIdle.
const (
	idleFactor  = 3
	longestIdle = 500 * time.Millisecond
)

var errFalse = errors.New("the condition is false")

// For polls until condition returns true. After Timeout, it ends the test with a message that contains what.
func For(t testing.TB, what string, condition func() bool) {
	t.Helper()
	NoError(t, what, func() error {
		if !condition() {
			return errFalse
		}
		return nil
	})
}

// NoError polls until check returns nil. After Timeout, it ends the test with what and the last error.
func NoError(t testing.TB, what string, check func() error) {
	t.Helper()
	switch err := Poll(check); {
	case err != nil && t.Failed(): // the earlier failure must not be hidden by a rerun
		t.Fatalf("%s: %v", what, err)
	case err != nil:
		t.Fatalf("%s %s: %v", TimedOut, what, err)
	}
}

// Equal polls until difference returns "". A difference that remains after Timeout ends the test as wrong data, not as a timeout.
func Equal(t testing.TB, what string, difference func() string) {
	t.Helper()
	err := Poll(func() error {
		if d := difference(); d != "" {
			return errors.New(d)
		}
		return nil
	})
	if err != nil {
		t.Fatalf("%s: the data differs: %v", what, err)
	}
}

// Arrived is Equal for a condition that says whether the expected data is there.
func Arrived(t testing.TB, what string, there func() bool) {
	t.Helper()
	Equal(t, what, func() string {
		if there() {
			return ""
		}
		return "it has not arrived"
	})
}

// Poll calls check until it returns nil or Timeout has passed, and returns the last result. It is for code that has no test to fail.
func Poll(check func() error) error {
	start := time.Now()
	for {
		began := time.Now()
		err := check()
		elapsed := time.Since(start)
		if err == nil || elapsed > Timeout {
			return err
		}
		time.Sleep(pause(elapsed, time.Since(began)))
	}
}

// pause returns the time until the next poll of a wait that has lasted for elapsed, and whose last check has taken checkTime.
func pause(elapsed, checkTime time.Duration) time.Duration {
	usual := min(max(elapsed/8, shortestPause), longestPause)
	return max(usual, min(idleFactor*checkTime, longestIdle))
}
