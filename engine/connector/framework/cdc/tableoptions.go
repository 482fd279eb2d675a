package cdc

import (
	"maps"
	"slices"

	"seikan/engine/record"
)

// noteOptions records the new Options of a table in the position, so that the changes to many tables end only one section.
func (f *follower) noteOptions(t *record.Schema, options map[string]string) {
	if maps.Equal(t.Options, options) && f.at.Options[t.Table()] == nil {
		return
	}
	if f.at.Options == nil {
		f.at.Options = map[string]map[string]string{}
	}
	f.at.Options[t.Table()] = options
	f.endDue = true
}

// withOptions returns tables with the Options that they have at the position.
func (p *positionToken) withOptions(tables []*record.Schema) []*record.Schema {
	if len(p.Options) == 0 {
		return tables
	}
	out := slices.Clone(tables)
	for i, t := range out {
		if options := p.Options[t.Table()]; options != nil {
			changed := *t
			changed.Options = options
			out[i] = &changed
		}
	}
	return out
}
