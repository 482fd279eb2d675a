package mysqlcdc

import (
	"database/sql/driver"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// step sets a row to a value. 0 is no row.
type step struct{ key, before, after int }

func rowWith(value int) []driver.Value {
	if value == 0 {
		return nil
	}
	return []driver.Value{int64(value)}
}

// TestWhatASnapshotLacksIsWritten draws transactions on few rows with few values, so that rows often return to an earlier state, and a
// snapshot with some of them. The other ones must fit on the snapshot, and lead to the state of the server. (P2)
func TestWhatASnapshotLacksIsWritten(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20_000) {
		random := rand.New(rand.NewPCG(seed, 1))
		server := map[int]int{}
		snapshot := map[int]int{}
		ahead := map[int]bool{}
		for key := range 6 {
			server[key] = random.IntN(3)
			snapshot[key] = server[key]
		}
		var d inDoubtSet
		var log [][]step
		for i := range 1 + random.IntN(6) {
			var steps []step
			contained := random.IntN(3) > 0
			for range 1 + random.IntN(4) {
				s := step{key: random.IntN(6), after: random.IntN(3)}
				s.before, server[s.key] = server[s.key], s.after
				steps, contained = append(steps, s), contained && !ahead[s.key] // it has waited for the lock of the row
			}
			transaction := d.begin(fmt.Sprint(i), contained && random.IntN(5) == 0)
			for _, s := range steps {
				d.change(transaction, 0, []any{s.key}, rowWith(s.before), rowWith(s.after))
				ahead[s.key] = !contained
				if contained {
					snapshot[s.key] = s.after
				}
			}
			log = append(log, steps)
		}
		contained, err := d.decide(func(_ int, key []any) ([]driver.Value, error) { return rowWith(snapshot[key[0].(int)]), nil })
		if err != nil {
			t.Fatal(err)
		}
		target := maps.Clone(snapshot)
		for i, steps := range log {
			if slices.Contains(contained, fmt.Sprint(i)) {
				continue
			}
			for _, s := range steps {
				if target[s.key] != s.before {
					t.Fatalf("seed %d: transaction %d of %v does not fit on the snapshot %v, which is said to contain %v", seed, i, log, snapshot, contained)
				}
				target[s.key] = s.after
			}
		}
		if !maps.Equal(target, server) {
			t.Fatalf("seed %d: the target has %v, the server %v: the snapshot %v is said to contain %v of %v", seed, target, server, snapshot, contained, log)
		}
	}
}
