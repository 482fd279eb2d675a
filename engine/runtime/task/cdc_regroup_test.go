package task

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/record"
)

// eachGuarantee runs a scenario without random faults for each kind of target, and then compares the target with the source.
func eachGuarantee(t *testing.T, scenario func(c *copying)) {
	t.Helper()
	for _, g := range guarantees {
		t.Run(fmt.Sprint(g), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCopying(t, 0, g)
				c.d.broken, c.rows.recorded = nil, nil
				scenario(c)
				if wrong := c.finish(); len(wrong) > 0 {
					t.Errorf("%d problems, such as %s", len(wrong), wrong[0])
				}
			})
		})
	}
}

// TestTableIsAddedToIdleJob: no further change arrives, and the log ends with a transaction that has nothing for the job.
func TestTableIsAddedToIdleJob(t *testing.T) {
	t.Parallel()
	eachGuarantee(t, func(c *copying) {
		c.tables = []string{"b"}
		c.attempt(time.Second)
		c.savepoint()
		c.d.log, c.d.visible[1] = []transactionLog{{number: 1}}, true
		c.tables = []string{"a", "b"}
	})
}

// TestTableReturnsBeforeLogEnds: a job without a table skips its changes, and is stopped before it has read the log to its end. When
// the table is added again, it must be copied again.
func TestTableReturnsBeforeLogEnds(t *testing.T) {
	t.Parallel()
	eachGuarantee(t, func(c *copying) {
		c.attempt(time.Second)
		c.savepoint()
		for range 100 {
			c.d.change()
		}
		events := 0
		c.tables = []string{"b"}
		c.d.broken = func() bool {
			events++
			return events > 50
		}
		c.attempt(time.Second)
		c.savepoint()
		delete(c.target.tables, "a")
		c.tables = []string{"a", "b"}
	})
}

// TestTableReturnsBeforeItIsCopied: the same, if the table is removed while it is copied.
func TestTableReturnsBeforeItIsCopied(t *testing.T) {
	t.Parallel()
	eachGuarantee(t, func(c *copying) {
		c.interval = time.Hour // no checkpoint has rows of the first attempt
		c.attempt(time.Microsecond)
		c.tables = []string{"b"}
		c.d.broken = func() bool { return true }
		c.attempt(time.Second)
		c.savepoint()
		delete(c.target.tables, "a")
		c.tables, c.interval = []string{"a", "b"}, time.Second
	})
}

// TestAddedTableGetsNoOlderChanges: the position of the job lags behind transactions of other tables. A table that is added must not get
// these, because they may have other columns than its plan.
func TestAddedTableGetsNoOlderChanges(t *testing.T) {
	t.Parallel()
	eachGuarantee(t, func(c *copying) {
		insert := func(table int) {
			c.d.mu.Lock()
			defer c.d.mu.Unlock()
			row := values{"id": 0, "v": 1}
			c.d.next++
			c.d.log = append(c.d.log, transactionLog{c.d.next, []rowChange{{table: table, schema: c.d.schemas[table], after: row}}})
			c.d.rows[table][0], c.d.visible[c.d.next] = row, true
			c.d.tell()
		}
		delete(c.d.rows[0], 0)
		delete(c.d.rows[1], 0)
		c.tables = []string{"b"}
		c.attempt(time.Second)
		c.savepoint()
		insert(0)
		a := c.d.schemas[0]
		c.d.schemas[0] = a.WithColumns(append(slices.Clone(a.Columns), record.Column{Name: "late", Type: record.Of(record.BigInt)}))
		c.tables = []string{"a", "b"}
		time.AfterFunc(100*time.Millisecond, func() { insert(1) })
	})
}
