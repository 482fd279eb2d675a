package plan_test

import (
	"database/sql"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

func build(t *testing.T, text string) error {
	t.Helper()
	f, err := job.Parse("job.conf", []byte(text), job.Options{})
	if err != nil {
		t.Fatal(err)
	}
	_, err = plan.Build(t.Context(), f, plugin.Job{Log: slog.New(slog.DiscardHandler)})
	return err
}

func TestAJobMustNotReplaceTheFilesItReads(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, d := range []string{"data/in/deep", "data/out", "other"} {
		if err := os.MkdirAll(filepath.Join(dir, d), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, f := range []string{"data/in/a.csv", "data/in/deep/b.csv", "other/c.csv"} {
		if err := os.WriteFile(filepath.Join(dir, f), []byte("1\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for link, to := range map[string]string{"link": "data/in", "data/out/c.csv": "other/c.csv"} {
		if err := os.Symlink(filepath.Join(dir, to), filepath.Join(dir, link)); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		read, write, mode string
		refused           bool
	}{
		{"data/in", "data/in", "data_save_mode = DROP_DATA", true},
		{"data/in", "data/in", "schema_save_mode = RECREATE_SCHEMA", true},
		{"data/in", "data/in", "data_save_mode = APPEND_DATA", false},
		{"data/in", "data", "data_save_mode = DROP_DATA", true},
		{"data/in", "data/in/deep", "data_save_mode = DROP_DATA", true},
		{"data/in", "data/in/new", "data_save_mode = DROP_DATA", false},
		{"data/in/a.csv", "data/in", "data_save_mode = DROP_DATA", true},
		{"data/in", "link", "data_save_mode = DROP_DATA", true},
		{"link", "data/./in/", "data_save_mode = DROP_DATA", true},
		{"data/out", "other", "data_save_mode = DROP_DATA", true}, // a link to a file
		{"data/in", "data/out", "data_save_mode = DROP_DATA", false},
	} {
		err := build(t, fmt.Sprintf(`env { job.mode = BATCH }
source { LocalFile { path = "%[1]s/%[2]s", file_format_type = csv, schema { fields { id = int } } } }
sink { LocalFile { path = "%[1]s/%[3]s", file_format_type = csv, %[4]s } }`, dir, c.read, c.write, c.mode))
		if !c.refused {
			if err != nil {
				t.Errorf("%s to %s, %s: %v", c.read, c.write, c.mode, err)
			}
			continue
		}
		if err == nil || !strings.Contains(err.Error(), "Sink[0]-LocalFile-MultiTableSink would replace "+dir+"/"+c.write) || !strings.Contains(err.Error(), "Source[0]-LocalFile reads "+dir) {
			t.Errorf("%s to %s, %s: %v", c.read, c.write, c.mode, err)
		}
	}
}

func TestAJobMustNotReplaceTheTableItReads(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "data"), 0o755); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite", filepath.Join(dir, "data", "s.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec("CREATE TABLE tree (id INT); CREATE TABLE other (id INT); CREATE VIEW trees AS SELECT * FROM tree"); err != nil {
		t.Fatal(err)
	}
	for sink, refused := range map[string]bool{
		`Jdbc { url = "jdbc:sqlite:%s/data/../data/s.db", table = Tree, generate_sink_sql = true, data_save_mode = DROP_DATA }`: true,
		`Jdbc { url = "jdbc:sqlite:%s/data/s.db", table = tree, generate_sink_sql = true, schema_save_mode = RECREATE_SCHEMA }`: true,
		`Jdbc { url = "jdbc:sqlite:%s/data/s.db", table = tree, generate_sink_sql = true }`:                                     false,
		`Jdbc { url = "jdbc:sqlite:%s/data/s.db", table = other, generate_sink_sql = true, data_save_mode = DROP_DATA }`:        false,
		`LocalFile { path = "%s/data", data_save_mode = DROP_DATA }`:                                                            true, // it holds the database
		`LocalFile { path = "%s/out", data_save_mode = DROP_DATA }`:                                                             false,
	} {
		err := build(t, fmt.Sprintf("env { job.mode = BATCH }\nsource { Jdbc { url = \"jdbc:sqlite:%s/data/s.db\", query = \"select id from trees\" } }\nsink { "+sink+" }", dir, dir))
		if got := err != nil && strings.Contains(err.Error(), "reads table tree of"); got != refused || (!refused && err != nil) {
			t.Errorf("%s: %v", sink, err)
		}
	}
}

func TestNewDataMustNotReplaceAllOfIt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "in"), 0o755); err != nil {
		t.Fatal(err)
	}
	for mode, rejected := range map[string]bool{"DROP_DATA": true, "APPEND_DATA": false} {
		err := build(t, fmt.Sprintf(`env { }
source { LocalFile { path = "%[1]s/in", file_format_type = text, discovery_mode = new } }
sink { LocalFile { path = "%[1]s/out", file_format_type = text, data_save_mode = %[2]s } }`, dir, mode))
		if is := err != nil && strings.Contains(err.Error(), "would replace everything with the new data"); is != rejected {
			t.Errorf("%s: %v", mode, err)
		}
	}
}

func TestAPlanSaysThatTheFirstCheckpointReplacesOldData(t *testing.T) {
	t.Parallel()
	full := t.TempDir()
	if err := os.WriteFile(filepath.Join(full, "old.csv"), []byte("1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		env, dir, mode string
		says           bool
	}{
		{"checkpoint.interval = 1000", full, "DROP_DATA", true},
		{"checkpoint.interval = 1000", full, "APPEND_DATA", false},
		{"checkpoint.interval = 1000", t.TempDir(), "DROP_DATA", false},
		{"", full, "DROP_DATA", false},
	} {
		text := fmt.Sprintf(`env { %s }
source { FakeSource { schema { fields { id = int } } } }
sink { LocalFile { path = %q, file_format_type = csv, data_save_mode = %s } }`, c.env, c.dir, c.mode)
		f, err := job.Parse("job.conf", []byte(text), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		p, err := plan.Build(t.Context(), f, plugin.Job{Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(p.Pipelines[0].Sinks[0].DeletesFirst(t.Context()), "\n")
		if strings.Contains(got, "remove checkpoint.interval") != c.says {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
