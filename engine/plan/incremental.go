package plan

import (
	"slices"

	"seikan/engine/plugin"
)

// warnOfMissedRows warns of sources that may miss new rows, because a sink would append those that they read again.
func (b *builder) warnOfMissedRows(plan *Plan) {
	for _, p := range plan.Pipelines {
		s, ok := p.Source.Source.(plugin.IncrementalSource)
		if !ok || b.common.Log == nil || !slices.ContainsFunc(p.Sinks, func(s *SinkNode) bool { return !s.Overwrites }) {
			continue
		}
		if text := s.AppendWarning(); text != "" {
			b.common.Log.Warn(text, "source", p.Source.Action)
		}
	}
}
