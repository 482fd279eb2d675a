package conventions

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/engine/foundation/release"
)

// releaseLiteral matches the releases of Seikan, but not those of database servers.
var releaseLiteral = regexp.MustCompile(`^"0\.\d+\.\d+"$`)

// comparesReleases are the files whose releases are data: those of options, members and runs.
var comparesReleases = []string{"appliance/node/upgrade.go", "engine/jobfile/option/since.go", "engine/runtime/master/capacity.go"}

// TestFeaturesAreAskedForByName forbids passing or comparing the number of a release.
func TestFeaturesAreAskedForByName(t *testing.T) {
	t.Parallel()
	for _, source := range sources(t) {
		if source.isTest() || strings.HasSuffix(source.folder(), "test") || strings.HasPrefix(source.path, "appliance/testbed/") {
			continue
		}
		for node := range ast.Preorder(source.syntax) {
			compares := memberOf(node, "release") == "Includes" && !slices.Contains(comparesReleases, source.path)
			if compares || slices.ContainsFunc(operandsOf(node), isReleaseLiteral) {
				t.Errorf("%s: declare a feature in engine/foundation/release/features.go, and ask for it by name", source.at(node))
			}
		}
	}
}

func TestFeaturesOfAFinishedRollingUpgradeAreDeleted(t *testing.T) {
	t.Parallel()
	const path = "engine/foundation/release/rolling.go"
	all := sources(t)
	i := slices.IndexFunc(all, func(s source) bool { return s.path == path })
	if i < 0 {
		t.Fatalf("%s does not exist", path)
	}
	for node := range ast.Preorder(all[i].syntax) {
		literal, ok := node.(*ast.BasicLit)
		if ok && release.Feature(strings.Trim(literal.Value, `"`)).In(release.Previous) {
			t.Errorf("%s: every node that may join a cluster has this feature; delete it, and the code for its absence", all[i].at(node))
		}
	}
}

func operandsOf(node ast.Node) []ast.Expr {
	switch node := node.(type) {
	case *ast.CallExpr:
		return node.Args
	case *ast.BinaryExpr:
		return []ast.Expr{node.X, node.Y}
	}
	return nil
}

func isReleaseLiteral(e ast.Expr) bool {
	literal, ok := e.(*ast.BasicLit)
	return ok && releaseLiteral.MatchString(literal.Value)
}
