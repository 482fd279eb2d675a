package endtoend

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"
)

const (
	liveWriters   = 3
	liveCustomers = 20_000 // at the start; orders has a quarter
	liveKeys      = 30_000 // keys are below it

	intoCustomers = "INSERT INTO customers (id, code, name, balance, version, note) VALUES "
	intoOrders    = "INSERT INTO orders (customer, number, item, at, version) VALUES "
)

// workload changes the tables of a site while they are copied. Each state that a row ever has is different: its version is unique.
type workload struct {
	t       *testing.T
	at      *site
	random  []*rand.Rand // of each writer
	version atomic.Int64
	done    atomic.Int64 // transactions
	stop    context.CancelFunc
	ended   sync.WaitGroup
	added   atomic.Pointer[string] // a column of orders that was not there at the start
}

// newWorkload creates and fills the tables.
func newWorkload(t *testing.T, at *site, seed uint64) *workload {
	t.Helper()
	w := &workload{t: t, at: at}
	moment := "datetime(6)"
	if at.postgres() {
		moment = "timestamp"
	}
	at.run("CREATE TABLE customers (id bigint NOT NULL PRIMARY KEY, code int NOT NULL UNIQUE, name varchar(40), balance decimal(12,2), version bigint NOT NULL, note text, born int DEFAULT 1970)",
		"CREATE TABLE orders (customer int NOT NULL, number int NOT NULL, item varchar(40), at "+moment+", version bigint NOT NULL, old int DEFAULT 1, PRIMARY KEY (customer, number))")
	if at.postgres() {
		at.run("ALTER TABLE customers REPLICA IDENTITY FULL", "ALTER TABLE orders REPLICA IDENTITY FULL")
	}
	const each = 1000
	random := rand.New(rand.NewPCG(seed, 10))
	for from := 0; from < liveCustomers; from += each {
		var customers, orders []string
		for id := from; id < from+each; id++ {
			customers = append(customers, w.customer(random, id))
			if id%4 == 0 {
				orders = append(orders, w.order(random, id/10, id))
			}
		}
		at.run(intoCustomers+strings.Join(customers, ","), intoOrders+strings.Join(orders, ","))
	}
	for i := range liveWriters {
		w.random = append(w.random, rand.New(rand.NewPCG(seed, uint64(11+i))))
	}
	return w
}

func (w *workload) customer(random *rand.Rand, id int) string {
	note := "NULL"
	switch random.IntN(50) {
	case 0:
		note = "'" + longText(random) + "'"
	case 1, 2, 3:
		note = "'größer als " + fmt.Sprint(id) + "'"
	}
	return fmt.Sprintf("(%d, %d, 'name %d', %d.%02d, %d, %s)", id, id, id, random.IntN(1e6), random.IntN(100), w.state(id), note)
}

func (w *workload) order(random *rand.Rand, customer, number int) string {
	return fmt.Sprintf("(%d, %d, 'item %d', '2026-%02d-%02d %02d:00:00.%06d', %d)", customer, number, random.IntN(1000),
		1+random.IntN(12), 1+random.IntN(28), random.IntN(24), random.IntN(1e6), w.state(number))
}

// longText returns a text that PostgreSQL stores outside the row. Its log leaves it out if an update does not change it.
func longText(random *rand.Rand) string {
	text := make([]byte, 5000)
	for i := range text {
		text[i] = byte('a' + random.IntN(26))
	}
	return string(text)
}

// state returns a version that no other state of a row has.
func (w *workload) state(key int) int64 { return w.version.Add(1)*1_000_000 + int64(key) }

// set returns the assignment of an UPDATE that makes a new state. key is the column that is part of it.
func (w *workload) set(key string) string {
	return fmt.Sprintf("version = %d + %s", w.version.Add(1)*1_000_000, key)
}

// start lets the writers change the tables until finish is called.
func (w *workload) start() {
	ctx, stop := context.WithCancel(context.Background())
	w.stop = stop
	w.t.Cleanup(func() {
		stop()
		w.ended.Wait()
	})
	for _, random := range w.random {
		w.ended.Go(func() {
			for ctx.Err() == nil {
				err := w.transaction(ctx, random)
				switch {
				case err == nil:
					w.done.Add(1)
				case !harmless(err) && ctx.Err() == nil:
					w.t.Errorf("the workload fails: %v", err)
					return
				}
				pause(ctx, time.Duration(random.IntN(8))*time.Millisecond)
			}
		})
	}
}

