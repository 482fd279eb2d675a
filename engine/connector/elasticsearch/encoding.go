package elasticsearch

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
)

// nativeTypes is the meta.Types of an index with native types.
const nativeTypes = "native"

// mongoCatalog is the record.Schema.Catalog of the tables that are inferred from documents of MongoDB.
const mongoCatalog = "MongoDB"

// encoding decides the types of the fields that the sink maps.
type encoding struct {
	native  bool
	objects bool     // columns with JSON get JSON fields
	json    []string // further columns that do
	// whole gives a copy of an index all parameters of its fields, and its analysis. Otherwise it gets their types, and dates in ISO 8601.
	whole bool
}

// newEncoding returns the encoding of an index that does not exist. Changes of documents keep their shape in either mode.
func newEncoding(job plugin.Job, table *record.Schema) encoding {
	documents := job.Captured && table.Catalog == mongoCatalog && job.Has(release.DocumentForms) && !job.OldDefaults
	return encoding{native: job.NativeTypes, objects: job.NativeTypes || documents, whole: true}
}

// encoding returns the encoding of an existing index.
func (m mapping) encoding() encoding {
	native := m.Meta.Types == nativeTypes
	return encoding{native: native, objects: native, json: slices.Clone(m.Meta.JSON), whole: m.Meta.Copy}
}

// TakesInstants implements plugin.InstantTarget. An index whose mapping comes from a template records no columns.
func (s *sink) TakesInstants(ctx context.Context, columns []string) (bool, error) {
	t := s.target
	if t.perRow || !isIndexName(t.name) {
		return false, nil
	}
	indexes, err := t.definitions(ctx, t.name)
	if err == nil && len(indexes) > 0 {
		return writeIndex(t.name, indexes).mapping().recordsInstants(columns), nil
	}
	var simulated struct {
		Template struct{ Mappings map[string]any }
	}
	if err == nil {
		err = t.call(ctx, "POST", "/_index_template/_simulate_index/"+url.PathEscape(t.name), nil, &simulated)
	}
	if retry.IsPermanent(err) { // the user may lack the privilege, and the server the request
		return endpoint.Status(err) == http.StatusNotFound, nil
	}
	return err == nil && len(simulated.Template.Mappings) == 0, err
}

// recordsInstants reports whether the index was created with some of the columns, and with instants in all of these.
func (m mapping) recordsInstants(columns []string) bool {
	found := false
	for _, recorded := range m.Meta.Columns {
		if !slices.Contains(columns, recorded[0]) {
			continue
		}
		if t, err := record.ParseType(recorded[1]); err != nil || t.Kind != record.TimestampTZ {
			return false
		}
		found = true
	}
	return found
}

// successor returns the encoding of an index that replaces this one.
func (m mapping) successor() encoding {
	e := m.encoding()
	e.whole = e.whole || m.Meta.Columns == nil
	for name, f := range m.Properties {
		if f.takesObjects() {
			e.json = append(e.json, name)
		}
	}
	return e
}

// mapping returns the mapping of the sink's table. It lacks the JSON fields, whose first values decide their types.
func (t *target) mapping(system string, e encoding) (mapping, error) {
	m := mapping{Properties: map[string]field{}, Meta: meta{Copy: e.whole && t.origin != nil}}
	if m.Meta.Copy {
		m.Meta.Instants = []string{}
	}
	if e.native {
		m.Meta.Types = nativeTypes
		m.Meta.Contents = map[string]record.Content{}
	}
	for _, c := range t.table.Columns {
		if c.Name == idField {
			continue
		}
		m.Meta.Columns = append(m.Meta.Columns, [2]string{c.Name, c.Type.Text()})
		if c.Zone == record.PlainUTC {
			m.Meta.Instants = append(m.Meta.Instants, c.Name)
		}
		if e.native && (c.Content == record.UUID || c.Content == record.ObjectID) {
			m.Meta.Contents[c.Name] = c.Content
		}
		if t.getsJSONField(c, e) {
			m.Meta.JSON = append(m.Meta.JSON, c.Name)
			continue
		}
		f, err := t.fieldOf(c, e, vectorType(system))
		if err != nil {
			return mapping{}, err
		}
		m.Properties[c.Name] = f.withISODates()
	}
	return m, nil
}

func (t *target) getsJSONField(c record.Column, e encoding) bool {
	if c.Type.Kind != record.String || chosenType(c, e.native) != "" {
		return false
	}
	_, copied, isJSON := t.original(c.Name, e)
	isObject := e.objects && c.Content == record.JSON
	return isJSON || (!copied && (isObject || slices.Contains(e.json, c.Name)))
}

func (t *target) fieldOf(c record.Column, e encoding, vector string) (field, error) {
	if chosen := chosenType(c, e.native); chosen != "" {
		return fieldNamed(chosen), nil
	}
	if f, copied, _ := t.original(c.Name, e); copied {
		return f.withTimesOf(c.Type), nil
	}
	if t.exclusive && c.Type.Kind.Integer() { // a mapping cannot follow a column that is widened
		c.Type = record.Of(record.BigInt)
	}
	return fieldFor(c, e.native, vector)
}

// vectorType returns the type for vectors of unknown dimensions. From 8.11, Elasticsearch takes them from the first document.
func vectorType(system string) string {
	var major, minor int
	if _, err := fmt.Sscanf(system, "Elasticsearch %d.%d", &major, &minor); err == nil && major*100+minor >= 811 {
		return "dense_vector"
	}
	return "float"
}

// mappingOf returns the mapping of definitionOf.
func (c *client) mappingOf(ctx context.Context, name string) (mapping, error) {
	d, err := c.definitionOf(ctx, name)
	return d.mapping(), err
}

// definitionOf returns the definition that applies to the documents that are sent to a name: that of its write index, or that
// which the index templates give to a new index.
func (c *client) definitionOf(ctx context.Context, name string) (d definition, _ error) {
	if !isIndexName(name) { // the server would take it for a pattern or another request, and refuses its documents
		return d, nil
	}
	indexes, err := c.definitions(ctx, name)
	if endpoint.Status(err) == http.StatusForbidden { // OpenSearch has a separate permission for mappings
		indexes, err = c.definitionsAt(ctx, indexPath(name)+"/_mapping")
	}
	if err != nil {
		return d, err
	}
	if len(indexes) > 0 {
		return writeIndex(name, indexes), nil
	}
	var simulated struct{ Template definition }
	err = c.call(ctx, "POST", "/_index_template/_simulate_index/"+url.PathEscape(name), nil, &simulated)
	if endpoint.Status(err) == http.StatusNotFound {
		return d, nil
	}
	return simulated.Template, err
}

// writeIndex returns the write index of an alias, or else the newest index, as in a data stream.
func writeIndex(name string, indexes []definition) definition {
	newest := indexes[0]
	for _, d := range indexes {
		if string(d.Aliases[name]["is_write_index"]) == "true" {
			return d
		}
		if d.name > newest.name {
			newest = d
		}
	}
	return newest
}

func (d definition) mapping() (m mapping) {
	_ = json.Unmarshal(d.Mappings, &m) // it skips the parameters that a plugin of the server gives other types
	m.index = d.name
	if m.Source.Excludes != nil || m.Source.Includes != nil {
		m.unstored = slices.Collect(maps.Keys(d.storage().erasable(&record.Schema{})))
	}
	return m
}
