package query_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"seikan/db/query"
	_ "seikan/db/query/pgsql" // the dialect
	"seikan/db/views"
	"seikan/db/views/viewstest"
)

// testWorker is the variable by which the test program knows that it is a worker.
const testWorker = "SEIKAN_TEST_WORKER"

// TestMain lets the test program be the worker, and the node, of its own tests.
func TestMain(m *testing.M) {
	if os.Getenv(testWorker) != "" {
		if err := query.Work(); err != nil {
			panic(err)
		}
		return
	}
	if file := os.Getenv(testNode); file != "" {
		beNode(file, os.Args[1:])
	}
	os.Exit(m.Run())
}

// history is an empty history: it has only the views and their descriptions.
func history(t testing.TB) string {
	path := filepath.Join(t.TempDir(), views.File)
	w, err := views.Create(path, "test", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = w.Close() })
	return path
}

// gateway has workers of their own, as in a node.
func gateway(t testing.TB, change func(*query.Config)) *query.Gateway {
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cfg := query.Config{File: history(t), Limits: query.DefaultLimits, Worker: []string{"env", testWorker + "=1", program}}
	if change != nil {
		change(&cfg)
	}
	g, err := query.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = g.Close() })
	return g
}

func read(g *query.Gateway, q query.Query) (columns []query.Column, out [][]any, err error) {
	rows, err := g.Query(context.Background(), q)
	if err != nil {
		return nil, nil, err
	}
	for rows.Next() {
		out = append(out, rows.Row())
	}
	return rows.Columns, out, errors.Join(rows.Err(), rows.Close())
}

func code(err error) query.Code {
	if e, ok := errors.AsType[*query.Error](err); ok {
		return e.Code
	}
	return ""
}

func TestQuery(t *testing.T) {
	for name, change := range map[string]func(*query.Config){
		"worker": nil, "same process": func(c *query.Config) { c.Worker = nil },
	} {
		t.Run(name, func(t *testing.T) {
			columns, rows, err := read(gateway(t, change), query.Query{
				SQL:  "SELECT ? AS i, :r AS r, 'läuft' AS t, x'00ff' AS b, NULL AS n, description FROM schema_docs LIMIT 1; -- one",
				Args: []any{int64(-5), 2.5},
			})
			if err != nil {
				t.Fatal(err)
			}
			want := []query.Column{{Name: "i", Kind: "integer"}, {Name: "r", Kind: "real"}, {Name: "t", Kind: "text"}, {Name: "b", Kind: "blob"}, {Name: "n"}, {Name: "description", Kind: "text"}}
			if !reflect.DeepEqual(columns, want) {
				t.Errorf("columns %v, want %v", columns, want)
			}
			if len(rows) != 1 || !reflect.DeepEqual(rows[0][:5], []any{int64(-5), 2.5, "läuft", []byte{0, 255}, nil}) {
				t.Errorf("rows %#v", rows)
			}
		})
	}
}

func TestSampleQuestions(t *testing.T) {
	var past *viewstest.History
	g := gateway(t, func(c *query.Config) {
		c.File = filepath.Join(t.TempDir(), views.File)
		var err error
		if past, err = viewstest.Write(c.File, viewstest.Small(time.Now())); err != nil {
			t.Fatal(err)
		}
	})
	for _, q := range views.Questions() {
		columns, rows, err := read(g, query.Query{SQL: q.SQL})
		var names []string
		for _, c := range columns {
			names = append(names, c.Name)
		}
		if err == nil {
			err = past.Answer(q.ID).Check(names, rows)
		}
		if err != nil {
			t.Errorf("%s: %v", q.ID, err)
		}
	}
}

