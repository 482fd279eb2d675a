package schemaconf

import (
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/record"
)

// ResolvePlaceholders returns a copy of a sink's options in which placeholders such as ${table_name} are replaced
// with values from schema, in top-level strings and in top-level lists of one element. excluded keys are not changed.
// A list with only ${primary_key}, ${unique_key} or ${field_names} becomes the list of these names.
func ResolvePlaceholders(options *conf.Node, schema *record.Schema, excluded []string) *conf.Node {
	out := options.Clone()
	for _, e := range out.Fields {
		if slices.Contains(excluded, e.Key) {
			continue
		}
		switch v := e.Value; {
		case v.Kind == conf.String:
			v.Text = resolveText(v.Text, schema)
		case v.Kind == conf.List && len(v.Items) == 1 && v.Items[0].Kind == conf.String:
			v.Items = resolveElement(v.Items[0], schema)
		}
	}
	return out
}

// resolveElement resolves the single element of a list.
func resolveElement(item *conf.Node, schema *record.Schema) []*conf.Node {
	match := job.Placeholder.FindString(item.Text)
	placeholder, argument := splitPlaceholder(match)
	if match != item.Text || !slices.Contains(listPlaceholders, placeholder) {
		item.Text = resolveText(item.Text, schema)
		return []*conf.Node{item}
	}
	names := keyNames(placeholder, schema)
	if len(names) == 0 && argument != "" {
		names = strings.Split(argument, ",")
	}
	items := make([]*conf.Node, len(names))
	for i, name := range names {
		items[i] = conf.TextAt(item.Pos, strings.TrimSpace(name))
	}
	return items
}

func resolveText(text string, schema *record.Schema) string {
	return job.Placeholder.ReplaceAllStringFunc(text, func(match string) string {
		placeholder, argument := splitPlaceholder(match)
		if !job.IsTablePlaceholder(placeholder) {
			return match
		}
		if separator, short := shortNames[placeholder]; short {
			return shortName(schema.Path, argument, separator)
		}
		if value := tablePart(placeholder, schema); value != "" {
			return value
		}
		return argument
	})
}

// splitPlaceholder returns the parts of ${name:argument}, which are empty if text has no placeholder. For most
// placeholders, the argument is the default value.
func splitPlaceholder(text string) (name, argument string) {
	m := job.Placeholder.FindStringSubmatch(text)
	if m == nil {
		return "", ""
	}
	return m[1], strings.TrimPrefix(m[2], ":")
}

// listPlaceholders stand for lists of columns.
var listPlaceholders = []string{"primary_key", "unique_key", "field_names"}

// shortNames are the placeholders whose argument is a schema to leave out, with their separators.
var shortNames = map[string]string{"table_short_name": ".", "table_short_flat_name": "_"}

// shortName returns the name of a table without its database, and without its schema if that is omitted.
func shortName(path record.TablePath, omitted, separator string) string {
	if path.Schema == "" || path.Schema == omitted {
		return path.Table
	}
	return path.Schema + separator + path.Table
}

func tablePart(name string, schema *record.Schema) string {
	path := schema.Path
	switch name {
	case "database_name":
		return path.Database
	case "schema_name":
		return path.Schema
	case "table_name":
		return path.Table
	case "schema_full_name":
		return record.TablePath{Database: path.Database, Schema: path.Schema}.String()
	case "table_full_name":
		return path.String()
	case "table_flat_name":
		prefixes := slices.DeleteFunc([]string{path.Database, path.Schema}, func(part string) bool { return part == "" })
		return strings.Join(append(prefixes, path.Table), "_")
	}
	return strings.Join(keyNames(name, schema), ",")
}

// keyNames returns the columns that the placeholder name stands for. If there are several unique keys, it uses the
// first.
func keyNames(name string, schema *record.Schema) []string {
	switch name {
	case "primary_key":
		if schema.PrimaryKey != nil {
			return schema.PrimaryKey.Columns
		}
	case "unique_key":
		for _, key := range schema.Constraints {
			if key.Kind == record.UniqueKey {
				names := make([]string, len(key.Columns))
				for i, c := range key.Columns {
					names[i] = c.Name
				}
				return names
			}
		}
	case "field_names":
		return schema.Names()
	}
	return nil
}
