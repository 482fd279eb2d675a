package mysql

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/record"
)

func TestUpsertsFindTheRefusedRow(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, _ server) {
		s.Exec("CREATE TABLE t (v varchar(3) UNIQUE, a tinyint, b bigint, PRIMARY KEY (b, a)); BEGIN")
		ctx, target := t.Context(), s.Target("t", 2, 1)
		bulk := s.Bulk(target)
		s.Check("keyed, required, grows")(bulk.Keyed(), bulk.Required(), bulk.Grows(), bulk.ForChanges(), bulk.ForKnownKeys())
		put := func(label string, columns ...string) {
			before, after := dialect.CutPieces(replaytest.Pieces(t, target.Input, columns...), 1)
			s.Check("%s", label)(bulk.Put(ctx, append(before, after...), s.Refuse))
			s.Want(`|1|1; '\|2|1; new|1|2`, "SELECT * FROM t ORDER BY b, a")
		}
		put("the last row of a key wins", `"old", "'\\", "new", null`, "1, 2, 1, 1", "2, 1, 2, 1")
		put("row 3 is too long", `"a", "b", "c", "long", "d"`, "5, 4, 3, 2, 1", "3, 3, 3, 3, 3")
		put("row 2 has the value of another", `"a", "b", "new", "c"`, "1, 2, 3, 4", "3, 3, 3, 3")
		for _, gone := range [][]dialect.Piece{
			replaytest.Pieces(t, target.Input, "null", "2", "1"), replaytest.Pieces(t, target.Input, "null, null", "9, 1", "9, 1"),
		} {
			s.Check("left before")(bulk.Left(ctx, gone))
			s.Check("remove")(bulk.Remove(ctx, gone, s.Refuse))
			s.Check("left after")(bulk.Left(ctx, gone))
		}
		s.Want("new|1|2", "SELECT * FROM t")
	})
}

// numbered returns the rows 1 to n of a table with an integer and another column, which is null but in the first row.
func numbered(t *testing.T, target *dialect.Target, n int, first string) []dialect.Piece {
	ids := make([]string, n)
	for i := range ids {
		ids[i] = fmt.Sprint(i + 1)
	}
	before, after := dialect.CutPieces(replaytest.Pieces(t, target.Input, strings.Join(ids, ","), first+strings.Repeat(",null", n-1)), 1)
	return append(before, after...)
}

func TestALoadWithWarningsIsRepeatedAsInserts(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, _ server) {
		s.Exec("CREATE TABLE t (id int PRIMARY KEY, v varchar(5)); BEGIN")
		ctx, target := t.Context(), s.Target("t", 0)
		bulk := s.Bulk(target)
		s.Check("row 0 is too long")(bulk.Put(ctx, numbered(t, target, 1000, `"too long"`), s.Refuse))
		for _, n := range []int{1000, 999, 1001, 1002, 1003} {
			s.Check("%d rows", n)(bulk.Put(ctx, numbered(t, target, n, fmt.Sprintf(`"\t\n\\N%d"`, n%10)), s.Refuse))
			s.Want(fmt.Sprintf("%d|1|\t\n\\N%d", max(n, 1000), n%10), "SELECT COUNT(*), COUNT(v), MAX(v) FROM t")
		}
		rows := numbered(t, target, 1001, "null")
		s.Check("left")(bulk.Left(ctx, rows))
		s.Check("remove")(bulk.Remove(ctx, rows, s.Refuse))
		s.Want("1002; 1003", "SELECT id FROM t")
		bulk.(*mysqlTable).limit = 1
		s.Check("a small packet has one row")(bulk.Put(ctx, numbered(t, target, 2, "null"), s.Refuse))
		s.Check("or one key")(bulk.Remove(ctx, numbered(t, target, 2, "null"), s.Refuse))
		s.Exec("TRUNCATE t; ALTER TABLE t ENGINE MyISAM; BEGIN")
		target.Keys = nil
		s.Check("MyISAM cannot repeat")(s.Bulk(target).Put(ctx, numbered(t, target, 1000, `"too long"`), s.Refuse))
		s.Exec("DROP TABLE t; CREATE TABLE t (id int, v bit(8)); BEGIN")
		s.Check("a type that is not loaded")(s.Bulk(target).Put(ctx, numbered(t, target, 1000, `"1"`), s.Refuse))
	})
}

