package iceberg

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
	"seikan/engine/transform/expr"
	"seikan/engine/transform/expr/syntax"
)

// project chooses the columns and rows of a table from the options schema and query.
func (t *sourceTable) project(job plugin.Job, opts, block *option.Values, schema *ice.Schema) error {
	declared, err := scan.Declared(block)
	if err != nil {
		return err
	}
	names, where, err := parseQuery(block.String("query"))
	if err != nil {
		return block.Problem("query", "", "%v", err)
	}
	fields := schema.Fields()
	all := &record.Schema{Catalog: pluginName, Path: record.TablePath{Database: t.name.Namespace, Table: t.name.Table}}
	keepInstants := block.Bool("keep_instants") || (job.NativeTypes && !block.Given("keep_instants"))
	for _, f := range fields {
		c, _ := datafile.Column(f) // an unsupported type is an error only if the column is read
		if !keepInstants {
			c.Type = wallClock(c.Type)
		}
		all.Columns = append(all.Columns, record.Column{Name: f.Name, Type: c.Type, NotNull: f.Required, Comment: f.Doc,
			Meaning: record.Meaning{Content: datafile.ContentOf(f.Type)}})
	}
	for _, id := range schema.IdentifierFieldIDs {
		name, _ := schema.FindColumnName(id)
		all.PrimaryKey = &record.PrimaryKey{Columns: append(schemadiff.Key(all), name)}
	}
	if declared != nil && len(declared.Columns) > 0 {
		for _, c := range declared.Columns {
			i := findField(opts, fields, c.Name)
			if i < 0 {
				return block.Problem("schema", "", "the table has no column %q", c.Name)
			}
			if !c.Type.Equal(all.Columns[i].Type) {
				all.Columns[i].Content = ""
			}
			all.Columns[i].Name, all.Columns[i].Type = c.Name, c.Type
		}
		all.PrimaryKey = cmp.Or(declared.PrimaryKey, all.PrimaryKey)
		if names == nil {
			names = declared.Names()
		}
	}
	if names == nil {
		names = all.Names()
	}
	var chosen []int
	for _, name := range names {
		i := findName(opts, all.Names(), name)
		if i < 0 {
			return block.Problem("query", "", "the table has no column %q", name)
		} else if !slices.Contains(chosen, i) {
			chosen = append(chosen, i)
		}
	}
	if err := t.choose(all.Freeze(), fields, chosen, where); err != nil {
		return block.Problem("query", "", "%v", err)
	}
	return nil
}

func (t *sourceTable) choose(all *record.Schema, fields []ice.NestedField, chosen []int, where syntax.Expr) (err error) {
	output := len(chosen)
	if where != nil {
		condition, err := expr.CompileCondition(where, all, expr.ANSI)
		if err != nil {
			return err
		}
		for _, i := range condition.Columns() {
			if !slices.Contains(chosen, i) {
				chosen = append(chosen, i)
			}
		}
	}
	var columns []record.Column
	for _, i := range chosen {
		c := all.Columns[i]
		t.fields = append(t.fields, fields[i])
		t.columns = append(t.columns, fit.Of(c.Name, c.Type))
		columns = append(columns, c)
	}
	if t.stored, err = datafile.Schema(t.fields); err != nil {
		return fmt.Errorf("%w; select the other columns with query", err)
	}
	t.read = all.WithColumns(columns)
	t.schema = all.WithColumns(columns[:output])
	if where != nil {
		if t.condition, err = expr.CompileCondition(where, t.read, expr.ANSI); err == nil {
			t.pruner = newPruner(where, t.read, t.fields)
		}
	}
	return err
}

// parseQuery returns the selected columns, or nil for all, and the condition, or nil.
func parseQuery(text string) (names []string, where syntax.Expr, _ error) {
	if text == "" {
		return nil, nil, nil
	}
	s, err := syntax.ParseSelect(text)
	if err != nil {
		return nil, nil, err
	}
	simple := !s.Distinct && s.Views == nil && s.Having == nil
	for _, item := range s.Items {
		if c, ok := item.Expr.(*syntax.Column); ok && item.Alias == "" && len(c.Parts) == 1 {
			names = append(names, item.Name())
		} else {
			simple = simple && item.Star && len(s.Items) == 1
		}
	}
	if !simple {
		return nil, nil, errors.New("the query can only name columns and have a WHERE; use a Sql transform for the rest")
	}
	return names, s.Where, nil
}

// wallClock replaces TIMESTAMP_TZ by TIMESTAMP at any depth.
func wallClock(t record.Type) record.Type {
	if t.Kind == record.TimestampTZ {
		t.Kind = record.Timestamp
	}
	if t.Elem != nil {
		t.Elem = new(wallClock(*t.Elem))
	}
	t.Fields = slices.Clone(t.Fields)
	for i, f := range t.Fields {
		t.Fields[i].Type = wallClock(f.Type)
	}
	return t
}
