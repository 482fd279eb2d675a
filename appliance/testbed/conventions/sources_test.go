// Package conventions checks the repository's source code against the rules in CONTRIBUTING.md.
package conventions

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"sync"
	"testing"
)

const repository = "../../.."

var positions = token.NewFileSet()

// source is a Go file, whatever its build tags.
type source struct {
	path   string // from the top of the repository
	syntax *ast.File
}

func (s source) folder() string { return path.Dir(s.path) }

func (s source) isTest() bool { return strings.HasSuffix(s.path, "_test.go") }

// at returns the file and line of a node.
func (s source) at(node ast.Node) string {
	return fmt.Sprintf("%s:%d", s.path, positions.Position(node.Pos()).Line)
}

// imports returns the folders of the repository that the file imports.
func (s source) imports() []string {
	var folders []string
	for _, spec := range s.syntax.Imports {
		name, _ := strconv.Unquote(spec.Path.Value) // the parser has checked the quotes
		if folder, ok := strings.CutPrefix(name, "seikan/"); ok {
			folders = append(folders, folder)
		}
	}
	return folders
}

// sources returns all Go files of the repository.
func sources(t *testing.T) []source {
	t.Helper()
	all, err := parseOnce()
	if err != nil {
		t.Fatal(err)
	}
	if len(all) < 50 {
		t.Fatalf("only %d files were found", len(all))
	}
	return all
}

var parseOnce = sync.OnceValues(func() ([]source, error) {
	var all []source
	files := os.DirFS(repository)
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && name != "." && hasNoSources(entry.Name()) {
			return fs.SkipDir
		}
		if entry.IsDir() || path.Ext(name) != ".go" {
			return nil
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		syntax, err := parser.ParseFile(positions, name, text, parser.ParseComments|parser.SkipObjectResolution)
		all = append(all, source{path: name, syntax: syntax})
		return err
	})
	return all, err
})

func hasNoSources(folder string) bool {
	return folder == "build" || folder == "testdata" || folder == "node_modules" || strings.HasPrefix(folder, ".")
}
