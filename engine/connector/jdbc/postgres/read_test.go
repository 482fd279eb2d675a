package postgres

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestValuesAreReadMatchedAndSummed(t *testing.T) {
	s, d := replay(t, `CREATE DOMAIN small AS int2; CREATE TABLE t (a small, b int, c int8, d bool, e float4, f numeric(4,2), g varchar(3), h uuid,
		i date, j timestamp(3), k timestamptz, l int[], m json, n inet, o money, p bytea)`)
	values := []any{"-1", int64(-2), "-3", true, 1.5, "1.50", "é", "00000000-0000-0000-0000-000000000001", "1969-12-31", "2026-01-02 03:04:05.678",
		time.Unix(1, 1000).UTC(), "{1,NULL}", `{"a": 1}`, "::1", "2.50", []byte{0, 255}}
	s.Rows("INSERT INTO t VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16)", values...)
	s.Exec("INSERT INTO t (g) VALUES (''), ('')", "DELETE FROM t WHERE "+d.OneRow("t", "g = ''"))
	target := s.Target("t")
	rows := s.Read(target.Input, "SELECT *, 'hidden' FROM t WHERE g <> $1", "x")
	s.Check("query")(dialect.Scan(t.Context(), s.Conn, d, "SELECT *, 0.1::float8 FROM t LIMIT 1", func(row []any) { s.Check("driver values")(row) }))
	for i, c := range target.Input.Columns {
		holds, uses := d.Holds(c, 1)
		s.Want("1", "SELECT count(*) FROM t WHERE "+holds, slices.Repeat(values[i:i+1], uses)...)
		stores, uses, inUTC := d.Stores(c, 1)
		s.Check("%s", d.ChecksumForm(c))(c.Type, holds, s.Rows("SELECT "+stores, values[i]), uses, inUTC)
	}
	checksum := "SELECT " + d.Checksum("t", target.Input.Columns, 7) + " FROM t"
	before := s.Rows(checksum)
	s.Exec(d.Truncate("t"))
	s.Check("written again")(s.Bulk(target).Put(t.Context(), rows, s.Refuse))
	s.Want(before, checksum)
	numeral := columnOf(t, `string/numeric/"Numeral":{"Places":2}`)
	s.Want("1.50; 1.234", "SELECT "+d.Selected("n", numeral)+" FROM unnest('{1.5,1.234}'::numeric[]) n")
	redshift := replaytest.Connect(t, s.Golden, dialectOf(jdbcurl.Redshift), s.Endpoint)
	redshift.Read(&record.Schema{Columns: target.Input.Columns[1:4]}, "VALUES ($1, NULL, true), ('x', 'y', false)", "1")
}

func TestSplitsCoverEveryRow(t *testing.T) {
	s, d := replay(t, "CREATE TABLE t AS SELECT i AS id, md5(i::text) AS k FROM generate_series(1, 300) i; SET default_statistics_target = 3; ANALYZE t")
	ctx, c := t.Context(), s.Conn
	table := pathOf("t")
	s.Check("estimate")(d.Estimate(ctx, c, table))
	s.Check("small tables")(d.SmallTables(ctx, c, pathsOf("missing", "t")))
	s.Check("quantiles")(d.Quantiles(ctx, c, table, "id"))
	s.Check("pages")(d.Pages(ctx, c, table))
	for _, column := range []string{"id", "k"} {
		s.Check("page cost for %s, and afterwards", column)(d.PreferIndex(ctx, c, table, column), s.Rows("SHOW random_page_cost"),
			s.Rows("SHOW random_page_cost"))
	}
	s.Want("1|120", "SELECT min(id), max(id) FROM t WHERE "+strings.Join(d.PageRange("t", 0, 1), " AND "))
	s.Want("121|300", "SELECT min(id), max(id) FROM t WHERE "+strings.Join(d.PageRange("t", 1, 0), " AND "))
	s.Want("0; 1; 2", "SELECT DISTINCT "+d.Hash("k", 3)+" FROM t ORDER BY 1")
	s.Want("1", d.Extreme("id", "t", false))
	s.Want("300", d.Extreme("id", "t", true))
}

func TestSessionsShareASnapshot(t *testing.T) {
	s, d := replay(t, "CREATE TABLE t AS SELECT 1 AS id; CREATE TABLE emptied AS TABLE t")
	ctx, reader := t.Context(), replaytest.Connect(t, s.Golden, d, s.Endpoint)
	schema := s.Describe("t").Schema
	id, err := d.ExportSnapshot(ctx, s.Conn)
	s.Check("export")(err)
	reader.Exec("INSERT INTO t VALUES (2); TRUNCATE emptied")
	for _, table := range []string{"t", "emptied"} {
		s.Check("%s is intact", table)(d.JoinFor(ctx, reader.Conn, id, pathOf(table), "TABLE "+table))
		reader.Read(schema, "TABLE "+table)
		reader.Exec("COMMIT")
	}
	s.Check("intact for an invalid query")(d.JoinFor(ctx, reader.Conn, id, pathOf("t"), "SELECT nothing"))
	reader.Exec("COMMIT")
	s.Check("invalid snapshot")(d.JoinFor(ctx, reader.Conn, "it's", pathOf("t"), "TABLE t"))
	s.Exec("COMMIT")
	id, err = d.Share(ctx, s.Conn, []string{"t"}, plugin.Task{})
	reader.Exec("DELETE FROM t")
	s.Check("share and join")(err, d.Join(ctx, reader.Conn, id, plugin.Task{}))
	reader.Want("1; 2", "TABLE t")
}

