// Package release compares releases of Seikan, so that a cluster uses what a release adds only when all of its nodes run it.
// Start with features.go and rolling.go. Other packages ask for a Feature by name instead of comparing releases.
package release

import (
	"slices"
	"strconv"
	"strings"
)

const (
	// Current is the release whose options and defaults this program has. Unlike the program's version, it does not depend on the build.
	Current = "0.6.0"
	// Previous is the oldest release that may share a cluster with this one.
	Previous = "0.5.0"
	// Unreported stands for the releases whose nodes and runs name none: this one and all before it.
	Unreported = "0.2.0"
)

// Includes reports whether release a is b or a later one. Both are numbers joined by dots; "" is older than any release.
// It is for releases that are data, such as that of a run or an option.
func Includes(a, b string) bool { return slices.Compare(numbers(a), numbers(b)) >= 0 }

// Expired reports whether a node is too old to share a cluster with this one. version is its release, or else the version of
// its program, which may have a suffix as in 0.2.0-dev. A version that does not begin with a release is not expired.
func Expired(version string) bool {
	if end := strings.IndexAny(version, "-+~"); end >= 0 {
		version = version[:end]
	}
	return len(numbers(version)) == 3 && !Includes(version, Previous)
}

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
