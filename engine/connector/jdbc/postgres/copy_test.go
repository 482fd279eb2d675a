package postgres

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/record"
)

func TestCopyMergesFromTheFirstKnownKey(t *testing.T) {
	s, _ := replay(t, "CREATE TABLE t (v int CHECK (v > 0), id int, k text, PRIMARY KEY (k, id))")
	ctx, target := t.Context(), s.Target("t", 2, 1)
	bulk := s.Bulk(target)
	put := func(label string, columns ...string) {
		before, after := dialect.CutPieces(replaytest.Pieces(t, target.Input, columns...), 1)
		s.Exec("BEGIN")
		s.Check("%s", label)(bulk.Put(ctx, append(before, after...), s.Refuse))
		s.Check("keyed, required, grows, for known keys")(bulk.Keyed(), bulk.Required(), bulk.Grows(), bulk.ForKnownKeys() != nil)
		s.Exec("COMMIT")
	}
	put("new keys", "1, null", "1, 2", `"a", "a"`)
	put("row 2 is invalid", "1, 1, 0, 1", "3, 4, 5, 6", `"a", "\u0000", "a", "\u0000"`)
	for _, attempt := range []string{"a known key", "a repeated key", "the last row of a key"} {
		put(attempt, "7, 8, 9", "1, 1, 1", `"a", "a", "b"`)
	}
	s.Want("8|1|a; 9|1|b; |2|a", "TABLE t ORDER BY 1")
	s.Exec("BEGIN")
	for _, id := range []string{"1", "2"} {
		gone := replaytest.Pieces(t, target.Input, "0", id, `"a"`)
		s.Check("remove")(bulk.Remove(ctx, gone, s.Refuse))
		s.Check("left")(bulk.Left(ctx, gone))
	}
	s.Want("9|1|b", "TABLE t")
	s.Exec("COMMIT")
	s.Check("reset")(s.Conn.Raw(func(c any) error { return c.(*pgConn).ResetSession(ctx) }))
	s.Exec("BEGIN")
	for i := range 10 {
		s.Check("temporary table %d", i%9)(bulk.(*pgTable).stage(ctx, fmt.Sprint("temp", i%9), "id"))
	}
	s.Exec("COMMIT")
	s.Want("8", "SELECT count(*) FROM pg_class WHERE relpersistence = 't'")
	target.InsertOnly = true
	bulk = s.Bulk(target)
	put("a known key without upserts", "1", "1", `"b"`)
}

func TestChangesAreSentAsArrays(t *testing.T) {
	s, _ := replay(t, "CREATE TABLE t (v int, k text PRIMARY KEY); INSERT INTO t VALUES (0, 'a'), (0, 'z'); GRANT ALL ON t TO PUBLIC",
		"REVOKE TEMPORARY ON DATABASE replay_postgres FROM PUBLIC")
	ctx, target := t.Context(), s.Target("t", 1)
	bulk := s.Bulk(target).ForChanges()
	s.Check("keyed, required, grows")(bulk.Keyed(), bulk.Required(), bulk.Grows(), bulk.ForChanges(), bulk.ForKnownKeys())
	rows := replaytest.Pieces(t, target.Input, "1, 2, null", `"a", "\u0000", "b"`)
	for _, size := range []int64{6 << 20, 6<<20 + 1} {
		rows[0].Batch.Bytes = size
		s.Exec("BEGIN")
		s.Check("%d bytes", size)(bulk.Put(ctx, rows, s.Refuse))
		s.Want("1|a; |b; 0|z", "TABLE t ORDER BY k")
		s.Exec("ROLLBACK")
	}
	s.Exec(asGuest)
	_, err := bulk.Put(ctx, rows, s.Refuse)
	s.Check("without temporary tables: raced, no bulk")(errors.Is(err, dialect.ErrRaced), errors.Is(err, dialect.ErrNoBulk))
	s.Check("repetition")(bulk.Put(ctx, rows, s.Refuse))
	for _, some := range [][]int{{1}, {0, 2}} {
		rows[0].Rows = some
		s.Check("left of rows %v", some)(bulk.Left(ctx, rows))
		s.Check("remove")(bulk.Remove(ctx, rows, s.Refuse))
	}
	s.Want("0|z", "TABLE t")
}

