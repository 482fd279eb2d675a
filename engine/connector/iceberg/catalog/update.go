package catalog

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	ice "github.com/apache/iceberg-go"
	"github.com/google/uuid"

	"seikan/engine/foundation/retry"
)

type object = map[string]any

// Update is an atomic change of a table's metadata.
type Update struct {
	Branch   string // must not have moved
	Time     int64
	Snapshot *Snapshot      // the new head of Branch, or nil
	Schema   *ice.Schema    // the new current schema, or nil; the catalog assigns its ID
	Set      ice.Properties // an empty value removes the property
	Expire   []int64        // snapshots to remove, if Snapshot is nil
}

// IsEmpty reports whether the update changes nothing.
func (u *Update) IsEmpty() bool {
	return u.Snapshot == nil && u.Schema == nil && len(u.Set)+len(u.Expire) == 0
}

func (u *Update) ref(m *Metadata) Ref {
	ref := m.Refs[u.Branch]
	ref.Snapshot, ref.Type = u.Snapshot.ID, "branch"
	return ref
}

func (u *Update) numberedSchema(m *Metadata) (schema *ice.Schema, lastColumnID int) {
	last := slices.MaxFunc(m.Schemas, func(a, b *ice.Schema) int { return a.ID - b.ID })
	return ice.NewSchemaWithIdentifiers(last.ID+1, u.Schema.IdentifierFieldIDs, u.Schema.Fields()...), max(m.LastColumnID, u.Schema.HighestFieldID())
}

// list returns the elements of a field.
func (m *Metadata) list(key string) []json.RawMessage {
	out := []json.RawMessage{}
	_ = json.Unmarshal(m.raw[key], &out) // it may be missing
	return out
}

// apply returns the metadata file that follows the one at a location, and the files that leave its log.
func (u *Update) apply(m *Metadata, location string) (data []byte, old []string, err error) {
	out := object{}
	for key, value := range m.raw {
		out[key] = value
	}
	with := func(key string, element any) []json.RawMessage {
		encoded, failed := json.Marshal(element)
		err = cmp.Or(err, failed)
		return append(m.list(key), encoded)
	}
	properties := ice.Properties{}
	maps.Copy(properties, m.Properties)
	for key, value := range u.Set {
		properties[key] = value
		if value == "" {
			delete(properties, key)
		}
	}
	out["properties"], out["last-updated-ms"] = properties, u.Time
	if u.Schema != nil {
		schema, last := u.numberedSchema(m)
		out["schemas"] = with("schemas", schema)
		out["current-schema-id"] = schema.ID
		out["last-column-id"] = last
		if m.Version == 1 {
			out["schema"] = schema
		}
	}
	if s := u.Snapshot; s != nil {
		refs := maps.Clone(m.Refs)
		refs[u.Branch] = u.ref(m)
		out["refs"] = refs
		out["snapshots"] = with("snapshots", s)
		if u.Branch == MainBranch {
			out["current-snapshot-id"] = s.ID
			out["snapshot-log"] = append(slices.Clip(m.Log), LogEntry{s.ID, s.Time})
		}
		if m.Version > 1 {
			out["last-sequence-number"] = s.Sequence
		}
		if s.AddedRows != nil {
			out["next-row-id"] = m.NextRowID + *s.AddedRows
		}
	} else if u.Expire != nil {
		u.expire(m, out)
	}
	log := with("metadata-log", object{"timestamp-ms": m.LastUpdated, "metadata-file": location})
	for ; len(log) > max(1, properties.GetInt("write.metadata.previous-versions-max", 100)); log = log[1:] {
		var entry struct {
			File string `json:"metadata-file"`
		}
		err = cmp.Or(err, json.Unmarshal(log[0], &entry))
		old = append(old, entry.File)
	}
	out["metadata-log"] = log
	data, failed := json.Marshal(out)
	return data, old, retry.Permanent(cmp.Or(err, failed))
}

func (u *Update) expire(m *Metadata, out object) {
	for _, key := range []string{"snapshots", "statistics", "partition-statistics"} {
		out[key] = slices.DeleteFunc(m.list(key), func(element json.RawMessage) bool {
			var of LogEntry
			return json.Unmarshal(element, &of) == nil && slices.Contains(u.Expire, of.Snapshot)
		})
	}
	for i, entry := range m.Log { // a log with gaps would give wrong answers to time travel
		if slices.Contains(u.Expire, entry.Snapshot) {
			out["snapshot-log"] = m.Log[i+1:]
		}
	}
}

// request returns the update as a REST catalog takes it.
func (u *Update) request(m *Metadata) object {
	requirements := []object{{"type": "assert-table-uuid", "uuid": m.UUID}, {"type": "assert-current-schema-id", "current-schema-id": m.SchemaID}}
	if m.Head(u.Branch) == nil {
		requirements = append(requirements, object{"type": "assert-ref-snapshot-id", "ref": u.Branch, "snapshot-id": nil})
	}
	for name, ref := range m.Refs { // branches share the sequence numbers
		requirements = append(requirements, object{"type": "assert-ref-snapshot-id", "ref": name, "snapshot-id": ref.Snapshot})
	}
	var updates []any
	if u.Schema != nil {
		schema, last := u.numberedSchema(m)
		requirements = append(requirements, object{"type": "assert-last-assigned-field-id", "last-assigned-field-id": m.LastColumnID})
		updates = append(updates, object{"action": "add-schema", "schema": schema, "last-column-id": last}, object{"action": "set-current-schema", "schema-id": -1})
	}
	if u.Snapshot != nil {
		updates = append(updates, object{"action": "add-snapshot", "snapshot": u.Snapshot}, struct {
			Ref
			Action string `json:"action"`
			Name   string `json:"ref-name"`
		}{u.ref(m), "set-snapshot-ref", u.Branch})
	}
	for _, id := range u.Expire { // servers before Iceberg 1.9 take one at a time
		updates = append(updates, object{"action": "remove-snapshots", "snapshot-ids": []int64{id}})
	}
	for key, value := range u.Set {
		if value == "" {
			updates = append(updates, object{"action": "remove-properties", "removals": []string{key}})
		} else {
			updates = append(updates, object{"action": "set-properties", "updates": object{key: value}})
		}
	}
	return object{"requirements": requirements, "updates": updates}
}

// metadata returns the first metadata file of a table.
func (d Definition) metadata(location string, now time.Time) ([]byte, error) {
	version := d.Properties.GetInt("format-version", 2)
	properties := maps.Clone(d.Properties)
	delete(properties, "format-version")
	out := object{"format-version": version, "table-uuid": uuid.NewString(), "location": location, "last-sequence-number": 0, "last-updated-ms": now.UnixMilli(),
		"last-column-id": d.Schema.HighestFieldID(), "schemas": []any{d.Schema}, "current-schema-id": 0, "partition-specs": []any{d.Spec}, "default-spec-id": 0,
		"last-partition-id": d.Spec.LastAssignedFieldID(), "sort-orders": []object{{"order-id": 0, "fields": []any{}}}, "default-sort-order-id": 0,
		"properties": properties, "current-snapshot-id": -1, "snapshots": []any{}, "snapshot-log": []any{}, "refs": object{}}
	switch version {
	case 1:
		fields := []ice.PartitionField{}
		for _, f := range d.Spec.Fields() {
			fields = append(fields, f)
		}
		out["schema"], out["partition-spec"] = d.Schema, fields
	case 3:
		out["next-row-id"], out["current-snapshot-id"] = 0, nil
	}
	return json.Marshal(out)
}
