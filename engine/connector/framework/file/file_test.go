package file_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/localfile"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// parse parses options, with $DIR replaced by dir.
func parse(t testing.TB, spec *option.Spec, dir, text string) (*option.Values, error) {
	t.Helper()
	v, err := conf.Parse("job.conf", []byte(strings.ReplaceAll(text, "$DIR", dir)), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	values, problems := spec.Parse(v)
	return values, problems.Err()
}

func newSource(t testing.TB, dir, text string) (plugin.Source, error) {
	t.Helper()
	f, _ := plugin.FindSource("localfile")
	opts, err := parse(t, f.Spec, dir, text)
	if err != nil {
		return nil, err
	}
	return f.New(t.Context(), plugin.Job{ID: "1", Log: plugintest.Task(t, 1).Log}, opts)
}

func mustSource(t testing.TB, dir, text string) plugin.Source {
	t.Helper()
	s, err := newSource(t, dir, text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func newSink(t testing.TB, table *record.Schema, dir, text string) (plugin.Sink, error) {
	t.Helper()
	f, _ := plugin.FindSink("localfile")
	return sinkOf(t, f, table, dir, text)
}

func sinkOf(t testing.TB, f *plugin.SinkFactory, table *record.Schema, dir, text string) (plugin.Sink, error) {
	t.Helper()
	opts, err := parse(t, f.Spec, dir, text+"\ntmp_path = \"$DIR/tmp\"")
	if err != nil {
		return nil, err
	}
	return f.New(t.Context(), plugin.Job{ID: "1", Log: plugintest.Task(t, 1).Log}, table, opts)
}

func mustSink(t testing.TB, table *record.Schema, dir, text string) plugin.Sink {
	t.Helper()
	s, err := newSink(t, table, dir, text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// put writes files below dir.
func put(t testing.TB, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		p := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(p), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(p, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// tree returns the content of all files below dir, including hidden ones.
func tree(t testing.TB, dir string) map[string]string {
	t.Helper()
	out := map[string]string{}
	err := filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(p)
		rel, _ := filepath.Rel(dir, p)
		out[rel] = string(text)
		return err
	})
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	return out
}

// keys returns the sorted keys.
func keys(m map[string]string) []string {
	out := []string{}
	for k := range m {
		out = append(out, k)
	}
	slices.Sort(out)
	return out
}

// splitsOf returns all splits of the enumerator.
func splitsOf(t testing.TB, s plugin.Source, task plugin.Task) []plugin.Split {
	t.Helper()
	e, err := s.Enumerator(t.Context(), task, nil)
	if err != nil {
		t.Fatal(err)
	}
	var out []plugin.Split
	for {
		d, err := e.Discover(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, d.Splits...)
		if d.Done {
			return out
		}
	}
}

// readSplit reads a whole split.
func readSplit(t testing.TB, s plugin.Source, task plugin.Task, split plugin.Split) ([]string, error) {
	t.Helper()
	r, err := s.Reader(t.Context(), task)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if err := r.Add(t.Context(), split); err != nil {
		t.Fatal(err)
	}
	var rows []string
	for {
		e, err := r.Poll(t.Context())
		if err != nil {
			return rows, err
		}
		if e.Batch == nil {
			continue
		}
		rows = append(rows, plugintest.Rows(e.Batch)...)
		done := e.Batch.To.Done
		e.Batch.Release()
		if done {
			return rows, nil
		}
	}
}

// rowsOf reads all rows, split by split.
func rowsOf(t testing.TB, s plugin.Source) []string {
	t.Helper()
	task := plugintest.Task(t, 1)
	var rows []string
	for _, split := range splitsOf(t, s, task) {
		r, err := readSplit(t, s, task, split)
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, r...)
	}
	return rows
}

// writeAll writes rows 1 to n in one transaction and commits it.
func writeAll(t testing.TB, s plugin.Sink, table *record.Schema, n int64) {
	t.Helper()
	task := plugintest.Task(t, 1)
	w, err := plugin.OpenWriter(t.Context(), s, task, nil)
	if err != nil {
		t.Fatal(err)
	}
	if n > 0 {
		b := plugintest.Batch(table, "s", 0, n)
		defer b.Release()
		if err := w.Write(t.Context(), 0, b); err != nil {
			t.Fatal(err)
		}
	}
	finish(t, s, w, task)
}

// finish takes the last barrier and commits.
func finish(t testing.TB, s plugin.Sink, w plugin.Writer, task plugin.Task) {
	t.Helper()
	p, err := plugintest.Prepare(t.Context(), w, record.Barrier{Checkpoint: 9, Kind: record.CompletedPoint})
	if err != nil {
		t.Fatal(err)
	}
	c, err := s.Committer(t.Context(), task)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []error{c.Commit(t.Context(), p.Commits), w.Close(), c.Close()} {
		if step != nil {
			t.Fatal(step)
		}
	}
}

const csvSchema = `file_format_type = csv
schema { fields { id = bigint, name = string } }
`

// localfile registers the connector that the tests use.
var _ file.System = localfile.System{}
