package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// result is that of a test, of a subtest, or of a package if name is empty.
type result struct {
	pkg, name string
	action    string // "pass", "skip", "fail", or "" if it did not end
	seconds   float64
	output    string // without the lines that begin and end a test
}

type results []*result

// maxReruns is how many tests may run again. More timeouts than that have a common cause.
const maxReruns = 3

// read collects the events of go test -json, and prints each package to out when it ends.
func read(events io.Reader, out io.Writer) (all results, err error) {
	known := map[[2]string]*result{}
	for decoder := json.NewDecoder(events); ; {
		var e struct {
			Action, Package, Test, Output string
			Elapsed                       float64
		}
		if err := decoder.Decode(&e); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return all, fmt.Errorf("read the output of go test: %w", err)
		}
		if e.Package == "" { // of the compiler
			fmt.Fprint(out, e.Output)
			continue
		}
		r := known[[2]string{e.Package, e.Test}]
		if r == nil {
			r = &result{pkg: e.Package, name: e.Test}
			known[[2]string{e.Package, e.Test}], all = r, append(all, r)
		}
		switch line := strings.TrimSpace(e.Output); {
		case e.Action == "pass" || e.Action == "skip" || e.Action == "fail":
			r.action, r.seconds = e.Action, e.Elapsed
			if r.name == "" {
				all.print(r, out)
			}
		case line != "PASS" && !strings.HasPrefix(line, "=== ") && !strings.HasPrefix(line, "--- "):
			r.output += e.Output
		}
	}
}

func (r *result) failed() bool { return r.action != "pass" && r.action != "skip" }

// print prints the failed tests of a package, then its own lines.
func (all results) print(pkg *result, out io.Writer) {
	for _, r := range all {
		if r.pkg == pkg.pkg && r.name != "" && r.failed() {
			fmt.Fprintf(out, "--- FAIL: %s (%.2fs)\n%s", r.name, r.seconds, r.output)
		}
	}
	if pkg.action != "skip" && !strings.Contains(pkg.output, "[no tests to run]") {
		fmt.Fprint(out, pkg.output)
	}
}

// rerunnable returns the failed top-level tests if each failure is a timeout or a server that did not start, and otherwise nil.
// Whatever it does not recognize may be a difference in data, which a second run could hide.
func (all results) rerunnable() (tests results) {
	for _, r := range all {
		if !r.failed() {
			continue
		}
		failedBelow := slices.ContainsFunc(all, func(o *result) bool {
			return o != r && o.pkg == r.pkg && o.failed() && (r.name == "" || strings.HasPrefix(o.name, r.name+"/"))
		})
		timedOut := strings.Contains(r.output, wait.TimedOut) || strings.Contains(r.output, parts.DidNotStart)
		switch {
		case r.action == "" || strings.Contains(r.output, "DATA RACE") || strings.Contains(r.output, "panic:"):
			return nil
		case r.name == "" && failedBelow:
		case failedBelow && r.output != "", !failedBelow && !timedOut: // a parent's own output may be an error
			return nil
		case !strings.Contains(r.name, "/"):
			tests = append(tests, r)
		}
	}
	if len(tests) > maxReruns {
		return nil
	}
	return tests
}

// summarize prints the counts of top-level tests, and writes their durations to a file, the longest first.
func (all results) summarize(stage string) error {
	counts := map[string]int{}
	var table strings.Builder
	for _, r := range slices.SortedStableFunc(slices.Values(all), func(a, b *result) int { return cmp.Compare(b.seconds, a.seconds) }) {
		if r.name != "" && !strings.Contains(r.name, "/") {
			counts[cmp.Or(r.action, "fail")]++
		}
		fmt.Fprintf(&table, "%.1f\t%s\t%s\t%s\n", r.seconds, r.action, r.pkg, r.name)
	}
	fmt.Printf("%s: %d passed, %d failed, %d skipped\n", stage, counts["pass"], counts["fail"], counts["skip"])
	dir := filepath.Join("build", "tests")
	return errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, stage+".tsv"), []byte(table.String()), 0o644))
}
