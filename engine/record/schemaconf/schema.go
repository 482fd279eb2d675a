// Package schemaconf connects schemas with job files: it reads and writes the schema block, and fills placeholders such as
// ${table_name} from a schema. Start with ParseSchema (schema.go) and ResolvePlaceholders (placeholder.go).
//
// It never changes the nodes of a job file, and the parser does not stop at the first problem.
package schemaconf

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// codeSchema is the code of all problems in a schema block.
const codeSchema = "CFG-054"

// ParseSchema reads the content of a schema block. The error is conf.Diagnostics with all problems.
func ParseSchema(v *conf.Node) (*record.Schema, error) {
	p := &schemaParser{out: &record.Schema{}}
	if v.Kind != conf.Object {
		p.fail(v.Pos, "expected { fields { … } }", "the schema is %s", v.Kind)
		return nil, p.problems
	}
	p.table(v)
	fields, columns := v.Lookup("fields"), v.Lookup("columns")
	switch {
	case fields != nil && columns != nil:
		p.fail(columns.KeyPos, `excludes "fields"`, "Schema config can't contains both [fields] and [columns], please correct your config first")
	case fields != nil:
		p.fields(fields.Value)
	case columns != nil:
		p.eachObject(columns, p.column)
	default:
		p.fail(v.Pos, `expected "fields" or "columns"`, "the schema names no columns")
	}
	p.keys(v)
	if len(p.problems) > 0 {
		return nil, p.problems
	}
	return p.out.Freeze(), nil
}

type schemaParser struct {
	out      *record.Schema
	problems conf.Diagnostics
}

func (p *schemaParser) fail(pos conf.Pos, label, format string, args ...any) {
	p.problems.Add(conf.Diagnostic{Code: codeSchema, Pos: pos, Label: label}.
		Saying(format, args...))
}

func (p *schemaParser) table(v *conf.Node) {
	if e := v.Lookup("comment"); e != nil {
		p.out.Comment = p.text(e)
	}
	schemaFirst := p.flag(v, "schema_first", false)
	if e := v.Lookup("table"); e != nil {
		path, err := record.ParseTablePath(p.text(e), schemaFirst)
		if err != nil {
			p.fail(e.Value.Pos, "", "%v", err)
		}
		p.out.Path = path
	}
}

// text returns the text of a scalar entry.
func (p *schemaParser) text(e *conf.Field) string {
	if !e.Value.Scalar() {
		p.fail(e.Value.Pos, "expected text", "%q is %s", e.Key, e.Value.Kind)
		return ""
	}
	if e.Value.Kind == conf.Null {
		return ""
	}
	return e.Value.Text
}

func (p *schemaParser) flag(v *conf.Node, key string, def bool) bool {
	e := v.Lookup(key)
	if e == nil {
		return def
	}
	switch strings.ToLower(e.Value.Text) {
	case "true":
		return true
	case "false":
		return false
	}
	p.fail(e.Value.Pos, "", "%q must be true or false", key)
	return def
}

func (p *schemaParser) number(v *conf.Node, key string) int64 {
	e := v.Lookup(key)
	if e == nil || e.Value.Kind == conf.Null {
		return 0
	}
	n, err := strconv.ParseInt(e.Value.Text, 10, 64)
	if err != nil || n < 0 {
		p.fail(e.Value.Pos, "", "%q must be a whole number", key)
	}
	return n
}

// fields reads fields { name = type }.
func (p *schemaParser) fields(v *conf.Node) {
	if v.Kind != conf.Object || len(v.Fields) == 0 {
		p.fail(v.Pos, "expected { name = type, … }", `"fields" names no columns`)
		return
	}
	for _, e := range v.Fields {
		if t, ok := p.columnType(e.Key, e.Value); ok {
			p.out.Columns = append(p.out.Columns, record.Column{Name: e.Key, Type: t})
		}
	}
}

// eachObject calls read for each object of a list.
func (p *schemaParser) eachObject(list *conf.Field, read func(*conf.Node)) {
	if list.Value.Kind != conf.List {
		p.fail(list.Value.Pos, "expected [ { … }, … ]", "%q is %s", list.Key, list.Value.Kind)
		return
	}
	for _, v := range list.Value.Items {
		if v.Kind != conf.Object {
			p.fail(v.Pos, "expected { … }", "an element of %q is %s", list.Key, v.Kind)
			continue
		}
		read(v)
	}
}

