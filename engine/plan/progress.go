package plan

import (
	"context"
	"slices"

	"seikan/engine/foundation/release"
	"seikan/engine/plugin"
)

// SavesProgress reports whether a pipeline of a batch job without checkpoint.interval can take provisional checkpoints: its source
// resumes exactly, and no sink publishes anything because of them.
func (p *Plan) SavesProgress(ctx context.Context, pipeline *Pipeline) bool {
	plainBatch := !p.Env.Streaming && p.Env.CheckpointInterval == 0 && p.Env.MaxRows == 0
	if !plainBatch || !p.Has(release.ProvisionalCheckpoints) {
		return false
	}
	t := pipeline.Source.Source.Traits()
	resumes := t.Replayable && t.Stored && !t.Rereads
	// These sources, or their next runs, take a checkpoint as proof of delivery.
	acknowledges := t.Unbounded || t.Resyncs || t.Evolves || t.Consumes || t.OnlyNew
	if !resumes || acknowledges {
		return false
	}
	publishes := func(s *SinkNode) bool { return !s.withholds(ctx) }
	if p.Dirty != nil && publishes(p.Dirty) {
		return false
	}
	return !slices.ContainsFunc(pipeline.Sinks, publishes)
}

// withholds reports whether a sink publishes nothing at a provisional checkpoint, and can continue from it.
func (s *SinkNode) withholds(ctx context.Context) bool {
	commits := s.Guarantee == plugin.Ledger || s.Guarantee == plugin.TwoPhaseCommit
	return !slices.ContainsFunc(s.Tables, func(t SinkTable) bool {
		if t.WithholdingSink != nil {
			return !t.WithholdingSink.Withholds()
		}
		return commits || len(t.replaces(ctx)) == 0 || !t.switches(ctx)
	})
}
