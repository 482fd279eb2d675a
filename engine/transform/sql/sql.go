// Package sql is the Sql transform, which applies a SELECT statement to each row of a table.
package sql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/predicate"
	"seikan/engine/transform/expr"
	"seikan/engine/transform/expr/syntax"
)

var spec = &option.Spec{
	Name:    "Sql",
	Summary: "Selects, computes and filters columns with one SELECT statement.",
	Doc: "The statement has the form SELECT … FROM table [LATERAL VIEW …] [WHERE …]. It sees one row at a time: there are no joins, " +
		"groups, sub-selects or aggregates. A row that an expression cannot be computed for is rejected. " +
		"LATERAL VIEW EXPLODE(SPLIT(tags, ',')) AS tag makes a row of each element of an array, here with the element in the column tag, " +
		"and may be repeated. Rows whose array is null or empty are left out; LATERAL VIEW OUTER keeps them, with null. " +
		"The new rows have no primary key, because several come from one.",
	Options: []option.Option{
		{Key: "query", Main: true, Type: option.String, Excluded: true, Placeholders: []string{option.AnyPlaceholder}, Doc: "The SELECT statement.", Example: "SELECT id, UPPER(name) AS name FROM users WHERE age >= 18"},
		{Key: "engine", Main: true, Type: option.Enum, Default: "ZETA", Choices: []string{"ZETA", "INTERNAL", "ANSI"},
			Doc: "What two operators do with null, which is the only difference. With ZETA and INTERNAL, `a <> b` is true if just one side is null, and `a || b` skips a null. With ANSI, both give null, as in the SQL standard."},
	},
	Rules:   []option.Rule{option.Required("query")},
	Example: "Sql {\n  plugin_input = users\n  plugin_output = adults\n  query = \"SELECT id, UPPER(name) AS name FROM users WHERE age >= 18\"\n}",
}

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{Spec: spec, Sentinels: plugin.PassesSentinels, New: newTransform})
}

func newTransform(_ context.Context, job plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	query := opts.String("query")
	mode := expr.ZETA
	if opts.String("engine") == "ANSI" {
		mode = expr.ANSI
	}
	sel, err := syntax.ParseSelect(query)
	if err != nil {
		return nil, problem(opts, query, err)
	}
	warn := func(at int, format string, args ...any) {
		warning := problem(opts, query, syntax.ErrorAt(query, at, format, args...))
		warning.Cause = nil // each table has its own, and Warn keeps only one of equal warnings
		opts.Warn(warning)
	}
	if sel.Distinct {
		warn(0, "DISTINCT has no effect in a transform, which sees one row at a time")
	}
	own := append(slices.Clone(job.Inputs), input.Table())
	isNamed := own[0] != "" // otherwise the query can only mean the plugin before it
	if isNamed && !isInput(sel.From, own, job.Tables) {
		warn(sel.FromAt.At(), "no input is called %s; the query reads %s", sel.From, own[0])
	}
	column := expr.Compile
	if job.OldTypes {
		column = expr.CompileOldTypes
	}
	t, err := compileViews(sel, input, mode, column)
	if err != nil {
		return nil, problem(opts, query, err)
	}
	t.giveMeanings(job)
	t.sentinels = job.Sentinels
	for i, o := range t.outputs {
		if o.program == nil {
			continue
		}
		for _, warning := range o.program.Warnings() {
			opts.Predict(opts.Problem("query", "", "column %q: %s", o.name, warning))
		}
		if from, lost := t.lostZone(i); lost {
			opts.Predict(opts.Problem("query", "", "column %q: the result lacks the time zone of %s, so a column for instants "+
				"interprets it in the sink's zone; add AT TIME ZONE '%s' to keep the instant", o.name, from.Name, from.Zone))
		}
	}
	if len(t.views) == 0 {
		return t.transform, nil
	}
	return t, nil
}

// isInput reports whether a name is right after FROM: dual, which stands for any table, or one of some lists, with or without
// its database and schema.
func isInput(name string, lists ...[]string) bool {
	matches := func(path string) bool {
		return strings.EqualFold(name, path) || strings.EqualFold(name, path[strings.LastIndexByte(path, '.')+1:])
	}
	return matches("dual") || slices.ContainsFunc(lists, func(list []string) bool { return slices.ContainsFunc(list, matches) })
}

