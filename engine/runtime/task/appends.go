package task

import (
	"context"

	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// noteAppends calls plan.SinkTable.OnAppend if a prepared target has rows that the source may read again.
func noteAppends(ctx context.Context, p *plan.Pipeline, t plan.SinkTable, task plugin.Task) {
	counted := t.CountedSink
	if t.OnAppend == nil || counted == nil {
		return
	}
	if traits := p.Source.Source.Traits(); traits.OnlyNew || traits.Consumes || traits.Unbounded {
		return
	}
	if replacer := t.DataReplacer; replacer != nil && len(replacer.Replaces(ctx)) > 0 {
		return
	}
	// The report says so by itself if the target cannot be counted.
	if rows, err := counted.CountTarget(ctx, task, 1); err == nil && rows > 0 {
		t.OnAppend(ctx, task)
	}
}
