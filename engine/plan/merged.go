package plan

import (
	"slices"

	"seikan/engine/plugin"
)

// Merged implements plugin.Targets.
func (p *Pipeline) Merged() (merged []map[string][]string) {
	for _, s := range p.Sinks {
		byTarget := map[[2]string]map[string][]string{}
		for _, t := range s.Tables {
			key, target := t.sourceKey(), t.target()
			replacesRows := s.Overwrites || (t.GuaranteeReporter != nil && t.GuaranteeReporter.Overwrites())
			if key == nil || target[1] == "" || t.Pruner == nil || !replacesRows {
				continue
			}
			if byTarget[target] == nil {
				byTarget[target] = map[string][]string{}
			}
			for _, origin := range p.Origins(s.Inputs, t.Table) {
				byTarget[target][origin] = key
			}
		}
		for _, keys := range byTarget {
			if len(keys) > 1 {
				merged = append(merged, keys)
			}
		}
	}
	return merged
}

// sourceKey returns the columns of the source that become the key of the target, or nil if there are none. Behind a transform that
// merges tables, they are taken to have kept their names.
func (t SinkTable) sourceKey() []string {
	key, d := t.keyColumns(), t.Derivation
	if d == nil {
		return key
	}
	names := d.Source.Names()
	for i, column := range key {
		at := slices.IndexFunc(names, func(name string) bool { return d.Of(name).Name == column && d.Of(name).Values <= plugin.Hashed })
		if at < 0 {
			return nil
		}
		key[i] = names[at]
	}
	return key
}

// Repeatable implements plugin.Targets.
func (p *Pipeline) Repeatable(table string) bool {
	recordsChanges := func(t *TransformNode) bool { return t.Factory.RecordsChanges }
	return p.Upserts(table) && !slices.ContainsFunc(p.Transforms, recordsChanges)
}
