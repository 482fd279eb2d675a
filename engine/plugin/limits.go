package plugin

import (
	"context"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// LimitedSink is a Sink whose target cannot hold every value of its input. The engine applies the options rounding and
// out_of_range before the writer gets a batch; the writer rejects the values that still do not fit.
type LimitedSink interface {
	// Limits returns the limits of the column that each column of input is written to, or of the column that the sink
	// would create for it. input is the sink's table, or a later version after a schema change. Limits may ask the
	// target. It is called after the save modes, once for each version, and only if the options ask for a change.
	Limits(ctx context.Context, task Task, input *record.Schema) ([]fit.Limits, error)
}
