package elasticsearch

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
)

// origin is the index from which the rows of a sink come.
type origin struct {
	client *client
	table  *table
	direct bool // the transforms in between only convert or mask columns
	// fields has, by the name of a column of the sink, the field that it comes from. unchanged lists those that have its values.
	fields    map[string]string
	unchanged []string
	renames   bool     // a column has another name than its field
	complete  bool     // the sink has no other columns
	merged    []*table // further tables with the same fields, whose rows the sink also gets
}

// originOf returns nil unless the rows of a sink come from one table of an Elasticsearch source.
func originOf(job plugin.Job, input *record.Schema) *origin {
	from, ok := cmp.Or(job.Source, job.Origin).(*source)
	if !ok || from.tables[input.Table()] == nil {
		return nil
	}
	if job.Derivation == nil && job.Source == nil {
		return nil
	}
	o := from.origin(input.Table(), cmp.Or(job.Derivation, &plugin.Derivation{}), input)
	o.direct = job.Source != nil
	return o
}

var _ plugin.CopyingSink = (*sink)(nil)

// ComesFrom tells the sink the tables that transforms have renamed or merged. A new index is a copy of them if their ways are
// known and their fields are alike. In any case, the sink reports what the index lacks.
func (s *sink) ComesFrom(read plugin.Source, tables []string, ways []*plugin.Derivation) {
	from, ok := read.(*source)
	if !ok || s.target.origin != nil || len(tables) == 0 {
		return
	}
	var all []*origin
	for i, name := range tables {
		way := &plugin.Derivation{} // columns are compared by name
		if ways != nil {
			way = ways[i]
		}
		if from.tables[name] == nil {
			return
		}
		all = append(all, from.origin(name, way, s.target.table))
	}
	s.compareWithAll(all)
	common := *all[0]
	for _, o := range all[1:] {
		if !common.isLike(o) {
			return
		}
		common.merged = append(common.merged, o.table)
	}
	if ways != nil {
		s.target.origin = &common
	}
}

// isLike reports whether the same fields of two origins, with the same types, become the same columns.
func (o *origin) isLike(other *origin) bool {
	for _, name := range o.fields {
		own, _ := o.table.mapping.find(name)
		theirs, _ := other.table.mapping.find(name)
		if !reflect.DeepEqual(own, theirs) {
			return false
		}
	}
	sameJSON := slices.Equal(o.table.jsonFields(""), other.table.jsonFields(""))
	return sameJSON && maps.Equal(o.fields, other.fields) && slices.Equal(o.unchanged, other.unchanged)
}

// origin returns one of the source's tables as the origin of a sink's input.
func (s *source) origin(table string, derivation *plugin.Derivation, input *record.Schema) *origin {
	o := &origin{client: s.client, table: s.tables[table], fields: map[string]string{}}
	for _, name := range o.table.names {
		column := derivation.Of(name)
		if input.Index(column.Name) < 0 {
			continue
		}
		o.fields[column.Name] = name
		o.renames = o.renames || column.Name != name
		if column.Values == plugin.Copied {
			o.unchanged = append(o.unchanged, column.Name)
		}
	}
	o.complete = len(o.unchanged) == len(input.Columns)
	return o
}

// original returns the field that a column is a copy of, as far as an encoding keeps fields. isJSON says that it is in meta.JSON.
func (t *target) original(column string, e encoding) (f field, copied, isJSON bool) {
	o := t.origin
	if o == nil || (!o.direct && !(e.whole && slices.Contains(o.unchanged, column))) {
		return field{}, false, false
	}
	name := cmp.Or(o.fields[column], column)
	f, copied = o.table.mapping.find(name)
	return f, copied, slices.Contains(o.table.jsonFields(""), name)
}

// keptSettings begin the names of the settings that decide how documents are analyzed and searched. Those about shards, storage and
// lifecycles belong to a cluster.
var keptSettings = []string{"index.analysis.", "index.similarity.", "index.max_ngram_diff", "index.max_shingle_diff", "index.knn",
	"index.query.default_field", "index.mapping.coerce", "index.mapping.ignore_", "index.mapping.total_fields.", "index.mapping.depth.",
	"index.mapping.nested_"}

// keptRoots are the parameters of a whole mapping that a copy gets. Its documents have no routing, and a complete _source.
var keptRoots = []string{"dynamic", "dynamic_templates", "dynamic_date_formats", "date_detection", "numeric_detection", "runtime"}

// blueprint has the mapping and the flat settings of an index, with all parameters.
type blueprint struct {
	Mappings, Settings object
	uncopied           []string // see definition.uncopied
}

