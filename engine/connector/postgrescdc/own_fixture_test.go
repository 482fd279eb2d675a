package postgrescdc

import (
	"seikan/engine/connector/cdc"
)

var _ cdc.Database = (*database)(nil)
