package task

import (
	"cmp"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// maxTransactionWait is how long a barrier waits for the end of a transaction of the source.
const maxTransactionWait = 10 * time.Second

// noteTransaction is called when the sinks have a batch. continues reports whether more of the batch's transaction
// follows.
func (c *Subtask) noteTransaction(continues bool) {
	switch {
	case !continues:
		c.transactionDeadline = time.Time{}
	case c.transactionDeadline.IsZero():
		wait := cmp.Or(c.cfg.Env.CheckpointTimeout/3, maxTransactionWait)
		c.transactionDeadline = time.Now().Add(min(wait, maxTransactionWait))
	}
}

// appliesChanges reports whether a sink applies changes to the rows of its target. All rows of a log then go to its
// first replica, because others would break up transactions and their order.
func appliesChanges(s *plan.SinkNode) bool {
	if len(s.Tables) == 0 {
		return false
	}
	return s.Tables[0].KeyedSink != nil
}

// deletingFilteredRows returns yield for the output of a transform: with env.mirror, a row that leaves a filter is deleted.
func deletingFilteredRows(job plugin.Job, filter plugin.RowFilter, yield func(*record.Batch) error) func(*record.Batch) error {
	if filter == nil || !job.Mirror || len(filter.FilterColumns()) == 0 {
		return yield
	}
	return func(b *record.Batch) error { return yield(b.Crossed()) }
}
