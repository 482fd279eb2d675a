package state

import (
	"fmt"
	"strings"
	"testing"
)

// withTables creates the running job 1, whose pipeline 1 is in its first attempt and has the tables.
func withTables(t *testing.T, tables ...Table) *Jobs {
	t.Helper()
	j := newJobs(t)
	running(t, j, "1")
	must[Pipeline](t)(j.StartAttempt(t.Context(), "1", 1))
	ok(t, j.SaveTables(t.Context(), "1", 1, 1, tables, 0))
	return j
}

func TestChangesOfATableAreRecordedOnce(t *testing.T) {
	t.Parallel()
	j, ctx := withTables(t), t.Context()
	for _, step := range []struct {
		state         TableState
		reason, event string
	}{
		{TableWaiting, "", ""},
		{TableCopying, "it was added to the job", ""},
		{TableFollowing, "", ""},
		{TableOutOfSync, "truncated", "TABLE_OUT_OF_SYNC s.a: truncated"},
		{TableOutOfSync, "swapped", ""},
		{TableWaiting, "", "TABLE_RESYNC_STARTED s.a"},
		{TableCopying, "", ""},
		{TableFailed, "postgres://ann:hunter2@db is gone", "TABLE_FAILED s.a: postgres://ann:******@db is gone"},
		{TableCopying, "requested", "TABLE_RESYNC_STARTED s.a: requested"},
		{TableFollowing, "", "TABLE_IN_SYNC s.a"},
		{TableDone, "", ""},
	} {
		after := must[int64](t)(j.LastEvent(ctx))
		tables := []Table{{Name: "s.a", State: step.state, Reason: step.reason, Prunes: []string{"a"}}, {Name: "s.b", State: TableFollowing}}
		ok(t, j.SaveTables(ctx, "1", 1, 1, tables, 0))
		writes := must[int64](t)(j.Changes(ctx))
		ok(t, j.SaveTables(ctx, "1", 1, 1, tables, 0))
		if must[int64](t)(j.Changes(ctx)) != writes {
			t.Errorf("%s: the same states were written again", step.state)
		}
		got := ""
		for _, e := range must[[]Event](t)(j.Events(ctx, "1", after, 10)) {
			got += e.Kind + " " + e.Message
		}
		if stored := must[[]Table](t)(j.Tables(ctx, "1")); got != step.event || stored[0].State != step.state || strings.Contains(stored[0].Reason, "hunter2") {
			t.Errorf("%s: events %q, want %q; stored %+v", step.state, got, step.event, stored)
		}
	}
	ok(t, j.SaveTables(ctx, "1", 1, 1, []Table{{Name: "s.c", State: TableFailed}}, 0))
	if got := fmt.Sprint(must[map[string]TableCounts](t)(j.CountTables(ctx))); got != "map[1:map[failed:1]]" {
		t.Errorf("after the other tables are gone: %s", got)
	}
	must[Pipeline](t)(j.StartAttempt(ctx, "1", 1))
	want(t, j.SaveTables(ctx, "1", 1, 1, nil, 0), ErrConflict)
}

func TestResyncFindsItsTable(t *testing.T) {
	t.Parallel()
	j := withTables(t, Table{Name: "db.eu.users", Prunes: []string{"users"}}, Table{Name: "db.us.users"}, Table{Name: "db.eu.old_orders"}, Table{Name: "db.eu.orders"},
		Table{Name: "db.eu.log", NoResync: "it has no key"})
	for name, want := range map[string]string{
		"db.eu.users": "{db.eu.users [users]}",
		"us.users":    "{db.us.users []}",
		"orders":      "{db.eu.orders []}",
		"users":       "users is ambiguous; choose one of db.eu.users, db.us.users",
		"ders":        "job 1 has no table ders",
		"log":         "table db.eu.log cannot be resynced: it has no key",
	} {
		if got := fmt.Sprint(j.RequestResync(t.Context(), "1", name, true)); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

func TestNumbersOfRequestsAreNeverReused(t *testing.T) {
	t.Parallel()
	tables := []Table{{Name: "a", Prunes: []string{"a"}}, {Name: "b"}}
	j, ctx := withTables(t, tables...), t.Context()
	request := func(table string, prune bool, want string) {
		t.Helper()
		must[Resync](t)(j.RequestResync(ctx, "1", table, prune))
		var requests []string
		for _, r := range must[[]TableRequest](t)(j.TableRequests(ctx, "1", 1)) {
			requests = append(requests, fmt.Sprintf("{%d %s %t %s %d}", r.Number, r.Table, r.Prune, r.Failure, r.attempt))
		}
		if got := fmt.Sprint(requests); got != want {
			t.Errorf("requests are %s, want %s", got, want)
		}
	}
	request("a", true, "[{1 a true  0}]")
	request("b", true, "[{1 a true  0} {2 b false  0}]") // the user was told that it deletes nothing
	request("a", false, "[{2 b false  0} {3 a false  0}]")
	ok(t, j.SaveTables(ctx, "1", 1, 1, tables, 2))
	if got := must[[]Table](t)(j.Tables(ctx, "1")); !got[0].ResyncRequested || got[1].ResyncRequested {
		t.Errorf("only a has a pending request: %+v", got)
	}
	ok(t, j.SaveTables(ctx, "1", 1, 1, tables, 3))
	request("b", false, "[{4 b false  0}]")
	ok(t, j.SaveTables(ctx, "1", 1, 1, tables, 9)) // a checkpoint that is newer than the restored backup
	request("b", false, "[{10 b false  0}]")
}

func TestATableIsStoppedOnlyOnce(t *testing.T) {
	t.Parallel()
	j := withTables(t, Table{Name: "a", State: TableFollowing})
	ctx := t.Context()
	ok(t, j.StopTable(ctx, "1", 1, 1, "a", "password=hunter2", ""))
	ok(t, j.StopTable(ctx, "1", 1, 1, "a", "another subtask", ""))
	if got := must[[]TableRequest](t)(j.TableRequests(ctx, "1", 1)); len(got) != 1 || got[0].Failure != "password=******" {
		t.Errorf("requests are %+v", got)
	}
	must[Pipeline](t)(j.StartAttempt(ctx, "1", 1))
	want(t, j.StopTable(ctx, "1", 1, 1, "b", "of a replaced attempt", ""), ErrConflict)
	want(t, j.StopTable(ctx, "1", 1, 2, "a", "before the request is handled", ""), ErrConflict)
	ok(t, j.SaveTables(ctx, "1", 1, 2, []Table{{Name: "a", State: TableFailed}}, 1))
	want(t, j.StopTable(ctx, "1", 1, 2, "a", "while it is stopped", ""), ErrConflict)
	must[Resync](t)(j.RequestResync(ctx, "1", "a", false))
	ok(t, j.StopTable(ctx, "1", 1, 2, "a", "in the resync", ""))
}