// column reads an element of columns.
func (p *schemaParser) column(v *conf.Node) {
	name, typ := p.requiredText(v, "name"), v.Lookup("type")
	if typ == nil {
		p.fail(v.Pos, "", `column %q has no "type"`, name)
		return
	}
	t, ok := p.columnType(name, typ.Value)
	if !ok || name == "" {
		return
	}
	if p.out.Index(name) >= 0 {
		p.fail(v.Lookup("name").Value.Pos, "", "column %q appears twice", name)
		return
	}
	length := p.number(v, "columnLength")
	c := record.Column{Name: name, Type: t, NotNull: !p.flag(v, "nullable", true), Length: &length}
	scale := int(p.number(v, "columnScale"))
	wantsNanos := scale > 6 && scale <= 9
	hasSeconds := t.Kind.Temporal() && t.Kind != record.Date
	if wantsNanos && hasSeconds && t.Scale == 0 {
		c.Type.Scale = scale
	}
	if e := v.Lookup("comment"); e != nil {
		c.Comment = p.text(e)
	}
	if e := v.Lookup("defaultValue"); e != nil {
		c.Default = p.defaultValue(e)
	}
	p.out.Columns = append(p.out.Columns, c)
}

// requiredText returns the text of a required entry.
func (p *schemaParser) requiredText(v *conf.Node, key string) string {
	e := v.Lookup(key)
	if e == nil {
		p.fail(v.Pos, "missing in this block", "%q must be given", key)
		return ""
	}
	text := p.text(e)
	if text == "" && e.Value.Scalar() {
		p.fail(e.Value.Pos, "expected text", "%q is empty", key)
	}
	return text
}

// defaultValue converts a scalar to a value for record.Column.
func (p *schemaParser) defaultValue(e *conf.Field) any {
	text := e.Value.Text
	switch e.Value.Kind {
	case conf.Null:
		return nil
	case conf.Bool:
		return text == "true"
	case conf.Number:
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return n
		}
		if n, err := strconv.ParseFloat(text, 64); err == nil && len(text) <= 17 {
			return n
		}
		return text // a float would lose digits
	}
	return p.text(e)
}

// columnType reads a type: a string, or an object for a row.
func (p *schemaParser) columnType(name string, v *conf.Node) (record.Type, bool) {
	switch {
	case v.Kind == conf.Object:
		if len(v.Fields) == 0 {
			p.fail(v.Pos, "expected { name = type, … }", "the row type of %q has no fields", name)
			return record.Type{}, false
		}
		fields := make([]record.Field, 0, len(v.Fields))
		valid := true
		for _, e := range v.Fields {
			t, ok := p.columnType(name+"."+e.Key, e.Value)
			valid = valid && ok
			fields = append(fields, record.Field{Name: e.Key, Type: t})
		}
		return record.RowOf(fields...), valid
	case v.Kind == conf.Null:
		return record.Of(record.Null), true
	case v.Kind == conf.List:
		p.fail(v.Pos, "expected a type", "the type of %q is a list", name)
		return record.Type{}, false
	}
	t, err := record.ParseType(v.Text)
	if err != nil {
		p.problems.Add(typeHint(v.Pos, err).
			Saying("ErrorCode:[COMMON-07], ErrorDescription:['SeaTunnel' unsupported data type '%s' of '%s']", v.Text, name))
		return record.Type{}, false
	}
	return t, true
}

// otherNames are type names of other systems that SeaTunnel does not know.
var otherNames = map[string]string{
	"integer": "int", "int32": "int", "int64": "bigint", "varchar": "string", "char": "string", "text": "string",
	"bool": "boolean", "datetime": "timestamp", "numeric": "decimal(p,s)", "number": "decimal(p,s)", "real": "float",
	"blob": "bytes", "binary": "bytes", "varbinary": "bytes", "float32": "float", "float64": "double", "object": "{field = type, …}",
	"row": "{field = type, …}", "struct": "{field = type, …}", "list": "array<T>",
}

