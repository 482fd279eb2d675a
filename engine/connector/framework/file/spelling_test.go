package file_test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

func TestPartitionsKeepTheSpellingOfTheirTarget(t *testing.T) {
	t.Parallel()
	const replace = "data_save_mode = DROP_DATA"
	for name, c := range map[string]struct{ old, options, want string }{
		"new":                  {"", "", "d=1/v=a%3Db:1 d=2/v=%253D%3A:2"},
		"no evidence":          {"d=0/v=a", "", "d=0/v=a:0 d=1/v=a%3Db:1 d=2/v=%253D%3A:2"},
		"release 0.2.0":        {"d=1/v=a=b", "", "d=1/v=a=b:0 d=1/v=a=b:1 d=2/v=%253D::2"},
		"0.2.0 on another day": {"d=0/v=x:y", "", "d=0/v=x:y:0 d=1/v=a=b:1 d=2/v=%253D::2"},
		"mostly Hive":          {"d=1/v=a=b d=3/v=%3F", "", "d=1/v=a=b:0 d=1/v=a=b:1 d=2/v=%253D%3A:2 d=3/v=%3F:0"},
		"mostly 0.2.0":         {"d=1/v=a%3Db d=3/v=?", "", "d=1/v=a%3Db:0 d=1/v=a%3Db:1 d=2/v=%253D::2 d=3/v=?:0"},
		"replace both":         {"d=1/v=a=b d=1/v=a%3Db d=1/v=a%253Db", replace, "d=1/v=a%253Db:0 d=1/v=a=b:1 d=2/v=%253D::2"},
		"replace the other":    {"d=1/v=a=b d=3/v=%3F", replace, "d=1/v=a%3Db:1 d=2/v=%253D%3A:2 d=3/v=%3F:0"},
		"own keys":             {"", `partition_dir_expression = "day=${v0}/${k1}=${v1}"`, "day=1/v=a%3Db:1 day=2/v=%253D%3A:2"},
		"no keys":              {"", `partition_dir_expression = "${v0}/${v1}"`, "1/a=b:1 2/%253D::2"},
		"file name":            {"", `file_name = "{v}"`, "d=1/v=a%3Db:1 d=2/v=%253D%3A:2"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			out := filepath.Join(dir, "out")
			for partition := range strings.FieldsSeq(c.old) {
				put(t, out, map[string]string{partition + "/old.csv": "0\n"})
			}
			b := formattest.Batch(t, formattest.Schema(t, "id int", "d int", "v string"), "1|1|a=b", "2|2|%3D:")
			defer b.Release()
			writeReporting(t, dir, "have_partition = true, partition_by = [d, v]\n"+c.options, b)
			var got []string
			for file, rows := range tree(t, out) {
				got = append(got, fmt.Sprintf("%s:%s", path.Dir(file), strings.TrimSpace(rows)))
			}
			slices.Sort(got)
			equal(t, got, strings.Fields(c.want))
			if _, err := os.Stat(filepath.Join(out, "d=1/v=a=b")); err == nil && !strings.Contains(c.want, "d=1/v=a=b") {
				t.Error("the directory of the other spelling remains")
			}
		})
	}
}

func TestEqualsInOldPartitionsIsReported(t *testing.T) {
	t.Parallel()
	const options = "have_partition = true, partition_by = [v]"
	b := formattest.Batch(t, formattest.Schema(t, "id int", "v string"), "1|a=b")
	defer b.Release()
	dir := t.TempDir()
	put(t, dir, map[string]string{"out/v=x:y/old.csv": "0\n"})
	_, before := writeReporting(t, dir, options, b)
	reporttest.Remedy(t, report.ValuesChanged, before, func(report.Difference) []report.Difference {
		_, after := writeReporting(t, t.TempDir(), options, b)
		return after
	})
}

func TestARunOfAnEarlyReleaseDoesNotGetTheSpellingOfHive(t *testing.T) {
	t.Parallel()
	dir, task := t.TempDir(), plugintest.Task(t, 1)
	job := plugin.Job{ID: "1", Log: task.Log, OldestRelease: "0.2.0"}
	b := formattest.Batch(t, formattest.Schema(t, "id int", "v string"), "1|a=b")
	defer b.Release()
	sinks, _ := plugin.FindSink("localfile")
	options := func(spec *option.Spec, text string) *option.Values {
		opts, err := parse(t, spec, dir, `path = "$DIR/out", `+text)
		if err != nil {
			t.Fatal(err)
		}
		return opts
	}
	s, err := sinks.New(t.Context(), job, b.Schema, options(sinks.Spec, `tmp_path = "$DIR/tmp", have_partition = true, partition_by = [v]`))
	if err != nil {
		t.Fatal(err)
	}
	w, err := plugin.OpenWriter(t.Context(), s, task, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Write(t.Context(), 0, b); err != nil {
		t.Fatal(err)
	}
	finish(t, s, w, task)
	if _, err := os.Stat(filepath.Join(dir, "out/v=a=b")); err != nil {
		t.Error(err)
	}
}
