//go:build databases

package sink

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const (
	firstUUID  = "0b5e7c1a-52d4-4c7e-9f3b-6a1d2e3f4a5a"
	secondUUID = "0b5e7c1a-52d4-4c7e-9f3b-6a1d2e3f4a5b"
	objectID   = "65e1a0c0f1d2c3b4a596877a"
	keyedByID  = generated + "primary_keys = [id]\n"
)

func typedJob(t *testing.T, native bool) plugin.Job {
	job := jdbctest.Job(t)
	job.NativeTypes = native
	return job
}

func typedSink(t *testing.T, native bool, db string, in *record.Schema, writing string) *sink {
	t.Helper()
	s, err := factory.New(t.Context(), typedJob(t, native), in, jdbctest.Options(t, Spec(), db, writing))
	if err != nil {
		t.Fatal(err)
	}
	return s.(*sink)
}

// writeAll writes rows that the table must accept, and returns the differences of the run.
func writeAll(t *testing.T, s *sink, rows ...string) []report.Difference {
	t.Helper()
	task, rejected := jdbctest.Tolerant(t)
	if err := write(t, s, task, batch(t, s.Input, rows...)); err != nil || len(*rejected) > 0 {
		t.Fatalf("%v, rejected rows %v", err, *rejected)
	}
	return task.Differences.List()
}

// meaningfulTable has a UUID, a JSON value and an ObjectId.
func meaningfulTable() *record.Schema {
	in := jdbctest.SchemaOf("id string", "doc string", "oid string")
	in.Columns[0].Content = record.UUID
	in.Columns[1].Content = record.JSON
	in.Columns[2].Content = record.ObjectID
	return in
}

func wantTypes(t *testing.T, db, want string) {
	t.Helper()
	query := "SELECT string_agg(format_type(atttypid, atttypmod), ' ' ORDER BY attnum) FROM pg_attribute " +
		"WHERE attrelid = 't'::regclass AND attnum > 0"
	if strings.HasPrefix(db, "jdbc:mysql:") {
		query = "SELECT group_concat(column_type ORDER BY ordinal_position SEPARATOR ' ') FROM information_schema.columns " +
			"WHERE table_schema = DATABASE() AND table_name = 't'"
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, db, query), want)
}

