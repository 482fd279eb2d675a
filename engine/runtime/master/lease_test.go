package master

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// The master has no state store here, and its control loop hangs with all its locks. (Invariant 7)
func TestRenewalWaitsOnlyForALaterQuorum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &Cluster{Lease: 8 * time.Second, Log: slog.New(slog.DiscardHandler)}
		l := newLeadership(c, nil, 3)
		c.leadership = l
		l.mu.Lock()
		l.workers.deciding.Lock()
		quorum := make(chan error)
		ended := make(chan error)
		go func() { ended <- l.grantLeases(t.Context(), func(context.Context) error { return <-quorum }) }()
		granted := make(chan string, 3)
		renew := func(node string) {
			go func() {
				if grant, err := c.Renew(t.Context(), &rpc.Renewal{Node: node}); err == nil && grant.Epoch == 3 {
					granted <- node
				}
			}()
			synctest.Wait()
		}
		answer := func(err error, want int) {
			t.Helper()
			quorum <- err
			synctest.Wait()
			if len(granted) != want {
				t.Fatalf("%d leases are granted, want %d", len(granted), want)
			}
		}
		renew("before the heartbeats")
		renew("during the heartbeats")
		answer(nil, 1)
		answer(errors.New("no majority"), 1)
		answer(nil, 2)
		renew("after the term")
		answer(db.ErrNotLeader, 2)
		if err := <-ended; !errors.Is(err, state.ErrDeposed) {
			t.Errorf("the leadership ends with %v", err)
		}
	})
}

func TestStallOfTheMasterDoesNotCountAgainstWorkers(t *testing.T) {
	t.Parallel()
	const lease = 8 * time.Second
	var c attentiveClock
	for _, step := range [][2]time.Duration{{1, 1}, {2, 2}, {32, 3}, {33, 4}} {
		if got := c.read(step[0]*time.Second, lease); got != step[1]*time.Second {
			t.Errorf("after %d s the clock shows %v", step[0], got)
		}
	}
}
