package elasticsearch

import (
	"maps"
	"slices"
	"strings"

	"seikan/engine/record"
)

// field is the part of a field's mapping that decides how it is read and written.
type field struct {
	Type            string           `json:"type,omitempty"`
	Format          string           `json:"format,omitempty"`
	Locale          string           `json:"locale,omitempty"`
	Properties      map[string]field `json:"properties,omitempty"`
	Fields          map[string]field `json:"fields,omitempty"`
	IgnoreAbove     int              `json:"ignore_above,omitempty"`
	IgnoreMalformed bool             `json:"ignore_malformed,omitempty"`
	DepthLimit      int              `json:"depth_limit,omitempty"`
	Enabled         *bool            `json:"enabled,omitempty"`
	Dims            int              `json:"dims,omitempty"`
	Dimension       int              `json:"dimension,omitempty"`
	Scaling         float64          `json:"scaling_factor,omitempty"`
}

// mapping is the mapping of an index.
type mapping struct {
	Properties    map[string]field                      `json:"properties"`
	DateDetection bool                                  `json:"date_detection"`
	Source        struct{ Excludes, Includes []string } `json:"_source,omitzero"`
	Meta          meta                                  `json:"_meta"`

	index    string   // from which it was read; "" if it is unknown or that of a template
	unstored []string // the paths of the fields that are only indexed
}

// meta is what the sink records about an index that it has mapped.
type meta struct {
	// Columns has the names and types of the table that the sink created the index for, which a mapping cannot express.
	Columns [][2]string `json:"seikan_columns"`
	// Types is nativeTypes or "".
	Types string `json:"seikan_types,omitempty"`
	// Contents has the columns with UUIDs and ObjectIds.
	Contents map[string]record.Content `json:"seikan_contents,omitempty"`
	// JSON lists the JSON fields, whose values are embedded or escaped.
	JSON []string `json:"seikan_json,omitempty"`
	// Instants lists the Columns whose timestamps are instants in UTC. A Copy has the list even if it is empty.
	Instants []string `json:"seikan_instants,omitzero"`
	// Outdated lists the fields whose columns have another type by now, see swap.go.
	Outdated []string `json:"seikan_outdated,omitempty"`
	// Former lists the fields whose columns the source has dropped or renamed, so that a swap may remove them.
	Former []string `json:"seikan_former,omitempty"`
	// Copy indicates that the sink created the index as a copy of another, with encoding.whole.
	Copy bool `json:"seikan_copy,omitempty"`
}

// contentOf returns what the texts are that the source reads from a field.
func (m mapping) contentOf(name string) record.Content {
	f, mapped := field{Properties: m.Properties}.find(name)
	if slices.Contains(m.Meta.JSON, name) || (mapped && f.takesObjects()) {
		return record.JSON
	}
	return m.Meta.Contents[name]
}

// scalars maps field types to columns. _source has all digits of a float, so floats are read as DOUBLE.
var scalars = map[string]record.Type{
	"boolean": {Kind: record.Boolean}, "byte": {Kind: record.TinyInt}, "short": {Kind: record.SmallInt}, "integer": {Kind: record.Int}, "long": {Kind: record.BigInt},
	"unsigned_long": record.DecimalOf(20, 0), "half_float": {Kind: record.Double}, "float": {Kind: record.Double}, "double": {Kind: record.Double},
	"scaled_float": {Kind: record.Double}, "rank_feature": {Kind: record.Double}, "date": {Kind: record.Timestamp}, "date_nanos": {Kind: record.Timestamp, Scale: 9},
	"text": {Kind: record.String}, "keyword": {Kind: record.String}, "wildcard": {Kind: record.String}, "match_only_text": {Kind: record.String},
	"constant_keyword": {Kind: record.String}, "search_as_you_type": {Kind: record.String}, "ip": {Kind: record.String}, "binary": {Kind: record.String}, "version": {Kind: record.String},
	"dense_vector": {Kind: record.FloatVector}, "knn_vector": {Kind: record.FloatVector},
}

// names returns the fields of an object that _source can contain, sorted.
func (f field) names() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f.Properties)), func(name string) bool { return f.Properties[name].Type == "alias" })
}

func (f field) isDate() bool { return scalars[f.Type].Kind == record.Timestamp }

func (f field) isInteger() bool { return scalars[f.Type].Kind.Integer() || f.Type == "unsigned_long" }

