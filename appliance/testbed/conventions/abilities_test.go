package conventions

import (
	"go/ast"
	"go/parser"
	"go/types"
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
	exempt    []string // interfaces that the rule does not cover
}

const pluginResolver = "engine/plugin/abilities.go"

var abilityRules = []abilityRule{
	{
		folder:    "engine/connector/jdbc/dialect",
		resolvers: []string{"engine/connector/jdbc/dialect/abilities.go"},
		instead:   "Dialect.Abilities",
	},
	{
		folder:    "engine/plugin",
		resolvers: []string{pluginResolver},
		instead:   "the structs in " + pluginResolver,
		// These extend files and formats, which only connectors open.
		exempt: []string{"BufferingEncoder", "LossyWriting", "MessageInferrer", "Observer", "Prefetcher", "PrefixChecker",
			"Recognizer", "RowChecker", "RowLocator"},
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
				if name := file.nameFrom(rule.folder, typ); interfaces[name] && !slices.Contains(rule.exempt, name) {
					t.Errorf("%s asserts %s: use %s", file.at(typ), name, rule.instead)
				}
			}
		}
	}
}

// An interface that a user of plugins declares and asserts by itself would be an ability that no author of a connector can find.
func TestNoPrivateAbilities(t *testing.T) {
	t.Parallel()
	users := []string{"engine/plan", "engine/runtime", "engine/manage", "appliance/cli", "appliance/local", "appliance/node", "web/api"}
	unrelated := []string{"Follower", "Handler", "Placer", "interface{Unwrap() []error}"} // no plugin implements them
	declared := map[string]map[string]bool{}
	for _, file := range sources(t) {
		folder := file.folder()
		if file.isTest() || !within(folder, users...) {
			continue
		}
		for _, typ := range assertedTypes(file) {
			if declared[folder] == nil {
				declared[folder] = interfacesIn(sources(t), folder)
			}
			name := types.ExprString(typ)
			_, isLiteral := typ.(*ast.InterfaceType)
			if (isLiteral || declared[folder][name]) && !slices.Contains(unrelated, name) {
				t.Errorf("%s asserts %s: add the ability to %s", file.at(typ), name, pluginResolver)
			}
		}
	}
}

// A field that its resolver forgets would disable the ability for all plugins.
func TestEveryAbilityIsResolved(t *testing.T) {
	t.Parallel()
	files := sources(t)
	file := files[slices.IndexFunc(files, func(s source) bool { return s.path == pluginResolver })]
	var fields, asserted []string
	for node := range ast.Preorder(file.syntax) {
		if resolved, ok := node.(*ast.StructType); ok {
			for _, field := range resolved.Fields.List[1:] { // the first is the plugin
				fields = append(fields, types.ExprString(field.Type))
			}
		}
	}
	for _, typ := range assertedTypes(file) {
		asserted = append(asserted, types.ExprString(typ))
	}
	if len(fields) == 0 || !slices.Equal(fields, asserted) {
		t.Errorf("%s must assert the type of each field, in order:\nfields   %v\nasserted %v", pluginResolver, fields, asserted)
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
	var found []ast.Expr
	for node := range ast.Preorder(file.syntax) {
		switch node := node.(type) {
		case *ast.TypeAssertExpr:
			if node.Type != nil {
				found = append(found, node.Type)
			}
		case *ast.TypeSwitchStmt:
			for _, clause := range node.Body.List {
				found = append(found, clause.(*ast.CaseClause).List...)
			}
		}
	}
	return found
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
