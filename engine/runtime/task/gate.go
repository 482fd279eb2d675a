package task

import (
	"context"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/failpoint"
	"seikan/engine/record"
)

// gatePoll is how often a held reader checks its gate.
const gatePoll = 20 * time.Millisecond

// admit waits until a batch may pass the job's read limits and, in a build with failpoints, the gate of a test. Only a
// job with a read limit can have a gate, because barriers must be able to overtake the batch.
func (c *Subtask) admit(ctx context.Context, b *record.Batch) error {
	for c.batch != nil {
		row, gated := failpoint.Gate(c.cfg.Env.JobName)
		if gated && row == failpoint.Released {
			return nil
		}
		if !gated || !reaches(b, row) {
			break
		}
		if err := c.sleep(ctx, gatePoll); err != nil || c.stopped {
			return err
		}
	}
	return c.throttle(ctx, int64(b.Rows()), b.Bytes)
}

// reaches reports whether the first column of a batch has an integer of at least row.
func reaches(b *record.Batch, row int64) bool {
	switch numbers := b.Data.Column(0).(type) {
	case *array.Int64:
		return slices.Max(numbers.Int64Values()) >= row
	case *array.Int32:
		return int64(slices.Max(numbers.Int32Values())) >= row
	}
	return false
}
