package node

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"seikan/appliance/config"
	"seikan/appliance/history"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
)

func TestAuditEventsOutlastAnOutageAndAMaster(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	var up atomic.Bool
	var received sync.Map // numbers by actor
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Events []history.AuditRecord }
		if !up.Load() || json.NewDecoder(r.Body).Decode(&body) != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		for _, e := range body.Events {
			received.Store(e.Actor, e.Number)
		}
	}))
	t.Cleanup(receiver.Close)
	c := startCluster(t, 3, func(cfg *config.Config) { cfg.Audit.URL = receiver.URL })
	ctx := t.Context()
	master, other := c.masterAndOther()
	survivor := c.nodes[other]
	record := func(actor string) {
		wait.NoError(t, "the event is recorded", func() error {
			return survivor.jobs.Audit(ctx, state.SignedIn, "", state.AuditDetail{Actor: state.Actor{Name: actor}})
		})
	}
	failing := func(want int) func() bool {
		return func() bool {
			failures, err := survivor.jobs.AuditFailures(ctx)
			return err == nil && len(failures) == want
		}
	}

	record("before")
	wait.For(t, "the failure is stored", failing(1))
	wait.For(t, "the survivor knows that it lacks no events, for which it asks all nodes", func() bool {
		var number int64
		return survivor.history.QueryRowContext(ctx, "SELECT max(event_no) FROM events").Scan(&number) == nil
	})
	master.Stop(context.Background())
	c.nodes[slices.Index(c.nodes, master)] = nil
	up.Store(true)
	record("after")
	for _, actor := range []string{"before", "after"} {
		wait.For(t, "the receiver has the event with its number in the history", func() bool {
			number, delivered := received.Load(actor)
			var polled string
			return delivered && survivor.history.QueryRowContext(ctx, "SELECT actor FROM events WHERE event_no = ?", number).Scan(&polled) == nil && polled == actor
		})
	}
	wait.For(t, "the failure is cleared", failing(0))
}
