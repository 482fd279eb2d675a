package file

import (
	"context"
	"strings"

	"seikan/engine/format/excel"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record/infer"
	"seikan/engine/record/schemaconf"
	"seikan/engine/record/textvalue"
)

// sheetSample is how much of each sheet is read to find the types of its columns.
const sheetSample = 32 << 20

// perSheet returns a block for each sheet if sheet_name is *, and otherwise the given one. The sheets are those of the first
// workbook that are not hidden and not empty. Without a schema, each gets the columns that it has.
func (c Connector) perSheet(ctx context.Context, run plugin.Job, spec *option.Spec, opts *option.Values) ([]*option.Values, error) {
	if findFormat(opts.String("file_format_type")).Name() != (excel.Format{}).Name() || opts.String(excel.SheetName.Key) != excel.AllSheets {
		return []*option.Values{opts}, nil
	}
	opts.ReadAll()
	sys, root, found, err := c.find(ctx, run, opts)
	if err != nil {
		return nil, err
	}
	if found.files.len() == 0 {
		return nil, opts.Problem(excel.SheetName.Key, "name one sheet", "%s has no workbook whose sheets could be read", root)
	}
	book := &input{sys: sys, info: found.files.at(0), relative: relative(root, found.files.at(0).Path)}
	defaults, _ := spec.Parse(conf.ObjectOf()) // it lacks what a workbook does not need
	first, err := (excel.Format{}).Recognize(ctx, book, plugin.Probe{Options: defaults, Values: infer.NewTable(textvalue.Options{})})
	if err != nil {
		return nil, err
	}
	declared := opts.Tree("schema")
	var out []*option.Values
	for _, sheet := range first.Sheets {
		block := opts.Raw().Clone()
		block.Set(excel.SheetName.Key, opts.KeyPos(excel.SheetName.Key), conf.TextAt(opts.ValuePos(excel.SheetName.Key), sheet))
		schema := &conf.Node{Kind: conf.Object, Pos: opts.Pos()}
		if declared != nil {
			schema = declared.Clone()
		}
		if schema.Lookup("fields") == nil && schema.Lookup("columns") == nil {
			if filled, err := inferSheet(ctx, book, spec, block, schema); err != nil {
				return nil, err
			} else if !filled {
				continue
			}
		}
		schema.Set("table", opts.Pos(), conf.TextAt(opts.Pos(), strings.ReplaceAll(sheet, ".", "_"))) // a dot would end the name of a database
		block.Set("schema", opts.Pos(), schema)
		values, problems := spec.Parse(block)
		if err := problems.Err(); err != nil {
			return nil, advice.Errorf("sheet %q: %w", advice.Plain(sheet), err)
		}
		out = append(out, values)
	}
	if len(out) == 0 {
		return nil, opts.Problem(excel.SheetName.Key, "", "all sheets of %s are empty", book.Name())
	}
	return out, nil
}

// inferSheet adds the columns of the block's sheet to a schema, and the options that they need to the block. It returns false for an empty sheet.
func inferSheet(ctx context.Context, book plugin.File, spec *option.Spec, block, schema *conf.Node) (bool, error) {
	opts, _ := spec.Parse(block) // it was checked with another name of the sheet
	given, err := textvalue.FromSourceOptions(opts)
	if err != nil {
		return false, err
	}
	values := infer.NewTable(given)
	r, err := (excel.Format{}).Recognize(ctx, book, plugin.Probe{Options: opts, Size: sheetSample, Values: values})
	if err != nil || len(r.Columns) == 0 {
		return false, err
	}
	for _, o := range r.Options {
		if !opts.Given(o.Key) {
			block.Fields = append(block.Fields, o)
		}
	}
	addOmissions(block, opts, r.Omits)
	d, err := values.Declare(infer.Target{Strictness: given.Strictness})
	schema.Set("fields", opts.Pos(), schemaconf.FieldsOf(d.Columns))
	d.AddFormats(block)
	return true, err
}
