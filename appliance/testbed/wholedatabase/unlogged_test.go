//go:build cdc

package wholedatabase

import (
	"regexp"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestUnloggedTablesAreCopiedAtTheCutover(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE UNLOGGED TABLE locks (id int PRIMARY KEY); INSERT INTO locks VALUES (1);
		CREATE UNLOGGED TABLE staged (id int PRIMARY KEY); INSERT INTO staged VALUES (1);
		CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE UNLOGGED TABLE rest PARTITION OF parts DEFAULT`)
	target := newDatabase(t, "postgres", "")
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "--follow"}
	out := follow(t, state, args, syscall.SIGINT, func() {
		job := regexp.MustCompile(`\d{15,}`).FindString(seikan(t, state, 0, "jobs"))
		contains(t, seikan(t, state, 0, "jobs", "show", job), "locks: waiting: it is copied at the cutover, because it is unlogged")
		source.run("UPDATE locks SET id = 2; INSERT INTO parts VALUES (3); ALTER TABLE staged SET LOGGED; INSERT INTO staged VALUES (4)")
		target.arrives("SELECT id FROM staged ORDER BY id", "1, 4")
	})
	contains(t, out, "3 tables cannot be followed")
	source.run("CREATE UNLOGGED TABLE later AS SELECT 5 id")
	seikan(t, state, 0, append(args, "--cutover", "--verify")...)
	target.expect("TABLE locks; TABLE parts; TABLE later", "2, 3, 5")
	target.expect("SELECT relpersistence FROM pg_class WHERE relname IN ('locks', 'staged') ORDER BY relname", "u, p")
}

func TestGeneratedColumnsFollowSchemaChanges(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE FUNCTION triple(int) RETURNS int IMMUTABLE RETURN $1 * 3;
		CREATE TABLE t (id numeric PRIMARY KEY, n int, share numeric NOT NULL GENERATED ALWAYS AS (n / 3.0) STORED, body text,
			size int GENERATED ALWAYS AS (length(body) + n) STORED, own int GENERATED ALWAYS AS (triple(n)) STORED);
		CREATE TABLE log (n int, twice int GENERATED ALWAYS AS (n * 2) STORED); ALTER TABLE log REPLICA IDENTITY FULL;
		CREATE TABLE keyed (n int, id int GENERATED ALWAYS AS (n + 1) STORED PRIMARY KEY);
		INSERT INTO t (id, n, body) SELECT 1 / 3.0, 2, string_agg(md5(g::text), '') FROM generate_series(1, 500) g;
		INSERT INTO log VALUES (1), (2); INSERT INTO keyed VALUES (1)`)
	target := newDatabase(t, "mariadb", "")
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "--follow"}
	same := func(query string) { target.arrives(query, source.run(query)) }
	out := follow(t, state, args, syscall.SIGINT, func() {
		source.run(`UPDATE t SET n = 1; INSERT INTO t (id, n, body) VALUES (2, 5, ''), (3, 6, ''); DELETE FROM t WHERE id = 3;
			UPDATE log SET n = 4 WHERE n = 1; DELETE FROM log WHERE n = 2; UPDATE keyed SET n = 7`)
		same("SELECT round(share, 20), size, own FROM t ORDER BY id")
		same("SELECT * FROM log")
		source.run(`ALTER TABLE t RENAME n TO m; ALTER TABLE t ADD more int GENERATED ALWAYS AS (m + 1) STORED;
			UPDATE t SET m = 8 WHERE id = 2`)
		same("SELECT round(share, 20), size, more FROM t ORDER BY id")
	})
	contains(t, out, "1 table cannot be followed")
	source.run(`UPDATE t SET m = m + 1; ALTER TABLE t ALTER size DROP EXPRESSION; ALTER TABLE t DROP own;
		ALTER TABLE t RENAME share TO part; UPDATE t SET size = 0, m = 4 WHERE id = 2`)
	seikan(t, state, 0, append(args, "--cutover", "--verify")...)
	same("SELECT round(part, 20), size, more FROM t ORDER BY id")
	target.expect("SELECT * FROM keyed", "7 8")
}

