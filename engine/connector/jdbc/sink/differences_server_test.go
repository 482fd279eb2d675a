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
