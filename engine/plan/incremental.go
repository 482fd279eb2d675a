package plan

import (
	"context"
	"slices"
)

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

// EmptyColumns implements plugin.Targets. It leaves out the targets that cannot be read, and masked tables, whose nulls may be meant.
func (p *Pipeline) EmptyColumns(ctx context.Context, table string) (columns []string) {
	for _, at := range p.Targets(table) {
		finder := p.Sinks[at.Sink].Tables[at.Table].EmptyColumnFinder
		if finder == nil || p.Masked(table) {
			continue
		}
		if found, err := finder.EmptyColumns(ctx); err == nil {
			columns = append(columns, found...)
		}
	}
	return columns
}
