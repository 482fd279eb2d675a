package plan

// warnOfMissedRows warns of sources that may miss new rows, because a sink would append those that they read again.
func (b *builder) warnOfMissedRows(plan *Plan) {
	for _, p := range plan.Pipelines {
		s := p.Source.IncrementalSource
		if s == nil || p.Overwrites() {
			continue
		}
		for _, d := range s.MissedIfAppended() {
			b.common.Report(d)
		}
	}
}
