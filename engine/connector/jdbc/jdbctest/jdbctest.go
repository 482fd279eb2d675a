// Package jdbctest has the databases and assertions that the tests of the Jdbc source and sink share.
package jdbctest

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqlite"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// SQLiteFile creates a SQLite file with the given statements and returns its path, which contains characters with a
// special meaning in URLs.
func SQLiteFile(t testing.TB, statements ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "it's 100%41 #1.db")
	Exec(t, path, statements...)
	return path
}

// URL returns the URL of a database. Tests name a SQLite file by its path, and a database on a server by its URL.
func URL(path string) string {
	if strings.HasPrefix(path, "jdbc:") {
		return path
	}
	return "jdbc:sqlite:" + path
}

// Pool opens a database until the end of the test.
func Pool(t testing.TB, path string) *sql.DB {
	t.Helper()
	c := connection.Config{Endpoint: dialect.Endpoint{URL: URL(path), Write: true, Timeout: time.Minute}}
	if err := c.Resolve(); err != nil {
		t.Fatal(err)
	}
	d := sqlite.New()
	if c.Target != nil {
		d = connection.ServerDialect(c.Target)
	}
	db, err := d.Open(c.Endpoint)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

// Exec runs statements in a database.
func Exec(t testing.TB, path string, statements ...string) {
	t.Helper()
	db := Pool(t, path)
	for _, s := range statements {
		if _, err := db.Exec(s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
}

// Rows returns the rows of a query, with values separated by bars.
func Rows(t testing.TB, path, query string) []string {
	t.Helper()
	r, err := Pool(t, path).Query(query)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	defer r.Close()
	names, err := r.Columns()
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for r.Next() {
		cells, into := make([]any, len(names)), make([]any, len(names))
		for i := range cells {
			into[i] = &cells[i]
		}
		if err := r.Scan(into...); err != nil {
			t.Fatal(err)
		}
		text := make([]string, len(cells))
		for i, c := range cells {
			text[i] = fmt.Sprint(c)
			if c == nil {
				text[i] = "∅"
			}
		}
		out = append(out, strings.Join(text, "|"))
	}
	if err := r.Err(); err != nil {
		t.Fatal(err)
	}
	return out
}

// Options parses the options of a block that connects to a database.
func Options(t testing.TB, spec *option.Spec, path, text string) *option.Values {
	t.Helper()
	driver := ""
	if url := URL(path); strings.HasPrefix(url, "jdbc:sqlite:") {
		driver = "driver = \"org.sqlite.JDBC\"\n"
	}
	tree, err := conf.Parse("test.conf", []byte("url = \""+URL(path)+"\"\n"+driver+text), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	values, problems := spec.Parse(tree)
	for _, p := range problems {
		if !p.Warning || p.Code == "CFG-012" {
			t.Fatal(p)
		}
	}
	return values
}

// Job returns a job with one task, which logs to the test.
func Job(t testing.TB) plugin.Job {
	return plugin.Job{ID: "1", Parallelism: 1, Log: plugintest.Task(t, 1).Log, Differences: new(report.Set)}
}

// SplitsOf returns the splits of a source.
func SplitsOf(t testing.TB, s plugin.Source) []plugin.Split {
	t.Helper()
	e, err := s.Enumerator(t.Context(), plugintest.Task(t, 1), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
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

// ReadAll reads all rows of the splits.
func ReadAll(t testing.TB, s plugin.Source, task plugin.Task, splits ...plugin.Split) ([]string, error) {
	t.Helper()
	r, err := s.Reader(t.Context(), task)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	var out []string
	for _, split := range splits {
		if err := r.Add(t.Context(), split); err != nil {
			t.Fatal(err)
		}
		for done := false; !done; {
			e, err := r.Poll(t.Context())
			if err != nil {
				return out, err
			}
			if e.Batch != nil {
				out = append(out, plugintest.Rows(e.Batch)...)
				done = e.Batch.To.Done
				e.Batch.Release()
			}
		}
	}
	return out, nil
}

// Tolerant returns a task that allows rejected rows, and records them and the differences.
func Tolerant(t testing.TB) (plugin.Task, *[]plugin.DirtyRow) {
	task := plugintest.Task(t, 1)
	task.Differences = new(report.Set)
	var bad []plugin.DirtyRow
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		bad = append(bad, row)
		return nil
	}
	return task, &bad
}

// WantRows ends the test unless the rows are the wanted ones, in order.
func WantRows(t testing.TB, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Fatalf("rows:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// WantError ends the test unless the message of err has all the parts.
func WantError(t testing.TB, err error, parts ...string) {
	t.Helper()
	if err == nil {
		t.Fatalf("no error; want one with %q", parts)
	}
	for _, p := range parts {
		if !strings.Contains(err.Error(), p) {
			t.Fatalf("error %q\nlacks %q", err, p)
		}
	}
}
