package script

import (
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/types"
	"github.com/expr-lang/expr/vm"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

const (
	maxNodes     = 2000      // nodes of a compiled expression
	memoryBudget = 1_000_000 // values that an expression may allocate for a row
	maxScript    = 64 << 10  // length of an expression in bytes
)

type expression struct {
	text    string
	program *vm.Program
	columns []int // that it uses
}

func (e *expression) run(machine *vm.VM, env map[string]any) (any, error) {
	out, err := machine.Run(e.program, env)
	if err != nil {
		return nil, advice.Errorf("script %q: %w", advice.Plain(e.text), err)
	}
	return out, nil
}

// variables are the columns of a row as seen by expressions.
type variables struct {
	schema *record.Schema
	env    map[string]any
	get    []getter
	used   []int // columns that the expressions use
}

func newVariables(schema *record.Schema) *variables {
	v := &variables{schema: schema, env: make(map[string]any, len(schema.Columns)), get: make([]getter, len(schema.Columns))}
	for i, c := range schema.Columns {
		v.get[i] = getterOf(c.Type)
		v.env[c.Name] = nil
	}
	return v
}

// compile compiles an expression. Any of its columns may be null.
func (v *variables) compile(text string) (*expression, error) {
	if len(text) > maxScript {
		return nil, fmt.Errorf("the expression is longer than %d bytes", maxScript)
	}
	names := types.Map{}
	for _, c := range v.schema.Columns {
		names[c.Name] = types.Any
	}
	seen := &variableCollector{}
	program, err := expr.Compile(text, expr.Env(names), expr.MaxNodes(maxNodes), expr.Patch(seen),
		expr.DisableBuiltin("now")) // results must only depend on the row
	if err != nil {
		return nil, err
	}
	e := &expression{text: text, program: program}
	for i, c := range v.schema.Columns {
		if !seen.all && !slices.Contains(seen.names, c.Name) {
			continue
		}
		e.columns = append(e.columns, i)
		if !slices.Contains(v.used, i) {
			v.used = append(v.used, i)
		}
	}
	return e, nil
}

// load sets the variables for a row.
func (v *variables) load(data arrow.RecordBatch, row int) {
	for _, i := range v.used {
		if col := data.Column(i); col.IsNull(row) {
			v.env[v.schema.Columns[i].Name] = nil
		} else {
			v.env[v.schema.Columns[i].Name] = v.get[i](col, row)
		}
	}
}

// json returns the row as a JSON object, for the report of a rejected row.
func (v *variables) json(data arrow.RecordBatch, row int) []byte {
	out := []byte{'{'}
	for i, c := range v.schema.Columns {
		if i > 0 {
			out = append(out, ',')
		}
		out = append(textvalue.AppendJSONString(out, c.Name), ':')
		out = textvalue.AppendJSON(out, c.Type, data.Column(i), row)
	}
	return append(out, '}')
}

// variableCollector collects the variables that an expression uses.
type variableCollector struct {
	names []string
	all   bool // $env is used, which can access any variable
}

func (n *variableCollector) Visit(node *ast.Node) {
	if id, ok := (*node).(*ast.IdentifierNode); ok {
		n.names = append(n.names, id.Value)
		n.all = n.all || id.Value == "$env"
	}
}
