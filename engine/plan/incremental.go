package plan

import (
	"slices"

	"seikan/engine/plugin"
)

// warnOfMissedRows warns of sources that may miss new rows, because a sink would append those that they read again.
func (b *builder) warnOfMissedRows(plan *Plan) {
	for _, p := range plan.Pipelines {
		s, ok := p.Source.Source.(plugin.IncrementalSource)
		appends := slices.ContainsFunc(p.Sinks, func(s *SinkNode) bool { return !s.Overwrites })
		if !ok || !appends {
			continue
		}
		for _, d := range s.MissedIfAppended() {
			b.common.Report(d)
		}
	}
}
