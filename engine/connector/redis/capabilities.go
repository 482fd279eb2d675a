package redis

import "seikan/engine/plugin"

var (
	_ plugin.CountedSink  = (*sink)(nil)
	_ plugin.ReadableSink = readableSink{}
	_ plugin.TableNamer   = (*source)(nil)
)
