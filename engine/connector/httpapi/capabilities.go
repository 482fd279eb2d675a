package httpapi

import "seikan/engine/plugin"

var (
	_ plugin.JoinableSink = (*sink)(nil)
	_ plugin.KeyedSink    = (*sink)(nil)
	_ plugin.TableNamer   = (*sink)(nil)
	_ plugin.TableNamer   = (*source)(nil)
)