func TestOnlyReads(t *testing.T) {
	g := gateway(t, nil)
	dir := t.TempDir()
	for _, sql := range []string{
		"DELETE FROM run", "INSERT INTO run DEFAULT VALUES", "UPDATE info SET version = 2", "DROP VIEW jobs", "CREATE TABLE t (x)",
		"CREATE TEMP TABLE t (x)", "CREATE VIRTUAL TABLE f USING fts5(x)", "ATTACH '" + dir + "/a.db' AS a", "VACUUM", "VACUUM INTO '" + dir + "/v.db'",
		"PRAGMA query_only = 0", "PRAGMA writable_schema = 1", "PRAGMA user_version = 9", "PRAGMA journal_mode = DELETE", "PRAGMA temp_store_directory = '/tmp'",
		"PRAGMA wal_checkpoint", "PRAGMA optimize", "PRAGMA hard_heap_limit = 0", "BEGIN", "COMMIT", "SAVEPOINT s", "REINDEX", "ANALYZE",
		"SELECT load_extension('x')", "SELECT * FROM sqlite_dbpage", "SELECT run_id FROM run",
		"DELETE FROM jobs", "WITH x AS (SELECT 1) DELETE FROM jobs",
	} {
		if _, _, err := read(g, query.Query{SQL: sql}); code(err) != query.ReadOnly {
			t.Errorf("%s: %v", sql, err)
		}
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("files %v, %v", files, err)
	}
	for _, sql := range []string{
		"SELECT count(*) FROM job_runs", "SELECT * FROM job_runs", "PRAGMA table_info(job_runs)", "SELECT name FROM pragma_table_info('jobs')", "PRAGMA user_version",
		"SELECT name FROM sqlite_master", "EXPLAIN SELECT * FROM jobs", "EXPLAIN QUERY PLAN SELECT * FROM jobs", "PRAGMA table_list",
		"WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 9) SELECT i FROM n", "SELECT value FROM json_each('[1]')", "VALUES (1)",
		"WITH recent AS (SELECT job_id FROM job_runs) SELECT * FROM recent JOIN (SELECT job_id, job_name FROM jobs) USING (job_id)",
		"SELECT job_id FROM jobs UNION SELECT job_id FROM job_runs WHERE EXISTS (SELECT 1 FROM tasks)", "PRAGMA read_uncommitted",
		"WITH jobs AS (SELECT run_id FROM job_runs) SELECT * FROM jobs",
	} {
		if _, _, err := read(g, query.Query{SQL: sql}); err != nil {
			t.Errorf("%s: %v", sql, err)
		}
	}
}

const endless = "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) "

func TestLimits(t *testing.T) {
	g := gateway(t, func(c *query.Config) {
		c.Limits = query.Limits{Time: 30 * time.Second, Rows: 1000, Bytes: 1 << 20, Memory: 32 << 20}
	})
	tests := []struct {
		sql   string
		limit query.Limits
		want  query.Code
	}{
		{endless + "SELECT max(i) FROM n", query.Limits{Time: 50 * time.Millisecond}, query.TooLong},
		{endless + "SELECT i, randomblob(5000) FROM n ORDER BY i", query.Limits{}, query.TooLarge},
		{"SELECT length(replace(hex(zeroblob(20000000)), '0', 'aaa'))", query.Limits{}, query.TooLarge},
		{"SELECT 1; SELECT 2", query.Limits{}, query.BadSQL},
		{" -- nothing", query.Limits{}, query.BadSQL},
		{"SELECT ?", query.Limits{}, query.BadParams},
	}
	for _, test := range tests {
		if _, _, err := read(g, query.Query{SQL: test.sql, Limits: test.limit}); code(err) != test.want {
			t.Errorf("%s: %v, want %s", test.sql, err, test.want)
		}
	}
	for sql, want := range map[string]int{endless + "SELECT i FROM n": 1000, endless + "SELECT printf('%100000d', i) FROM n": 10} {
		rows, err := g.Query(t.Context(), query.Query{SQL: sql})
		if err != nil {
			t.Fatal(err)
		}
		n := 0
		for rows.Next() {
			n++
		}
		if rows.Err() != nil || n != want || !rows.Truncated() {
			t.Errorf("%s: %d rows, truncated %v, %v", sql, n, rows.Truncated(), rows.Err())
		}
		_ = rows.Close()
	}
}

// TestMemoryOfFunctions uses a function of a dialect, whose memory SQLite does not count.
func TestMemoryOfFunctions(t *testing.T) {
	g := gateway(t, func(c *query.Config) { c.Limits.Memory = 16 << 20 })
	_, _, err := read(g, query.Query{SQL: endless + "SELECT pg_mode(pg_repeat('x', 1000000)) FROM n", Dialect: query.Postgres})
	if code(err) != query.TooLarge {
		t.Error(err)
	}
}

func TestCanceledQueryFreesItsWorker(t *testing.T) {
	g := gateway(t, func(c *query.Config) { c.AtOnce = 1 })
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(20*time.Millisecond, cancel)
	if _, err := g.Query(ctx, query.Query{SQL: endless + "SELECT max(i) FROM n"}); !errors.Is(err, context.Canceled) {
		t.Errorf("canceled: %v", err)
	}
	rows, err := g.Query(t.Context(), query.Query{SQL: endless + "SELECT i FROM n"})
	if err != nil || !rows.Next() {
		t.Fatal(err)
	}
	_ = rows.Close() // long before its end
	if _, rows, err := read(g, query.Query{SQL: "SELECT 7"}); err != nil || len(rows) != 1 {
		t.Errorf("the next query: %v, %v", rows, err)
	}
}

func TestErrorsSayWhere(t *testing.T) {
	g := gateway(t, nil)
	_, _, err := read(g, query.Query{SQL: "SELECT job_id, nme FROM jobs"})
	var e *query.Error
	if !errors.As(err, &e) || e.Offset != strings.Index("SELECT job_id, nme FROM jobs", "nme") {
		t.Errorf("%#v", err)
	}
}
