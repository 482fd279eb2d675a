package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

const coverProfile = "build/cover/cover.out"

// cover runs stages with coverage counters, and reports their sum even if tests have failed.
// A process adds its counters when it exits, so one that is killed adds nothing.
func (r request) cover(ctx context.Context) (err error) {
	if r.counters, err = os.MkdirTemp("", "seikan-cover-"); err != nil {
		return err
	}
	defer os.RemoveAll(r.counters)
	failed := r.runAll(ctx)
	return errors.Join(failed, reportCoverage(ctx, r.counters))
}

func reportCoverage(ctx context.Context, counters string) error {
	if err := errors.Join(os.RemoveAll(coverProfile), os.MkdirAll(filepath.Dir(coverProfile), 0o755)); err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, "go", "tool", "covdata", "textfmt", "-i="+counters, "-o="+coverProfile).CombinedOutput(); err != nil {
		return fmt.Errorf("merge the coverage counters: %w\n%s", err, out)
	}
	profile, err := os.ReadFile(coverProfile)
	if err != nil {
		return err
	}
	table, err := coverageTable(string(profile))
	if err != nil {
		return err
	}
	fmt.Printf("\n%s\nTo see the lines: go tool cover -html=%s\n", table, coverProfile)
	return nil
}

// coverageTable sums up a merged profile by package. It leaves out the packages that only support tests.
func coverageTable(profile string) (string, error) {
	const total = "total" // sorts after seikan/
	all := map[string]int{}
	covered := map[string]int{}
	for line := range strings.Lines(strings.TrimPrefix(profile, "mode: set\n")) {
		var block string
		var statements, count int
		if _, err := fmt.Sscanln(line, &block, &statements, &count); err != nil {
			return "", fmt.Errorf("%q is not a line of a coverage profile: %w", line, err)
		}
		pkg := path.Dir(block)
		if statements == 0 || strings.HasPrefix(pkg, "seikan/appliance/testbed") || strings.HasSuffix(pkg, "test") {
			continue
		}
		for _, row := range []string{pkg, total} {
			all[row] += statements
			covered[row] += statements * min(count, 1)
		}
	}
	var table strings.Builder
	table.WriteString("covered  statements  package\n")
	for _, row := range slices.Sorted(maps.Keys(all)) {
		fmt.Fprintf(&table, "%6.1f%%  %10d  %s\n", 100*float64(covered[row])/float64(all[row]), all[row], strings.TrimPrefix(row, "seikan/"))
	}
	return table.String(), nil
}