func TestUpsertsFollowTheTable(t *testing.T) {
	s, d := replay(t, "CREATE TABLE late (a int, b int, v int, PRIMARY KEY (b, a) DEFERRABLE); INSERT INTO late VALUES (1, 1, 0), (1, 2, 0)",
		`CREATE TABLE t (id int PRIMARY KEY, "it's" int GENERATED ALWAYS AS IDENTITY, v int); INSERT INTO t VALUES (1); CREATE VIEW v AS TABLE t`)
	ctx, late := t.Context(), s.Target("late", 0, 1)
	bulk := s.Bulk(late)
	s.Exec("BEGIN")
	s.Check("deferrable key")(bulk.Put(ctx, replaytest.Pieces(t, late.Input, "1, 1", "1, 1", "5, 6"), s.Refuse))
	s.Exec("COMMIT")
	s.Want("1|1|6; 1|2|0", "TABLE late ORDER BY b")
	s.Check("has arrays")(bulk.ForChanges() != nil)
	s.Check("another key")(s.Target("late", 0).UpsertClause())
	late.Columns = late.Columns[:2]
	s.Check("a deletion would lose a column")(late.UpsertClause())
	s.Check("a view takes COPY")(s.Bulk(s.Target("v")) != nil)
	target := s.Target("t", 0)
	for _, width := range []int{3, 2} {
		target.Columns = target.Columns[:width]
		insert := "INSERT INTO t" + d.Overriding() + " VALUES (1, %d, %d)" + target.UpsertClause()
		s.Exec(fmt.Sprintf(insert, 1, width))
		s.Check("a changed identity")(dialect.ExecAll(ctx, s.Conn, d, fmt.Sprintf(insert, 2, 0)))
		s.Want("1|1|3", "TABLE t")
	}
	target.Columns = []string{"id", "missing"}
	s.Check("a missing column takes COPY")(s.Bulk(target) != nil)
}

func TestCopyOfTextEscapesValues(t *testing.T) {
	s, _ := replay(t, "CREATE TABLE t (k inet PRIMARY KEY, v text, b bytea)")
	target := s.Target("t", 0)
	rows := replaytest.Pieces(t, target.Input, `"::1", "::2", "::3"`, `"a\\N\t\n\rz", "\u0000", null`, `"AP8=", "", ""`)
	s.Exec("BEGIN")
	s.Check("put")(s.Bulk(target).ForKnownKeys().Put(t.Context(), rows, s.Refuse))
	s.Want("::1|a\\N\t\n\rz|\x00\xff|false; ::3|||true", "SELECT *, v IS NULL FROM t ORDER BY k")
}

func TestValuesThatNeedAConversionAreCopiedAsText(t *testing.T) {
	s, _ := replay(t, "CREATE TABLE t (c text); CREATE TABLE local (c timestamp)")
	target := s.Target("t")
	target.Input = &record.Schema{Columns: []record.Column{columnOf(t, `string/integer[]/"Verbatim":true`)}}
	s.Check("an array as JSON")(s.Bulk(target).Put(t.Context(), replaytest.Pieces(t, target.Input, `"[0:0]={1}", "{1}"`), s.Refuse))
	s.Want("[1]", "TABLE t")
	e := replaytest.Endpoint(t, s.Endpoint.URL+"&currentSchema=Other,public&ApplicationName=app&options=-c%20statement_timeout=60000")
	e.Target.Zone = time.FixedZone("Etc/GMT-9", 9*3600)
	zoned := replaytest.Connect(t, s.Golden, New(e.Target), e)
	target = zoned.Target("local")
	target.Input = &record.Schema{Columns: []record.Column{columnOf(t, "timestamp_tz")}}
	s.Check("an instant as a local time")(zoned.Bulk(target).Put(t.Context(), replaytest.Pieces(t, target.Input, "0"), s.Refuse))
	zoned.Want("1970-01-01 09:00:00|1min", "SELECT c, current_setting('statement_timeout') FROM local")
}

func TestLargeObjectsAreNeverOverwritten(t *testing.T) {
	s, d := replay(t, "SELECT lo_from_bytea(id, 'old') FROM generate_series(1, 4) id; GRANT SELECT ON LARGE OBJECT 1, 2, 3 TO PUBLIC", asGuest)
	to := replaytest.Connect(t, s.Golden, d, s.Endpoint)
	to.Exec("BEGIN; SELECT lo_unlink(1), lo_put(2, 0, 'new')") // uncommitted, so that the sessions see different objects
	s.Check("unreadable and different")(d.CopyLargeObjects(t.Context(), s.Conn, to.Conn))
	to.Want("old|new|old", "SELECT lo_get(1), lo_get(2), lo_get(3)")
	for _, size := range []int{3, 4} {
		s.Check("may be longer than %d bytes", size)(d.copyLargeObjectChunks(t.Context(), s.Conn, to.Conn, []string{"3"}, 0, size))
	}
}