func (f field) disabled() bool { return f.Enabled != nil && !*f.Enabled }

// takesObjects reports whether a mapped field takes objects and arrays of them, and refuses strings.
func (f field) takesObjects() bool {
	return !f.disabled() && slices.Contains([]string{"", "object", "nested", "flattened", "flat_object"}, f.Type)
}

// opaque reports whether the values have no fixed shape, as those of geo_point, and are therefore read as JSON text.
func (f field) opaque() bool {
	if len(f.Properties) == 0 {
		return scalars[f.Type].Kind == record.Null
	}
	return slices.ContainsFunc(f.names(), func(name string) bool { return f.Properties[name].opaque() })
}

// columnType returns the type of the field at a path. given has the types that replace those of the mapping, by path.
func (f field) columnType(path string, given map[string]record.Type) record.Type {
	switch t, overridden := given[path]; {
	case overridden:
		return t
	case f.opaque():
		return record.Of(record.String)
	case len(f.Properties) == 0:
		return scalars[f.Type]
	}
	row := record.RowOf()
	for _, name := range f.names() {
		row.Fields = append(row.Fields, record.Field{Name: name, Type: f.Properties[name].columnType(path+"."+name, given)})
	}
	if f.Type == "nested" {
		return record.ArrayOf(row)
	}
	return row
}

// find returns the field at a dotted path.
func (f field) find(path string) (field, bool) {
	if child, ok := f.Properties[path]; ok {
		return child, true
	}
	if head, rest, nested := strings.Cut(path, "."); nested {
		return f.Properties[head].find(rest)
	}
	return field{}, false
}

// metadataFields are the fields of a hit that are neither in _source nor offered as columns.
var metadataFields = []string{"_index", "_type", "_routing", "_score", "_version", "_seq_no", "_source"}

// isDerived reports whether a path names something that can be searched and is not in _source, such as an alias or a subfield.
func (f field) isDerived(path string) bool {
	if own, mapped := f.find(path); mapped {
		return own.Type == "alias"
	}
	dot := strings.LastIndexByte(path, '.')
	parent, _ := f.find(path[:max(dot, 0)])
	_, isSubfield := parent.Fields[path[dot+1:]]
	return isSubfield || slices.Contains(metadataFields, path)
}

// merge combines the mappings of two indexes. A field on which they disagree becomes opaque.
func (f field) merge(other field) field {
	if f.Format != other.Format || !scalars[f.Type].Equal(scalars[other.Type]) {
		return field{Enabled: new(false)}
	}
	properties := map[string]field{}
	maps.Copy(properties, other.Properties)
	for name, own := range f.Properties {
		if theirs, both := properties[name]; both {
			own = own.merge(theirs)
		}
		properties[name] = own
	}
	f.Properties = properties
	return f
}

// withISODates returns a mapping that also accepts dates as the sink writes them.
func (f field) withISODates() field {
	if f.Format != "" {
		f.Format += "||" + isoFormat
	}
	f.Properties = maps.Clone(f.Properties)
	for name, child := range f.Properties {
		f.Properties[name] = child.withISODates()
		if child.Type == "alias" {
			delete(f.Properties, name)
		}
	}
	return f
}

// takes reports whether the sink can write the times within a type to a field as times or as text.
func (f field) takes(t record.Type) bool {
	switch {
	case t.Kind == record.Array:
		return f.takes(*t.Elem)
	case t.Kind == record.Row:
		return !slices.ContainsFunc(t.Fields, func(member record.Field) bool { return !f.Properties[member.Name].takes(member.Type) })
	case isTime(t) && f.isDate():
		return len(f.dateFormat().writable) > 0
	}
	return !isTime(t) || !scalars[f.Type].Kind.Numeric()
}

// withTimesOf returns a mapping in which the numbers that a type reads as times are dates.
func (f field) withTimesOf(t record.Type) field {
	switch {
	case t.Kind == record.Array:
		return f.withTimesOf(*t.Elem)
	case isTime(t) && scalars[f.Type].Kind.Numeric():
		return field{Type: "date"}
	}
	f.Properties = maps.Clone(f.Properties)
	for _, member := range t.Fields {
		if inner, mapped := f.Properties[member.Name]; mapped {
			f.Properties[member.Name] = inner.withTimesOf(member.Type)
		}
	}
	return f
}
