package builtin

import (
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/web/api"
)

// TestTemplatesRun runs the job files that the console offers, one after the other: some read what others wrote.
func TestTemplatesRun(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("SEIKAN_STATE_DIR", filepath.Join(dir, "state"))
	database := filepath.Join(dir, "shop.db")
	for name, text := range map[string]string{
		"csv/customers.csv": "id,name,email\n1,Ann,ann@example.com\n2,Bo,bo@example.com\n",
		"json/orders.json":  `{"id": 1, "customer_id": 2, "total": 12.5, "ordered_at": "2024-01-31 12:00:00"}` + "\n",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	// What each one reads or writes, and a query of the database or the files that show its result.
	jobs := map[string]struct{ folder, rows, files string }{
		"csv-to-table":   {folder: "csv", rows: "SELECT count(*) = 2 FROM customers"},
		"json-to-table":  {folder: "json", rows: "SELECT total = 12.5 FROM orders"},
		"table-to-files": {folder: "parquet", files: "parquet/*.parquet"},
		"several-tables": {folder: "all", files: "all/orders/*.parquet"},
		"mask-columns":   {folder: "masked", files: "masked/*.csv"},
		"upsert-by-key":  {folder: "csv", rows: "SELECT count(*) = 2 FROM members"},
		"streaming":      {folder: "streamed", files: "streamed/*.json"},
		"quality-checks": {folder: "csv"},
	}
	for _, template := range api.Templates() {
		job, listed := jobs[template.Name]
		if !listed {
			t.Errorf("no run of %s", template.Name)
			continue
		}
		variables := []string{"-i", "folder=" + filepath.Join(dir, job.folder)}
		if strings.Contains(template.Text, "${database}") {
			variables = append(variables, "-i", "database="+database)
		}
		file := filepath.Join(dir, template.Name+".conf")
		write := func(text string) {
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write(template.Text)
		if said := seikan(t, append([]string{"check", file}, variables...)...); !strings.Contains(said, "is valid") || strings.Contains(said, "warning") {
			t.Errorf("%s: %s", template.Name, said)
		}
		// A streaming job would not end, and its pauses take longer than a test.
		write(strings.NewReplacer(`"STREAMING"`, `"BATCH"`, "row.num = 100000", "row.num = 10", "split.num = 10000", "split.num = 1").Replace(template.Text))
		for range 2 {
			seikan(t, append([]string{"run", file, "-q"}, variables...)...)
			if template.Name != "upsert-by-key" {
				break
			}
		}
		if job.rows != "" {
			db, err := sql.Open("sqlite", database)
			if err != nil {
				t.Fatal(err)
			}
			var right bool
			if err := db.QueryRow(job.rows).Scan(&right); err != nil || !right {
				t.Errorf("%s: %s is %v, %v", template.Name, job.rows, right, err)
			}
			_ = db.Close()
		}
		if found, _ := filepath.Glob(filepath.Join(dir, job.files)); job.files != "" && len(found) == 0 {
			t.Errorf("%s: there are no files %s", template.Name, job.files)
		}
	}
	masked, _ := filepath.Glob(filepath.Join(dir, "masked/*.csv"))
	if text, err := os.ReadFile(masked[0]); err != nil || !strings.Contains(string(text), "customer_id,email\n1,an***\n") {
		t.Errorf("masked: %s, %v", text, err)
	}
}
