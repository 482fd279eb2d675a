package sink

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// handles returns how many times this process has a file, its log or its journal open.
func handles(t *testing.T, path string) (n int) {
	t.Helper()
	links, err := filepath.Glob("/proc/self/fd/*")
	if err != nil || len(links) == 0 {
		t.Skip("no /proc/self/fd on this system")
	}
	for _, link := range links {
		if to, err := os.Readlink(link); err == nil && strings.HasPrefix(to, path) {
			n++
		}
	}
	return n
}

// The file is closed whenever something fails or is closed halfway.
func TestNothingStaysOpenAfterAFailure(t *testing.T) {
	t.Parallel()
	task := plugintest.Task(t, 1)
	for name, run := range map[string]func(t *testing.T, path string) error{
		"the query of a source is wrong": func(t *testing.T, path string) error {
			_, err := openSource(t, path, `query = "select nope from t"`)
			return err
		},
		"the saved state cannot be read": func(t *testing.T, path string) error {
			_, err := mustSource(t, path, "table_path = t").Enumerator(t.Context(), task, &plugin.State{Version: 1, Data: []byte("{")})
			return err
		},
		"the saved state is of a later version": func(t *testing.T, path string) error {
			_, err := mustSource(t, path, "table_path = t").Enumerator(t.Context(), task, &plugin.State{Version: 3})
			jdbctest.WantError(t, err, "version 3")
			return err
		},
		"the ledger is no ledger": func(t *testing.T, path string) error {
			_, err := plugin.OpenWriter(t.Context(), mustSink(t, path, plugintest.Schema(), exactlyOnce+"ledger_table = v"), task, nil)
			return err
		},
		"a save mode is refused": func(t *testing.T, path string) error {
			s := mustSink(t, path, plugintest.Schema(), generated+"schema_save_mode = RECREATE_SCHEMA\n data_save_mode = CUSTOM_PROCESSING\n custom_sql = \"selec\"")
			return s.(plugin.TablePreparer).PrepareTable(t.Context(), task)
		},
		"a reader is closed in the middle of a split": func(t *testing.T, path string) error {
			s := mustSource(t, path, "table_path = t\n split.size = 1000000")
			splits := jdbctest.SplitsOf(t, s)
			r, err := s.Reader(t.Context(), task)
			if err != nil {
				t.Fatal(err)
			}
			if err := r.Add(t.Context(), splits[0]); err != nil {
				t.Fatal(err)
			}
			for {
				e, err := r.Poll(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				if e.Batch != nil {
					e.Batch.Release()
					break
				}
			}
			return r.Close()
		},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "leak.db")
			db := jdbctest.Pool(t, path)
			for _, statement := range append(jdbctest.Series("t", "id INTEGER PRIMARY KEY, v TEXT", 50000, "i, 'v' || i"), "CREATE VIEW v AS SELECT 1 AS one") {
				if _, err := db.Exec(statement); err != nil {
					t.Fatal(err)
				}
			}
			if err := db.Close(); err != nil {
				t.Fatal(err)
			}
			if err := run(t, path); (err == nil) != strings.HasPrefix(name, "a reader") {
				t.Fatalf("the case is wrong: %v", err)
			}
			wait.For(t, "all files are closed", func() bool { return handles(t, path) == 0 }) // a closed reader's statement ends in the background
		})
	}
}

func TestASinkSaysWhyAFileCannotBeOpened(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for path, want := range map[string]string{
		dir:                "is a directory; name a file in it",
		dir + "/no/out.db": "directory " + dir + "/no not found; create it",
	} {
		_, err := plugin.OpenWriter(t.Context(), mustSink(t, path, plugintest.Schema(), generated), plugintest.Task(t, 1), nil)
		jdbctest.WantError(t, err, want, "jdbc:sqlite:"+path)
		if !retry.IsPermanent(err) {
			t.Errorf("%v: would be tried again", err)
		}
	}
}
