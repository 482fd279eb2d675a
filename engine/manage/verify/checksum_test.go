//go:build databases

package verify_test

import (
	"cmp"
	"database/sql"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/jdbc/jdbctest"
	_ "seikan/engine/connector/mysqlcdc"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/connpool"
	_ "seikan/engine/transform/replace"
)

var servers = []string{"postgres", "mysql", "mariadb"}

// dialects has a server for each dialect that computes checksums.
var dialects = []string{"postgres", "mariadb"}

// database is a new schema or database on a server.
type database struct {
	url string
	db  *sql.DB
}

func newDatabase(t testing.TB, server string) database {
	t.Helper()
	if server == "postgres" {
		url := jdbctest.PostgresDB(t)
		return database{url, jdbctest.Pool(t, url)}
	}
	url := jdbctest.MySQLDB(t, server)
	return database{url, jdbctest.Pool(t, url)}
}

func (d database) exec(t testing.TB, statements ...string) {
	t.Helper()
	for _, s := range statements {
		if _, err := d.db.Exec(s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
}

// copyJob returns a job that copies a table. source and sink are further options.
func copyJob(fromURL, from, source, toURL, to, sink string) string {
	return fmt.Sprintf(`env {}
source { Jdbc { url = %q, table_path = %s
%s } }
sink { Jdbc { url = %q, generate_sink_sql = true, table = %s
%s } }`, fromURL, from, source, toURL, to, sink)
}

// planned returns a function that compares the tables of a job, as the command line does.
func planned(t testing.TB, text string) func(verify.Options) *verify.Comparison {
	t.Helper()
	file, err := job.Parse("job.conf", []byte(text), job.Options{})
	if err != nil {
		t.Fatal(err)
	}
	common := plugin.Job{Log: slog.New(slog.NewTextHandler(t.Output(), nil))}
	common.Connections = connpool.New(connpool.IdleTimeout, connpool.MaxIdle, common.Log)
	t.Cleanup(func() { common.Connections.Close() })
	p, err := plan.Build(t.Context(), file, common)
	if err != nil {
		t.Fatal(err)
	}
	return func(o verify.Options) *verify.Comparison {
		t.Helper()
		o.Limit = 100
		c, err := verify.Job(t.Context(), p, common, o)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
}

// wantSameResult checks that checksums do not change the result, and returns the comparison that may use them.
func wantSameResult(t *testing.T, compare func(verify.Options) *verify.Comparison, o verify.Options) *verify.Comparison {
	t.Helper()
	c := compare(o)
	if got, want := c.Results()[0].Result, compare(o.WithoutChecksums()).Results()[0].Result; !reflect.DeepEqual(got, want) {
		t.Errorf("with checksums: %+v\nwithout: %+v", got, want)
	}
	return c
}

// similar is two values of a type, as SQL, that a checksum might confuse.
type similar struct{ typ, a, b string }

var similarInAll = []similar{
	{"varchar(9)", "NULL", "''"},
	{"varchar(9)", "NULL", "'null'"},
	{"varchar(9)", "'a'", "'a '"},
	{"varchar(9)", "'a'", "'A'"},
	{"varchar(9)", "'e'", "'é'"},
	{"text", "NULL", "''"},
	{"text", "repeat('x', 2000)", "concat(repeat('x', 1999), 'y')"},
	{"char(3)", "'a'", "' a'"},
	{"int", "NULL", "0"},
	{"bigint", "9007199254740992", "9007199254740993"},
	{"decimal(50,20)", "1.00000000000000000001", "1.00000000000000000002"},
	{"float4", "1.0000001", "1.0000002"},
	{"float8", "0.1", "0.10000000000000002"},
	{"float8", "1.2345678901234567e-300", "1.2345678901234569e-300"},
	{"float8", "-1.2345678901234567e-14", "-1.234567890123457e-14"},
	{"time(6)", "'10:00:00.000001'", "'10:00:00.000002'"},
	{"json", "NULL", "'null'"},
	{"json", `'{"a": 1}'`, `'{"a": "1"}'`},
}

var similarInPostgres = []similar{
	{"timestamptz", "'2024-10-27 00:30+00'", "'2024-10-27 01:30+00'"}, // the same local time in Berlin
	{"timestamp(3)", "'infinity'", "'-infinity'"},
	{"bytea", "NULL", "''"},
	{"text[]", "'{NULL}'", `'{"NULL"}'`},
	{"int[]", "'{1}'", "'[0:0]={1}'"},
	{"interval", "'1 day'", "'24 hours'"},
	{"mood", "NULL", "''"},
	{"pair", "NULL", "'(,)'"},
	{"instant", "'2024-10-27 00:30+00'", "'2024-10-27 01:30+00'"},
	{"point", "'(0.1,0)'", "'(0.10000000000000002,0)'"},
}

var similarInMySQL = []similar{
	{"timestamp(6) NULL", "'2024-10-27 00:30:00.000001'", "'2024-10-27 00:30:00.000002'"},
	{"timestamp NULL", "NULL", "'0000-00-00'"},
	{"datetime", "NULL", "'0000-00-00'"},
	{"tinyint(1)", "1", "2"},
	{"bigint unsigned", "18446744073709551614", "18446744073709551615"},
	{"bit(64)", "x'ffffffffffffffff'", "x'fffffffffffffffe'"},
	{"varbinary(9)", "x'ff'", "x'fe'"},
	{"varbinary(9)", "x'61'", "x'6100'"},
	{"blob", "x'ff'", "x'fe'"},
	{"varchar(9) CHARACTER SET latin1", "'é'", "'è'"},
	{"enum('', 'a')", "NULL", "''"},
	{"year", "NULL", "0"},
	{"point", "point(0.1, 0)", "point(0.10000000000000002, 0)"},
}

// TestChecksumsTellSimilarValuesApart has a column for each pair of values, and a row in which only that column differs. Each row
// is in a range of its own, so that no other difference causes it to be read.
func TestChecksumsTellSimilarValuesApart(t *testing.T) {
	t.Parallel()
	for _, server := range servers {
		t.Run(server, func(t *testing.T) {
			t.Parallel()
			from, to := newDatabase(t, server), newDatabase(t, server)
			pairs, session := append(similarInMySQL, similarInAll...), "&serverTimezone=Asia/Tokyo"
			if server == "postgres" {
				pairs, session = append(similarInPostgres, similarInAll...), "&options=-c%20TimeZone=Europe/Berlin%20-c%20extra_float_digits=-5"
			}
			columns, values := "id int PRIMARY KEY", ""
			var changes []string
			for i, p := range pairs {
				columns += fmt.Sprintf(", c%d %s", i, p.typ)
				values += ", " + p.a
				changes = append(changes, fmt.Sprintf("UPDATE t SET c%d = %s WHERE id = %d", i, p.b, i*3))
			}
			var rows []string
			for id := range len(pairs) * 3 {
				rows = append(rows, fmt.Sprintf("(%d%s)", id, values))
			}
			for _, d := range []database{from, to} {
				d.db.SetMaxOpenConns(1)
				if server == "postgres" {
					d.exec(t, "CREATE TYPE mood AS ENUM ('', 'a'); CREATE TYPE pair AS (a int, b int); CREATE DOMAIN instant AS timestamptz")
				} else {
					d.exec(t, "SET sql_mode = ''")
				}
				d.exec(t, "CREATE TABLE t ("+columns+")", "INSERT INTO t VALUES "+strings.Join(rows, ", "))
			}
			compare := planned(t, copyJob(from.url, "t", "use_select_count = true", to.url+session, "t", ""))
			if _, equal := wantSameResult(t, compare, verify.Options{}).UsedChecksums(); !equal {
				t.Error("the checksums of equal tables are not equal")
			}

			to.exec(t, changes...)
			c := compare(verify.Options{}.InParts(2))
			if used, _ := c.UsedChecksums(); !used {
				t.Error("no checksums were used")
			}
			found := map[string]bool{}
			for _, row := range c.Results()[0].Rows {
				found[row.Changes[0].Column] = true
			}
			for i, p := range pairs {
				if !found[fmt.Sprint("c", i)] {
					t.Errorf("%s: %s is taken for %s", p.typ, p.a, p.b)
				}
			}
		})
	}
}

// TestChecksumsDoNotChangeTheResult compares tables with and without checksums. The tables have the columns id, a and b.
func TestChecksumsDoNotChangeTheResult(t *testing.T) {
	t.Parallel()
	const (
		keyed   = "id int PRIMARY KEY, a varchar(9), b varchar(9)"
		keyless = "id int, a varchar(9), b varchar(9)"
		byText  = "id varchar(9) PRIMARY KEY, a varchar(9), b varchar(9)"
		rows    = "(1, 'a', 'b'), (2, 'c', 'd'), (3, 'e', 'f'), (4, 'g', 'h'), (5, 'i', 'j')"
	)
	cases := []struct {
		name, only             string // only is the server of a case that needs no other
		columns, targetColumns string
		rows, targetRows       string
		source, sink, after    string
		equal, read            bool // read: no checksums are used
	}{
		{name: "equal", only: "mariadb", columns: keyed, rows: rows, equal: true},
		{name: "equal without a key", columns: keyless, rows: rows + ", " + rows, equal: true},
		{name: "equal by a text", only: "mariadb", columns: byText, rows: rows, equal: true},
		{name: "changed by a text", only: "mariadb", columns: byText, rows: rows, targetRows: strings.Replace(rows, "j", "k", 1)},
		{name: "between columns", columns: keyed, rows: "(1, 'a,1,b', '')", targetRows: "(1, 'a', 'b,0,')"},
		{name: "null between columns", columns: keyed, rows: "(1, 'a', NULL)", targetRows: "(1, NULL, 'a')"},
		{name: "between rows", columns: keyed, rows: "(1, 'a', 'x'), (2, 'b', 'x')", targetRows: "(1, 'b', 'x'), (2, 'a', 'x')"},
		{name: "pairs", columns: keyless, rows: "(1, 'a', 'b'), (1, 'a', 'b')", targetRows: "(2, 'c', 'd'), (2, 'c', 'd')"},
		{name: "below the keys", only: "mariadb", columns: keyed, rows: rows, targetRows: rows + ", (-9, 'a', 'b')"},
		{name: "above the keys", columns: keyed, rows: rows, targetRows: rows + ", (99, 'a', 'b')"},
		{name: "null key", columns: keyed, targetColumns: keyless, rows: rows, targetRows: rows + ", (NULL, 'a', 'b')",
			sink: "enable_upsert = false"},
		{name: "repeated key", only: "mariadb", columns: keyless, rows: "(1, 'a', 'b'), (1, 'c', 'd')", sink: "primary_keys = [id]", read: true},
		{name: "other type", columns: keyed, targetColumns: strings.Replace(keyed, "int", "bigint", 1), rows: rows, equal: true, read: true},
		{name: "condition", only: "mariadb", columns: keyed, rows: rows, source: `where_condition = "where id > 1"`, read: true},
		{name: "bounds", only: "mariadb", columns: keyed, rows: rows, source: "partition_column = id, partition_lower_bound = 2", read: true},
		{name: "transform", only: "mariadb", columns: keyed, rows: rows, read: true,
			after: "transform { Replace { replace_field = a, pattern = a, replacement = z } }"},
		{name: "same bytes", only: "mariadb", columns: keyed + " CHARACTER SET latin1", targetColumns: keyed + " CHARACTER SET utf8mb4",
			rows: "(1, 'a', 'Ã©')", targetRows: "(1, 'a', 'é')"},
		{name: "same characters", only: "mariadb", columns: keyed + " CHARACTER SET latin1", targetColumns: keyed + " CHARACTER SET utf8mb4",
			rows: "(1, 'a', 'é')", equal: true},
	}
	for _, server := range dialects {
		t.Run(server, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, server)
			for i, c := range cases {
				if c.only != "" && c.only != server {
					continue
				}
				t.Run(c.name, func(t *testing.T) {
					from, to := fmt.Sprint("a", i), fmt.Sprint("b", i)
					d.exec(t, "CREATE TABLE "+from+" ("+c.columns+")", "INSERT INTO "+from+" VALUES "+c.rows,
						"CREATE TABLE "+to+" ("+cmp.Or(c.targetColumns, c.columns)+")", "INSERT INTO "+to+" VALUES "+cmp.Or(c.targetRows, c.rows))
					compare := planned(t, copyJob(d.url, from, "use_select_count = true\n"+c.source, d.url, to, c.sink)+"\n"+c.after)
					compared := wantSameResult(t, compare, verify.Options{}.InParts(2))
					if r := compared.Results()[0]; r.Equal() != c.equal {
						t.Errorf("the result is %+v", r.Result)
					}
					if used, equal := compared.UsedChecksums(); used == c.read || (used && equal != c.equal) {
						t.Errorf("checksums were used: %t, and were equal: %t", used, equal)
					}
				})
			}
		})
	}
}

func TestChecksumsOfAChangeStreamLeadToARepair(t *testing.T) {
	t.Parallel()
	for _, server := range dialects {
		t.Run(server, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, server)
			const columns = " (id int PRIMARY KEY, name varchar(9), at timestamp NULL, day date)"
			d.exec(t, "CREATE TABLE a"+columns, "CREATE TABLE b"+columns,
				"INSERT INTO a VALUES (1, 'a', '2024-12-31 10:00', '2024-12-31'), (2, 'b', NULL, NULL)", "INSERT INTO b SELECT * FROM a")
			address, _, _ := strings.Cut(d.url, "?")
			name := address[strings.LastIndexByte(address, '/')+1:]
			source := "MySQL-CDC { server-time-zone = Asia/Tokyo"
			if server == "postgres" {
				name = d.url[strings.LastIndexByte(d.url, '=')+1:]
				source = "Postgres-CDC { slot.name = " + name
			}
			user, password := strings.ToUpper(server)+"_USER", strings.ToUpper(server)+"_PASSWORD"
			account := parts.Env(t, server, user, password)
			compare := planned(t, fmt.Sprintf(`env { job.mode = STREAMING }
source { %s, base-url = %q, username = %q, password = %q, table-names = ["%s.a"] } }
sink { Jdbc { url = %q, generate_sink_sql = true, table = b, primary_keys = [id] } }`,
				source, address, account[user], account[password], name, d.url))
			if _, equal := wantSameResult(t, compare, verify.Options{}).UsedChecksums(); !equal {
				t.Error("the checksums of equal tables are not equal")
			}
			d.exec(t, "UPDATE b SET at = '2024-12-31 19:00' WHERE id = 1")
			if err := compare(verify.Options{Repair: true}).Repair(t.Context()); err != nil {
				t.Fatal(err)
			}
			if _, equal := compare(verify.Options{}).UsedChecksums(); !equal {
				t.Error("the checksums are not equal after the repair")
			}
		})
	}
}

