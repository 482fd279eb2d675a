package spelling

import "strings"

// IsTypo reports whether two names are so close that one is hardly meant as another name. They differ only in case and one edit, or
// two in long names. It is stricter than Nearest.
func IsTypo(a, b string) bool {
	const long = 10
	edits := 1
	if min(len(a), len(b)) >= long {
		edits = 2
	}
	return distance(strings.ToLower(a), strings.ToLower(b)) <= edits
}
