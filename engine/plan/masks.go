package plan

import (
	"slices"

	"seikan/engine/plugin"
)

// masksOf returns the columns that a transform hides.
func masksOf(t plugin.Transform) []plugin.Mask {
	if m, ok := t.(plugin.Masker); ok {
		return m.Masks()
	}
	return nil
}

// Masked is plugin.Task.Masked.
func (p *Pipeline) Masked(table string) bool { return p.traced().masked[table] }

// identifies reports whether a key of a transform's input, with its columns copied or masked, is a key of the output.
func (t TransformTable) identifies(key []string) bool {
	lost := func(m plugin.Mask) bool { return !m.Distinct && slices.Contains(key, m.Column) }
	return len(t.masks) > 0 && !slices.ContainsFunc(t.masks, lost)
}
