package master

import (
	"context"

	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// finisher is an unbounded source that can end, for the cutover to its target.
type finisher interface {
	// Finish lets the readers that are opened from now on end the source, once they have read all that it has.
	Finish()
}

// Finish lets the job catch up with its sources and end as FINISHED, and then frees what their servers keep for it. It
// must be called before Wait. A source that cannot end keeps the job running.
func (r *LocalRun) Finish() { r.finishing = true }

// passFinish tells the source of an attempt about Finish.
func (r *LocalRun) passFinish(p *plan.Pipeline) {
	if source, ok := p.Source.Source.(finisher); ok && r.finishing {
		source.Finish()
	}
}

// releaseSources frees what the servers keep for a job that has finished. It cannot be restored, even from a savepoint.
func (r *LocalRun) releaseSources(ctx context.Context) {
	for _, p := range r.plan.Pipelines {
		if source, ok := p.Source.Source.(plugin.Releaser); ok {
			if err := source.Release(ctx, false); err != nil {
				r.local.Log.Warn("cannot release the job's resources in the source",
					"source", p.Source.Action, "reason", err)
			}
		}
	}
}
