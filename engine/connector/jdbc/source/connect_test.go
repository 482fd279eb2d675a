package source

import (
	"database/sql"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/pathguard"
	"seikan/engine/plugin/plugintest"
)

func try(t *testing.T, kind, block, search string, guard pathguard.Paths) (plugin.Connection, error) {
	t.Helper()
	return plugintest.Connect(t, kind, "Jdbc", block, search, guard)
}

func TestConnectionListsTables(t *testing.T) {
	t.Parallel()
	file := t.TempDir() + "/shop.db"
	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	for _, statement := range []string{"CREATE TABLE Orders (id INTEGER PRIMARY KEY AUTOINCREMENT)", "CREATE TABLE customers (id INT)", "CREATE VIEW big_orders AS SELECT * FROM Orders"} {
		if _, err := db.Exec(statement); err != nil {
			t.Fatal(err)
		}
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	before, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ kind, search, option, want string }{
		{"source", "", "table_path", "Orders big_orders customers"},
		{"source", "ORDER", "table_path", "Orders big_orders"},
		{"sink", "cust", "table", "customers"},
		{"sink", "%", "table", ""},
	} {
		got, err := try(t, c.kind, fmt.Sprintf("url = %q, properties { journal_mode = wal, application_id = 7 }, batch_size = many", "jdbc:sqlite:"+file), c.search, nil)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Join(got.Tables, " ") != c.want || got.Option != c.option || got.More || !strings.HasPrefix(got.System, "SQLite 3.") {
			t.Errorf("%s, search %q: %+v", c.kind, c.search, got)
		}
	}
	if after, err := os.ReadFile(file); err != nil || !slices.Equal(before, after) {
		t.Errorf("the test changed the file: %v", err)
	}
}

func TestConnectionCreatesNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/text.db", []byte(strings.Repeat("not a database ", 100)), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(dir+"/secret", 0o755); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ kind, file, want string }{
		{"source", "/none.db", "no such file"},
		{"sink", "/none.db", ""},
		{"sink", "/no/such/dir.db", "directory " + dir + "/no/such not found"},
		{"sink", "", "is a directory"},
		{"source", "/text.db", "not a database"},
		{"source", "/secret/state.db", "jobs must not reach"},
		{"sink", "/secret/new.db", "jobs must not reach"},
	} {
		got, err := try(t, c.kind, fmt.Sprintf("url = %q", "jdbc:sqlite:"+dir+c.file), "", pathguard.Of(dir+"/secret"))
		if (c.want == "" && (err != nil || got.System != "SQLite (new file)")) || (c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want))) {
			t.Errorf("%s of %s: %+v, %v", c.kind, c.file, got, err)
		}
	}
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) != 2 {
		t.Errorf("%v, %v", entries, err)
	}
	if _, err := try(t, "source", "table_path = orders", "", nil); err == nil || !strings.Contains(err.Error(), "url") {
		t.Errorf("without a URL: %v", err)
	}
	if _, err := try(t, "source", `url = "jdbc:nosuch://me:hunter2@host/db", password = hunter2`, "", nil); err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("unknown database: %v", err)
	}
}
