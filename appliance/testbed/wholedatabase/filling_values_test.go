//go:build cdc

package wholedatabase

import (
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestConvertedValuesAreNoDifferences(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", `
		CREATE TABLE t (id char(3) PRIMARY KEY, c char(5), bits bit(8), n binary(4), f text, at bigint, ip text, span time(3),
			seen datetime, price decimal(4, 2));
		INSERT INTO t VALUES ('k', 'a', 49, '012', '1.50', 20260131103000, '2001:0DB8::1', '10:00:00.5', '2020-01-01', 1.5)`)
	target := newDatabase(t, "postgres", `
		CREATE TABLE t (id char(3) PRIMARY KEY, c char(5), bits int, n int, f float8, at timestamp, ip inet, span interval,
			seen text, price char(9))`)
	contains(t, seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--verify"), "Compared by key and value")
	target.run("UPDATE t SET c = 'other', bits = 5151, n = 1313, f = 2.75, at = '2001-02-03', ip = '2001:db8::2', span = '10:00:00.6'")
	contains(t, seikan(t, t.TempDir(), 1, "verify", source.url, target.url), "other", "5151", "1313", "2.75", "2001-02-03", "db8::2", "00.6")
}

// Each wrong value is the least that the target's column can tell from the right one.
func TestVerifyFindsEachWrongValueAndNoRightOne(t *testing.T) {
	t.Parallel()
	const source = `CREATE TABLE t (ip text PRIMARY KEY, at datetime, clock text, day text, price text, flag text, code text);
		INSERT INTO t VALUES ('2001:0DB8::1', '2022-04-03 11:13:40.5161237', '9:05:00', '2024-01-31', '1.50', '1', 'A0EEBC999C0B4EF8BB6D6BB9BD380A11'),
			('::1', '1999-04-03 11:13:40.5161231', NULL, NULL, NULL, NULL, NULL)`
	for kind, definition := range map[string]string{
		"postgres": "ip inet PRIMARY KEY, at timestamp, clock time, day date, price numeric(6, 2), flag boolean, code uuid",
		"mariadb":  "ip inet6 PRIMARY KEY, at datetime(6), clock time, day date, price decimal(6, 2), flag tinyint, code uuid",
	} {
		from, to := newDatabase(t, "sqlite", source), newDatabase(t, kind, "CREATE TABLE t ("+definition+")")
		contains(t, seikan(t, t.TempDir(), 0, "copy", from.url, to.url, "--replace", "--verify"), "Compared by key and value: 2 rows")
		to.run(`UPDATE t SET at = '2022-04-03 11:13:40.516125', clock = '09:05:01', day = '2024-02-01', price = 1.51, flag = '0',
			code = 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a12' WHERE clock IS NOT NULL; UPDATE t SET ip = '::2' WHERE clock IS NULL`)
		found := seikan(t, t.TempDir(), 1, "verify", from.url, to.url)
		contains(t, found, "516125", "09:05:01", "2024-02-01", "1.51", "flag", "380a12", "::2")
	}
}

func TestValuesThatAnApplicationKeepsInItsOwnWayAreCopied(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source := newDatabase(t, "mariadb", `CREATE TABLE t (id int PRIMARY KEY, ids json) DEFAULT COLLATE utf8mb4_bin;
		INSERT INTO t VALUES (1, '["x", "a \\"b\\"", null]');
		CREATE TABLE grids (grid json); INSERT INTO grids VALUES ('[[1, 2], [3, 4]]')`)
	arrays := newDatabase(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, ids varchar(26)[]); CREATE TABLE grids (grid int[])")
	seikan(t, t.TempDir(), 0, "copy", source.url, arrays.url, "--replace", "--verify")
	arrays.expect("SELECT ids[2] || (ids[3] IS NULL) || grid[2][1] FROM t, grids", `a "b"true3`)

	same := newDatabase(t, "mariadb", "")
	seikan(t, t.TempDir(), 0, "copy", source.url, same.url)
	same.expect("ALTER TABLE t ADD token varchar(9) DEFAULT 'abc'; SELECT count(*) FROM t WHERE token = 'ABC'", "0")

	file := newDatabase(t, "sqlite", `CREATE TABLE users (id integer PRIMARY KEY, email text UNIQUE, home POINT);
		INSERT INTO users VALUES (1, 'a@example.com', x'4750ff');
		CREATE TABLE config (name varchar(99) COLLATE NOCASE NOT NULL PRIMARY KEY); INSERT INTO config VALUES ('a'), ('B');
		PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'NOCASE', 'folded') WHERE name = 'config'`)
	for _, kind := range []string{"mysql", "mariadb"} {
		target := newDatabase(t, kind, "")
		seikan(t, t.TempDir(), 0, "copy", file.url, target.url, "--verify")
		target.expect("SELECT concat(hex(home), (SELECT count(*) FROM config)) FROM users", "4750FF2")
		target.refuses("INSERT INTO users (id, email) VALUES (2, 'a@example.com')", "duplicate")
	}
}
