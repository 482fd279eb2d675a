package postgrescdc

import (
	"seikan/engine/connector/framework/cdc"
)

var _ cdc.Database = (*database)(nil)
