package conventions

import (
	"go/ast"
	"strconv"
	"testing"

	"seikan/engine/foundation/report"
)

// TestTheRemedyOfEveryDifferenceIsFollowed requires a call of reporttest.Remedy for each code. If a call takes its code
// from a variable, as in a table test, the codes that its function names count.
func TestTheRemedyOfEveryDifferenceIsFollowed(t *testing.T) {
	t.Parallel()
	codes := map[string]report.Code{} // by the name of their constant
	followed := map[string]bool{}     // likewise
	for _, source := range sources(t) {
		for _, declaration := range source.syntax.Decls {
			if source.path == "engine/foundation/report/codes.go" {
				addCodes(codes, declaration)
			} else if source.isTest() {
				addFollowed(followed, declaration)
			}
		}
	}
	tested := map[report.Code]bool{}
	for name, code := range codes {
		tested[code] = followed[name]
	}
	for _, m := range report.Meanings {
		if !tested[m.Code] {
			t.Errorf("no test passes %s to reporttest.Remedy", m.Code)
		}
	}
	if len(codes) != len(report.Meanings) {
		t.Errorf("there are %d codes, and report.Meanings has %d", len(codes), len(report.Meanings))
	}
}

func addCodes(codes map[string]report.Code, declaration ast.Decl) {
	for node := range ast.Preorder(declaration) {
		constant, ok := node.(*ast.ValueSpec)
		if !ok {
			continue
		}
		if literal, ok := constant.Values[0].(*ast.BasicLit); ok {
			code, _ := strconv.Unquote(literal.Value) // the parser has checked the quotes
			codes[constant.Names[0].Name] = report.Code(code)
		}
	}
}

func addFollowed(followed map[string]bool, function ast.Decl) {
	for node := range ast.Preorder(function) {
		call, ok := node.(*ast.CallExpr)
		if !ok || memberOf(call.Fun, "reporttest") != "Remedy" {
			continue
		}
		if name := codeName(call.Args[1]); name != "" {
			followed[name] = true
			continue
		}
		for other := range ast.Preorder(function) {
			followed[codeName(other)] = true
		}
	}
}

// codeName returns the member of package report that a node names, or "".
func codeName(node ast.Node) string { return memberOf(node, "report") + memberOf(node, "runreport") }

// memberOf returns Name if a node is pkg.Name, and otherwise "".
func memberOf(node ast.Node, pkg string) string {
	if selector, ok := node.(*ast.SelectorExpr); ok {
		if owner, ok := selector.X.(*ast.Ident); ok && owner.Name == pkg {
			return selector.Sel.Name
		}
	}
	return ""
}
