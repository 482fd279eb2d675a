//go:build releases

package releases

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed"
)

// surfaceSample lists what scripts, job files and dashboards may rely on, one item a line.
const surfaceSample = "surface.txt"

// surface is a set of such lines.
type surface map[string]bool

func (s surface) add(format string, args ...any) { s[fmt.Sprintf(format, args...)] = true }

// surfaceParts find the lines of a program. Each gets a new site.
var surfaceParts = map[string]func(*site, surface){
	"commands":  func(s *site, found surface) { addCommand(s, found) },
	"scripts":   addScripts,
	"plugins":   addPlugins,
	"reference": addReference,
	"views":     addViews,
	"node":      addNode,
}

// TestNothingReleasedIsMissing compares the surface of the program with that of each release. Additions are allowed.
func TestNothingReleasedIsMissing(t *testing.T) {
	t.Parallel()
	current := surfaceOf(t, testbed.Seikan(t))
	eachSample(t, surfaceSample, func(t *testing.T, file string) {
		found := maps.Clone(current)
		addSettings(newSite(t, testbed.Seikan(t)), found, filepath.Dir(file))
		missing := slices.DeleteFunc(readSurface(t, file), func(line string) bool { return found[line] })
		if len(missing) > 0 {
			t.Errorf("%d lines of %s are missing:\n%s", len(missing), file, strings.Join(missing, "\n"))
		}
	})
}

func readSurface(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	return lines(string(text))
}

func recordSurface(s *site, file string) {
	found := surfaceOf(s.t, s.program)
	addSettings(s, found, filepath.Dir(file))
	must(s.t, os.WriteFile(file, []byte(strings.Join(slices.Sorted(maps.Keys(found)), "\n")+"\n"), 0o644))
}

// surfaceOf returns the lines that do not depend on a configuration.
func surfaceOf(t *testing.T, program string) surface {
	var (
		mu    sync.Mutex
		parts sync.WaitGroup
	)
	all := surface{}
	for name, add := range surfaceParts {
		parts.Go(func() {
			t.Run(name, func(t *testing.T) {
				found := surface{}
				add(newSite(t, program), found)
				mu.Lock()
				defer mu.Unlock()
				maps.Copy(all, found)
			})
		})
	}
	parts.Wait()
	if t.Failed() {
		t.FailNow()
	}
	return all
}
