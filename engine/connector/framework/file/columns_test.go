package file_test

import (
	"path/filepath"
	"slices"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// TestNextFileHasTheNewColumns: a file has one header.
func TestNextFileHasTheNewColumns(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := mustSink(t, cities(), dir, csvOut+"enable_header_write = true")
	task := plugintest.Task(t, 1)
	w, err := plugin.OpenWriter(t.Context(), s, task, nil)
	if err != nil {
		t.Fatal(err)
	}
	before := cityRows(cities(), "Rome")
	defer before.Release()
	columns := slices.Clone(cities().Columns)
	columns[1].Name = "town"
	renamed := before.With(cities().WithColumns(columns), before.Data)
	before.Data.Retain()
	defer renamed.Release()
	if err := w.Write(t.Context(), 0, before); err != nil {
		t.Fatal(err)
	}
	if err := w.(plugin.SchemaChanger).ChangeSchema(t.Context(), 0, &record.SchemaChange{Before: cities(), After: renamed.Schema}); err != nil {
		t.Fatal(err)
	}
	if err := w.Write(t.Context(), 0, renamed); err != nil {
		t.Fatal(err)
	}
	finish(t, s, w, task)
	var files []string
	for _, text := range tree(t, filepath.Join(dir, "out")) {
		files = append(files, text)
	}
	slices.Sort(files)
	equal(t, files, []string{"id,city,n\n1,Rome,0\n", "id,town,n\n1,Rome,0\n"})
}