func (d definition) blueprint() blueprint {
	b := blueprint{Settings: maps.Clone(d.Settings)}
	_ = json.Unmarshal(d.Mappings, &b.Mappings) // an index may have none
	maps.DeleteFunc(b.Settings, func(setting string, _ any) bool { return !beginsWithAny(setting, keptSettings) })
	return b
}

// hasFields reports whether the mapping has fields or dynamic templates.
func (d definition) hasFields() bool {
	m := d.blueprint().Mappings
	templates, _ := m["dynamic_templates"].([]any)
	return len(child(m, "properties"))+len(templates) > 0
}

// blueprints returns one blueprint for each index of the origin. They lack the settings if the user may not see them.
func (o *origin) blueprints(ctx context.Context) (all []blueprint, _ error) {
	for _, t := range append([]*table{o.table}, o.merged...) {
		indexes, err := o.client.definitions(ctx, t.index)
		if endpoint.Status(err) == http.StatusForbidden {
			indexes, err = o.client.definitionsAt(ctx, indexPath(t.index)+"/_mapping")
		}
		if err != nil {
			return nil, fmt.Errorf("read the definition of index %s: %w", t.index, err)
		}
		for _, d := range indexes {
			b := d.blueprint()
			b.uncopied = d.uncopied(t.index)
			all = append(all, b)
		}
	}
	return all, nil
}

// child returns an object within an object, or nil.
func child(o object, key string) object {
	inner, _ := o[key].(object)
	return inner
}

// parametersAt returns the field at a dotted path of a mapping, or nil.
func parametersAt(mapping object, path string) object {
	properties := child(mapping, "properties")
	head, rest, nested := strings.Cut(path, ".")
	if found := child(properties, path); found != nil || !nested {
		return found
	}
	return parametersAt(child(properties, head), rest)
}

// agreed returns the value on which the indexes agree that have one, or nil.
func agreed(indexes []blueprint, valueOf func(blueprint) any) (common any) {
	for _, b := range indexes {
		value := valueOf(b)
		if inner, isObject := value.(object); value == nil || (isObject && inner == nil) {
			continue
		}
		if common != nil && !reflect.DeepEqual(common, value) {
			return nil
		}
		common = value
	}
	return common
}

// settingsOf returns the settings on which some indexes agree.
func settingsOf(indexes []blueprint) object {
	settings := object{}
	for _, index := range indexes {
		for key := range index.Settings {
			if value := agreed(indexes, func(b blueprint) any { return b.Settings[key] }); value != nil {
				settings[key] = value
			}
		}
	}
	return settings
}

// copyOf returns the mapping of a copy of some indexes. plain is the mapping that the sink derives from its columns.
func (o *origin) copyOf(indexes []blueprint, input *record.Schema, plain mapping) object {
	text, _ := json.Marshal(plain) // it has no values that JSON lacks
	m := definition{Mappings: text}.blueprint().Mappings
	properties := child(m, "properties")
	keep := func(column, name string) {
		if f := agreed(indexes, func(b blueprint) any { return parametersAt(b.Mappings, name) }); f != nil {
			properties[column] = f
		}
	}
	for _, column := range o.unchanged {
		f, _ := o.table.mapping.find(o.fields[column])
		if properties[column] != nil && f.takes(input.Columns[input.Index(column)].Type) {
			keep(column, o.fields[column])
		}
	}
	for _, name := range copyTargets(m) {
		if parametersAt(m, name) == nil {
			keep(name, name)
		}
	}
	for _, index := range indexes {
		for name := range child(index.Mappings, "properties") {
			path, isAlias := parametersAt(index.Mappings, name)["path"].(string)
			if isAlias && properties[name] == nil && parametersAt(m, path) != nil {
				keep(name, name)
			}
		}
	}
	if o.complete {
		keepRoots(m, indexes)
	}
	return m
}

// keepRoots gives a mapping the keptRoots and the user's part of _meta.
func keepRoots(mapping object, indexes []blueprint) {
	for _, key := range keptRoots {
		delete(mapping, key)
		if value := agreed(indexes, func(b blueprint) any { return b.Mappings[key] }); value != nil {
			mapping[key] = value
		}
	}
	notes, _ := agreed(indexes, func(b blueprint) any { return b.Mappings["_meta"] }).(object)
	for key, value := range notes {
		if !strings.HasPrefix(key, "seikan_") {
			child(mapping, "_meta")[key] = value
		}
	}
}

// copyTargets returns the fields that copy_to names within a field or a mapping.
func copyTargets(f object) (names []string) {
	targets, _ := f["copy_to"].([]any) // the server always lists them
	for _, name := range targets {
		names = append(names, fmt.Sprint(name))
	}
	for name := range child(f, "properties") {
		names = append(names, copyTargets(child(child(f, "properties"), name))...)
	}
	return names
}
