package bulk

import "seikan/engine/plugin"

var (
	_ plugin.JoinableSink            = (*Sink)(nil)
	_ plugin.KeyedSink               = (*Sink)(nil)
	_ plugin.TableNamer              = (*Sink)(nil)
	_ plugin.Flusher                 = (*writer)(nil)
	_ plugin.MultiTableBuffered      = (*writer)(nil)
	_ plugin.MultiTableSchemaChanger = (*writer)(nil)
)
