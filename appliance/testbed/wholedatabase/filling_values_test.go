//go:build cdc

package wholedatabase

import "testing"

func TestConvertedValuesAreNoDifferences(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", `
		CREATE TABLE t (id char(3) PRIMARY KEY, c char(5), bits bit(8), n binary(4), f text, at bigint, ip text, span time(3),
			seen datetime, price decimal(4, 2));
		INSERT INTO t VALUES ('k', 'a', 49, '012', '1.50', 20260131103000, '2001:0DB8::1', '10:00:00.5', '2020-01-01', 1.5)`)
	target := newDatabase(t, "postgres", `
		CREATE TABLE t (id char(3) PRIMARY KEY, c char(5), bits int, n int, f float8, at timestamp, ip inet, span interval,
			seen text, price char(9))`)
	const skipped = "not compared, because the target converts them: ip\n"
	contains(t, seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--verify"), skipped)
	target.run("UPDATE t SET c = 'other', bits = 5151, n = 1313, f = 2.75, at = '2001-02-03', ip = NULL")
	contains(t, seikan(t, t.TempDir(), 1, "verify", source.url, target.url), skipped, "other", "5151", "1313", "2.75", "2001-02-03", "0DB8")
}

func TestMisreadValuesAreRefusedOrReported(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		from, own, value, to, other string
		exit                        int
	}{
		{"postgres", "int", "2", "mariadb", "enum('0','1','2')", 1},
		{"postgres", "interval", "'1 hour'", "sqlite", "bigint", 1},
		{"mariadb", "text", "'01/02/03'", "postgres", "date", 1},
		{"mariadb", "bit(16)", "12594", "postgres", "text", 1},
		{"mariadb", "text", "concat(char(92), 'x41')", "postgres", "bytea", 1},
		{"mariadb", "bigint", "3600", "postgres", "interval", 0},
	} {
		t.Run(c.own+" to "+c.other, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, c.from, "CREATE TABLE t (id int PRIMARY KEY, v "+c.own+"); INSERT INTO t VALUES (1, "+c.value+")")
			target := newDatabase(t, c.to, "CREATE TABLE t (id int PRIMARY KEY, v "+c.other+")")
			contains(t, seikan(t, t.TempDir(), c.exit, "copy", source.url, target.url), "another meaning")
		})
	}
}
