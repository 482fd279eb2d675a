//go:build connectors

package iceberg_test

import (
	"cmp"
	"fmt"
	"testing"

	"seikan/appliance/testbed/seeds"
)

const uuidRows = `{"id":"0b5e7c1a-52d4-4c7e-9f3b-6a1d2e3f4a5a","others":["ffffffff-0000-0000-0000-000000000002"]}
{"id":"ffffffff-0000-0000-0000-000000000002","others":[]}`

func TestUUIDsStayUUIDs(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	s.python("origin", `
from pyiceberg.schema import Schema
from pyiceberg.types import ListType, NestedField, UUIDType
rest.create_namespace_if_not_exists(T.split(".")[0])
rest.create_table(T, Schema(NestedField(1, "id", UUIDType(), required=True),
    NestedField(2, "others", ListType(3, UUIDType(), element_required=False)), identifier_field_ids=[1]))`)
	texts := func(rows string) string {
		return s.Input(`schema { fields { id = string, others = "array<string>" } }`, rows)
	}
	s.Must(s.write(texts(uuidRows), "origin", ""))
	hasTypes := func(table, want string) {
		if got := s.python(table, `print(*(f.field_type for f in load(T).schema().fields))`); got != want {
			t.Errorf("table %s has the types %s, want %s", table, got, want)
		}
	}
	partitioned := func(by string) string { return fmt.Sprintf("iceberg.table.partition-keys = %q", by) }
	for i, options := range seeds.Plus([]string{"delete_mode = equality"}, partitioned("bucket(id, 4)"), partitioned("id")) {
		table := fmt.Sprint("t", i)
		options = keyed + "maintenance = false, " + options
		job := s.Job("types = native, strict = true", s.block("origin", ""), s.block(table, options))
		tampered := texts(`{"id":"FFFFFFFF-0000-0000-0000-000000000002"}` + "\n" + `{"id":"00000000-0000-0000-0000-000000000003"}`)
		s.Must(cmp.Or(s.Run("run", job), s.write(tampered, table, options), s.Run("verify", job, "--repair", "--yes")))
		hasTypes(table, "uuid list<uuid>")
		s.holds(table, uuidRows, "Java", "DuckDB")
	}

	old := keyed + "iceberg.table.schema-evolution-enabled = true, " + partitioned("truncate(id, 2)")
	for _, env := range []string{"", "types = native"} {
		s.Must(s.Run("run", s.Job(env, s.block("origin", ""), s.block("old", old))))
	}
	s.Says("UUIDs are stored as string")
	hasTypes("old", "string list<string>")
	s.holds("old", uuidRows, "DuckDB")
}
