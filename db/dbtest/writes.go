package dbtest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"sync"
	"testing"

	"seikan/db"
)

func allOrNothing(t *testing.T, f *fixture) {
	f.done(t, db.S("INSERT INTO account(id, n) VALUES ('a', 10), ('b', 0)"))
	f.refused(t, db.S("UPDATE account SET n = n + 20 WHERE id = 'b'"), db.S("UPDATE account SET n = n - 20 WHERE id = 'a'"))
	if got := f.number(t, "SELECT n FROM account WHERE id = 'b'"); got != 0 {
		t.Errorf("half of a refused write took effect: b has %d", got)
	}
	f.done(t, db.S("UPDATE account SET n = n + 5 WHERE id = 'b'"), db.S("UPDATE account SET n = n - 5 WHERE id = 'a'"))
	if a, b := f.number(t, "SELECT n FROM account WHERE id = 'a'"), f.number(t, "SELECT n FROM account WHERE id = 'b'"); a != 5 || b != 5 {
		t.Errorf("a has %d and b %d, want 5 and 5", a, b)
	}
}

func everyStatementIsCounted(t *testing.T, f *fixture) {
	got := f.done(t,
		db.S("INSERT INTO account(id, n) VALUES ('a', 1), ('b', 2), ('c', 3)"),
		db.S("UPDATE account SET n = 7 WHERE n > ?", int64(1)),
		db.S("UPDATE account SET n = 8 WHERE id = 'nobody'"),
		db.S("DELETE FROM account WHERE id = 'a'"))
	if want := []int64{3, 2, 0, 1}; !reflect.DeepEqual(got, want) {
		t.Errorf("affected %v, want %v", got, want)
	}
}

func racingWriters(t *testing.T, f *fixture) {
	f.done(t, db.S("INSERT INTO account(id, n) VALUES ('a', 0)"))
	const writers, rounds = 6, 8
	for round := range int64(rounds) {
		won := make([]bool, writers)
		var wg sync.WaitGroup
		for w := range writers {
			wg.Go(func() {
				guard := db.Guard("(SELECT version FROM account WHERE id = ?) = ?", "a", round+1)
				update := db.S("UPDATE account SET version = version + 1, n = ? WHERE id = 'a'", int64(w))
				res, err := f.Write(context.Background(), append(guard, update)...)
				won[w] = res.Outcome == db.Done
				if err != nil && !errors.Is(err, db.ErrGuard) {
					t.Errorf("loser got %v, want ErrGuard", err)
				}
			})
		}
		wg.Wait()
		winner, n := -1, 0
		for w, ok := range won {
			if ok {
				winner, n = w, n+1
			}
		}
		if n != 1 {
			t.Fatalf("round %d has %d winners", round, n)
		}
		if got := f.number(t, "SELECT n FROM account WHERE id = 'a'"); got != int64(winner) {
			t.Errorf("row says that %d won, answer says %d", got, winner)
		}
	}
}

func falseGuard(t *testing.T, f *fixture) {
	insert := db.S("INSERT INTO account(id, n) VALUES ('a', 1)")
	for _, condition := range []string{"SELECT 1 WHERE 0", "1 = 2", "NULL", "SELECT n > 3 FROM account WHERE id = 'nobody'"} {
		if err := f.refused(t, append(db.Guard(condition), insert)...); !errors.Is(err, db.ErrGuard) {
			t.Errorf("guard %q: error %v is not ErrGuard", condition, err)
		}
	}
	// A guard after the change rolls it back, too.
	if err := f.refused(t, append([]db.Statement{insert}, db.Guard("1 = 2")...)...); !errors.Is(err, db.ErrGuard) {
		t.Errorf("late guard: error %v is not ErrGuard", err)
	}
	if got := f.number(t, "SELECT count(*) FROM account"); got != 0 {
		t.Errorf("%d rows are there after refused writes", got)
	}
	f.done(t, append(db.Guard("(SELECT count(*) FROM account) = ?", int64(0)), insert)...)
	if err := f.refused(t, insert); errors.Is(err, db.ErrGuard) {
		t.Errorf("a broken key passes for a guard: %v", err)
	}
}

func guardStaysEmpty(t *testing.T, f *fixture) {
	f.done(t, append(db.Guard("1 = 1"), db.S("INSERT INTO account(id, n) VALUES ('a', 1)"))...)
	if got := f.number(t, "SELECT count(*) FROM guard"); got != 0 {
		t.Errorf("guard has %d rows", got)
	}
}

func forbiddenText(t *testing.T, f *fixture) {
	insert := db.S("INSERT INTO account(id, n) VALUES ('a', 1)")
	for _, sql := range Forbidden {
		if err := f.refused(t, insert, db.S(sql)); !errors.Is(err, db.ErrStatement) {
			t.Errorf("%s: error %v is not ErrText", sql, err)
		}
	}
	if err := f.refused(t); !errors.Is(err, db.ErrStatement) {
		t.Errorf("no statement: error %v is not ErrText", err)
	}
	if got := f.number(t, "SELECT count(*) FROM account"); got != 0 {
		t.Errorf("%d rows are there after refused writes", got)
	}
	f.done(t, insert) // and the store still works
}

