package file_test

import (
	"context"
	"io/fs"
	"strings"
	"syscall"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestViewersSeeADeniedWriteWithoutItsPartition(t *testing.T) {
	t.Parallel()
	system := failing{write: &fs.PathError{Op: "write", Path: "city=Atlantis", Err: syscall.EACCES}}
	factory := file.SinkFactory(file.Connector{Name: "Failing",
		Open: func(context.Context, plugin.Job, *option.Values) (file.System, error) { return system, nil }})
	s, err := sinkOf(t, factory, cities(), t.TempDir(), csvOut+"have_partition = true\npartition_by = [city]")
	if err != nil {
		t.Fatal(err)
	}
	w := open(t, s, "1", 0).writer
	defer w.Close()
	b := cityRows(cities(), "Atlantis")
	defer b.Release()
	if err = w.Write(t.Context(), 0, b); err == nil {
		_, err = w.Prepare(t.Context(), record.Barrier{Checkpoint: 1, Kind: record.Checkpoint})
	}
	wrong(t, err, "Atlantis")
	shown := advice.Of(advice.WhileHandlingRows(err)).WithoutRows().Error()
	if strings.Contains(shown, "Atlantis") || !strings.Contains(shown, "permission denied") {
		t.Errorf("viewers see: %s", shown)
	}
}

func TestANoteAboutManyFilesAppearsOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	put(t, dir, map[string]string{"a.csv": "id,n,city\n1,2,Rome\n", "b.csv": "id,n\n1,2\n", "c.csv": "id,n\n1,2\n"})
	localFile, _ := plugin.FindSource("localfile")
	found, err := localFile.Inspect(t.Context(), plugin.Job{Log: plugintest.Task(t, 1).Log}, conf.ObjectOf("path", dir), plugin.WholeData)
	if err != nil {
		t.Fatal(err)
	}
	if len(found.Notes) != 1 {
		t.Fatalf("notes: %v", found.Notes)
	}
	wrong(t, found.Notes[0], "b.csv, like 1 more, lacks", "city")
}