func TestChecksumsBetweenEngines(t *testing.T) {
	t.Parallel()
	urls := map[string]string{}
	for _, server := range servers {
		d := newDatabase(t, server)
		d.exec(t, "CREATE TABLE t (id bigint PRIMARY KEY, name text, day date)", "INSERT INTO t VALUES (1, 'é', '2024-12-31')")
		urls[server] = d.url
	}
	for to, want := range map[string]bool{"mariadb": true, "postgres": false} {
		c := planned(t, copyJob(urls["mysql"], "t", "", urls[to], "t", ""))(verify.Options{})
		if used, equal := c.UsedChecksums(); used != want || equal != want || !c.Results()[0].Equal() {
			t.Errorf("from MySQL to %s: checksums were used: %t, and were equal: %t; %+v", to, used, equal, c.Results()[0].Result)
		}
	}
}

func TestChecksumsCompareCharactersAcrossEncodings(t *testing.T) {
	t.Parallel()
	const create = "CREATE TABLE t (id int PRIMARY KEY, name text)"
	from := jdbctest.PostgresDB(t, create, "INSERT INTO t VALUES (1, 'é')")
	name := fmt.Sprint("latin", from[strings.LastIndexByte(from, '=')+1:])
	jdbctest.Exec(t, from, "CREATE DATABASE "+name+" ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0")
	t.Cleanup(func() { jdbctest.Exec(t, from, "DROP DATABASE "+name+" WITH (FORCE)") })
	to := from[:strings.LastIndexByte(from, '/')+1] + name + from[strings.IndexByte(from, '?'):strings.LastIndexByte(from, '&')]
	jdbctest.Exec(t, to, create, "INSERT INTO t VALUES (1, '')")
	compare := planned(t, copyJob(from, "t", "", to, "t", ""))
	for text, want := range map[string]bool{"é": true, "Ã©": false} { // the second one has the bytes that the source has
		jdbctest.Exec(t, to, "UPDATE t SET name = '"+text+"'")
		if used, equal := compare(verify.Options{}).UsedChecksums(); !used || equal != want {
			t.Errorf("%s: checksums were used: %t, and were equal: %t", text, used, equal)
		}
	}
}

// TestRowsAreReadIfChecksumsFail hides a function of the checksum behind one that fails.
func TestRowsAreReadIfChecksumsFail(t *testing.T) {
	t.Parallel()
	url := jdbctest.PostgresDB(t, "CREATE TABLE a (id int PRIMARY KEY)", "CREATE TABLE b (LIKE a INCLUDING ALL)",
		"INSERT INTO a VALUES (1)", "INSERT INTO b VALUES (2)",
		"CREATE FUNCTION md5(bytea) RETURNS text LANGUAGE plpgsql AS $$BEGIN RAISE 'no hashes here'; END$$") + ",pg_catalog"
	c := planned(t, copyJob(url, "a", "", url, "b", ""))(verify.Options{})
	if used, _ := c.UsedChecksums(); used || c.Results()[0].Differing != 2 {
		t.Errorf("checksums were used: %t; %+v", used, c.Results()[0].Result)
	}
}
