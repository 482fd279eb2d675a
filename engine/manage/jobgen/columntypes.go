package jobgen

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
	"seikan/engine/record/textvalue"
	"seikan/engine/transform/convert"
)

// ColumnType is a value of --type.
type ColumnType struct {
	Name string // COLUMN or TABLE.COLUMN
	convert.Target
}

// ColumnTypes are the values of --type, in their order.
type ColumnTypes []ColumnType

// ParseTypes reads the values of --type, such as zip=string.
func ParseTypes(pairs []string) (types ColumnTypes, _ error) {
	for _, pair := range pairs {
		beforeFields, _, _ := strings.Cut(pair, "{") // the fields of a row type have = too
		at := strings.LastIndexByte(beforeFields, '=')
		if at < 1 {
			return nil, usage("--type %s: expected COLUMN=TYPE, such as zip=string", pair)
		}
		target, err := convert.ParseTarget(pair[at+1:])
		if err != nil {
			return nil, UsageError{advice.New("--type %s: %w", pair, err).For(advice.Console, "%s: %w", pair, err)}
		}
		types = append(types, ColumnType{pair[:at], target})
	}
	return types, nil
}

// ByName returns infer.Target.Types.
func (types ColumnTypes) ByName() map[string]record.Type {
	out := map[string]record.Type{}
	for _, t := range types {
		out[t.Name] = t.Type
	}
	return out
}

// name reports whether one of the types is for a column of a table.
func (types ColumnTypes) name(table record.TablePath, column string) bool {
	return slices.ContainsFunc(types, func(t ColumnType) bool { return convert.Matches(t.Name, table, column) })
}

// steps returns the transform that converts the columns, or nothing if there are none.
func (types ColumnTypes) steps() []*conf.Node {
	if len(types) == 0 {
		return nil
	}
	columns := &conf.Node{Kind: conf.List}
	for _, t := range types {
		columns.Items = append(columns.Items, conf.ObjectOf("column", t.Name, "type", t.Target.String()))
	}
	return []*conf.Node{conf.ObjectOf("plugin_name", "Convert", "columns", columns)}
}

// declaresTypes reports whether the source of a place has a schema block.
func (p Endpoint) declaresTypes() bool {
	return plugin.FindSpec("source", p.Scheme.Plugin).Find("schema") != nil
}

// leftToConvert returns the types that the source of a table does not deliver by itself.
func (types ColumnTypes) leftToConvert(s *Inspection) (out ColumnTypes) {
	if !s.place.declaresTypes() {
		return types
	}
	table := s.Source.Tables()[0]
	for i, t := range types {
		if slices.ContainsFunc(types[i+1:], func(later ColumnType) bool { return later.Name == t.Name }) {
			continue
		}
		t.Name = s.place.columnName(t.Name, table.Names())
		at := table.Index(t.Name)
		isRead := at < 0 && t.Content == "" // a nested field
		if at >= 0 {
			c := table.Columns[at]
			showsInstants := c.Type.Kind == record.Timestamp && c.Zone != nil // which only Convert makes plain local times
			isRead = c.Type.Equal(t.Type) && c.Content == t.Content && !showsInstants
		}
		if !isRead {
			out = append(out, t)
		}
	}
	return out
}

// readAsJSON makes the source of JSON files deliver the columns of the type json as they are written. A conversion would
// get a string without its quotes.
func (s *Inspection) readAsJSON(ctx context.Context, types ColumnTypes) (err error) {
	if s.Format != "json" || !s.place.hasFiles() {
		return nil
	}
	var declared infer.Declaration
	for _, t := range types {
		if t.Content == record.JSON && t.Type.Kind == record.String && s.Source.Tables()[0].Index(t.Name) >= 0 {
			declared.Formats = append(declared.Formats, conf.ObjectOf("column", t.Name, textvalue.ColumnJSONKey, true))
		}
	}
	if declared.Formats == nil {
		return nil
	}
	declared.AddFormats(s.Block)
	s.Source, err = s.newSource(ctx)
	return err
}

// hiddenContents returns the types that restore the UUID and JSON columns of Parquet and Avro files. A type for any other column
// makes the job declare all of them, and a declared string is plain text.
func (s *Inspection) hiddenContents() (out ColumnTypes) {
	if s.Format != "parquet" && s.Format != "avro" {
		return nil
	}
	for _, c := range s.declared.Columns {
		if c.Content != "" && c.Type.Kind == record.String {
			out = append(out, ColumnType{c.Name, convert.Target{Type: c.Type, Content: c.Content}})
		}
	}
	return out
}

// columnName returns a name without the table of the place before it. A name that begins with one of the columns, as
// that of a nested field does, stays as it is.
func (p Endpoint) columnName(name string, columns []string) string {
	if slices.ContainsFunc(columns, func(c string) bool { return name == c || strings.HasPrefix(name, c+".") }) {
		return name
	}
	if _, column, qualified := strings.Cut("."+name, "."+p.Name()+"."); qualified {
		return column
	}
	return name
}

// byColumn returns types under their columnName.
func (p Endpoint) byColumn(types map[string]record.Type, columns []string) map[string]record.Type {
	out := make(map[string]record.Type, len(types))
	for name, t := range types {
		out[p.columnName(name, columns)] = t
	}
	return out
}
