//go:build cdc

package wholedatabase

import (
	"fmt"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestUUIDsFillTheColumnsOfDjangoAndSuperset(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const first, second = "393f6a83-c7df-4be9-8656-06fe84e08c20", "0000000a-0000-4000-8000-00000000ff00"
	const stray = "ffffffffffffffffffffffffffffff00"
	digits := strings.NewReplacer("-", "").Replace
	source := newDatabase(t, "postgres", `CREATE TABLE django (id uuid PRIMARY KEY, other uuid);
		INSERT INTO django SELECT md5(i::text)::uuid, md5((-i)::text)::uuid FROM generate_series(1, 1200) i;
		CREATE TABLE superset (LIKE django INCLUDING ALL); INSERT INTO superset SELECT * FROM django`)
	target := newDatabase(t, "mysql", `CREATE TABLE django (id char(32) PRIMARY KEY, other binary(16));
		CREATE TABLE superset (id binary(16) PRIMARY KEY, other char(32));
		INSERT INTO django VALUES (md5('1'), NULL), ('`+stray+`', NULL); INSERT INTO superset VALUES (unhex(md5('1')), NULL), (x'`+stray+`', NULL)`)
	const rows = "(SELECT id, lower(hex(other)) AS other FROM django UNION ALL SELECT lower(hex(id)), other FROM superset) r"
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "--follow", "--yes"}
	follow(t, state, args, syscall.SIGTERM, func() {
		target.arrives("SELECT count(*), sum(id = md5('1') AND other = md5('-1')) FROM "+rows, "2400 2")
		for _, table := range []string{"django", "superset"} {
			source.run(fmt.Sprintf(`DELETE FROM %[1]s WHERE id <> md5('1')::uuid; UPDATE %[1]s SET id = '%[2]s';
				UPDATE %[1]s SET other = '%[3]s'`, table, first, second))
		}
		target.arrives("SELECT count(*), min(id), min(other) FROM "+rows, digits("2 "+first+" "+second))
	})

	target.run(`UPDATE django SET other = x'` + stray + `'; INSERT INTO django VALUES ('` + stray + `', NULL);
		UPDATE superset SET id = x'` + stray + `'`)
	contains(t, seikan(t, t.TempDir(), 1, "verify", source.url, target.url), stray, first)
	seikan(t, t.TempDir(), 0, "verify", printedJob(t, "", source.url, target.url), "--repair", "--yes")
	target.expect("SELECT count(*), max(id), max(other) FROM "+rows, digits("2 "+first+" "+second))
	contains(t, seikan(t, state, 0, append(args, "--cutover")...), "no known differences")
}

func TestAFloatKeepsItsShortestFormUnlessTheColumnHasTheOther(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const long = "0.10000000149011612"
	source := newDatabase(t, "mariadb", `CREATE TABLE few (id int PRIMARY KEY, fresh float, old float); INSERT INTO few VALUES (1, 0.1, 0.1);
		CREATE TABLE many LIKE few; INSERT INTO many SELECT seq, 0.1, 0.1 FROM seq_1_to_50`)
	for _, kind := range []string{"postgres", "sqlite"} {
		// The long form follows more values than a sample has.
		target := newDatabase(t, kind, `CREATE TABLE few (id int PRIMARY KEY, fresh double precision, old double precision);
			CREATE TABLE many (id int PRIMARY KEY, fresh double precision, old double precision);
			INSERT INTO few VALUES (100, 0.5, `+long+`);
			INSERT INTO many WITH RECURSIVE s(i) AS (SELECT 100 UNION ALL SELECT i + 1 FROM s WHERE i < 1200) SELECT i, 0.5, 0.5 FROM s;
			INSERT INTO many VALUES (2000, 0.7, `+long+`)`)
		for range 2 {
			seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--yes")
			target.expect("SELECT count(*) FROM (SELECT * FROM few UNION ALL SELECT * FROM many) r WHERE fresh = 0.1 AND old = "+long, "51")
		}
		target.run("DELETE FROM few WHERE id >= 100; DELETE FROM many WHERE id >= 100")
		seikan(t, t.TempDir(), 0, "verify", source.url, target.url)
	}
}

func TestAMirrorFollowsFloatsThatBecomeDoubles(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for kind, widen := range map[string]string{"mariadb": "MODIFY hours double", "postgres": "ALTER hours TYPE float8"} {
		source := newDatabase(t, kind, "CREATE TABLE t (id int PRIMARY KEY, hours float4); INSERT INTO t VALUES (1, 0.1)")
		target := newDatabase(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, hours float8)")
		state, args := t.TempDir(), []string{"copy", source.url, target.url, "--follow"}
		follow(t, state, args, syscall.SIGTERM, func() {
			source.run("INSERT INTO t VALUES (2, 0.2)")
			target.arrives("SELECT hours FROM t ORDER BY id", "0.1, 0.2")
			source.run("ALTER TABLE t " + widen + "; INSERT INTO t VALUES (3, 0.3)")
			target.arrives("SELECT hours FROM t ORDER BY id", "0.10000000149011612, 0.20000000298023224, 0.3")
		})
		seikan(t, state, 0, append(args, "--cutover")...)
	}
}