// problem returns an error with its position in the job file, if possible that of the word in question.
func problem(opts *option.Values, query string, err error) conf.Diagnostic {
	var se *syntax.Error
	if !errors.As(err, &se) {
		return opts.Problem("query", "", "%s", err)
	}
	if se.Text == "" { // an error of the compiler, which does not have the text
		se = syntax.ErrorAt(query, se.At, "%s", se.Problem)
		err = se
	}
	p := opts.Problem("query", "here", "%s", err)
	p.Pos = inside(p.Pos, query, se)
	p.Cause = se
	return p
}

// inside returns the position of the error, given the position of the value of query.
func inside(pos conf.Pos, query string, e *syntax.Error) conf.Pos {
	quote := 3 // only a string in triple quotes can have several lines
	if !strings.Contains(query, "\n") {
		quote = (pos.EndCol - pos.Col - len([]rune(query))) / 2
	}
	if (quote != 0 && quote != 1 && quote != 3) || pos.Line == 0 {
		return pos // the text has escapes or substitutions, which change positions
	}
	at := pos
	at.Line += e.Line - 1
	at.Col = e.Col
	if e.Line == 1 {
		at.Col += pos.Col + quote - 1
	}
	at.EndCol = at.Col + 1
	return at
}

// compileColumn is expr.Compile or expr.CompileOldTypes.
type compileColumn = func(syntax.Expr, *record.Schema, expr.Mode) (*expr.Program, error)

// compile compiles a statement for batches with schema input.
func compile(sel *syntax.Select, input *record.Schema, mode expr.Mode, column compileColumn) (*transform, error) {
	t := &transform{input: input}
	for _, item := range sel.Items {
		if item.Star {
			for i, c := range input.Columns {
				t.outputs = append(t.outputs, output{name: c.Name, column: i})
			}
			continue
		}
		p, err := column(item.Expr, input, mode)
		if err != nil {
			return nil, err
		}
		out := output{name: item.Name(), column: -1, program: p, written: item.Expr}
		if i, ok := p.Column(); ok {
			out.column = i
		}
		t.outputs = append(t.outputs, out)
	}
	t.schema = input.WithColumns(t.columns())
	condition := filterOf(sel)
	if condition == nil {
		return t, nil
	}
	where, err := expr.CompileCondition(condition, input, mode)
	if err != nil {
		return nil, err
	}
	t.where = where
	t.admitted = predicate.All(expr.PredicateOf(sel.Where, input, mode), expr.PredicateOf(sel.Having, input, mode))
	return t, t.narrow(mode, column)
}

// filterOf returns the condition for a row. HAVING is a further WHERE, for the rows that the first one keeps.
func filterOf(sel *syntax.Select) syntax.Expr {
	if sel.Where == nil || sel.Having == nil {
		return cmp.Or(sel.Where, sel.Having)
	}
	return &syntax.Case{Pos: syntax.Pos(sel.Where.At()), Whens: []syntax.When{{Cond: sel.Where, Then: sel.Having}}}
}

// columns returns the output columns. An input column keeps its properties. An expression is nullable and has no
// length.
func (t *transform) columns() []record.Column {
	out := make([]record.Column, len(t.outputs))
	for i, o := range t.outputs {
		if o.column >= 0 {
			out[i] = t.input.Columns[o.column]
		} else {
			out[i].Type = o.program.Type()
		}
		out[i].Name = o.name
	}
	return out
}

// narrow makes WHERE keep only the columns that the select list reads.
func (t *transform) narrow(mode expr.Mode, column compileColumn) error {
	need := make([]bool, len(t.input.Columns))
	for _, o := range t.outputs {
		if o.column >= 0 {
			need[o.column] = true
			continue
		}
		for _, c := range o.program.Columns() {
			need[c] = true
		}
	}
	place := make([]int, len(need))
	var columns []record.Column
	for i, n := range need {
		if n {
			place[i] = len(columns)
			t.kept = append(t.kept, i)
			columns = append(columns, t.input.Columns[i])
		}
	}
	t.filtered = t.input.WithColumns(columns)
	for i := range t.outputs {
		o := &t.outputs[i]
		if o.column >= 0 {
			o.column = place[o.column]
			continue
		}
		p, err := column(o.written, t.filtered, mode)
		if err != nil {
			return fmt.Errorf("compiling %s again: %w", o.written, err)
		}
		o.program = p
	}
	return nil
}
