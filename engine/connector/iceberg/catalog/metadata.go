package catalog

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/foundation/retry"
)

// Names that Iceberg defines.
const (
	MainBranch        = "main"
	NameMapping       = "schema.name-mapping.default"
	DeleteOldMetadata = "write.metadata.delete-after-commit.enabled"
)

// Metadata is the content of a metadata file. Times are milliseconds since 1970.
type Metadata struct {
	Version                              int
	UUID, Location                       string
	LastSequence, LastUpdated, NextRowID int64
	LastColumnID, SchemaID, SpecID       int
	Schemas                              []*ice.Schema
	Specs                                []ice.PartitionSpec
	Properties                           ice.Properties
	Snapshots                            []*Snapshot
	Refs                                 map[string]Ref
	Log                                  []LogEntry // of the main branch

	byID map[int64]*Snapshot
	raw  map[string]json.RawMessage // all fields, so that a commit keeps unknown ones
}

// Snapshot is a state of a table's rows.
type Snapshot struct {
	ID           int64           `json:"snapshot-id"`
	Parent       *int64          `json:"parent-snapshot-id,omitempty"`
	Sequence     int64           `json:"sequence-number,omitempty"`
	Time         int64           `json:"timestamp-ms"`
	Summary      json.RawMessage `json:"summary,omitempty"`
	ManifestList string          `json:"manifest-list"`
	SchemaID     *int            `json:"schema-id,omitempty"`
	FirstRowID   *int64          `json:"first-row-id,omitempty"`
	AddedRows    *int64          `json:"added-rows,omitempty"`
}

// Properties returns the summary. It is empty for nil.
func (s *Snapshot) Properties() (p ice.Properties) {
	if s != nil {
		_ = json.Unmarshal(s.Summary, &p) // it is optional in version 1
	}
	return p
}

// Ref is a branch or a tag.
type Ref struct {
	Snapshot       int64  `json:"snapshot-id"`
	Type           string `json:"type"`
	MinSnapshots   int    `json:"min-snapshots-to-keep,omitempty"`
	MaxSnapshotAge int64  `json:"max-snapshot-age-ms,omitempty"`
	MaxRefAge      int64  `json:"max-ref-age-ms,omitempty"`
}

// LogEntry says when a snapshot became current.
type LogEntry struct {
	Snapshot int64 `json:"snapshot-id"`
	Time     int64 `json:"timestamp-ms"`
}

// Parse reads metadata of the format versions 1 to 3.
func Parse(data []byte) (*Metadata, error) {
	m := &Metadata{byID: map[int64]*Snapshot{}}
	if err := json.Unmarshal(data, &m.raw); err != nil {
		return nil, fmt.Errorf("invalid table metadata: %w", err)
	}
	if m.raw["schemas"] == nil && m.raw["schema"] != nil {
		m.raw["schemas"] = fmt.Appendf(nil, "[%s]", m.raw["schema"])
		m.raw["current-schema-id"] = []byte("0")
	}
	if m.raw["partition-specs"] == nil && m.raw["partition-spec"] != nil {
		m.raw["partition-specs"] = fmt.Appendf(nil, `[{"spec-id":0,"fields":%s}]`, m.raw["partition-spec"])
		m.raw["default-spec-id"] = []byte("0")
	}
	current := int64(-1)
	for key, into := range map[string]any{"format-version": &m.Version, "table-uuid": &m.UUID, "location": &m.Location, "last-sequence-number": &m.LastSequence,
		"last-updated-ms": &m.LastUpdated, "next-row-id": &m.NextRowID, "last-column-id": &m.LastColumnID, "current-schema-id": &m.SchemaID, "default-spec-id": &m.SpecID,
		"schemas": &m.Schemas, "partition-specs": &m.Specs, "properties": &m.Properties, "snapshots": &m.Snapshots, "refs": &m.Refs, "snapshot-log": &m.Log, "current-snapshot-id": &current} {
		if err := json.Unmarshal(m.raw[key], into); err != nil && m.raw[key] != nil {
			return nil, fmt.Errorf("invalid table metadata: %s: %w", key, err)
		}
	}
	m.Location = strings.TrimRight(m.Location, "/")
	if m.Refs == nil {
		m.Refs = map[string]Ref{}
	}
	if _, found := m.Refs[MainBranch]; !found && current != -1 {
		m.Refs[MainBranch] = Ref{Snapshot: current, Type: "branch"}
	}
	if err := m.index(); err != nil {
		return nil, err
	}
	for i, raw := range m.list("schemas") {
		if s := m.Schemas[i]; bytes.Contains(raw, []byte(`-default"`)) {
			root := s.AsStruct()
			exactDefaults(&root, raw)
			m.Schemas[i] = ice.NewSchemaWithIdentifiers(s.ID, s.IdentifierFieldIDs, root.FieldList...)
		}
	}
	return m, nil
}

// exactDefaults replaces the defaults of longs, which iceberg-go rounds to a float64, by those in the JSON of their type.
func exactDefaults(t ice.Type, data json.RawMessage) {
	var raw struct {
		Fields         []map[string]json.RawMessage
		Element, Value json.RawMessage
	}
	_ = json.Unmarshal(data, &raw) // a primitive type is a string
	switch t := t.(type) {
	case *ice.ListType:
		exactDefaults(t.Element, raw.Element)
	case *ice.MapType:
		exactDefaults(t.ValueType, raw.Value)
	case *ice.StructType:
		for i, given := range raw.Fields {
			f := &t.FieldList[i]
			exactDefaults(f.Type, given["type"])
			for key, value := range map[string]*any{"initial-default": &f.InitialDefault, "write-default": &f.WriteDefault} {
				if n, err := strconv.ParseInt(string(given[key]), 10, 64); err == nil && f.Type.Equals(ice.Int64Type{}) {
					*value = n
				}
			}
		}
	}
}

