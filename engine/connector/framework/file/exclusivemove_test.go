package file_test

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/localfile"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// plain is a System without any of the optional interfaces.
type plain struct{ file.System }

func plainSink(t *testing.T, dir, options string) plugin.Sink {
	t.Helper()
	s, err := sinkOf(t, file.SinkFactory(file.Connector{Name: "Plain", Open: func(context.Context, plugin.Job, *option.Values) (file.System, error) {
		return plain{localfile.System{}}, nil
	}}), cities(), dir, options)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAFileOfTheSameNameStays(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		options string
		want    []string
	}{
		{fixedName, []string{"f_0.csv", "f_1.csv", "f_2.csv", "f_8.csv", "f_9.csv"}},
		{fixedName + "single_file_mode = true", []string{"f.csv", "f_8.csv", "f_9.csv"}},
		{fixedName + "filename_extension = \"\"", []string{"f_0.csv", "f_1.csv", "f_2.csv", "f_8.csv", "f_9.csv"}},
	} {
		for name, sink := range map[string]func(t *testing.T, dir, options string) plugin.Sink{
			"local": func(t *testing.T, dir, options string) plugin.Sink { return mustSink(t, cities(), dir, options) }, "plain": plainSink} {
			dir := inMemory(t)
			put(t, dir, map[string]string{"out/f_7.csv": "1,before,0"})
			var all []string
			for _, job := range []string{"1", "2", "3"} {
				a := open(t, sink(t, dir, csvOut+c.options), job, 0)
				commits := a.prepare(record.CompletedPoint, job)
				a.commit(commits)
				a.commit(commits) // a repeated commit adds nothing
				all = append(all, job)
			}
			holds(t, dir, strings.Join(all, " ")+" before")
			got := keys(tree(t, filepath.Join(dir, "out")))
			if len(got) != 4 || slices.ContainsFunc(got, func(n string) bool { return n != "f_7.csv" && !slices.Contains(c.want, n) }) {
				t.Errorf("%s, %q: %v", name, c.options, got)
			}
		}
	}
}

func copied(t *testing.T, dir, job, options string) error {
	t.Helper()
	src := mustSource(t, dir, "path = \"$DIR/in\"\nfile_format_type = binary")
	s := mustSink(t, src.Tables()[0], dir, "path = \"$DIR/out\"\nfile_format_type = binary\n"+options)
	a := open(t, s, job, 0)
	for _, split := range splitsOf(t, src, a.task) {
		r, err := src.Reader(t.Context(), a.task)
		if err != nil {
			t.Fatal(err)
		}
		if err := r.Add(t.Context(), split); err != nil {
			t.Fatal(err)
		}
		for done := false; !done; {
			e, err := r.Poll(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if err := a.writer.Write(t.Context(), 0, e.Batch); err != nil {
				t.Fatal(err)
			}
			done = e.Batch.To.Done
			e.Batch.Release()
		}
		r.Close()
	}
	return a.committer.Commit(t.Context(), a.prepare(record.CompletedPoint))
}

func TestCopiedFilesAreNotReplaced(t *testing.T) {
	t.Parallel()
	dir := inMemory(t)
	for i, text := range []string{"one", "one", "two"} {
		put(t, dir, map[string]string{"in/d/letter.bin": text})
		if err := copied(t, dir, string(rune('1'+i)), ""); err != nil {
			t.Fatal(err)
		}
	}
	out := tree(t, filepath.Join(dir, "out"))
	if len(out) != 2 || out["d/letter.bin"] != "one" || out["d/letter_1.bin"] != "two" {
		t.Errorf("%q", out)
	}
}

func TestCustomNamesOfBinaryFiles(t *testing.T) {
	t.Parallel()
	for options, want := range map[string][]string{
		"file_name_expression = report\nis_enable_transaction = false\nfilename_extension = .pdf": {"d/report_0.pdf", "report_0.pdf", "report_1.pdf"},
		"file_name_expression = report\nis_enable_transaction = false":                            {"d/report_0.txt", "report_0.bin", "report_1.bin"},
	} {
		dir := inMemory(t)
		put(t, dir, map[string]string{"in/a.bin": "a", "in/b.bin": "b", "in/d/c.txt": "c"})
		if err := copied(t, dir, "1", "custom_filename = true\n"+options); err != nil {
			t.Fatal(err)
		}
		equal(t, keys(tree(t, filepath.Join(dir, "out"))), want)
	}
}
