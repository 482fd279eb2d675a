package conventions

import (
	"go/ast"
	"testing"
)

// TestAStatementAssignsAtMostTwoValues allows a swap, and any number of results of one call.
func TestAStatementAssignsAtMostTwoValues(t *testing.T) {
	t.Parallel()
	for _, source := range sources(t) {
		ast.Inspect(source.syntax, func(node ast.Node) bool {
			if assignment, ok := node.(*ast.AssignStmt); ok && len(assignment.Rhs) > 2 {
				t.Errorf("%s assigns %d values at once: write one statement for each", source.at(node), len(assignment.Rhs))
			}
			return true
		})
	}
}
