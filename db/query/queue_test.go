package query

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := &queue{perUser: 1, atOnce: 2, wait: time.Second, running: map[string]int{}}
		var entered []string
		enter := func(user string) {
			if err := q.enter(t.Context(), user); err != nil {
				t.Errorf("%s: %v", user, err)
			}
			entered = append(entered, user)
		}
		expect := func(want string) {
			t.Helper()
			synctest.Wait()
			if got := strings.Join(entered, " "); got != want {
				t.Errorf("%s, want %s", got, want)
			}
		}
		enter("ana")
		go enter("ana")
		synctest.Wait()
		enter("bob") // overtakes ana's second query
		expect("ana bob")
		go enter("cleo")
		expect("ana bob")
		q.leave("bob")
		expect("ana bob cleo")
		q.leave("ana")
		expect("ana bob cleo ana")

		var e *Error
		for user, want := range map[string]string{"ana": "1 of your queries", "dan": "2 queries are already running"} {
			if err := q.enter(t.Context(), user); !errors.As(err, &e) || e.Code != TooMany || !strings.HasPrefix(e.Message, want) {
				t.Errorf("%s did not have to wait too long: %v", user, err)
			}
		}
		gone, cancel := context.WithCancel(t.Context())
		cancel()
		if err := q.enter(gone, "dan"); !errors.Is(err, context.Canceled) {
			t.Errorf("whoever has gone waits: %v", err)
		}
		q.leave("ana")
		q.leave("cleo")
		if q.total != 0 || len(q.running)+len(q.waiting) != 0 {
			t.Errorf("left over: %+v", q)
		}
	})
}
