//go:build databases

package cli_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed/parts"
)

// ownSchema is a schema of PostgreSQL that belongs to a test.
type ownSchema struct {
	*testing.T
	conn      *pgx.Conn
	url, name string
}

func newOwnSchema(t *testing.T, name string, statements ...string) ownSchema {
	s := ownSchema{T: t, url: parts.Env(t, "postgres", "POSTGRES_URL")["POSTGRES_URL"], name: fmt.Sprint(name, os.Getpid())}
	var err error
	if s.conn, err = pgx.Connect(t.Context(), s.url); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		defer s.conn.Close(context.Background())
		if _, err := s.conn.Exec(context.Background(), "DROP SCHEMA "+s.name+" CASCADE"); err != nil {
			t.Error(err)
		}
	})
	if _, err := s.conn.Exec(t.Context(), fmt.Sprintf("CREATE SCHEMA %[1]s; SET search_path = %[1]s; %s", s.name, strings.Join(statements, ";"))); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s ownSchema) table(name string) string {
	return strings.Replace(s.url, "?", "/"+s.name+"."+name+"?", 1)
}

func (s ownSchema) want(query, want string) {
	s.Helper()
	var got string
	if err := s.conn.QueryRow(s.Context(), query).Scan(&got); err != nil || got != want {
		s.Errorf("%s gives %q, %v; want %q", query, got, err, want)
	}
}

func TestAQueryFillsColumnsInAnotherCase(t *testing.T) {
	b := newBench(t)
	db := newOwnSchema(t, "cases", `CREATE TABLE t (id int PRIMARY KEY, city text)`, `CREATE TABLE u (city text, "City" text)`)
	in := b.file("in.csv", "ID,City\n1,Osaka\n")
	for _, query := range []string{"select * from t", "select ID, upper(City) as CITY from t"} {
		b.run("copy", in, db.table("t"), "--query", query, "--key", "ID", "--strict").check(t, 0, nil, nil)
	}
	db.want("SELECT string_agg(id || '|' || city, ' ') FROM t", "1|OSAKA")
	b.run("copy", in, db.table("u"), "--query", "select City from t").check(t, 0, nil, nil)
	db.want(`SELECT "City" FROM u WHERE city IS NULL`, "Osaka")
}

func TestATableWithASchemaInItsNameDecidesTheTypes(t *testing.T) {
	b := newBench(t)
	db := newOwnSchema(t, "qualified", "CREATE TABLE t (id int, day text)")
	in := b.file("in.csv", "id,day\n1,Jun 12 1998\n")
	b.run("copy", in, db.table("t")).check(t, 0, nil, nil)
	b.run("copy", in, db.table("new")).check(t, 0, nil, nil)
	db.want("SELECT t.day || ' ' || new.day FROM t, new", "Jun 12 1998 1998-06-12")
}

func TestAnArrayOfJSONValuesReturnsFromFilesOrIsReported(t *testing.T) {
	b := newBench(t)
	db := newOwnSchema(t, "arrays", "CREATE TABLE t (id int, v jsonb[])", `INSERT INTO t VALUES (1, array['1', '"1"', '{}']::jsonb[])`,
		"CREATE TABLE back (LIKE t)", "CREATE TABLE texts AS SELECT 1 AS id, array['1'] AS v", "CREATE VIEW whole AS SELECT id, to_jsonb(v) AS v FROM t")
	b.run("copy", db.table("t"), b.dir+"/t.csv", "--strict").check(t, 1, nil, []string{"to_jsonb"})
	b.run("copy", db.table("texts"), b.dir+"/texts.csv", "--strict").check(t, 0, nil, nil)
	for file, table := range map[string]string{"/a.csv": "whole", "/a.jsonl": "t", "/a.parquet": "t"} {
		b.run("copy", db.table(table), b.dir+file).check(t, 0, nil, nil)
		b.run("copy", b.dir+file, db.table("back"), "--strict").check(t, 0, nil, nil)
	}
	db.want("SELECT count(*)::text FROM back JOIN t USING (v)", "3")
}

func TestStringsThatBecomeNumbersInAnArrayOfJSONAreReported(t *testing.T) {
	b := newBench(t)
	db := newOwnSchema(t, "strings", "CREATE TABLE t (v jsonb[])", "CREATE TABLE texts AS SELECT array['{}', '1'] AS v",
		`CREATE TABLE documents AS SELECT array['{"a": "b,\"c"}', ' [1]', '[2]', NULL] AS v UNION SELECT '{}' UNION SELECT '[0:0]={[1]}'`,
		"CREATE TABLE parsed AS SELECT array['1']::json[] AS v")
	b.run("copy", db.table("documents"), db.table("t"), "--strict").check(t, 0, nil, nil)
	b.run("copy", db.table("parsed"), db.table("t"), "--strict").check(t, 0, nil, nil)
	b.run("copy", db.table("texts"), db.table("new"), "--strict").check(t, 0, nil, nil)
	b.run("copy", db.table("texts"), db.table("t"), "--strict").check(t, 1, nil, []string{"parsed as JSON"})
}
