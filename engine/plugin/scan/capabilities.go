package scan

import "seikan/engine/plugin"

var (
	_ plugin.SplitListener = (*incremental)(nil)
)
