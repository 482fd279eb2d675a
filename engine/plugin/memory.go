package plugin

import (
	"context"
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// RowLimitKey is the option of the env block that sets the RowLimit.
const RowLimitKey = "memory.max-row-bytes"

// rowCopies is how many times its size a row takes on its way: in the driver, in its batch, and twice in the encoder of a sink.
const rowCopies = 4

// RowLimit is the size of the largest row that a job reads. The engine enforces it for every batch. A reader that can learn the size
// of a row before it has the row in memory enforces it there. The zero RowLimit allows every row.
type RowLimit struct {
	Bytes int64
	// Ceiling is at least Bytes. A reader that cannot skip a row may load it up to this size, so that the engine can reject it.
	Ceiling int64

	given bool
}

// NewRowLimit returns the limit on a node that is killed beyond memory bytes. given is the value of RowLimitKey, or 0.
func NewRowLimit(given, memory int64) RowLimit {
	fits := memory / rowCopies
	if given == 0 {
		return RowLimit{Bytes: fits, Ceiling: fits}
	}
	return RowLimit{Bytes: given, Ceiling: max(given, fits), given: true}
}

// Refuses reports whether a row of a size is too large.
func (l RowLimit) Refuses(size int64) bool { return l.Bytes > 0 && size > l.Bytes }

// Exceeded returns the permanent error for a row of a size. The caller adds where the row is.
func (l RowLimit) Exceeded(size int64) error {
	return l.Explain(fmt.Sprintf("the row has %d bytes", size))
}

// Explain is Exceeded for a reader that does not know the exact size of a row. found says what it knows, without values.
func (l RowLimit) Explain(found string) error {
	if l.given {
		return retry.Permanent(advice.Errorf("%s, and env.%s allows %d; leave out the large values, or raise the limit",
			advice.Plain(found), advice.Plain(RowLimitKey), advice.Plain(l.Bytes)))
	}
	return retry.Permanent(advice.Errorf("%s, and the memory of this node allows %d; leave out the large values, "+
		"give the node more memory, or override the limit with env.%s",
		advice.Plain(found), advice.Plain(l.Bytes), advice.Plain(RowLimitKey)))
}

// ShownValueBytes is the size of the largest value that the report of a row above the RowLimit contains. It is more than the
// key of an index can have.
const ShownValueBytes = 4 << 10

// OmittedValue is the text in place of a larger value.
func OmittedValue(size int64) string { return fmt.Sprintf("(%d bytes)", size) }

// ReadBudget is the part of a job's byte budget for rows that its readers have fetched and not yet returned.
type ReadBudget interface {
	// Reserve waits until the budget has room for some bytes, or until it is unused if they exceed it. They count until release is
	// called or ctx ends; release may be called again. To avoid a deadlock, a reader must not wait in Reserve while it has a reservation
	// that only the waiting goroutine can release. A reader that waits within Poll delays barriers, so it must release before Poll returns.
	Reserve(ctx context.Context, bytes int64) (release func(), err error)
}

// Reserve calls the method of ReadBudget, if the task has one.
func (t Task) Reserve(ctx context.Context, bytes int64) (release func(), err error) {
	if t.ReadBudget == nil {
		return func() {}, nil
	}
	return t.ReadBudget.Reserve(ctx, bytes)
}

// HoldingWriter is a Writer that keeps rows in memory between calls. They count against the job's byte budget.
type HoldingWriter interface {
	// HeldBytes estimates the memory of the rows that are collected or in flight. It is called after each batch, and must be cheap.
	HeldBytes() int64
	// Spill writes these rows early and waits until their memory is free. It is called when the writer exceeds its share of the
	// budget. It keeps rows that must be written together with later ones.
	Spill(ctx context.Context) error
}
