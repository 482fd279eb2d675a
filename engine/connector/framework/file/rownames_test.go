package file_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestFilesAreNamedByTheirRows(t *testing.T) {
	t.Parallel()
	names := []string{"Rome", "Oslo", "Rome", "∅", "a/b", ".x", "${now}"}
	for _, c := range []struct {
		options string
		want    []string
	}{
		{`file_name = "sales-{city}"`, []string{"sales-${now}.csv", "sales-.x.csv", "sales-Oslo.csv", "sales-Rome.csv", "sales-a%2Fb.csv", "sales-null.csv"}},
		{`file_name = "{city}"`, []string{"${now}.csv", "%2Ex.csv", "Oslo.csv", "Rome.csv", "a%2Fb.csv", "null.csv"}},
		{"file_name = sales, batch_size = 2", []string{"sales.csv"}},
		{"file_name = \"{n}-x\"\nhave_partition = true\npartition_by = [n]\nfilename_extension = txt", []string{"n=0/0-x.txt", "n=1/1-x.txt"}},
	} {
		dir := t.TempDir()
		for range 2 { // the second run replaces the files of the first one
			writeCities(t, mustSink(t, cities(), dir, csvOut+"data_save_mode = DROP_DATA\n"+c.options), names, names)
		}
		out := tree(t, filepath.Join(dir, "out"))
		equal(t, keys(out), c.want)
		if text, ok := out["sales-Rome.csv"]; ok && text != "1,Rome,0\n3,Rome,0\n1,Rome,0\n3,Rome,0\n" {
			t.Errorf("Rome has %q", text)
		}
	}
	for options, want := range map[string]string{
		`file_name = "{town}"`: "no column", `file_name = "a/b"`: "not a visible file name", `file_name = "{city"`: "not closed",
		"file_name = a\ncustom_filename = true": "two names", `file_name = "{city:yyyy}"`: "does not match",
	} {
		if _, err := newSink(t, cities(), t.TempDir(), csvOut+options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", options, err)
		}
	}
}

// TestMoreNamesThanOpenFilesLoseNothing: rows of a file that was closed go to a numbered one.
func TestMoreNamesThanOpenFilesLoseNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var many []string
	for i := range 300 {
		many = append(many, fmt.Sprint("x", i))
	}
	writeCities(t, mustSink(t, cities(), dir, csvOut+"file_name = \"{city}\""), many, many[:10])
	out, rows := tree(t, filepath.Join(dir, "out")), 0
	for _, text := range out {
		rows += strings.Count(text, "\n")
	}
	if rows != 310 || out["x0_1.csv"] == "" || out["x299.csv"] == "" {
		t.Errorf("%d rows in %d files", rows, len(out))
	}
}
