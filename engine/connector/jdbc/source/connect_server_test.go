//go:build databases

package source

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
)

// Whoever fills in a job sees the tables of a server under names that table_path takes, and the first rows.
func TestConnectionListsTablesOfServers(t *testing.T) {
	t.Parallel()
	for _, part := range []string{"postgres", "postgres17", "mysql", "mariadb"} {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			system := map[string]string{"postgres": "PostgreSQL 15.", "postgres17": "PostgreSQL 17.", "mysql": "MySQL 8.4.", "mariadb": "MariaDB 10.11."}[part]
			elsewhere := ""
			var db string
			if strings.HasPrefix(part, "postgres") {
				db = jdbctest.PostgresAlone(t, part, `CREATE TABLE "Orders" (id int PRIMARY KEY, "full name" text)`,
					`INSERT INTO "Orders" VALUES (1, 'Ann'), (2, 'Bo')`,
					`CREATE VIEW recent AS SELECT * FROM "Orders" WHERE id > 1`, `CREATE TABLE "order items" (a int)`, `CREATE TABLE parts (a int) PARTITION BY RANGE (a)`,
					`CREATE TABLE parts_1 PARTITION OF parts FOR VALUES FROM (0) TO (9)`)
				jdbctest.Exec(t, db, "CREATE SCHEMA other", `CREATE TABLE other."Elsewhere" (a int)`)
				elsewhere = "other.Elsewhere"
			} else {
				db = jdbctest.MySQLDB(t, part, "CREATE TABLE Orders (id int PRIMARY KEY, `full name` text)", "INSERT INTO Orders VALUES (1, 'Ann'), (2, 'Bo')",
					"CREATE VIEW recent AS SELECT * FROM Orders WHERE id > 1", "CREATE TABLE `order items` (a int)", "CREATE TABLE parts (a int)")
			}
			block := fmt.Sprintf("url = %q", db)
			for _, kind := range []string{"source", "sink"} {
				found, err := try(t, kind, block, "", nil)
				if err != nil || !strings.HasPrefix(found.System, system) {
					t.Fatalf("%s: %+v, %v", kind, found, err)
				}
				want := []string{"Orders", "order items", "parts", "recent"}
				if elsewhere != "" {
					want = append(want, elsewhere)
				}
				slices.Sort(want)
				if !slices.Equal(found.Tables, want) {
					t.Errorf("%s: %q instead of %q", kind, found.Tables, want)
				}
				for _, name := range found.Tables {
					read(t, db, fmt.Sprintf("table_path = %q", name))
				}
			}
			found, err := try(t, "source", block, "ORDER", nil)
			if err != nil || !slices.Equal(found.Tables, []string{"Orders", "order items"}) {
				t.Errorf("a search finds %q, %v", found.Tables, err)
			}
			jdbctest.WantRows(t, read(t, db, "table_path = recent"), "+I|2|Bo")
			address, _, _ := strings.Cut(db, "?")
			_, err = try(t, "source", fmt.Sprintf("url = %q, user = parts, password = hunter22", address), "", nil)
			jdbctest.WantError(t, err, address, "parts", "check the options user and password")
			if text := err.Error(); strings.Contains(text, "hunter22") || strings.ContainsAny(text, "\n\t") {
				t.Errorf("a wrong password: %s", text)
			}
			_, err = try(t, "source", fmt.Sprintf("url = %q, user = parts, password = parts-secret", address[:strings.LastIndexByte(address, '/')]+"/nosuchdb"), "", nil)
			jdbctest.WantError(t, err, "nosuchdb", "the url option names the database")
		})
	}
}

// A preview reads a few rows: it neither counts nor sorts the others, of which row 5000 is an error here.
func TestPreviewsReadNoMoreThanNeeded(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, append(jdbctest.PostgresSeries("t", "id int PRIMARY KEY, v int", 9000, "i, 9000 - i"), "CREATE VIEW risky AS SELECT * FROM t WHERE 1 / (id - 5000) IS NOT NULL")...)
	for _, text := range []string{`query = "select * from risky"`, `query = "select id, v from t where 1 / (id - 5000) is not null"` + "\npartition_column = v\npartition_num = 1", "table_path = risky", "table_path = t"} {
		s := mustSource(t, db, text)
		task := plugintest.Task(t, 1)
		task.First, task.BatchRows = 10, 10
		e, err := s.Enumerator(t.Context(), task, nil)
		if err != nil {
			t.Fatal(err)
		}
		d, err := e.Discover(t.Context())
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		e.Close()
		if got, err := jdbctest.ReadAll(t, s, task, d.Splits...); err != nil || len(got) != 10+spareRows || got[0] != "+I|1|8999" {
			t.Errorf("%s: %d rows, %v", text, len(got), err)
		}
	}
}
