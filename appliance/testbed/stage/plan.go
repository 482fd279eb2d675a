package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// buildTags are those of the Makefile, so that the build cache is shared.
const buildTags = "osusergo,netgo,sqlite_omit_load_extension"

// raceFlags leave SQLite, C translated to Go, without instrumentation, which makes it several times slower to compile and to run.
// Its memory is outside Go's heap, where the detector sees nothing. The driver above it is instrumented.
var raceFlags = []string{"-race", "-gcflags=modernc.org/...=-dwarf=false -race=false", "-gcflags=modernc.org/sqlite=-dwarf=false -d=checkptr=0"}

// plan returns the go test commands of a stage, in rounds whose commands run at the same time: one with the race detector and one
// without, then one for the packages that run alone. Commands without packages are left out.
func (s stage) plan(name string) (rounds [][]invocation, err error) {
	flags := []string{"-tags=" + buildTags, "-p=2", "-parallel=4"}
	packages := s.packages
	if packages == nil {
		var tests []string
		if packages, tests, err = tagged(name); err != nil {
			return nil, err
		}
		flags = append(flags, "-tags="+buildTags+","+name, "-count=1", "-run=^("+strings.Join(tests, "|")+")$")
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

// tagged returns the tests that are compiled only with a build tag, and their packages.
func tagged(tag string) (packages, tests []string, err error) {
	without, err := testFiles(buildTags)
	if err != nil {
		return nil, nil, err
	}
	with, err := testFiles(buildTags + "," + tag)
	if err != nil {
		return nil, nil, err
	}
	for file, pkg := range with {
		if without[file] != "" {
			continue
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, nil, err
		}
		for _, d := range parsed.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name != "TestMain" && (strings.HasPrefix(f.Name.Name, "Test") || strings.HasPrefix(f.Name.Name, "Fuzz")) {
				packages = append(packages, pkg)
				tests = append(tests, f.Name.Name)
			}
		}
	}
	if tests == nil {
		return nil, nil, fmt.Errorf("no test has the build tag %s", tag)
	}
	slices.Sort(packages)
	slices.Sort(tests)
	return slices.Compact(packages), slices.Compact(tests), nil
}

// testFiles returns the import path of the package of each test file that is compiled with some build tags.
func testFiles(tags string) (map[string]string, error) {
	list := exec.Command("go", "list", "-find", "-tags="+tags, "-f", `{{.ImportPath}}	{{.Dir}}	{{join .TestGoFiles " "}} {{join .XTestGoFiles " "}}`, "./...")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	files := map[string]string{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Split(line, "\t")
		for name := range strings.FieldsSeq(fields[2]) {
			files[filepath.Join(fields[1], name)] = fields[0]
		}
	}
	return files, nil
}
