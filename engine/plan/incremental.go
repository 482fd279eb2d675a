package plan

import "slices"

// Upserts implements plugin.Targets.
func (p *Pipeline) Upserts(table string) bool {
	appends := func(at Target) bool {
		s := p.Sinks[at.Sink]
		reporter := s.Tables[at.Table].GuaranteeReporter
		return !s.Overwrites && (reporter == nil || !reporter.Overwrites())
	}
	targets := p.Targets(table)
	return len(targets) > 0 && !slices.ContainsFunc(targets, appends)
}

// warnOfMissedRows warns of sources that may miss new rows, because a sink would append those that they read again.
func (b *builder) warnOfMissedRows(plan *Plan) {
	for _, p := range plan.Pipelines {
		s := p.Source.IncrementalSource
		if s == nil || p.Overwrites() {
			continue
		}
		for _, d := range s.MissedIfAppended() {
			if !p.Upserts(d.Table) {
				b.common.Report(d)
			}
		}
	}
}
