package bulk

import "seikan/engine/plugin"

var (
	_ plugin.JoinableSink      = (*Sink)(nil)
	_ plugin.KeyedSink         = (*Sink)(nil)
	_ plugin.TableNamer        = (*Sink)(nil)
	_ plugin.Pruner            = (*Keyed)(nil)
	_ plugin.RepairableSink    = (*Keyed)(nil)
	_ plugin.RowCounter        = (*Keyed)(nil)
	_ plugin.SchemalessSink    = (*Keyed)(nil)
	_ plugin.SharedTargetSink  = (*Keyed)(nil)
	_ plugin.TableActionWriter = (*writer)(nil)
	_ plugin.Flusher           = (*writer)(nil)
	_ plugin.BufferedWriter    = (*writer)(nil)
	_ plugin.SchemaChanger     = (*writer)(nil)
)