func wrongArguments(t *testing.T, f *fixture) {
	for _, arg := range []any{1, uint64(1), math.NaN(), "\xff", float32(1), []string{"a"}, struct{}{}} {
		if err := f.refused(t, db.S("INSERT INTO account(id, n) VALUES ('a', ?)", arg)); !errors.Is(err, db.ErrStatement) {
			t.Errorf("argument %v: error %v is not ErrText", arg, err)
		}
	}
	f.refused(t, db.S("INSERT INTO account(id, n) VALUES (?, ?)", "a"))
	if got := f.number(t, "SELECT count(*) FROM account"); got != 0 {
		t.Errorf("%d rows are there after refused writes", got)
	}
}

func brokenStatements(t *testing.T, f *fixture) {
	insert := db.S("INSERT INTO account(id, n) VALUES ('a', 1)")
	for _, sql := range []string{
		"INSERT INTO nowhere(id) VALUES (1)", "INSERT INTO account(wrong) VALUES (1)", "INSERT INTO",
		"UPDATE account SET n = 'text' WHERE id = 'a'", "INSERT INTO account(id, n) VALUES ('a', 2)", "INSERT INTO account(id) VALUES ('b')",
	} {
		f.refused(t, insert, db.S(sql))
	}
	if got := f.number(t, "SELECT count(*) FROM account"); got != 0 {
		t.Errorf("%d rows are there after refused writes", got)
	}
}

func foreignKeys(t *testing.T, f *fixture) {
	f.refused(t, db.S("INSERT INTO entry(id, account) VALUES (1, 'nobody')"))
	f.done(t, db.S("INSERT INTO account(id, n) VALUES ('a', 1)"), db.S("INSERT INTO entry(id, account) VALUES (1, 'a')"))
	f.refused(t, db.S("DELETE FROM account"))
}

func bigBatch(t *testing.T, f *fixture) {
	const n = 2000
	batch := make([]db.Statement, 0, n+1)
	for i := range n {
		batch = append(batch, db.S("INSERT INTO account(id, n) VALUES (?, ?)", fmt.Sprint(i), int64(i)))
	}
	f.refused(t, append(batch, db.S("INSERT INTO account(id, n) VALUES ('last', -1)"))...)
	if got := f.number(t, "SELECT count(*) FROM account"); got != 0 {
		t.Errorf("%d rows are there after a refused write", got)
	}
	if got := len(f.done(t, batch...)); got != n {
		t.Errorf("%d counts for %d statements", got, n)
	}
	if got := len(f.query(t, "SELECT id, n FROM account").Values); got != n {
		t.Errorf("%d rows, want %d", got, n)
	}
}

func cancelledWrite(t *testing.T, f *fixture) {
	f.done(t, db.S("INSERT INTO account(id, n) VALUES ('a', 0)"))
	for i := range 60 {
		ctx, cancel := context.WithCancel(t.Context())
		op := fmt.Sprint(i)
		if i%3 == 0 {
			cancel()
		}
		var wg sync.WaitGroup
		if i%3 == 1 {
			wg.Go(cancel) // somewhere in the middle
		}
		res, err := f.Write(ctx, db.S("INSERT INTO entry(account, op) VALUES ('a', ?)", op),
			db.S("UPDATE account SET n = n + 1 WHERE id = 'a'"))
		wg.Wait()
		cancel()
		if (err == nil) != (res.Outcome == db.Done) {
			t.Fatalf("outcome %v with error %v", res.Outcome, err)
		}
		if i%3 == 0 && res.Outcome == db.Done {
			t.Errorf("a write with a cancelled context is done")
		}
		// After another write, the outcome of the first one is certain.
		f.done(t, db.S("UPDATE account SET version = version + 1 WHERE id = 'a'"))
		there := f.number(t, "SELECT count(*) FROM entry WHERE op = ?", op) == 1
		if (res.Outcome == db.Done && !there) || (res.Outcome == db.Refused && there) {
			t.Fatalf("write %s is %v, its row is there: %v", op, res.Outcome, there)
		}
	}
	if n, rows := f.number(t, "SELECT n FROM account"), f.number(t, "SELECT count(*) FROM entry"); n != rows {
		t.Errorf("%d counted, %d rows: a write took half effect", n, rows)
	}
}

func manyWriters(t *testing.T, f *fixture) {
	f.done(t, db.S("INSERT INTO account(id, n) VALUES ('a', 0)"))
	const writers, each = 8, 15
	var wg sync.WaitGroup
	for w := range writers {
		wg.Go(func() {
			for i := range each {
				res, err := f.Write(context.Background(),
					db.S("INSERT INTO entry(account, op) VALUES ('a', ?)", fmt.Sprint(w, "-", i)),
					db.S("UPDATE account SET n = n + 1 WHERE id = 'a'"))
				if res.Outcome != db.Done {
					t.Errorf("write is %v: %v", res.Outcome, err)
				}
				if _, err := f.Query(context.Background(), db.S("SELECT count(*) FROM entry")); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	if n := f.number(t, "SELECT n FROM account"); n != writers*each {
		t.Errorf("%d writes counted, want %d", n, writers*each)
	}
}
