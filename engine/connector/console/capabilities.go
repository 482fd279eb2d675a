package console

import "seikan/engine/plugin"

var (
	_ plugin.SchemaChanger = (*writer)(nil)
)
