package cli

import (
	"fmt"
	"strings"

	"seikan/engine/manage/condition"
)

// healthText says what is wrong with a saved job, and who has paused it. It is empty for a job that is well.
func healthText(h condition.Health) string {
	var parts []string
	if h.Failing {
		parts = append(parts, fmt.Sprintf("failing since %s (%s)", timeText(h.FailingSinceMS), h.Cause.Code))
	}
	if h.Late {
		parts = append(parts, "late")
	}
	if h.OutOfSync {
		parts = append(parts, "out of sync")
	}
	switch {
	case h.PausedBy != "":
		parts = append(parts, fmt.Sprintf("paused by %s since %s", h.PausedBy, timeText(h.PausedMS)))
	case h.PausedMS != 0:
		parts = append(parts, "paused since "+timeText(h.PausedMS))
	}
	return strings.Join(parts, ", ")
}