// alter changes the columns of the tables, each time after up to a second.
func (w *workload) alter(random *rand.Rand) {
	w.t.Helper()
	wider := "MODIFY item varchar(80)"
	weight := "weight"
	mass := "mass"
	renamed := func(from, to string) string { return fmt.Sprintf("CHANGE COLUMN %s %s int", from, to) }
	if w.at.postgres() {
		wider = "ALTER COLUMN item TYPE varchar(80)"
		renamed = func(from, to string) string { return fmt.Sprintf("RENAME COLUMN %s TO %s", from, to) }
	}
	for _, step := range []struct {
		statement string
		added     *string
	}{
		{"ALTER TABLE customers " + renamed("born", "since"), nil},
		{"ALTER TABLE orders DROP COLUMN old", nil},
		{"ALTER TABLE orders ADD COLUMN weight int", &weight},
		{"ALTER TABLE customers ADD COLUMN city varchar(20) DEFAULT 'Oslo'", &weight},
		{"ALTER TABLE orders ADD COLUMN spare int", &weight},
		{"ALTER TABLE orders " + wider, nil},
		{"ALTER TABLE orders " + renamed("weight", "mass"), &mass},
		{"ALTER TABLE orders DROP COLUMN spare", &mass},
	} {
		<-time.After(time.Duration(random.IntN(1000)) * time.Millisecond)
		w.at.run(step.statement)
		w.added.Store(step.added)
	}
}

// finish waits until nobody changes the tables. The last changes tell logs without DDL about new columns.
func (w *workload) finish() {
	w.stop()
	w.ended.Wait()
	w.at.run("UPDATE customers SET "+w.set("id")+" WHERE id < 10", "UPDATE orders SET "+w.set("number")+" WHERE customer < 10")
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// harmless reports whether a transaction failed because of another one, a column that is altered, or a server that a test restarts.
func harmless(err error) bool {
	if pg, ok := errors.AsType[*pgconn.PgError](err); ok { // unique key, deadlock, lock, column; the last ones: the server ends or starts
		return slices.Contains([]string{"23505", "40P01", "55P03", "42703", "57P01", "57P02", "57P03"}, pg.Code)
	}
	if my, ok := errors.AsType[*mysql.MySQLError](err); ok {
		return slices.Contains([]uint16{1062, 1213, 1205, 1054, 1053}, my.Number)
	}
	return true // the connection
}

// transaction makes up to four changes. Few transactions are rolled back, and few take most of a second.
func (w *workload) transaction(ctx context.Context, random *rand.Rand) error {
	tx, err := w.at.db.BeginTx(context.WithoutCancel(ctx), nil) // the server could finish an abandoned commit at any time
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // after a commit, it does nothing
	long := random.IntN(60) == 0
	for range 1 + random.IntN(4) {
		for _, statement := range w.change(random) {
			if _, err := tx.ExecContext(ctx, statement); err != nil {
				return fmt.Errorf("%.200s: %w", statement, err)
			}
		}
		if long {
			pause(ctx, time.Duration(random.IntN(250))*time.Millisecond)
		}
	}
	if random.IntN(20) == 0 {
		return tx.Rollback()
	}
	return tx.Commit()
}

func (w *workload) change(random *rand.Rand) []string {
	id, other := random.IntN(liveKeys), random.IntN(liveKeys)
	switch random.IntN(12) {
	case 0:
		return []string{intoCustomers + w.customer(random, id)}
	case 1:
		return []string{intoOrders + w.order(random, id/10, id)}
	case 2:
		return []string{fmt.Sprintf("DELETE FROM customers WHERE id = %d", id)}
	case 3:
		return []string{fmt.Sprintf("DELETE FROM orders WHERE customer = %d", id/10)}
	case 4: // a key moves
		return []string{fmt.Sprintf("UPDATE customers SET %s, id = %d WHERE id = %d", w.set("id"), other, id)}
	case 5:
		return []string{fmt.Sprintf("UPDATE orders SET %s, customer = %d WHERE customer = %d", w.set("number"), other/10, id/10)}
	case 6: // two rows swap a unique value
		return []string{
			fmt.Sprintf("UPDATE customers SET %s, code = %d WHERE code = %d", w.set("id"), -1-id, id),
			fmt.Sprintf("UPDATE customers SET %s, code = %d WHERE code = %d", w.set("id"), id, other),
			fmt.Sprintf("UPDATE customers SET %s, code = %d WHERE code = %d", w.set("id"), other, -1-id),
		}
	case 7:
		return []string{fmt.Sprintf("UPDATE customers SET %s, balance = balance + 1 WHERE id BETWEEN %d AND %d", w.set("id"), id, id+random.IntN(50))}
	case 8: // a row that lives only within the transaction
		return []string{intoCustomers + w.customer(random, id), fmt.Sprintf("DELETE FROM customers WHERE id = %d", id)}
	case 9:
		if column := w.added.Load(); column != nil {
			return []string{fmt.Sprintf("UPDATE orders SET %s, %s = %d WHERE customer = %d", w.set("number"), *column, random.IntN(100), id/10)}
		}
	case 10:
		return []string{fmt.Sprintf("UPDATE customers SET %s, note = '%s' WHERE id = %d", w.set("id"), longText(random), id)}
	}
	return []string{fmt.Sprintf("UPDATE customers SET %s, name = 'name %d' WHERE id = %d", w.set("id"), random.IntN(1e6), id)}
}
