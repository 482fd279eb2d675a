package bulk

import "seikan/engine/plugin"

var (
	_ plugin.JoinableSink      = (*Sink)(nil)
	_ plugin.KeyedSink         = (*Sink)(nil)
	_ plugin.TableNamer        = (*Sink)(nil)
	_ plugin.Pruner            = (*Keyed)(nil)
	_ plugin.RepairableSink    = (*Keyed)(nil)
	_ plugin.SchemalessSink    = (*Keyed)(nil)
	_ plugin.SharedTargetSink  = (*Keyed)(nil)
	_ plugin.TableActionWriter = (*writer)(nil)
	_ plugin.Flusher           = (*writer)(nil)
	_ plugin.BufferedWriter    = (*writer)(nil)
	_ plugin.SchemaChanger     = (*writer)(nil)
)

// KeyedPromises are those of a connector that embeds Keyed, counts and reads its target, and stages a replacement.
var KeyedPromises = plugin.AllPromises(plugin.Kept()).
	With(plugin.KeptOnly("with a key"), plugin.AppliesKeys, plugin.MarksStale, plugin.Repairs, plugin.Follows).
	With(plugin.KeptOnly("with a key and `exclusive = true`"), plugin.Mirrors)

// SendOnlyPromises are those of a connector whose rows are out of its reach once they are sent.
var SendOnlyPromises = plugin.AllPromises(plugin.NotKept("rows that were sent cannot be read or changed"))
