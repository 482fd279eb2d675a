package plan

import "slices"

// announceKeys tells a plugin.CorrectedSource by which of its columns the sinks find existing rows.
func (b *builder) announceKeys(p *Pipeline) {
	source := p.Source.CorrectedSource
	if source == nil {
		return
	}
	for _, table := range p.Source.Tables {
		for _, target := range p.Targets(table.Table()) {
			to := p.Sinks[target.Sink].Tables[target.Table]
			key := upsertKey(to)
			if len(key) == 0 {
				continue
			}
			if len(to.replaces(b.ctx)) > 0 {
				continue
			}
			renamed := slices.ContainsFunc(key, func(name string) bool { return table.Index(name) < 0 })
			if renamed {
				key = slices.Concat(key, keyOf(table))
			}
			source.UsedAsKey(table.Table(), key, to.Sink)
		}
	}
}

// upsertKey returns the columns by which a sink overwrites existing rows, or nothing if it only appends.
func upsertKey(t SinkTable) []string {
	if reporter := t.GuaranteeReporter; reporter != nil && !reporter.Overwrites() {
		return nil
	}
	return t.keyColumns()
}
