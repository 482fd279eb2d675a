package textvalue

import (
	"cmp"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// ColumnNullKey is the key of the null marker in ColumnFormatsOption.
const ColumnNullKey = "null_format"

// ColumnJSONKey is the key in ColumnFormatsOption that declares a column to have JSON values.
const ColumnJSONKey = "as_json"

// ColumnFormatsOption overrides the options of a source for single columns.
var ColumnFormatsOption = option.Option{Key: "column_formats", Type: option.Objects, Rules: []option.Rule{option.Required("column")},
	Doc: "Per-column formats, which override those of the source.", Example: `[{ column = day, date_format = "dd.MM.yyyy" }]`,
	Fields: append([]option.Option{
		{Key: "column", Main: true, Doc: "Name of the column. A nested field is written as `customer.born`."},
		{Key: ColumnNullKey, Doc: "Text that is null in this column, unless its type is string.", Example: "NA"},
		{Key: ColumnJSONKey, Type: option.Bool, Default: false, Since: "0.3.0",
			Doc: "Whether this string column has JSON values. From JSON, it gets the JSON text of each value, with the quotes of a string."},
	}, valueOptions()...)}

// Field returns the options for a column or, if o is for a row, for one of its fields.
func (o Options) Field(name string) Options {
	if o.columns == nil {
		return o
	}
	path, columns := o.path+name, o.columns
	if own, ok := (*columns)[path]; ok {
		own.Nested, own.Base64 = o.Nested, o.Base64
		o = own
	}
	o.path, o.columns = path+".", columns
	return o
}

// HasNull reports whether the column has a null marker.
func (o *Options) HasNull() bool { return o.null != "" }

// AsJSON reports whether the column is declared to have JSON values.
func (o *Options) AsJSON() bool { return o.asJSON }

// IsNull reports whether a text is the null marker of the column.
func (o *Options) IsNull(text []byte) bool { return o.null != "" && string(text) == o.null }

// readColumns reads ColumnFormatsOption. Several entries for one column add up.
func (o *Options) readColumns(opts *option.Values) error {
	columns := map[string]Options{}
	for _, block := range opts.Objects(ColumnFormatsOption.Key) {
		name := block.String("column")
		own, known := columns[name]
		if !known {
			own = *o
		}
		if err := own.override(block); err != nil {
			return err
		}
		own.null = cmp.Or(block.String(ColumnNullKey), own.null)
		own.asJSON = own.asJSON || block.Bool(ColumnJSONKey)
		columns[name], o.columns = own, &columns
	}
	return nil
}

// override applies those of the valueOptions that a block sets.
func (o *Options) override(opts *option.Values) error {
	given, err := FromOptions(opts)
	if err != nil {
		return err
	}
	if p := given.patterns; p != nil {
		old := cmp.Or(o.patterns, p)
		o.patterns = &patterns{cmp.Or(p.date, old.date), cmp.Or(p.dateTime, old.dateTime), cmp.Or(p.clock, old.clock)}
	}
	if opts.Given(DecimalSeparatorOption.Key) || opts.Given(ThousandsSeparatorOption.Key) {
		if o.numbers, err = readNotation(opts); err != nil {
			return err
		}
		o.SeparatorsGiven = true
	}
	if opts.Given(StrictnessOption.Key) {
		o.Strictness = StrictnessOf(opts)
	}
	truths, err := readTruths(opts)
	o.truths = cmp.Or(truths, o.truths)
	return err
}

// CheckColumnFormats fails if an entry of ColumnFormatsOption is for a column that a schema lacks.
func CheckColumnFormats(opts *option.Values, schema *record.Schema) error {
	paths := map[string]bool{}
	var add func(path string, t record.Type)
	add = func(path string, t record.Type) {
		paths[path] = true
		if t.Elem != nil {
			add(path, *t.Elem)
		}
		for _, f := range t.Fields {
			add(path+"."+f.Name, f.Type)
		}
	}
	for _, c := range schema.Columns {
		add(c.Name, c.Type)
	}
	for _, block := range opts.Objects(ColumnFormatsOption.Key) {
		if name := block.String("column"); !paths[name] {
			return block.Problem("column", "", "the schema has no column %q", name)
		}
	}
	return nil
}
