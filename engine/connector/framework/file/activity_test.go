package file_test

import (
	"path/filepath"
	"strings"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestActivityCountsTheBytesOfAScanAndOfARun(t *testing.T) {
	t.Parallel()
	localFile, _ := plugin.FindSource("localfile")
	for name, text := range map[string]string{
		"a.csv":   "id,city\n" + strings.Repeat("1,Rome\n", 1000),
		"a.jsonl": strings.Repeat(`{"id":1}`+"\n", 1000),
	} {
		dir := t.TempDir()
		put(t, dir, map[string]string{name: text})
		size := int64(len(text))
		ctx, scan := file.WithActivity(t.Context())
		if _, err := localFile.Inspect(ctx, plugin.Job{}, conf.ObjectOf("path", dir), plugin.WholeData); err != nil {
			t.Fatal(err)
		}
		if read, total := scan.Bytes(); read != size || total != size {
			t.Errorf("%s: scanned %d of %d bytes, want %d", name, read, total, size)
		}

		ctx, run := file.WithActivity(t.Context())
		source := mustSource(t, dir, "path = \"$DIR\"\nfile_format_type = text")
		err := plugin.ReadAll(ctx, source, plugintest.Task(t, 1), func(*record.Batch) error {
			if read, _ := run.Bytes(); read == 0 {
				t.Errorf("%s: no progress within a split", name)
			}
			return nil
		})
		if read, _ := run.Bytes(); err != nil || read != size {
			t.Errorf("%s: read %d bytes, want %d: %v", name, read, size, err)
		}
	}
}

func TestActivityHasTheFinalNamesOfCommittedFiles(t *testing.T) {
	t.Parallel()
	const fixedName = "custom_filename = true\nfile_name_expression = cities\nis_enable_transaction = false"
	dir := t.TempDir()
	ctx, activity := file.WithActivity(t.Context())
	for _, job := range []string{"1", "2"} { // the second finds its name taken
		g := open(t, mustSink(t, cities(), dir, csvOut+fixedName), job, 0)
		commits := g.prepare(record.Checkpoint, "Rome")
		for range 2 {
			if err := g.committer.Commit(ctx, commits); err != nil {
				t.Fatal(err)
			}
		}
	}
	want, err := filepath.Glob(dir + "/out/*.csv")
	count, paths := activity.Committed()
	if err != nil || count != 2 {
		t.Errorf("%d files, want 2: %v", count, err)
	}
	equal(t, paths, want)
}
