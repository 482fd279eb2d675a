package plan

import (
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/savemode"
)

// withoutSaveModes turns off the save modes in the block of a sink if SeaTunnel has begun the job. Not running them would
// not suffice, because some sinks replace old rows in their first commit. Tables that join the job later still get targets.
func (b *builder) withoutSaveModes(spec *option.Spec, block *conf.Node) *conf.Node {
	const schemaKey, dataKey = "schema_save_mode", "data_save_mode"
	if b.common.HandedOver == nil || spec.Find(schemaKey) == nil {
		return block
	}
	own := *block
	own.Fields = slices.Clone(block.Fields)
	has := func(key, mode string) bool {
		f := block.Get(key)
		return f != nil && strings.EqualFold(f.Value.Text, mode)
	}
	set := func(key, mode string) {
		own.Remove(key)
		own.Put(key, mode)
	}
	if block.Get(dataKey) != nil && !has(dataKey, savemode.UpsertData) {
		set(dataKey, savemode.AppendData)
	}
	if hasCheckpoint := b.common.KeepsTypes; !hasCheckpoint {
		set(schemaKey, savemode.Ignore) // a new target would lack the rows that SeaTunnel has read
	} else if has(schemaKey, savemode.Recreate) {
		set(schemaKey, savemode.CreateIfMissing)
	}
	return &own
}