// typeHint suggests a correction for an error of record.ParseType.
func typeHint(pos conf.Pos, err error) conf.Diagnostic {
	p := conf.Diagnostic{Code: codeSchema, Pos: pos}
	invalid, ok := errors.AsType[*record.TypeError](err)
	if !ok {
		return p.Labeled("%s", err)
	}
	if !invalid.Unknown {
		return p.Labeled("%s", invalid.Problem)
	}
	words := record.TypeWords()
	near := otherNames[invalid.Name]
	if near == "" {
		near = option.Nearest(invalid.Name, words)
	}
	if near != "" {
		p = p.Labeled("did you mean %s?", near)
	}
	return p.Advise("types are %s", strings.Join(words, ", "))
}

// keys reads primaryKey and constraintKeys.
func (p *schemaParser) keys(v *conf.Node) {
	columnsValid := len(p.problems) == 0 // if there are invalid columns, do not report missing ones
	if e := v.Lookup("primaryKey"); e != nil {
		p.primaryKey(e.Value, columnsValid)
	}
	if e := v.Lookup("constraintKeys"); e != nil {
		p.eachObject(e, func(v *conf.Node) { p.constraint(v, columnsValid) })
	}
}

func (p *schemaParser) primaryKey(v *conf.Node, columnsValid bool) {
	if v.Kind != conf.Object {
		p.fail(v.Pos, "expected { name = pk, columnNames = [id] }", "primaryKey is %s", v.Kind)
		return
	}
	key := &record.PrimaryKey{}
	if e := v.Lookup("name"); e != nil {
		key.Name = p.text(e)
	}
	names := v.Lookup("columnNames")
	if names == nil {
		names = v.Lookup("columns") // the key according to SeaTunnel's manual
	}
	if names == nil || names.Value.Kind != conf.List || len(names.Value.Items) == 0 {
		p.fail(v.Pos, "expected columnNames = [id]", "primaryKey names no columns")
		return
	}
	for _, item := range names.Value.Items {
		p.checkColumnExists(item.Text, item.Pos, columnsValid)
		key.Columns = append(key.Columns, item.Text)
	}
	p.out.PrimaryKey = key
}

func (p *schemaParser) checkColumnExists(name string, pos conf.Pos, columnsValid bool) {
	if !columnsValid || p.out.Index(name) >= 0 {
		return
	}
	problem := conf.Diagnostic{Code: codeSchema, Pos: pos}.Saying("the schema has no column %q", name)
	if near := option.Nearest(name, p.out.Names()); near != "" {
		problem = problem.Labeled("did you mean %q?", near)
	}
	p.problems.Add(problem)
}

func (p *schemaParser) constraint(v *conf.Node, columnsValid bool) {
	key := record.ConstraintKey{Name: p.requiredText(v, "constraintName")}
	kind := p.requiredText(v, "constraintType")
	key.Kind = record.ConstraintKind(strings.ToUpper(kind))
	kinds := []record.ConstraintKind{record.IndexKey, record.UniqueKey, record.ForeignKey, record.VectorIndexKey}
	if kind != "" && !slices.Contains(kinds, key.Kind) {
		p.fail(v.Lookup("constraintType").Value.Pos, fmt.Sprintf("expected one of %v", kinds), "unknown constraintType %q", kind)
	}
	columns := v.Lookup("constraintColumns")
	if columns == nil {
		p.fail(v.Pos, "missing in this block", `"constraintColumns" must be given`)
		return
	}
	p.eachObject(columns, func(c *conf.Node) {
		column := record.KeyColumn{Name: p.requiredText(c, "columnName"), Sort: "ASC"}
		if column.Name != "" {
			p.checkColumnExists(column.Name, c.Lookup("columnName").Value.Pos, columnsValid)
		}
		if e := c.Lookup("sortType"); e != nil {
			column.Sort = strings.ToUpper(p.text(e))
			if column.Sort != "ASC" && column.Sort != "DESC" {
				p.fail(e.Value.Pos, "expected ASC or DESC", "unknown sortType %q", e.Value.Text)
			}
		}
		key.Columns = append(key.Columns, column)
	})
	p.out.Constraints = append(p.out.Constraints, key)
}
