//go:build cdc

package postgrescdc

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
)

// copied is a target that rejects each change that does not fit: each must arrive once, in order.
type copied map[string]string

func (c copied) apply(t *testing.T, rows []string) {
	t.Helper()
	for _, row := range rows {
		kind, values, _ := strings.Cut(row, "|")
		key, _, _ := strings.Cut(values, "|")
		has, found := c[key]
		switch {
		case kind == "+I" && !found, kind == "+U" && !found:
			c[key] = values
		case (kind == "-U" || kind == "-D") && has == values:
			delete(c, key)
		default:
			t.Fatalf("%s does not fit to %q", row, has)
		}
	}
}

// TestEachChangeArrivesOnce changes a table while it is copied and followed, with restarts from checkpoints on the way.
func TestEachChangeArrivesOnce(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, v int, body text)", "ALTER TABLE t REPLICA IDENTITY FULL", "INSERT INTO t SELECT i * 2, 0, repeat('x', i % 100) FROM generate_series(1, 5000) i", "ANALYZE t")
		options := one + ", snapshot.split.size = 100"
		r := s.follow(options, nil)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var busy sync.WaitGroup
		for n := range 3 {
			conn := s.connect(s.name)
			busy.Go(func() {
				defer func() { _ = conn.Close(context.Background()) }()
				random := rand.New(rand.NewPCG(uint64(n), 1))
				for ctx.Err() == nil {
					statements := []string{"BEGIN"}
					for range 1 + random.IntN(5) {
						id := random.IntN(11000)
						statements = append(statements, []string{
							fmt.Sprintf("INSERT INTO t VALUES (%d, 1, 'new') ON CONFLICT DO NOTHING", id),
							fmt.Sprintf("UPDATE t SET v = v + 1 WHERE id = %d", id),
							fmt.Sprintf("DELETE FROM t WHERE id = %d", id),
							fmt.Sprintf("UPDATE t SET id = %d WHERE id = %d AND NOT EXISTS (SELECT 1 FROM t WHERE id = %d)", 11000-id, id, 11000-id),
							fmt.Sprintf("SAVEPOINT a; DELETE FROM t WHERE id = %d; ROLLBACK TO a", id),
						}[random.IntN(5)])
					}
					end := "COMMIT"
					if random.IntN(10) == 0 {
						end = "ROLLBACK"
					}
					// Not with ctx: the server could commit an abandoned transaction after the last row.
					if _, err := conn.Exec(t.Context(), strings.Join(append(statements, end), ";")).ReadAll(); err != nil { // a deadlock, or a key that was faster
						_, _ = conn.Exec(t.Context(), "ROLLBACK").ReadAll()
					}
				}
			})
		}
		target, kept := copied{}, copied{}
		var saved *cdctest.Saved
		step := func() {
			rows, err := r.Step()
			if err != nil {
				t.Fatal(err)
			}
			target.apply(t, rows)
		}
		random := rand.New(rand.NewPCG(1, 2))
		for range 12 {
			for range 10 + random.IntN(30) {
				step()
			}
			if random.IntN(2) == 0 {
				saved, kept = r.Checkpoint(), maps.Clone(target)
			} else if saved != nil {
				r.Stop()
				r, target = s.follow(options, saved), maps.Clone(kept)
			}
		}
		cancel()
		busy.Wait()
		s.exec("INSERT INTO t VALUES (99999, 0, 'end')")
		for target["99999"] == "" {
			step()
		}
		want := copied{}
		for _, row := range s.rows("SELECT * FROM t") {
			key, _, _ := strings.Cut(row, "|")
			want[key] = row
		}
		if !maps.Equal(want, target) {
			t.Errorf("%d rows, want %d, or they differ", len(target), len(want))
		}
	})
}