func TestABinaryEnumIsNoDifferenceAtTheCutover(t *testing.T) {
	t.Parallel()
	for _, kinds := range seeds.Plus([][2]string{{"mariadb", "mysql"}}, [2]string{"mysql", "mariadb"}, [2]string{"mysql", "mysql"}) {
		source := newDatabase(t, kinds[0], `CREATE TABLE links (id int PRIMARY KEY, kind enum('page','file') NOT NULL DEFAULT 'page')
			CHARSET binary; INSERT INTO links VALUES (1, 'file')`)
		target := newDatabase(t, kinds[1], "")
		seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--follow", "--cutover", "--strict")
		target.expect("INSERT INTO links (id) VALUES (2); SELECT kind, collation(kind) FROM links ORDER BY id", "file binary, page binary")
	}
}

func TestOnlyAMirrorDeletesFromTheTargetOfAnUnloggedTable(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE UNLOGGED TABLE keyed (id int PRIMARY KEY, n int); INSERT INTO keyed VALUES (1, 1);
		CREATE UNLOGGED TABLE fresh AS SELECT 1 id; CREATE UNLOGGED TABLE used AS SELECT 1 id`)
	target := newDatabase(t, "postgres", "CREATE TABLE keyed (id int PRIMARY KEY, n int); INSERT INTO keyed VALUES (-1, 0), (1, 0)")
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "--follow", "--set", "mirror=false"}
	follow(t, state, args, syscall.SIGINT, func() { target.run("INSERT INTO used VALUES (-1)") })
	contains(t, seikan(t, state, 1, append(args, "--cutover")...), "only a mirror or a resync deletes")
	target.expect("TABLE keyed ORDER BY id; TABLE fresh; TABLE used", "-1 0, 1 1, 1, -1")
}

func TestReplacingRowsSparesInheritingTables(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE UNLOGGED TABLE parent AS SELECT 1 id; CREATE UNLOGGED TABLE parts AS SELECT 2 id;
		CREATE TABLE keyed (id int PRIMARY KEY)`)
	target := newDatabase(t, "postgres", `CREATE TABLE parent (id int); CREATE TABLE keyed (id int PRIMARY KEY);
		CREATE TABLE child () INHERITS (parent, keyed); INSERT INTO keyed VALUES (0);
		CREATE TABLE parts (id int) PARTITION BY RANGE (id); CREATE TABLE rest PARTITION OF parts DEFAULT;
		INSERT INTO parent VALUES (0); INSERT INTO child VALUES (-1); INSERT INTO parts VALUES (0)`)
	follow(t, t.TempDir(), []string{"copy", source.url, target.url, "--follow", "--yes"}, syscall.SIGINT, func() {
		source.run("ALTER TABLE parent REPLICA IDENTITY FULL, SET LOGGED; ALTER TABLE parts REPLICA IDENTITY FULL, SET LOGGED")
		target.arrives("TABLE ONLY keyed; TABLE ONLY parent; TABLE parts", "1, 2")
	})
	target.expect("TABLE child", "-1")
}

func TestChangesOfAParentSpareInheritingTables(t *testing.T) {
	t.Parallel()
	const tables = `CREATE TABLE keyed (id int PRIMARY KEY); CREATE TABLE keyless (id int); ALTER TABLE keyless REPLICA IDENTITY FULL;
		CREATE TABLE child (PRIMARY KEY (id)) INHERITS (keyed, keyless);`
	source := newDatabase(t, "postgres", tables+`CREATE TABLE parts (id int PRIMARY KEY); ALTER TABLE child INHERIT parts;
		INSERT INTO child VALUES (1), (2); INSERT INTO keyed TABLE child; INSERT INTO keyless TABLE child; INSERT INTO parts TABLE child`)
	target := newDatabase(t, "postgres", tables+`CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id);
		CREATE TABLE rest PARTITION OF parts DEFAULT`)
	follow(t, t.TempDir(), []string{"copy", source.url, target.url, "--follow", "--yes"}, syscall.SIGINT, func() {
		target.arrives("SELECT count(*) FROM (TABLE keyed UNION ALL TABLE keyless UNION ALL TABLE parts) t", "10")
		for _, table := range []string{"keyed", "keyless", "parts"} {
			source.run("DELETE FROM ONLY " + table + " WHERE id = 1; UPDATE ONLY " + table + " SET id = 3")
		}
		target.arrives("TABLE ONLY keyed; TABLE ONLY keyless; TABLE parts", "3, 3, 3")
	})
	target.expect("TABLE child ORDER BY id", "1, 2")
}