// Each column gets values that its type stores in another form. Each wrong value is a near one.
func TestVerifyAcceptsWhatAColumnMakesOfAValue(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	type column struct{ from, values, to, wrong string }
	members := []column{
		{"text", "'b,a' | '' | 'B,b'", "set('a', 'b', 'c')", "'a'"},
		{"text", "'RED' | 'it''s' | 'red '", "enum('red', 'it''s')", "'it''s'"},
		{"text", "'24' | '1999' | '0000'", "year", "2025"},
		{"text", "'ab' | 'abcd' | ''", "binary(4)", "'abc'"},
		{"uuid", "'393f6a83-c7df-4be9-8656-06fe84e08c20' | NULL | NULL", "binary(40)", "'abc'"},
		{"text", "'25:00:00' | '-1:30' | '9:05:00'", "time(3)", "'01:00:00'"},
		{"interval", "'25 hours' | '-90 minutes' | '0'", "time", "'01:00:00'"},
		{"int", "250000 | 0 | NULL", "time", "'01:00:00'"},
		{"numeric(12, 4)", "284.8497 | 7.0959 | 0", "double", "284.8498"},
	}
	for kind, columns := range map[string][]column{
		"mysql":   members,
		"mariadb": members,
		"sqlite": {
			{"text", "'1.50' | '1e3' | '12'", "numeric", "1.51"},
			{"text", "'abc' | '0.1234567890123' | ''", "numeric", "'abd'"},
			{"text", "'1.5' | '1.255' | ' 2'", "numeric(5, 2)", "1.51"},
			{"date", "'0044-03-15 BC' | '2020-01-01' | '0001-12-31 BC'", "date", "'0044-03-15'"},
		},
		"postgres": {
			{"text", "'{{1, 2}, {3, 4}}' | '{}' | '{1, null}'", "int[]", "'{{1, 2}, {3, 5}}'"},
			{"numeric(12, 4)", "284.8497 | 7.0959 | 0", "double precision", "284.8498"},
			{"date", "'0044-03-15 BC' | '0001-12-31 BC' | '4000-02-28 BC'", "timestamp", "'0044-03-15'"},
			{"timestamptz", "'0044-03-15 10:00:00.5 BC' | '0001-12-31 BC' | NULL", "timestamptz(3)", "'0044-03-15 10:00:00.5'"},
			{"date", "'0044-03-15 BC' | '0001-12-31 BC' | NULL", "text", "'0044-03-15'"},
			{"text", "'0044-03-15 BC' | '1-12-31 BC' | NULL", "date", "'0044-03-15'"},
			{"text", "'0044-03-15 10:00 BC' | '1-12-31 BC' | NULL", "timestamptz", "'0044-03-15 10:00'"},
		},
	} {
		var from, to, damage strings.Builder
		for i, c := range columns {
			fmt.Fprintf(&from, "CREATE TABLE t%d (id int PRIMARY KEY, v %s);", i, c.from)
			for id, value := range strings.Split(c.values, " | ") {
				fmt.Fprintf(&from, "INSERT INTO t%d VALUES (%d, %s);", i, id, value)
			}
			fmt.Fprintf(&to, "CREATE TABLE t%d (id int PRIMARY KEY, v %s);", i, c.to)
			fmt.Fprintf(&damage, "UPDATE t%d SET v = %s WHERE id = 0;", i, c.wrong)
		}
		t.Run(kind, func(t *testing.T) {
			source, target := newDatabase(t, "postgres", from.String()+"SELECT"), newDatabase(t, kind, to.String()+"SELECT 1")
			seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--verify")
			target.run(damage.String() + "SELECT 1")
			out := seikan(t, t.TempDir(), 1, "verify", source.url, target.url, "-o", "json")
			if found := strings.Count(out, `"updates": 1,`); found != len(columns) {
				t.Errorf("%d of %d changed values were found:\n%s", found, len(columns), out)
			}
		})
	}
}

func TestARepairOfUnreadableRowsSucceeds(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1), (2, 2)")
	target := newDatabase(t, "sqlite", "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 'one'), (2, 2), (3, 3)")
	seikan(t, t.TempDir(), 0, "verify", printedJob(t, "", source.url, target.url), "--repair", "--yes")
	target.expect("SELECT * FROM t ORDER BY id", "1 1, 2 2")
}

func TestATextIsNotTakenForThePositionOfAMember(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source := newDatabase(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, e text, s text); INSERT INTO t VALUES (1, '5', 'a,7')")
	target := newDatabase(t, "mariadb", "CREATE TABLE t (id int PRIMARY KEY, e enum('1','2','5'), s set('a','7'))")
	for _, values := range []string{"e = '3'", "e = ' +3 '", "e = '5', s = '3'"} {
		source.run("UPDATE t SET " + values)
		contains(t, seikan(t, t.TempDir(), 1, "copy", source.url, target.url), "is no member of")
	}
	target.run("ALTER TABLE t MODIFY s set('a','7','3')")
	seikan(t, t.TempDir(), 0, "copy", source.url, target.url)
	target.expect("SELECT * FROM t", "1 5 3")
}
