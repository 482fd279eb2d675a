//go:build cdc

package mysqlcdc

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/framework/cdc/cdctest"
)

// copied is a copy of a table with a key and a text, made of the changes of a source. It notices each change that is missing, repeated
// or out of order.
type copied map[string]string

func (c copied) apply(rows []string) error {
	for _, row := range rows {
		kind := row[:2]
		id := ""
		text := ""
		id, text, _ = strings.Cut(row[3:], "|")
		old, known := c[id]
		switch {
		case kind == "+I" && known, kind == "+U" && known:
			return fmt.Errorf("%s, but there is %s|%s", row, id, old)
		case kind[0] == '+':
			c[id] = text
			continue
		case !known || old != text:
			return fmt.Errorf("%s, but there is %s|%s (%v)", row, id, old, known)
		}
		delete(c, id)
	}
	return nil
}

// TestEachChangeComesOnce changes a table while it is copied in many pieces, with transactions that overlap.
func TestEachChangeComesOnce(t *testing.T) {
	t.Parallel()
	for _, part := range []string{"mariadb", "mysql"} {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			const rows, writers = 4000, 4
			s := newServer(t, part, "CREATE TABLE t (id int PRIMARY KEY, v varchar(30)) ENGINE = InnoDB")
			for at := 0; at < rows; at += 500 {
				values := make([]string, 500)
				for i := range values {
					values[i] = fmt.Sprintf("(%d, 'first')", 2*(at+i))
				}
				s.exec("INSERT INTO t VALUES " + strings.Join(values, ", "))
			}
			s.exec("ANALYZE TABLE t")
			var stop atomic.Bool
			var changing sync.WaitGroup
			for w := range writers {
				db := s.open(s.name)
				t.Cleanup(func() { _ = db.Close() })
				changing.Go(func() {
					random := rand.New(rand.NewPCG(uint64(w), 1))
					for n := 0; !stop.Load(); n++ {
						id, to := random.IntN(2*rows), random.IntN(2*rows)
						// Errors of duplicate keys and of deadlocks are part of the workload.
						switch random.IntN(6) {
						case 0:
							_, _ = db.Exec("INSERT INTO t VALUES (?, ?)", id, fmt.Sprint("new ", w, n))
						case 1:
							_, _ = db.Exec("DELETE FROM t WHERE id = ?", id)
						case 2:
							_, _ = db.Exec("UPDATE t SET id = ? WHERE id = ?", to, id)
						case 3: // the first row of this transaction is the same before and after it
							_, _ = db.Exec(fmt.Sprintf("BEGIN; INSERT INTO t VALUES (%[1]d, 'brief'); DELETE FROM t WHERE id = %[1]d; "+
								"UPDATE t SET v = 'all %d %d' WHERE id %% 100 = %d; COMMIT", 2*rows+w, w, n, id%100))
							_, _ = db.Exec("ROLLBACK")
						default:
							_, _ = db.Exec("UPDATE t SET v = ? WHERE id IN (?, ?, ?)", fmt.Sprint("changed ", w, n), id, to, (id+to)/2)
						}
					}
				})
			}
			defer changing.Wait()
			defer stop.Store(true)
			c := copied{}
			r := s.follow("table-names = [t], snapshot.split.size = 100", nil)
			for inLog := 0; inLog < 2000; {
				got, err := r.Step()
				if err == nil {
					err = c.apply(got)
				}
				if err != nil {
					t.Fatal(err)
				}
				for _, row := range got {
					if row[:2] != "+I" {
						inLog++
					}
				}
			}
			stop.Store(true)
			changing.Wait()
			s.exec("INSERT INTO t VALUES (-1, 'end')")
			s.drain(r, c)
			var count int
			found, err := s.db.Query("SELECT id, v FROM t")
			if err != nil {
				t.Fatal(err)
			}
			defer found.Close()
			for found.Next() {
				var id, v string
				if err := found.Scan(&id, &v); err != nil {
					t.Fatal(err)
				}
				count++
				if c[id] != v {
					t.Errorf("row %s: %q, want %q", id, c[id], v)
				}
			}
			if len(c) != count {
				t.Errorf("%d rows, want %d", len(c), count)
			}
		})
	}
}

// drain reads until the row -1 has come.
func (s *server) drain(r *cdctest.Run, c copied) {
	s.t.Helper()
	for c["-1"] == "" {
		got, err := r.Step()
		if err == nil {
			err = c.apply(got)
		}
		if err != nil {
			s.t.Fatal(err)
		}
	}
}

func TestTransactionsOnATableWithoutAKeyAreUnresolved(t *testing.T) {
	t.Parallel()
	s := newServer(t, "mysql", "CREATE TABLE t (n int)")
	db := s.database()
	db.tables = append(db.tables, s.record("t").describe("t"))
	end := func() offset {
		text, err := db.End(t.Context())
		at, invalid := parseOffset(text)
		if err != nil || invalid != nil {
			t.Fatal(err, invalid)
		}
		return at
	}
	from := end()
	s.exec("INSERT INTO t VALUES (1)")
	for table, want := range map[string]error{db.tables[0].Table(): errKeyless, "another": nil} {
		_, err := db.collect(t.Context(), table, from, parseGTIDs(from.gtids, false), parseGTIDs(end().gtids, false))
		if !errors.Is(err, want) {
			t.Errorf("snapshot of %s: got %v, want %v", table, err, want)
		}
	}
}

// TestRowsWithoutAKeyComeOnce inserts a burst of rows while their table is copied.
func TestRowsWithoutAKeyComeOnce(t *testing.T) {
	t.Parallel()
	s := newServer(t, "mysql")
	for round := range seeds.Count(5, 30) {
		table := fmt.Sprint("t", round)
		s.exec("CREATE TABLE " + table + " (n int, v text)")
		r := s.follow("table-names = ["+table+"]", nil)
		const rows = 100
		var inserting sync.WaitGroup
		t.Cleanup(inserting.Wait)
		inserting.Go(func() {
			for n := rows - 2; n >= -1; n-- {
				if _, err := s.db.Exec(fmt.Sprintf("INSERT INTO %s VALUES (%d, 'v')", table, n)); err != nil {
					t.Error(err)
				}
			}
		})
		c := copied{}
		s.drain(r, c)
		if len(c) != rows {
			t.Fatalf("%d rows, want %d", len(c), rows)
		}
	}
}

func TestTheLogBeginsBeforeTheTablesWereDescribed(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		db := s.database()
		var err error
		if db.endAtPlanning, err = db.End(t.Context()); err != nil {
			t.Fatal(err)
		}
		s.exec("CREATE TABLE t (n int)")
		if at, err := db.Prepare(t.Context(), nil); err != nil || !db.Reached(db.endAtPlanning, at) {
			t.Errorf("it begins at %s, behind %s: %v", at, db.endAtPlanning, err)
		}
	})
}
