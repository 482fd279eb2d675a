//go:build failpoints

package checkpoint

import (
	"os"
	"time"
)

// Tests of real sources set SEIKAN_POSITION_INTERVAL, so that they need not wait a minute for each position.
func init() {
	if interval, err := time.ParseDuration(os.Getenv("SEIKAN_POSITION_INTERVAL")); err == nil {
		PositionInterval = interval
	}
}
