package state

import (
	"errors"
	"fmt"
	"testing"
)

func TestSavedQueries(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	ana, bob := Actor{Name: "ana"}, Actor{Name: "bob"}
	save := func(by Actor, id, name, sql string) SavedQuery {
		return must[SavedQuery](t)(j.SaveQuery(ctx, by, SavedQuery{ID: id, User: by.Name, Name: name, SQL: sql}))
	}
	save(ana, "1", "slow jobs", "SELECT 1")
	save(bob, "2", "slow jobs", "SELECT 2")
	if q := save(ana, "3", "slow jobs", "SELECT 3"); q.ID != "1" {
		t.Errorf("a query of the same name has the ID %s", q.ID)
	}
	save(ana, "4", "Errors", "SELECT 4")
	got := ""
	for _, q := range must[[]SavedQuery](t)(j.SavedQueries(ctx)) {
		got += fmt.Sprintf("%s %s %s: %s\n", q.ID, q.User, q.Name, q.SQL)
	}
	if want := "4 ana Errors: SELECT 4\n1 ana slow jobs: SELECT 3\n2 bob slow jobs: SELECT 2\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}

	_, err := j.ChangeQuery(ctx, bob, "1", "bob", "mine", "SELECT 5")
	want(t, err, ErrNotFound)
	want(t, j.DeleteQuery(ctx, bob, "1", "bob"), ErrNotFound)
	_, err = j.ChangeQuery(ctx, ana, "1", "ana", "Errors", "SELECT 5")
	want(t, err, ErrExists)
	if q := must[SavedQuery](t)(j.ChangeQuery(ctx, bob, "1", "", "Slow", "SELECT 5")); q.User != "ana" || q.Name != "Slow" || q.SQL != "SELECT 5" {
		t.Errorf("an admin's change made it %+v", q)
	}
	ok(t, j.DeleteQuery(ctx, bob, "1", ""))
	want(t, j.DeleteQuery(ctx, bob, "1", ""), ErrNotFound)
	events := must[[]Event](t)(j.EventsAfter(ctx, 0, 10))
	if last := events[len(events)-1]; last.Message != QueryDeleted || last.Detail != `{"actor":"bob","user":"ana","query":"Slow"}` {
		t.Errorf("the last event is %+v", last)
	}
}

func TestSavedQueriesHaveALimit(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	var err error
	n := 0
	for ; err == nil && n <= maxQueriesOfUser; n++ {
		_, err = j.SaveQuery(ctx, Actor{}, SavedQuery{ID: fmt.Sprint(n), User: "ana", Name: fmt.Sprint(n), SQL: "SELECT 1"})
	}
	if !errors.Is(err, ErrTooManyQueries) || n != maxQueriesOfUser+1 {
		t.Errorf("query %d: %v", n, err)
	}
	_, err = j.SaveQuery(ctx, Actor{}, SavedQuery{ID: "x", User: "ana", Name: "1", SQL: "SELECT 2"})
	ok(t, err) // replaces one
}