func (m *Metadata) index() error {
	switch {
	case m.Version < 1 || m.Version > 3:
		return fmt.Errorf("format version %d is not supported", m.Version)
	case m.Properties["encryption.key-id"] != "":
		return errors.New("encrypted tables are not supported")
	case slices.Contains(m.Schemas, nil) || slices.Contains(m.Snapshots, nil) || m.Schema() == nil || m.Location == "" ||
		!slices.ContainsFunc(m.Specs, func(s ice.PartitionSpec) bool { return s.ID() == m.SpecID }):
		return errors.New("invalid table metadata: the location, a schema, a snapshot or the partition spec is missing")
	}
	for _, s := range m.Snapshots {
		m.byID[s.ID] = s
	}
	for name := range m.Refs {
		if m.Head(name) == nil {
			return fmt.Errorf("invalid table metadata: the snapshot of %s is missing", name)
		}
	}
	return nil
}

// Schema returns the current schema.
func (m *Metadata) Schema() *ice.Schema { return m.SchemaByID(m.SchemaID) }

// SchemaByID returns a schema, or nil.
func (m *Metadata) SchemaByID(id int) *ice.Schema {
	if i := slices.IndexFunc(m.Schemas, func(s *ice.Schema) bool { return s.ID == id }); i >= 0 {
		return m.Schemas[i]
	}
	return nil
}

// KeyFields returns the newest definitions of columns by which rows are compared. They may have been dropped, so all are optional.
func (m *Metadata) KeyFields(ids []int) ([]ice.NestedField, error) {
	out := make([]ice.NestedField, len(ids))
	for _, s := range append(slices.Clip(m.Schemas), m.Schema()) {
		for _, f := range s.Fields() {
			if _, primitive := f.Type.(ice.PrimitiveType); primitive && slices.Contains(ids, f.ID) {
				f.Required = false
				out[slices.Index(ids, f.ID)] = f
			}
		}
	}
	if len(ids) == 0 || slices.ContainsFunc(out, func(f ice.NestedField) bool { return f.Type == nil }) {
		return nil, retry.Permanent(fmt.Errorf("the key has the field IDs %v, but only top-level columns that are not nested can identify a row", ids))
	}
	return out, nil
}

// SchemaFor returns the current schema and the dropped columns of a partition spec. Without their types, manifests would lose partition values.
func (m *Metadata) SchemaFor(spec ice.PartitionSpec) *ice.Schema {
	out := m.Schema()
	for _, p := range spec.Fields() {
		for _, s := range slices.Backward(m.Schemas) {
			if _, known := out.FindFieldByID(p.SourceID()); known {
				break
			} else if f, found := s.FindFieldByID(p.SourceID()); found {
				f.Name = fmt.Sprint("_dropped_", f.ID)
				out = ice.NewSchema(out.ID, append(out.Fields(), f)...)
			}
		}
	}
	return out
}

// Spec returns a partition spec. An unknown one has no fields.
func (m *Metadata) Spec(id int) ice.PartitionSpec {
	for _, s := range m.Specs {
		if s.ID() == id {
			return s
		}
	}
	return ice.NewPartitionSpecID(id)
}

// Organizes reports whether a partition spec or a sort order refers to a column.
func (m *Metadata) Organizes(id int) bool {
	return regexp.MustCompile(fmt.Sprintf(`"source-id"\s*:\s*%d\b`, id)).Match(slices.Concat(m.raw["partition-specs"], m.raw["sort-orders"]))
}

// Matches reports whether a table differs from a new one with a definition only in its rows, its history and further
// properties.
func (m *Metadata) Matches(d Definition) bool {
	for key, value := range d.Properties {
		stored := m.Properties[key]
		if key == "format-version" {
			stored = strconv.Itoa(m.Version)
		}
		if stored != value {
			return false
		}
	}
	for name := range m.Refs {
		if name != MainBranch {
			return false
		}
	}
	spec := m.Spec(m.SpecID)
	sorted := bytes.Contains(m.raw["sort-orders"], []byte("source-id"))
	return !sorted && m.Schema().Equals(d.Schema) && spec.Equals(d.Spec)
}

// Snapshot returns a snapshot, or nil.
func (m *Metadata) Snapshot(id int64) *Snapshot { return m.byID[id] }

// Head returns the snapshot of a branch or tag, or nil.
func (m *Metadata) Head(ref string) *Snapshot { return m.byID[m.Refs[ref].Snapshot] }

// Base returns the parent of the next snapshot on a branch, or nil. A new branch starts from main.
func (m *Metadata) Base(branch string) *Snapshot { return cmp.Or(m.Head(branch), m.Head(MainBranch)) }

// Ancestors returns a snapshot and its ancestors, newest first, up to the first one that has expired.
func (m *Metadata) Ancestors(id int64) (out []*Snapshot) {
	for s := m.byID[id]; s != nil && len(out) < len(m.byID); s = m.byID[*s.Parent] {
		out = append(out, s)
		if s.Parent == nil {
			break
		}
	}
	return out
}

// DataDir returns where new data files belong.
func (m *Metadata) DataDir() string {
	return strings.TrimRight(m.Properties.Get("write.data.path", m.Location+"/data"), "/")
}

// MetadataDir returns where new manifests belong.
func (m *Metadata) MetadataDir() string {
	return strings.TrimRight(m.Properties.Get("write.metadata.path", m.Location+"/metadata"), "/")
}

// TargetFileSize returns the size at which a data file is complete. The default is below Iceberg's, to keep each compaction short.
func (m *Metadata) TargetFileSize() int64 {
	return int64(m.Properties.GetInt("write.target-file-size-bytes", 128<<20))
}
