//go:build databases

package source

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// largestReservation is a plugin.ReadBudget that always has room.
type largestReservation struct{ atomic.Int64 }

func (r *largestReservation) Reserve(_ context.Context, bytes int64) (func(), error) {
	r.Store(max(r.Load(), bytes))
	return func() {}, nil
}

// readLimited reads table t with a limit of 6 MiB for a row. It returns the lengths of the rows as text.
func readLimited(t *testing.T, db string) (lengths []string, rejected []plugin.DirtyRow, reserved int64, err error) {
	t.Helper()
	job := jdbctest.Job(t)
	job.RowLimit = plugin.NewRowLimit(6<<20, 0)
	s, err := New(t.Context(), job, jdbctest.Options(t, Spec(), db, "table_path = t"))
	if err != nil {
		t.Fatal(err)
	}
	task, bad := jdbctest.Tolerant(t)
	budget := new(largestReservation)
	task.ReadBudget = budget
	rows, err := jdbctest.ReadAll(t, s, task, jdbctest.SplitsOf(t, s)...)
	for _, row := range rows {
		lengths = append(lengths, fmt.Sprint(strings.Count(row, "x")))
	}
	return lengths, *bad, budget.Load(), err
}

const (
	largeRows   = "INSERT INTO t VALUES (1, 'x', 'a'), (2, repeat('x', 5000000), 'b'), (3, repeat('x', 9000000), 'c'), (4, 'xx', NULL)"
	limitOfRows = "env.memory.max-row-bytes allows 6291456"
)

func TestPostgresReadsPastARowAboveTheLimit(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY, body text, note text)", largeRows)
	lengths, rejected, reserved, err := readLimited(t, db)
	if err != nil || len(rejected) != 1 {
		t.Fatalf("%d rows are rejected: %v", len(rejected), err)
	}
	jdbctest.WantRows(t, lengths, "1", "5000000", "2")
	jdbctest.WantError(t, rejected[0].Err, "t, row 3 of part", "the row has 9000019 bytes", limitOfRows)
	if raw := string(rejected[0].Raw); raw != `id = 3, body = (9000000 bytes), note = "c"` {
		t.Errorf("the rejected row is %.100s", raw)
	}
	if reserved < 5000000 || reserved > 6<<20 {
		t.Errorf("the largest reservation has %d bytes", reserved)
	}
}

func TestMySQLStopsWithinARowAboveTheLimit(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, body longtext, note text)", largeRows)
		lengths, _, reserved, err := readLimited(t, db)
		jdbctest.WantRows(t, lengths, "1", "5000000")
		jdbctest.WantError(t, err, "t, row 3: the row has more than", limitOfRows)
		if !retry.IsPermanent(err) || reserved < 5000000 {
			t.Errorf("%d bytes were reserved; permanent: %t", reserved, retry.IsPermanent(err))
		}
	})
}
