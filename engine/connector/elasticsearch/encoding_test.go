package elasticsearch

import (
	"slices"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestChangesOfDocumentsGetJSONFieldsInEitherMode(t *testing.T) {
	columns := []record.Column{{Name: "doc", Type: record.Of(record.String), Meaning: record.Meaning{Content: record.JSON}}}
	for name, c := range map[string]struct {
		job     plugin.Job
		catalog string
		want    bool
	}{
		"MongoDB-CDC":    {plugin.Job{Captured: true}, mongoCatalog, true},
		"restored":       {plugin.Job{Captured: true, OldDefaults: true}, mongoCatalog, false},
		"another source": {plugin.Job{Captured: true}, "PostgreSQL", false},
		"native":         {plugin.Job{NativeTypes: true}, "PostgreSQL", true},
	} {
		table := &record.Schema{Catalog: c.catalog, Columns: columns}
		m, err := (&target{table: table}).mapping("", newEncoding(c.job, table))
		isText := m.Properties["doc"].Type == "text"
		if err != nil || slices.Contains(m.Meta.JSON, "doc") != c.want || isText == c.want {
			t.Errorf("%s: got %+v, %v", name, m, err)
		}
	}
}
