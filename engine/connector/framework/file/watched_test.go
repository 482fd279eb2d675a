package file_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/plugintest"
)

// A file that grows while it is read is an error if its last row may be incomplete, and a warning otherwise.
func TestFilesThatAreStillWrittenAreNoticed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ before, added, warning, problem string }{
		{"1,a\n2,b\n", "", "", ""},
		{"1,a\n2,b\n", "3,c\n", "rows added since then are missing", ""},
		{"1,a\n2,b", "c\n3,d\n", "", "still being written"},
	} {
		dir := t.TempDir()
		put(t, dir, map[string]string{"a.csv": c.before})
		s := mustSource(t, dir, csvSchema+`path = "$DIR"`)
		task := plugintest.Task(t, 1)
		var log bytes.Buffer
		task.Log = slog.New(slog.NewTextHandler(&log, nil))
		task.BatchRows = 1
		r, err := s.Reader(t.Context(), task)
		if err == nil {
			err = r.Add(t.Context(), splitsOf(t, s, task)[0])
		}
		if err != nil {
			t.Fatal(err)
		}
		for rows, done := 0, false; !done && err == nil; {
			e, polled := r.Poll(t.Context())
			if err = polled; err != nil {
				break
			}
			rows += e.Batch.Rows()
			if rows == 1 && c.added != "" {
				appendTo(t, filepath.Join(dir, "a.csv"), c.added)
			}
			done = e.Batch.To.Done
		}
		if c.problem != "" {
			wrong(t, err, "a.csv", c.problem)
			if !retry.IsPermanent(err) {
				t.Errorf("%q: it would be tried again", c.before)
			}
		} else if err != nil || !strings.Contains(log.String(), c.warning) || (c.warning == "" && log.Len() > 0) {
			t.Errorf("%q and %q: %v, log %s", c.before, c.added, err, log.String())
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}

func appendTo(t *testing.T, path, text string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteString(text); err != nil {
		t.Fatal(err)
	}
}
