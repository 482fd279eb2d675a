package cdc

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

func TestContentDoesNotRedefineAStoredTable(t *testing.T) {
	data, err := os.ReadFile("testdata/section-0.2.0.json")
	if err != nil {
		t.Fatal(err)
	}
	var stored section
	if err := json.Unmarshal(data, &stored); err != nil {
		t.Fatal(err)
	}
	old := stored.Tables[0]
	columns := slices.Clone(old.Columns)
	for i, source := range []string{"uuid", "jsonb", "uuid[]", "text"} {
		if columns[i].Source != source {
			t.Fatalf("column %d was read as %+v", i, columns[i])
		}
	}
	columns[0].Content = record.UUID
	columns[1].Content = record.JSON
	columns[2].Content = record.UUID
	now := old.WithColumns(columns)
	if !sameDefinition(old, now) || !sameShape(old, now) || formerDefinition(stored.Tables, now) != nil {
		t.Errorf("the content changes the table: %s", schemadiff.Describe(schemadiff.Between(old, now)))
	}

	columns = slices.Clone(columns)
	columns[3].Source = "jsonb"
	columns[3].Content = record.JSON
	if got := schemadiff.Describe(schemadiff.Between(old, old.WithColumns(columns))); got != "note has another type" {
		t.Errorf("from text to jsonb: %q", got)
	}
}
