package cli_test

import (
	"log/slog"
	"testing"

	"seikan/appliance/local"
	"seikan/db/state"
)

// TestResyncSaysWhatItDeletes stores tables for a job that has failed, as its source would have.
func TestResyncSaysWhatItDeletes(t *testing.T) {
	b := newBench(t)
	l, err := local.Open(t.Context(), b.state, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if _, err = l.Jobs.CreateJob(t.Context(), state.Submit{ID: "7", Name: "shop", Mode: "STREAMING"}, "submit"); err == nil {
		_, err = l.Jobs.StartAttempt(t.Context(), "7", 1)
	}
	if err == nil {
		err = l.Jobs.SaveTables(t.Context(), "7", 1, 1, []state.Table{
			{Name: "shop.log", State: state.TableFollowing, NoResync: "it has no key"},
			{Name: "shop.orders", State: state.TableOutOfSync, Reason: "TRUNCATE", Prunes: []string{"orders_copy"}},
			{Name: "shop.users", State: state.TableFollowing}}, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	b.run("jobs", "show", "7").check(t, 0, []string{"warning: 1 table out of sync", "table shop.orders: out of sync since", ": TRUNCATE\n  table shop.log: following", "TABLE_OUT_OF_SYNC shop.orders: TRUNCATE\n"}, nil)
	b.run("jobs", "resync", "shop", "orders").check(t, 1, nil, []string{"deletes the rows of orders_copy", "nothing was changed"})
	b.run("jobs", "resync", "shop", "log").check(t, 1, nil, []string{"it has no key"})
	b.run("jobs", "resync", "shop", "none").check(t, 5, nil, []string{"its tables are shop.log, shop.orders, shop.users"})
	b.run("jobs", "resync", "shop", "users").check(t, 0, []string{"begins when it is restored"}, []string{"It deletes nothing"})
	b.run("jobs", "resync", "shop", "orders", "--keep-rows", "-o", "json").check(t, 0, []string{`"prunes": []`}, []string{"It deletes nothing"})
	b.run("job", "resync", "7", "orders", "--yes", "-o", "json").check(t, 0, []string{`"orders_copy"`}, nil)
	b.run("jobs", "show", "7", "-o", "json").check(t, 0, []string{`"tables_out_of_sync": 1`, `"state": "out_of_sync"`, `"resync_requested": true`}, nil)
	if got, err := l.Jobs.TableRequests(t.Context(), "7", 1); err != nil || len(got) != 2 || got[0].Prune || !got[1].Prune {
		t.Errorf("requests are %+v, %v", got, err)
	}
}
