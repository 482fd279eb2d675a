package savemode

import (
	"fmt"

	"seikan/engine/foundation/retry"
)

// Retargeted returns the permanent error of a restored job that began to replace one target, and now names another.
func Retargeted(began, now string) error {
	return retry.Permanent(fmt.Errorf("the job began to replace %s, but its changed file writes to %s; "+
		"restore it with the target that it began with, or submit the file as a new job", began, now))
}
