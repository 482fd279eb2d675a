package redis

import "seikan/engine/plugin"

var (
	_ plugin.TableNamer = (*source)(nil)
)