func TestALoadTakesEveryPlainType(t *testing.T) {
	s, _ := replay(t, "mariadb",
		"CREATE TABLE t (a bool, b smallint, c bigint, d decimal(3,1), e double, f date, g time, h datetime, i timestamp, j text); BEGIN")
	target := s.Target("t")
	const moment = "1767323045000000"
	rows := replaytest.Pieces(t, target.Input, "true", "2", "3", `"4.5"`, "6.5", `"2026-01-02"`, `"03:04:05"`, moment, moment, `"it's"`)
	rows[0].Rows = make([]int, 1000)
	s.Check("put")(s.Bulk(target).Put(t.Context(), rows, s.Refuse))
	s.Want("Com_load|1", "SHOW STATUS LIKE 'Com_load'")
	s.Want("true|2|3|4.5|6.5|2026-01-02|03:04:05|2026-01-02 03:04:05|2026-01-02 03:04:05|it's", "SELECT * FROM t LIMIT 1")
}

func TestOnlyTheErrorValueOfAnEnumIsLetThrough(t *testing.T) {
	s, _ := replay(t, "mysql", "CREATE TABLE t (id int PRIMARY KEY, e enum('a'), f enum('', 'a') NOT NULL); BEGIN")
	ctx, target := t.Context(), s.Target("t", 0)
	s.Check("required for another system")(s.Bulk(target).Required())
	target.Input.Columns[1].Verbatim, target.Input.Columns[2].Verbatim = true, true
	bulk := s.Bulk(target)
	s.Check("required")(bulk.Required())
	s.Check("error value")(bulk.Put(ctx, replaytest.Pieces(t, target.Input, "1, 2, 3", `"a", "", null`, `"", "", ""`), s.Refuse))
	s.Check("with an unknown member")(bulk.Put(ctx, replaytest.Pieces(t, target.Input, "4", `""`, `"x"`), s.Refuse))
	s.Check("with a forbidden null")(bulk.Put(ctx, replaytest.Pieces(t, target.Input, "4", `""`, "null"), s.Refuse))
	s.Want("1|1; 2|0; 3|", "SELECT id, e + 0 FROM t")
}

func TestJSONKeepsItsNumbers(t *testing.T) {
	s, d := replay(t, "mysql", "CREATE TABLE t (id smallint PRIMARY KEY, doc json); SET sql_mode = 'NO_BACKSLASH_ESCAPES'; BEGIN")
	ctx, target := t.Context(), s.Target("t", 0)
	const exact = `{"a": [12345678901234567890.12, 0.30000000000000004, true, false, null], "it's": "\"\\"}`
	rows := replaytest.Pieces(t, target.Input, "4, 3, 2, 1", fmt.Sprintf(`"[1.5]", %q, "1e999", null`, exact))
	for row := range 4 {
		s.Check("assignments of row %d", row)(d.ExactAssignments(ctx, s.Conn, target, rows[0].Batch, row))
	}
	isSafe := d.ExactParameter(target, 1)
	s.Check("safe as parameters")(d.ExactParameter(target, 0) == nil, isSafe([]byte("1.50")), isSafe([]byte("[1e5")), isSafe([]byte(exact)))
	target.Info = nil
	target.Input.Catalog, target.Input.Columns[1].Content = "PostgreSQL", record.JSON
	bulk := s.Bulk(target)
	s.Check("required")(bulk.Required())
	s.Check("put")(bulk.Put(ctx, rows, s.Refuse))
	s.Want("1|; 3|"+exact+"; 4|[1.5]", "TABLE t")
}

