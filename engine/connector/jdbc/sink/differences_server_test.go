//go:build databases

package sink

import (
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
)

const (
	wholeTable      = "table_path = t"
	withConstraints = generated + "create_constraints = true"
)

// wantPoorer checks that the differences are poorer types of exactly these columns.
func wantPoorer(t *testing.T, differences []report.Difference, columns ...string) {
	t.Helper()
	var got []string
	for _, d := range differences {
		got = append(got, strings.TrimPrefix(string(d.Code)+" "+d.Column, string(report.TypePoorer)+" "))
	}
	if !slices.Equal(got, columns) {
		t.Errorf("want poorer types of %v, got %+v", columns, differences)
	}
}

func TestOnlyPoorerTypesAreDifferences(t *testing.T) {
	t.Parallel()
	postgres := jdbctest.PostgresDB(t, `CREATE TABLE t (id serial PRIMARY KEY, name varchar(9) UNIQUE, price numeric(6,2) DEFAULT 0,
  at timestamp, amount numeric, doc jsonb, instant timestamptz, token uuid)`, "INSERT INTO t (doc) VALUES ('{}')")
	wantPoorer(t, copyDifferences(t, postgres, wholeTable, jdbctest.PostgresDB(t), withConstraints))
	mysql := jdbctest.MySQLDB(t, "mysql")
	wantPoorer(t, copyDifferences(t, postgres, wholeTable, mysql, withConstraints), "amount", "doc", "instant", "token")

	jdbctest.Exec(t, mysql, "DROP TABLE t", `CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, name varchar(9), at timestamp NULL,
  code varchar(9) COLLATE utf8mb4_bin UNIQUE, size enum('s', 'm'), doc json, email varchar(50) UNIQUE)`,
		`INSERT INTO t (doc, email) VALUES ('{"k": "v"}', 'Ann@example.com')`)
	wantPoorer(t, copyDifferences(t, mysql, wholeTable, jdbctest.MySQLDB(t, "mysql"), withConstraints))
	target := jdbctest.PostgresDB(t)
	before := copyDifferences(t, mysql, wholeTable, target, withConstraints)
	wantPoorer(t, before, "doc", "email")
	reporttest.Remedy(t, report.TypePoorer, before, func(report.Difference) []report.Difference {
		jdbctest.Exec(t, target, "DROP TABLE t",
			"CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false)",
			`CREATE TABLE t (id int PRIMARY KEY, name text, at timestamptz, code text, size text, doc jsonb,
  email text COLLATE any_case UNIQUE)`)
		after := copyDifferences(t, mysql, wholeTable, target, withConstraints)
		jdbctest.WantRows(t, jdbctest.Rows(t, target, "SELECT doc->>'k' FROM t WHERE email = 'ann@example.com'"), "v")
		return after
	})
}

func TestInstantsOfTheRepeatedHourAreCounted(t *testing.T) {
	t.Parallel()
	from := jdbctest.MySQLDB(t, "mysql", "CREATE TABLE t (id int PRIMARY KEY, at timestamp NULL)",
		"INSERT INTO t VALUES (1, '2024-10-27 00:30:00'), (2, '2024-10-27 01:30:00'), (3, '2024-10-27 02:30:00')")
	to := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY, at timestamptz)")
	inBerlin := to + "&options=-c%20TimeZone=Europe/Berlin"
	before := copyDifferences(t, from+"&serverTimezone=Europe/Berlin", wholeTable, inBerlin, generated)
	reporttest.Remedy(t, report.TimesShifted, before, func(d report.Difference) []report.Difference {
		wantDifference(t, d, "at", 2, "ambiguous")
		after := copyDifferences(t, from, wholeTable, inBerlin, generated)
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT to_char(at, 'HH24:MI') FROM t ORDER BY id"), "00:30", "01:30", "02:30")
		return after
	})
}

func TestJSONNumbersInParametersOfAQueryAreCounted(t *testing.T) {
	t.Parallel()
	db := jdbctest.MySQLDB(t, "mysql", "CREATE TABLE t (id int PRIMARY KEY, v json)")
	rows := []string{"+I|1|[0.30000000000000004]", "+I|2|[1.5]"}
	before := writeDifferences(t, db, "string", `query = "insert into t (id, v) values (?, ?)"`, rows...)
	reporttest.Remedy(t, report.ValuesRounded, before, func(d report.Difference) []report.Difference {
		wantDifference(t, d, "v", 1, "JSON")
		after := writeDifferences(t, db, "string", generated+"primary_keys = [id]", rows...)
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM t WHERE CAST(v AS CHAR) = '[0.30000000000000004]'"), "1")
		return after
	})
}

