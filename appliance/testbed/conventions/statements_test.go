package conventions

import (
	"go/ast"
	"go/token"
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

// TestNoFieldIsALoopVariable keeps the header of a loop from changing state that outlives the loop.
func TestNoFieldIsALoopVariable(t *testing.T) {
	t.Parallel()
	for _, source := range sources(t) {
		ast.Inspect(source.syntax, func(node ast.Node) bool {
			for _, variable := range loopVariables(node) {
				if _, isField := variable.(*ast.SelectorExpr); isField {
					t.Errorf("%s uses a field as the variable of a loop: declare a variable", source.at(node))
				}
			}
			return true
		})
	}
}

// loopVariables returns what the range clause or the init statement of a loop assigns.
func loopVariables(node ast.Node) []ast.Expr {
	switch loop := node.(type) {
	case *ast.RangeStmt:
		return []ast.Expr{loop.Key, loop.Value}
	case *ast.ForStmt:
		if assignment, ok := loop.Init.(*ast.AssignStmt); ok {
			return assignment.Lhs
		}
	}
	return nil
}

func TestMixedConditionsHaveParentheses(t *testing.T) {
	t.Parallel()
	isAnd := func(e ast.Expr) bool {
		binary, ok := e.(*ast.BinaryExpr)
		return ok && binary.Op == token.LAND
	}
	for _, source := range sources(t) {
		ast.Inspect(source.syntax, func(node ast.Node) bool {
			if or, ok := node.(*ast.BinaryExpr); ok && or.Op == token.LOR && (isAnd(or.X) || isAnd(or.Y)) {
				t.Errorf("%s mixes && and ||: name the parts, or parenthesize them", source.at(node))
			}
			return true
		})
	}
}
