package expr

import (
	_ "embed" // for the examples
	"strings"
	"sync"

	"seikan/engine/transform/expr/syntax"
)

// examplesText has a line for each function: an expression, its value, its type, and what to say of the type if it
// depends on the arguments.
//
//go:embed examples.tsv
var examplesText string

type example struct{ text, value, typ string }

// examples returns the examples by the names of the functions.
var examples = sync.OnceValue(func() map[string]example {
	out := map[string]example{}
	for line := range strings.Lines(examplesText) {
		cells := append(strings.Split(strings.TrimSuffix(line, "\n"), "\t"), "", "", "")
		e := example{cells[0], cells[1], cells[2]}
		if cells[3] != "" {
			e.typ = cells[3]
		}
		out[exampleOf(e.text)] = e
	}
	return out
})

// exampleOf returns the name of the function that an expression shows.
func exampleOf(text string) string {
	e, _ := syntax.ParseExpr(text)
	switch x := e.(type) {
	case *syntax.Call:
		return x.Name
	case *syntax.Extract:
		return "EXTRACT"
	case *syntax.AtZone:
		return "AT_TIME_ZONE"
	}
	return ""
}
