// Command typecheck type-checks packages and their dependencies for macOS. Its arguments are those of go list.
//
// go vet cannot do this on Linux, because SQLite's cgo code needs a C cross-compiler. Packages that use cgo provide their
// declarations but are not checked.
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

// listed is a package as go list prints it.
type listed struct {
	ImportPath, Dir   string
	Standard          bool
	GoFiles, CgoFiles []string
	ImportMap         map[string]string

	checked map[string]*types.Package
}

// Import implements types.Importer. go list prints a package after its dependencies.
func (p *listed) Import(path string) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	}
	return p.checked[cmp.Or(p.ImportMap[path], path)], nil
}

func (p *listed) check() (problems []error) {
	positions := token.NewFileSet()
	var files []*ast.File
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		file, err := parser.ParseFile(positions, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			log.Fatal(err)
		}
		files = append(files, file)
	}
	trusted := p.Standard || len(p.CgoFiles) > 0
	config := types.Config{Importer: p, FakeImportC: true, IgnoreFuncBodies: trusted, Error: func(err error) {
		if !trusted {
			problems = append(problems, err)
		}
	}}
	p.checked[p.ImportPath], _ = config.Check(p.ImportPath, positions, files, nil)
	return problems
}

func main() {
	log.SetFlags(0)
	list := exec.Command("go", append([]string{"list", "-deps", "-json=ImportPath,Dir,Standard,GoFiles,CgoFiles,ImportMap"}, os.Args[1:]...)...)
	list.Env = append(os.Environ(), "GOOS=darwin", "GOARCH=arm64", "CGO_ENABLED=1")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		log.Fatal(err)
	}
	checked := map[string]*types.Package{}
	var problems []error
	for packages := json.NewDecoder(bytes.NewReader(out)); packages.More(); {
		p := listed{checked: checked}
		if err := packages.Decode(&p); err != nil {
			log.Fatal(err)
		}
		problems = append(problems, p.check()...)
	}
	if len(problems) > 0 {
		log.Fatal(errors.Join(problems...))
	}
	fmt.Printf("darwin/arm64: %d packages, no type errors\n", len(checked))
}
