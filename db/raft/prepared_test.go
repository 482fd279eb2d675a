package raft

import (
	"fmt"
	"reflect"
	"sync"
	"testing"
	"time"

	"seikan/db"
)

func TestPreparedQueriesAnswerAsRqliteDoes(t *testing.T) {
	t.Parallel()
	e := single(t).migrator.executor
	change := func(statement string) {
		answers, err := e.execute(executeRequest([]db.Statement{db.S(statement)}), true)
		if err != nil || answers[0].GetError() != "" {
			t.Fatal(answers, err)
		}
	}
	change("CREATE TABLE sample (n INTEGER, r REAL, s TEXT, b BLOB, yes BOOLEAN, at DATETIME)")
	change("INSERT INTO sample VALUES (1, 1.5, 'é', x'00ff', 1, '2020-01-02'), (2, NULL, '', x'', NULL, NULL)")
	plain := db.S("SELECT n, r, s, b FROM sample WHERE n > ? LIMIT ?", int64(0), int64(9))
	if _, err := e.prepared.query(e.st(), plain, time.Now().Add(time.Minute)); err != nil {
		t.Fatalf("a plain query is not prepared: %v", err)
	}
	queries := []db.Statement{
		plain,
		db.S(plain.SQL, int64(9), int64(1)),
		db.S(plain.SQL),
		db.S("SELECT typeof(?), typeof(?), ?, ?, ?", []byte(nil), []byte{}, true, nil, ""),
		db.S("SELECT coalesce(b, b) FROM sample"),
		db.S("SELECT yes FROM sample"),
		db.S("SELECT at FROM sample"),
		db.S("SELECT added FROM sample LIMIT 0"),
		db.S("SELECT count(*) FROM pragma_table_info('sample')"),
	}
	for _, next := range []string{"UPDATE sample SET n = n + 1", "ALTER TABLE sample ADD added TEXT", "DROP TABLE sample"} {
		change(next)
		for _, s := range queries {
			got, gotErr := e.read(s, levelLatest, time.Minute)
			answers, err := e.query(queryRequest(s, levelLatest, time.Minute))
			if err != nil {
				t.Fatal(err)
			}
			want, wantErr := rowsOf(answers)
			if !reflect.DeepEqual(got, want) || (gotErr == nil) != (wantErr == nil) {
				t.Errorf("%s after %s: got %v, %v; want %v, %v", s.SQL, next, got, gotErr, want, wantErr)
			}
		}
	}
}

func TestDisplacedQueriesStillAnswer(t *testing.T) {
	t.Parallel()
	e := single(t).migrator.executor
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for i := range int64(3 * mostPrepared) {
				rows, err := e.read(db.S(fmt.Sprint("SELECT ", i)), levelHere, time.Minute)
				if err != nil || rows.Values[0][0] != i {
					t.Errorf("query %d: %v, %v", i, rows, err)
				}
			}
		})
	}
	wg.Wait()
	e.prepared.mu.Lock()
	defer e.prepared.mu.Unlock()
	if n := len(e.prepared.statements); n != mostPrepared {
		t.Errorf("%d statements are kept", n)
	}
}

func TestOnlySingleSelectsWithNamedColumnsAreReused(t *testing.T) {
	t.Parallel()
	for query, want := range map[string]bool{
		"SELECT a, count(*) FROM t":          true,
		"SELECT t.*, count(*) FROM t":        false,
		"SELECT 1; SELECT 2":                 false,
		"WITH a AS (SELECT 1) DELETE FROM t": false,
	} {
		if isReusable(query) != want {
			t.Errorf("%s: want %v", query, want)
		}
	}
}
