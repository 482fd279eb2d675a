package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"seikan/appliance/testbed/goflags"
)

// raceFlags leave SQLite, C translated to Go, without instrumentation, which makes it several times slower to compile and to run.
// Its memory is outside Go's heap, where the detector sees nothing. The driver above it is instrumented.
var raceFlags = []string{"-race", "-gcflags=modernc.org/...=-dwarf=false -race=false", "-gcflags=modernc.org/sqlite=-dwarf=false -d=checkptr=0"}

// plan returns the go test commands of a stage, in rounds whose commands run at the same time: one with the race detector and one
// without, then one for the packages that run alone. Commands without packages are left out.
func (s stage) plan(name string, patterns []string) (rounds [][]invocation, err error) {
	packages, tests, err := s.choose(name, patterns)
	if err != nil {
		return nil, err
	}
	if len(packages) == 0 {
		return nil, fmt.Errorf("the stage %s has no test in %s", name, strings.Join(patterns, " "))
	}
	flags := []string{"-p=2", "-parallel=4"}
	if s.tagged() {
		flags = append(flags, goflags.Tags(name), "-count=1", "-run=^("+strings.Join(tests, "|")+")$")
	}
	plain := invocation{flags: slices.Concat(flags, s.flags)}
	raced := invocation{flags: slices.Concat(flags, s.flags, raceFlags)}
	alone := invocation{flags: plain.flags}
	for _, p := range packages {
		path := strings.Replace(p, "./", "seikan/", 1)
		if slices.Contains(s.alone, path) {
			alone.packages = append(alone.packages, p)
		} else if !slices.Contains(s.unraced, path) && slices.ContainsFunc(s.raced, func(prefix string) bool { return strings.HasPrefix(path, prefix) }) {
			raced.packages = append(raced.packages, p)
		} else {
			plain.packages = append(plain.packages, p)
		}
	}
	for _, round := range [][]invocation{{raced, plain}, {alone}} {
		rounds = append(rounds, slices.DeleteFunc(round, func(in invocation) bool { return in.packages == nil }))
	}
	return rounds, nil
}

// choose returns the packages of a stage that match patterns and, if it has a build tag, the tests that need the tag.
// Packages without tests are left out, because go test would compile them, and link those that have helpers for tests.
func (s stage) choose(name string, patterns []string) (packages, tests []string, err error) {
	untagged, err := testFiles(patterns)
	if err != nil {
		return nil, nil, err
	}
	if s.tagged() {
		files, err := testFiles(patterns, name)
		if err != nil {
			return nil, nil, err
		}
		maps.DeleteFunc(files, func(file, _ string) bool { return untagged[file] != "" })
		return testsIn(files)
	}
	tested, _, err := testsIn(untagged)
	if s.allBut != nil {
		return slices.DeleteFunc(tested, func(p string) bool { return slices.Contains(s.allBut, p) }), nil, err
	}
	return slices.DeleteFunc(slices.Clone(s.packages), func(p string) bool { return !slices.Contains(tested, p) }), nil, err
}

// testsIn returns the tests of some files, and the packages that have any.
func testsIn(files map[string]string) (packages, tests []string, err error) {
	test := regexp.MustCompile(`^(Test|Fuzz|Example)`)
	for file, pkg := range files {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, nil, err
		}
		for _, d := range parsed.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name != "TestMain" && test.MatchString(f.Name.Name) {
				packages = append(packages, pkg)
				tests = append(tests, f.Name.Name)
			}
		}
	}
	slices.Sort(packages)
	slices.Sort(tests)
	return slices.Compact(packages), slices.Compact(tests), nil
}

// testFiles returns the package, as ./PATH, of each test file that is compiled with some build tags.
func testFiles(patterns []string, tags ...string) (map[string]string, error) {
	const format = `{{.ImportPath}}	{{.Dir}}	{{join .TestGoFiles " "}} {{join .XTestGoFiles " "}}`
	list := exec.Command("go", append([]string{"list", "-find", goflags.Tags(tags...), "-f", format}, patterns...)...)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	files := map[string]string{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Split(line, "\t")
		for name := range strings.FieldsSeq(fields[2]) {
			files[filepath.Join(fields[1], name)] = strings.Replace(fields[0], "seikan/", "./", 1)
		}
	}
	return files, nil
}
