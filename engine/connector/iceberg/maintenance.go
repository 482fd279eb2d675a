package iceberg

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/table"
)

const (
	// Maintenance runs between commits, for at most one of maintenanceShare seconds on average.
	maintenanceShare = 4
	// maintenanceBurst is how much unused time it may save up.
	maintenanceBurst = 10 * time.Second
)

// budget is the time that the tables of a sink may spend on maintenance.
type budget struct {
	mu        sync.Mutex
	paidUntil time.Time
}

// spend calls do unless the budget is used up.
func (b *budget) spend(now func() time.Time, do func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	began := now()
	if began.Before(b.paidUntil) {
		return
	}
	if earliest := began.Add(-maintenanceBurst * maintenanceShare); b.paidUntil.Before(earliest) {
		b.paidUntil = earliest
	}
	do()
	b.paidUntil = b.paidUntil.Add(now().Sub(began) * maintenanceShare)
}

// maintain does a round of compaction and expiry. A failure loses nothing, and the next commit tries again.
func (c *committer) maintain(ctx context.Context, t *catalog.Table) {
	if !c.opts.Bool("maintenance") && (c.opts.Given("maintenance") || !t.Properties.GetBool(maintenanceProperty, false)) {
		return
	}
	c.budget.spend(c.task.Now, func() {
		loads := 0
		once := func(ctx context.Context) (*catalog.Table, error) {
			loads++
			if loads == 1 {
				return t, nil
			}
			return c.load(ctx)
		}
		compacted, err := table.Change(ctx, once, c.branch, c.task.Now, func(e *table.Edit) error {
			if loads > 1 { // another writer is active
				return nil
			}
			return e.Compact(ctx)
		})
		if err = cmp.Or(err, table.Expire(ctx, cmp.Or(compacted, t), c.branch, c.task.Now())); err != nil && ctx.Err() == nil && !errors.Is(err, catalog.ErrConflict) {
			c.warnings.Warn(c.task.Log, fmt.Sprint(c.task.Now().Hour()), "table maintenance has failed, and is tried again after the next commit", "table", c.name.String(), "error", err)
		}
	})
}
