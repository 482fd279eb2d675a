package fault

import "strings"

// LongestReason is the number of bytes that are stored of the reason for a table's state.
const LongestReason = 1000

// Truncate shortens text to limit bytes of valid UTF-8, and marks the cut with an ellipsis.
func Truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}
