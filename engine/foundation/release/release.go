// Package release compares releases of Seikan, so that a cluster uses what a release adds only when all of its nodes run it.
// Start with Current and Before. Releases must never be compared as strings.
package release

import (
	"slices"
	"strconv"
	"strings"
)

const (
	// Current is the release whose options and defaults this program has. Unlike the program's version, it does not depend on the build.
	Current = "0.4.0"
	// Unreported stands for the releases whose nodes and runs name none: this one and all before it.
	Unreported = "0.2.0"
)

// Before reports whether release a is older than b. Both are numbers joined by dots; "" is older than any release.
func Before(a, b string) bool { return slices.Compare(numbers(a), numbers(b)) < 0 }

func numbers(release string) []int {
	var out []int
	for part := range strings.SplitSeq(release, ".") {
		n, err := strconv.Atoi(part)
		if err != nil {
			break
		}
		out = append(out, n)
	}
	return out
}