// pendingChange returns the statements with which a sink follows a change of the column with the same name.
func pendingChange(t *testing.T, s *sink, kind record.ChangeKind, c record.Column) (statements []string) {
	t.Helper()
	change := record.ColumnChange{Kind: kind, OldName: c.Name, Column: c}
	err := s.connected(t.Context(), func(conn *sql.Conn) (err error) {
		statements, err = s.PendingAlterations(t.Context(), conn, change)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return statements
}

func TestATableKeepsTheTypesWithWhichItWasCreated(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for _, c := range []struct{ part, compatible, native string }{
		{"postgres", "text text text", "uuid json text"},
		{"mysql", "varchar(768) longtext longtext", "char(36) json char(24)"},
		{"mariadb", "varchar(768) longtext longtext", "char(36) longtext char(24)"},
	} {
		for native, types := range map[bool]string{false: c.compatible, true: c.native} {
			t.Run(fmt.Sprint(c.part, " ", native), func(t *testing.T) {
				t.Parallel()
				open := jdbctest.MySQLDB
				if c.part == "postgres" {
					open = jdbctest.PostgresOf
				}
				db, in := open(t, c.part), meaningfulTable()
				first, second := "|"+firstUUID+"|[1]|"+objectID, "|"+secondUUID+"|[2]|"+objectID
				found := writeAll(t, typedSink(t, native, db, in, keyedByID), "+I"+first)
				for _, writing := range []string{"data_save_mode = DROP_DATA", "evolve_schema = true", ""} {
					other := typedSink(t, !native, db, in, keyedByID+writing)
					found = append(found, writeAll(t, other, "+I"+first, "+I"+second)...)
					found = append(found, writeAll(t, other, "-D"+first, "-U"+second, "+U|"+secondUUID+"|[3]|"+objectID)...)
					jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT * FROM t"), secondUUID+"|[3]|"+objectID)
					wantTypes(t, db, types)
				}
				if native == (len(found) > 0) {
					t.Errorf("the differences are %+v", found)
				}
				for _, column := range in.Columns[1:] {
					statements := pendingChange(t, typedSink(t, !native, db, in, keyedByID), record.ModifyColumn, column)
					if len(statements) > 0 {
						t.Errorf("an unchanged column is altered: %q", statements)
					}
				}
			})
		}
	}
}

func TestNativeTypesBetweenPostgreSQLAndMySQL(t *testing.T) {
	t.Parallel()
	from := jdbctest.PostgresDB(t, "CREATE TABLE t (id uuid PRIMARY KEY, doc jsonb, at timestamptz)",
		"INSERT INTO t VALUES ('"+firstUUID+`', '{"n": 12345678901234567890.12}', '2040-03-01 02:00:00.123456+08')`)
	mysql := jdbctest.MySQLDB(t, "mysql")
	for _, writing := range []string{generated, generated + "schema_save_mode = RECREATE_SCHEMA"} {
		found := jobDifferences(t, typedJob(t, true), from, wholeTable, mysql, writing)
		wantPoorer(t, found, "at")
		wantPoorer(t, report.Failures(found)) // a note, because the column has the times of UTC
		wantTypes(t, mysql, "char(36) json datetime(6)")
		jdbctest.WantRows(t, jdbctest.Rows(t, mysql, "SELECT doc->>'$.n', CAST(at AS CHAR) FROM t"),
			"12345678901234567890.12|2040-02-29 18:00:00.123456")
	}
	back := jdbctest.PostgresDB(t)
	wantPoorer(t, jobDifferences(t, typedJob(t, true), mysql, wholeTable, back, generated))
	wantTypes(t, back, "character varying(36) jsonb timestamp without time zone")
	jdbctest.WantRows(t, jdbctest.Rows(t, back, "SELECT doc->>'n' FROM t"), "12345678901234567890.12")
}

func TestNativeArraysInstantsAndAddedColumnsInPostgreSQL(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t)
	in := jdbctest.SchemaOf("id int", "tokens array<string>", "at timestamp", "doc string")
	in.Columns[1].Content = record.UUID
	in.Columns[2].Zone = time.FixedZone("+08:00", 8*3600)
	in.Columns[3].Content = record.JSON
	const exact = `{"a":"\u0000","a":1e2}`
	row := `+I|1|["` + firstUUID + `"]|2024-03-01 08:00:00|` + exact
	wantPoorer(t, writeAll(t, typedSink(t, true, db, in.WithColumns(in.Columns[:1]), keyedByID), "+I|1"))
	wantPoorer(t, writeAll(t, typedSink(t, true, db, in, keyedByID+"evolve_schema = true"), row))
	wantTypes(t, db, "integer uuid[] timestamp with time zone json")
	const values = "SELECT tokens[1]::text, to_char(at AT TIME ZONE 'UTC', 'HH24'), doc::text FROM t"
	jdbctest.WantRows(t, jdbctest.Rows(t, db, values), firstUUID+"|00|"+exact)
	for _, column := range in.Columns {
		statements := pendingChange(t, typedSink(t, false, db, in, keyedByID), record.ModifyColumn, column)
		if len(statements) > 0 {
			t.Errorf("an unchanged column is altered: %q", statements)
		}
	}
}

func TestTextsThatATypeNormalizesAreCounted(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (id uuid PRIMARY KEY, doc jsonb)")
	in := jdbctest.SchemaOf("id string", "doc string")
	in.Columns[1].Content = record.JSON
	rows := []string{"+I|" + firstUUID + `|{"a":1,"a":2}`, "+I|" + strings.ToUpper(secondUUID) + `|{"a":1}`}
	before := writeAll(t, typedSink(t, false, db, in, keyedByID), rows...)
	if len(before) != 2 {
		t.Fatalf("the differences are %+v", before)
	}
	for _, d := range before {
		wantDifference(t, d, d.Column, 1, map[string]string{"id": "converted to UUIDs", "doc": "repeat a key"}[d.Column])
	}
	reporttest.Remedy(t, report.ValuesChanged, before[:1], func(report.Difference) []report.Difference {
		jdbctest.Exec(t, db, "DROP TABLE t", "CREATE TABLE t (id text PRIMARY KEY, doc text)")
		return writeAll(t, typedSink(t, false, db, in, keyedByID), rows...)
	})
}

func TestJSONColumnsReportWhatPlainTextsAndArraysLose(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (doc jsonb, docs jsonb)")
	texts := writeAll(t, typedSink(t, true, db, jdbctest.SchemaOf("doc string"), generated), `+I|{"a":1,"a":2}`)
	wantDifference(t, texts[0], "doc", 1, "repeat a key")
	arrays := jdbctest.SchemaOf("docs array<string>")
	arrays.Columns[0].Content = record.JSON
	wantPoorer(t, writeAll(t, typedSink(t, true, db, arrays, generated), `+I|["1"]`), "docs")
}

func TestMySQLAcceptsTheLimitsOfItsColumns(t *testing.T) {
	t.Parallel()
	db := jdbctest.MySQLDB(t, "mysql",
		"CREATE TABLE t (n int unsigned NOT NULL, price decimal(4,2), day date, at timestamp(3) NULL)")
	in := jdbctest.SchemaOf("n bigint", "price decimal(9,2)", "day date", "at timestamp")
	s := typedSink(t, false, db, in, generated)
	task, rejected := jdbctest.Tolerant(t)
	limits, err := s.Limits(t.Context(), task, in)
	if err != nil || !limits[0].NotNull || limits[1].NotNull {
		t.Fatalf("%+v, %v", limits, err)
	}
	least, greatest := "+I", "+I"
	for _, l := range limits {
		least += "|" + l.Min
		greatest += "|" + l.Max
	}
	beyond := []string{"+I|4294967296|∅|∅|∅", "+I|1|100|∅|∅", "+I|1|∅|∅|2038-01-19 03:14:08"}
	if err := write(t, s, task, batch(t, in, append(beyond, least, greatest)...)); err != nil || len(*rejected) != len(beyond) {
		t.Fatalf("%v, rejected rows %v", err, *rejected)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT concat_ws('|', n, price, day, at) FROM t ORDER BY n"),
		"0|-99.99|0001-01-01|1970-01-01 00:00:01.000", "4294967295|99.99|9999-12-31|2038-01-19 03:14:07.999")
	for _, row := range *rejected {
		if !advice.HasColumnType(row.Err) || !strings.Contains(row.Err.Error(), "out_of_range") {
			t.Errorf("the error names no way out: %v", row.Err)
		}
	}
}

func TestAColumnKeepsInstantsOrTheLocalTimesOfItsSource(t *testing.T) {
	t.Parallel()
	zone := time.FixedZone("+08:00", 8*3600)
	local, exact := jdbctest.SchemaOf("id timestamp"), jdbctest.SchemaOf("id timestamp_tz")
	local.Columns[0].Zone = zone
	exact.Columns[0].LocalZone = zone
	run := func(t *testing.T, native bool, db, writing string) []report.Difference {
		if native {
			return writeAll(t, typedSink(t, true, db, exact, keyedByID+writing), "+I|2024-03-01T00:00:00Z")
		}
		return writeAll(t, typedSink(t, false, db, local, keyedByID+writing), "+I|2024-03-01 08:00:00")
	}
	for name, open := range map[string]func(*testing.T) string{
		"postgres": func(t *testing.T) string { return jdbctest.PostgresDB(t) },
		"mysql":    func(t *testing.T) string { return jdbctest.MySQLDB(t, "mysql") },
		"sqlite":   func(t *testing.T) string { return jdbctest.SQLiteFile(t) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const hours = "SELECT substr(CAST(id AS CHAR(30)), 12, 2) FROM t"
			db := open(t)
			run(t, false, db, "")
			before := run(t, true, db, "evolve_schema = true")
			reporttest.Remedy(t, report.TimesShifted, before, func(report.Difference) []report.Difference {
				jdbctest.WantRows(t, jdbctest.Rows(t, db, hours), "08")
				jdbctest.Exec(t, db, "DROP TABLE t")
				return slices.Concat(run(t, true, db, ""), run(t, true, db, "data_save_mode = DROP_DATA"), run(t, true, db, ""))
			})
			jdbctest.WantRows(t, jdbctest.Rows(t, db, hours), "00")
			run(t, false, db, "")
			jdbctest.WantRows(t, jdbctest.Rows(t, db, hours), "00")
		})
	}
	t.Run("key of an application", func(t *testing.T) {
		t.Parallel()
		const hours = "SELECT extract(hour FROM id AT TIME ZONE 'UTC')::int FROM t"
		db := jdbctest.PostgresDB(t, "CREATE TABLE t (id timestamptz PRIMARY KEY)")
		run(t, false, db, "")
		if found := run(t, true, db, ""); len(found) != 1 || !strings.Contains(found[0].Remedy, "comment with [instants]") {
			t.Errorf("shifted keys are reported as %+v", found)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, hours), "8")
		jdbctest.Exec(t, db, "TRUNCATE t")
		if found := slices.Concat(run(t, true, db, ""), run(t, true, db, ""), run(t, false, db, "")); len(found) > 0 {
			t.Errorf("exact keys are reported as %+v", found)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, hours), "0")
	})
	t.Run("text in postgres", func(t *testing.T) {
		t.Parallel()
		db := jdbctest.PostgresDB(t, "CREATE TABLE t (id text PRIMARY KEY)")
		run(t, false, db, "")
		run(t, true, db, "")
		run(t, true, db+"&options=-c%20TimeZone=Asia/Tokyo", "")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM t"), "2024-03-01 08:00:00")
	})
}
