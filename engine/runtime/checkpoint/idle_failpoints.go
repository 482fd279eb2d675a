//go:build failpoints

package checkpoint

import (
	"os"
	"time"
)

// Tests set these variables, so that they need not wait a minute for a position or a provisional checkpoint.
func init() {
	if interval, err := time.ParseDuration(os.Getenv("SEIKAN_POSITION_INTERVAL")); err == nil {
		PositionInterval = interval
	}
	if interval, err := time.ParseDuration(os.Getenv("SEIKAN_PROGRESS_INTERVAL")); err == nil {
		ProgressInterval = interval
	}
}