func TestInheritedRowsAndTruncatedNamesAreDifferences(t *testing.T) {
	t.Parallel()
	from := jdbctest.PostgresDB(t, "CREATE TABLE t (id int)", "CREATE TABLE child () INHERITS (t)",
		"INSERT INTO t VALUES (1)", "INSERT INTO child VALUES (1)")
	before := copyDifferences(t, from, wholeTable, jdbctest.SQLiteFile(t), generated)
	reporttest.Remedy(t, report.ReadIncomplete, before, func(report.Difference) []report.Difference {
		to := jdbctest.SQLiteFile(t)
		after := copyDifferences(t, from, `query = "select * from only t"`, to, generated)
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT id FROM t"), "1")
		return after
	})

	long := strings.Repeat("n", 70)
	file := jdbctest.SQLiteFile(t, "CREATE TABLE t ("+long+" INT)", "INSERT INTO t VALUES (1)")
	before = copyDifferences(t, file, wholeTable, jdbctest.PostgresDB(t), generated)
	reporttest.Remedy(t, report.SchemaDiffers, before, func(d report.Difference) []report.Difference {
		wantDifference(t, d, long, 0, "truncated")
		to := jdbctest.PostgresDB(t)
		after := copyDifferences(t, file, `query = "select `+long+` short from t"`, to, generated)
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT short FROM t"), "1")
		return after
	})
}

func TestATriggerThatDropsRowsIsReported(t *testing.T) {
	t.Parallel()
	from := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)")
	to := jdbctest.PostgresDB(t, "CREATE TABLE t (id bigint PRIMARY KEY)", "INSERT INTO t VALUES (0)",
		"CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'",
		"CREATE TRIGGER skip BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION skip()",
		"CREATE TRIGGER harmless AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION skip()")
	before := copyDifferences(t, from, wholeTable, to, generated)
	reporttest.Remedy(t, report.TargetDiscards, before, func(report.Difference) []report.Difference {
		jdbctest.Exec(t, to, "DROP TRIGGER skip ON t")
		after := copyDifferences(t, from, wholeTable, to, generated)
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT count(*) FROM t"), "2")
		return after
	})
}

func TestATriggerOfAPartitionThatDropsRowsIsReported(t *testing.T) {
	t.Parallel()
	from := jdbctest.SQLiteFile(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)")
	to := jdbctest.PostgresDB(t, "CREATE TABLE t (id bigint PRIMARY KEY) PARTITION BY RANGE (id)",
		"CREATE TABLE branch PARTITION OF t DEFAULT PARTITION BY RANGE (id)", "CREATE TABLE leaf PARTITION OF branch DEFAULT",
		"INSERT INTO t VALUES (0)", "CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'",
		"CREATE TRIGGER skip BEFORE INSERT ON leaf FOR EACH ROW EXECUTE FUNCTION skip()")
	found := reporttest.Find(t, report.TargetDiscards, copyDifferences(t, from, wholeTable, to, generated))
	if !strings.Contains(found.Example, "trigger skip of partition leaf") {
		t.Errorf("the difference is %+v", found)
	}
}

func TestACopyBesideItsSourceGetsIndexesWithFreeNames(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, `CREATE TABLE s (id bigint GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY,
  v text UNIQUE, n int CHECK (n > 0))`, "CREATE INDEX ON s (n)", "INSERT INTO s (n) VALUES (3)")
	if found := copyDifferences(t, db, "table_path = s", db, withConstraints); len(found) > 0 {
		t.Errorf("the differences are %+v", found)
	}
	const indexes = "SELECT indexname::text FROM pg_indexes WHERE schemaname = current_schema AND tablename = 't' ORDER BY 1"
	jdbctest.WantRows(t, jdbctest.Rows(t, db, indexes), "t_s_n_idx", "t_s_pkey", "t_s_v_key")
}

func TestPatternsMatchObjectsWhoseNamesNeedQuotes(t *testing.T) {
	t.Parallel()
	from := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)",
		`CREATE VIEW "Odd x" AS TABLE t`, `CREATE VIEW "Odd y" AS TABLE t`,
		`CREATE FUNCTION "Odd x"() RETURNS int LANGUAGE sql AS 'SELECT 1'`,
		`CREATE FUNCTION "Odd y"(int, text) RETURNS int LANGUAGE sql AS 'SELECT 1'`)
	const reading = `table_path = "t|Odd.*", use_regex = true, exclude_tables = ["Odd x"]`
	var causes []string
	for _, d := range copyDifferences(t, from, reading, jdbctest.SQLiteFile(t, "SELECT 1"), withConstraints) {
		if strings.Contains(d.Cause, "Odd") { // the database has objects of other tests
			causes = append(causes, d.Cause)
		}
	}
	slices.Sort(causes)
	jdbctest.WantRows(t, causes, "the target lacks function Odd y(integer,text)", "the target lacks view Odd y")
}
