// Package goflags adds to the build flags of the environment, so that the builds of tests find their packages in Go's cache.
package goflags

import (
	"os"
	"regexp"
	"strings"
)

// CoverVariable is set if tests are to build the program with coverage counters.
const CoverVariable = "SEIKAN_COVER"

// Tags returns a -tags flag with the tags of GOFLAGS and more. The go command itself would replace the former with the latter.
func Tags(more ...string) string {
	var tags []string
	for _, flag := range regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`).FindAllString(os.Getenv("GOFLAGS"), -1) {
		name, value, _ := strings.Cut(strings.Trim(flag, `'"`), "=")
		if name == "-tags" || name == "--tags" {
			tags = strings.Fields(strings.ReplaceAll(value, ",", " "))
		}
	}
	return "-tags=" + strings.Join(append(tags, more...), ",")
}
