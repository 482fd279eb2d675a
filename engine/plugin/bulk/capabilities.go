package bulk

import "seikan/engine/plugin"

var (
	_ plugin.JoinableSink   = (*Sink)(nil)
	_ plugin.KeyedSink      = (*Sink)(nil)
	_ plugin.TableNamer     = (*Sink)(nil)
	_ plugin.Flusher        = (*writer)(nil)
	_ plugin.BufferedWriter = (*writer)(nil)
	_ plugin.SchemaChanger  = (*writer)(nil)
)