func TestOtherSessionsAreIdentified(t *testing.T) {
	s, d := replay(t, "CREATE TABLE t (id int)")
	ctx, writer := t.Context(), replaytest.Connect(t, s.Golden, d, s.Endpoint)
	claim, err := d.Claim(ctx, writer.Conn, "writer")
	writer.Exec(d.Begin(), claim, "INSERT INTO t VALUES (1)")
	s.Check("claim, and evict another writer")(err, d.Evict(ctx, s.Conn, "other"))
	s.Check("session")(d.Session(ctx, writer.Conn))
	s.Check("activity")(d.Activity(ctx, s.Conn))
	bare, err := Session(ctx, s.Endpoint, map[string]string{"replication": "database"})
	if err != nil {
		t.Fatal(err)
	}
	s.Check("session for replication")(bare.Close(ctx))
	s.Check("same server")(d.SameServer(ctx, s.Conn, writer.Conn))
	s.Check("table IDs")(d.TableIDs(ctx, s.Conn, pathsOf("t", "missing", "public.t")))
	s.Check("database IDs")(d.DatabaseIDs(ctx, s.Conn))
	s.Exec(asGuest)
	s.Check("activity for a guest")(d.Activity(ctx, s.Conn))
	s.Exec("RESET ROLE; REVOKE ALL ON pg_stat_activity FROM PUBLIC; REVOKE ALL ON FUNCTION pg_control_system FROM PUBLIC", asGuest)
	s.Check("activity without access")(d.Activity(ctx, s.Conn))
	s.Check("database IDs without access")(d.DatabaseIDs(ctx, s.Conn))
}

func TestAPipelineStopsAtItsFirstFailure(t *testing.T) {
	s, d := replay(t, "CREATE TABLE t (id int PRIMARY KEY)")
	ctx, c := t.Context(), s.Conn
	target := s.Target("t")
	bulk := s.Bulk(target)
	for _, attempt := range []string{"new keys", "known keys"} {
		s.Check("%s", attempt)(dialect.InPipelinedTransaction(ctx, ctx, c, d, func(ctx context.Context) error {
			s.Check("copy")(bulk.Put(ctx, replaytest.Pieces(t, target.Input, "1, 2, 3"), s.Refuse))
			result, err := c.ExecContext(ctx, "DELETE FROM t WHERE id > $1", 1)
			if err != nil {
				return err
			}
			s.Check("deleted")(result.RowsAffected())
			return dialect.ExecAll(ctx, c, d, "SELECT 1; SELECT 2")
		}))
		s.Want("1", "TABLE t")
	}
	s.Check("batch")(dialect.Prefetch(ctx, c, d, []string{"SELECT 1, NULL", "SELECT nothing", "VALUES (2), (3)", "SELECT 4"}))
	s.Exec("BEGIN")
	s.Check("batch in a transaction")(dialect.Prefetch(ctx, c, d, []string{"SELECT 1", "SELECT 2"}))
}

func TestBehindAPoolerEachTransactionHasTheSettings(t *testing.T) {
	s, d := replay(t, `CREATE SCHEMA "DATASET 1"; CREATE TABLE "DATASET 1".t (id int)`)
	s.Check("settings")(s.Conn.Raw(func(session any) error {
		c := session.(*pgConn)
		c.direct, c.local = false, localSettings(`SET array_nulls = on; SET search_path = "DATASET 1"`)
		return nil
	}))
	s.Exec("INSERT INTO t VALUES (1), (2)", d.Begin(), "INSERT INTO t VALUES (3)", "COMMIT")
	_, err := s.Conn.ExecContext(t.Context(), "DELETE FROM t WHERE id = $1", 2)
	s.Check("delete")(err)
	s.Check("invalid query")(d.ReadRows(t.Context(), s.Conn, "SELECT nothing", nil, &record.Schema{}, nil))
	s.Read(s.Describe("t").Schema, "TABLE t")
}

func TestParametersGetOnlyTheCastsThatTheyNeed(t *testing.T) {
	s, d := replay(t, "BEGIN")
	types := []record.Type{columnOf(t, "timestamp(3)").Type, record.Of(record.String), record.Of(record.Bytes)}
	for _, list := range []string{"%s, %s, %s", "%s IS NULL, %s, %s", "%s, %s IS NULL, %s", "%s, %s, 1 + %s", "%s, %s, %s, nothing"} {
		s.Check("%s", list)(d.TypeParameters(t.Context(), s.Conn, types, func(p []string) string { return fmt.Sprintf("SELECT "+list, p[0], p[1], p[2]) }))
	}
}