// MariaDB stands in for Doris, whose statements it understands too.
func TestWithoutTransactionsOnlyRefusedRowsAreLeftOut(t *testing.T) {
	s, _ := replay(t, "mariadb", "CREATE TABLE t (id int PRIMARY KEY, v varchar(1))")
	doris := replaytest.Connect(t, s.Golden, dialectOf(jdbcurl.Doris), s.Endpoint)
	target := doris.Target("t", 0)
	bulk := doris.Bulk(target)
	s.Check("table, keyed, required")(target.Info, bulk.Keyed(), bulk.Required())
	before, after := dialect.CutPieces(replaytest.Pieces(t, target.Input, "5, 1, 2, 1, 3", `"e", "x", "long", "a", "c"`), 1)
	s.Check("put")(bulk.Put(t.Context(), append(before, after...), s.Refuse))
	s.Want("1|a; 3|c; 5|e", "SELECT * FROM t")
}

func TestAPipelineStopsAtItsFirstFailure(t *testing.T) {
	s, d := replay(t, "mariadb", "CREATE TABLE t (id int PRIMARY KEY)")
	ctx, c := t.Context(), s.Conn
	for _, attempt := range []string{"new keys", "known keys"} {
		s.Check("%s", attempt)(dialect.InPipelinedTransaction(ctx, ctx, c, d, func(ctx context.Context) error {
			s.Exec("SAVEPOINT a", "INSERT INTO t VALUES (1), (2), (3)", "UPDATE t SET id = 0 WHERE 'a' = '?'", "RELEASE SAVEPOINT a")
			result, err := c.ExecContext(ctx, "DELETE FROM t WHERE id > ?", []byte("1"))
			if err != nil {
				return err
			}
			s.Check("deleted")(result.RowsAffected())
			s.Exec("INSERT INTO t VALUES (4)")
			s.Want("1; 4", "SELECT * FROM t")
			return dialect.ExecAll(ctx, c, d, "DO 1", "DELETE FROM t WHERE id = 4")
		}))
		s.Want("1", "SELECT * FROM t")
	}
	s.Check("after DDL, errors are not hidden")(dialect.Pipelined(ctx, c, d, func(ctx context.Context) error {
		return errors.Join(d.RequireAbsent(ctx, c, pathOf("u")), dialect.ExecAll(ctx, c, d, "CREATE TABLE u (b bit(8))", "DELETE FROM missing"))
	}))
	s.Check("batch")(dialect.Prefetch(ctx, c, d, []string{"SELECT 1, NULL", "SELECT nothing", "SELECT 'a' UNION SELECT 'b'", "DO 4"}))
	statement, err := c.PrepareContext(ctx, "DO ?")
	if err != nil {
		t.Fatal(err)
	}
	defer statement.Close()
	for _, value := range []string{"12345678", "123456789"} {
		_, err := statement.ExecContext(ctx, []byte(value))
		s.Check("a parameter of %d bytes", len(value))(err)
	}
	driverOf(t, s).answers["question"] = 1
	s.Check("answers after a reset")(driverOf(t, s).ResetSession(ctx), driverOf(t, s).Answers())
}

func TestADefaultKeepsItsBackslashesInEveryMode(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, d server) {
		const value = `é\n`
		for _, mode := range []string{"", "NO_BACKSLASH_ESCAPES"} {
			s.Exec("SET sql_mode = '" + mode + "'; CREATE TABLE t (id int); INSERT INTO t VALUES (1)")
			for i, typ := range []string{"VARCHAR(9) CHARACTER SET latin1", "LONGTEXT"} {
				s.Exec(fmt.Sprintf("ALTER TABLE t ADD c%d %s DEFAULT %s", i, typ, d.Constant(value, typ)))
				s.Want(value, fmt.Sprintf("SELECT c%d FROM t", i))
			}
			s.Exec("DROP TABLE t")
		}
	})
}
