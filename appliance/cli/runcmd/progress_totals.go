package runcmd

import (
	"context"
	"sync"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/clock"
	"seikan/engine/plan"
	"seikan/engine/runtime/master"
)

// measuredRun completes the progress of a local job, whose splits may have no sizes and count only once they end.
type measuredRun struct {
	progressing
	files *file.Activity
	rows  sync.Map // estimates by the ID of the pipeline
}

// estimate asks the sources for the statistics of their tables, unless the job ends at once. The caller must call stop.
func (m *measuredRun) estimate(ctx context.Context, p *plan.Plan) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		if clock.Sleep(ctx, barsEvery) != nil {
			return
		}
		for _, pipeline := range p.Pipelines {
			m.rows.Store(pipeline.ID, estimatedRows(ctx, pipeline))
		}
	})
	return func() {
		cancel()
		wg.Wait()
	}
}

// estimatedRows returns about how many rows a source reads, or 0 if that is unknown.
func estimatedRows(ctx context.Context, p *plan.Pipeline) (sum int64) {
	source := p.Source
	estimator := source.TableCounter
	if estimator == nil || source.Source.Traits().OnlyNew || source.Source.Traits().Unbounded {
		return 0
	}
	var tables []string
	for _, t := range source.Tables {
		if p.Pushdown[t.Table()].Where == nil { // otherwise only the splits have an estimate
			tables = append(tables, t.Table())
		}
	}
	estimates, err := estimator.EstimateRows(ctx, tables)
	if err != nil { // the job reports a source that cannot be reached
		return 0
	}
	for _, rows := range estimates {
		sum += rows
	}
	return sum
}

// Progress implements progressing.
func (m *measuredRun) Progress() []master.PipelineProgress {
	all := m.progressing.Progress()
	for i := range all {
		p := &all[i]
		if rows, known := m.rows.Load(p.ID); known {
			p.Total.Rows = max(p.Total.Rows, rows.(int64))
		}
		if read, _ := m.files.Bytes(); len(all) == 1 { // the bytes are those of all pipelines
			p.Finished.Bytes = max(p.Finished.Bytes, read)
		}
	}
	return all
}
