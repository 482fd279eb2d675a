package verify

import (
	"context"
	"maps"
	"slices"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
)

const (
	// heldKeys is the number of keys that are looked at again.
	heldKeys  = 100_000
	firstWait = 200 * time.Millisecond
	// maxWaitFactor, times Options.Wait, is how long rows are looked at that keep changing.
	maxWaitFactor = 10
)

// DefaultWait returns how long the job of a plan may take to write a change, for Options.Wait.
func DefaultWait(p *plan.Plan) time.Duration {
	if p.Env.Streaming {
		return 10 * time.Second
	}
	return 0
}

// lookAgain reads the rows that differ again until they are equal, or until the target has had them for the given time and no
// other difference has disappeared in that time: so a job that is far behind can catch up.
func (c *Comparison) lookAgain(ctx context.Context, wait time.Duration) error {
	began, progress := time.Now(), time.Now()
	for pause := firstWait; wait > 0; pause = min(pause*3/2, wait/3) {
		left := 0
		for _, t := range c.targets {
			left += t.table.unsettled(wait, progress)
		}
		if left == 0 || time.Since(began) > maxWaitFactor*wait {
			break
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
		for _, t := range c.targets {
			before := len(t.table.suspects)
			if before == 0 {
				continue
			}
			if err := c.look(ctx, t); err != nil {
				return err
			}
			if len(t.table.suspects) < before {
				progress = time.Now()
			}
		}
	}
	for _, t := range c.targets {
		t.table.excludeChanging(wait)
	}
	return nil
}

// look compares the suspects of a target again.
func (c *Comparison) look(ctx context.Context, t *target) error {
	return c.lookAt(ctx, t, slices.Collect(maps.Keys(t.table.suspects)))
}

// findsSingleRows reports whether the rows of some keys can be read without all others.
func (t *target) findsSingleRows() bool { return t.parts != nil && t.parts.sourceColumn(t.table) != "" }

// lookAt compares some suspects of a target again.
func (c *Comparison) lookAt(ctx context.Context, t *target, keys []uint64) error {
	values, ok := t.table.beginLook(keys)
	if t.findsSingleRows() && ok {
		err := c.readPart(ctx, t, plugin.RowSubset{Column: t.parts.sourceColumn(t.table), Values: values})
		if err == nil {
			t.table.settle()
		}
		if err == nil || ctx.Err() != nil {
			return err
		}
		// One side may refuse a key of the other, such as a number beyond its type. Any other error happens again.
		t.table.dropRows()
		t.parts = nil
		t.table.beginLook(keys)
	}
	t.active = true
	err := c.readAll(ctx)
	t.active = false
	if err == nil {
		t.table.settle()
	}
	return err
}

// unsettled returns the number of suspects that may still become equal.
func (t *Table) unsettled(wait time.Duration, progress time.Time) int {
	n := 0
	for _, s := range t.suspects {
		if time.Since(s.since) < wait || time.Since(progress) < wait {
			n++
		}
	}
	return n
}

// excludeChanging counts the rows that never stopped changing apart from the differences.
func (t *Table) excludeChanging(wait time.Duration) {
	for key, s := range t.suspects {
		if time.Since(s.since) < wait {
			t.recount(key, count{})
			delete(t.suspects, key)
			t.result.Changing++
		}
	}
}
