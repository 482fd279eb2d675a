package worker

import (
	"testing"
	"time"

	"seikan/engine/runtime/rpc"
)

func at(s float64) time.Time { return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second))) }

func grant(epoch int64) rpc.Grant { return rpc.Grant{Epoch: epoch, Lease: 8000} }

func answer(epoch int64, generation uint64) *rpc.DesiredTasks {
	return &rpc.DesiredTasks{Epoch: epoch, Generation: generation, Changes: true}
}

// confirmedAtZero has a lease from the master of epoch 5.
func confirmedAtZero() *Rules {
	r := new(Rules)
	r.Renew(grant(5), at(0), at(0))
	r.Accept(answer(5, 10), at(0), at(0))
	return r
}

func (r *Rules) want(t *testing.T, second float64, want Standing) {
	t.Helper()
	if got := r.Check(at(second)); got != want {
		t.Errorf("the standing after %v s is %d, want %d", second, got, want)
	}
}

// Invariant 7: with 8 s, the last second is for stopping, and a quarter of a second before it for pausing.
func TestLeaseCountsFromSendingTheRenewal(t *testing.T) {
	t.Parallel()
	r := confirmedAtZero()
	r.Renew(grant(5), at(1), at(4))
	r.Renew(grant(5), at(-3), at(5)) // takes nothing away
	r.Renew(grant(4), at(5), at(5))  // of a deposed master
	r.want(t, 7.7, Confirmed)
	r.want(t, 7.75, Paused)
	r.want(t, 67.7, Paused)
	r.want(t, 67.75, Revoked)
}

func TestOnlyAnAnswerUnderTheNewLeaseResumesTasks(t *testing.T) {
	t.Parallel()
	r := confirmedAtZero()
	r.Renew(grant(5), at(19), at(20)) // the process has stalled, and nothing has noticed the expiry
	r.want(t, 20, Paused)
	r.Accept(answer(5, 11), at(19.5), at(20))
	r.want(t, 20, Paused)
	r.Renew(grant(6), at(21), at(21))
	r.Accept(answer(5, 12), at(20.5), at(21))
	r.want(t, 21, Paused)
	if !r.Accept(answer(6, 1), at(21), at(22)) {
		t.Error("the new master is not obeyed")
	}
	r.want(t, 22, Confirmed)
}

func TestNothingIsStartedWithoutALease(t *testing.T) {
	t.Parallel()
	r := new(Rules)
	r.Accept(answer(1, 1), at(0), at(0))
	r.want(t, 0, Revoked)
	r.Renew(grant(1), at(0), at(0))
	r.Accept(answer(1, 2), at(0), at(9))
	r.want(t, 9, Revoked)
}

func TestTasksPauseIfOnlyRenewalsAreAnswered(t *testing.T) {
	t.Parallel()
	r := confirmedAtZero()
	for second := range 45 {
		r.Renew(grant(5), at(float64(second)), at(float64(second)))
	}
	r.want(t, 44.9, Confirmed)
	r.want(t, 45, Paused)
}

func TestOnlyNodeNeedsNoLease(t *testing.T) {
	t.Parallel()
	r := confirmedAtZero()
	r.Alone = func() bool { return true }
	r.want(t, 30, Confirmed)
	r.Alone = func() bool { return false }
	r.want(t, 30, Paused)
}

// Invariant 6.
func TestOutdatedDesiredTasksAreRefused(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		what       string
		epoch      int64
		generation uint64
		obey       bool
	}{
		{"a master that has been replaced", 4, 100, false},
		{"an overtaken answer", 5, 9, false},
		{"the same answer again", 5, 10, true},
		{"the next answer", 5, 11, true},
		{"a new master, which counts anew", 6, 1, true},
	} {
		r := confirmedAtZero()
		obey := r.Accept(answer(c.epoch, c.generation), at(1), at(1))
		if obey != c.obey {
			t.Errorf("%s: obey %v", c.what, obey)
		}
		if !obey && (r.Epoch() != 5 || r.ObservedGeneration() != 10 || !r.Expires().Equal(at(6.75))) {
			t.Errorf("%s: left its mark: %+v", c.what, r)
		}
	}
}
