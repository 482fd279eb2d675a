package conventions

import (
	"go/ast"
	"go/parser"
	"path"
	"slices"
	"strconv"
	"testing"
)

// abilityRule says that only some files assert the interfaces of a package. All other code reads the struct that they fill.
type abilityRule struct {
	folder    string   // of the package that declares the interfaces
	resolvers []string // the files that may assert them
	instead   string   // what other files use
}

var abilityRules = []abilityRule{
	{
		folder:    "engine/connector/jdbc/dialect",
		resolvers: []string{"engine/connector/jdbc/dialect/abilities.go"},
		instead:   "Dialect.Abilities",
	},
}

func TestAbilitiesAreResolvedOnce(t *testing.T) {
	t.Parallel()
	for _, rule := range abilityRules {
		interfaces := interfacesIn(sources(t), rule.folder)
		if len(interfaces) == 0 {
			t.Errorf("%s declares no interfaces", rule.folder)
		}
		for _, file := range sources(t) {
			if file.isTest() || slices.Contains(rule.resolvers, file.path) {
				continue
			}
			for _, typ := range assertedTypes(file) {
				if name := file.nameFrom(rule.folder, typ); interfaces[name] {
					t.Errorf("%s asserts %s: use %s", file.at(typ), name, rule.instead)
				}
			}
		}
	}
}

func TestAssertionsAreFound(t *testing.T) {
	t.Parallel()
	const text = `package a
import ("seikan/b"; renamed "seikan/b"; "seikan/c")
func f(v any) {
	_ = v.(b.One)
	_ = v.(Own)
	switch v.(type) {
	case c.Other, renamed.Two:
	}
}`
	syntax, err := parser.ParseFile(positions, "a/a.go", text, 0)
	if err != nil {
		t.Fatal(err)
	}
	file := source{path: "a/a.go", syntax: syntax}
	for folder, want := range map[string][]string{"a": {"", "Own", "", ""}, "b": {"One", "", "", "Two"}} {
		var got []string
		for _, typ := range assertedTypes(file) {
			got = append(got, file.nameFrom(folder, typ))
		}
		if !slices.Equal(got, want) {
			t.Errorf("types of %s: got %q, want %q", folder, got, want)
		}
	}
}

// interfacesIn returns the names of the interfaces that a package declares.
func interfacesIn(files []source, folder string) map[string]bool {
	names := map[string]bool{}
	for _, file := range files {
		if file.folder() != folder {
			continue
		}
		for node := range ast.Preorder(file.syntax) {
			if spec, ok := node.(*ast.TypeSpec); ok {
				if _, isInterface := spec.Type.(*ast.InterfaceType); isInterface {
					names[spec.Name.Name] = true
				}
			}
		}
	}
	return names
}

// assertedTypes returns the types in the assertions and type switches of a file.
func assertedTypes(file source) []ast.Expr {
	var types []ast.Expr
	for node := range ast.Preorder(file.syntax) {
		switch node := node.(type) {
		case *ast.TypeAssertExpr:
			if node.Type != nil {
				types = append(types, node.Type)
			}
		case *ast.TypeSwitchStmt:
			for _, clause := range node.Body.List {
				types = append(types, clause.(*ast.CaseClause).List...)
			}
		}
	}
	return types
}

// nameFrom returns the name in an expression if it refers to the package in a folder, or "".
func (s source) nameFrom(folder string, expr ast.Expr) string {
	if name, ok := expr.(*ast.Ident); ok && s.folder() == folder {
		return name.Name
	}
	selector, ok := expr.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	qualifier, ok := selector.X.(*ast.Ident)
	if !ok {
		return ""
	}
	for _, spec := range s.syntax.Imports {
		local := path.Base(folder)
		if spec.Name != nil {
			local = spec.Name.Name
		}
		if local == qualifier.Name && spec.Path.Value == strconv.Quote("seikan/"+folder) {
			return selector.Sel.Name
		}
	}
	return ""
}
