//go:build cdc

package resync

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestSchemaChangesPassThroughTransforms(t *testing.T) {
	eachWay(t, "postgres", func(j *job) {
		j.source.run("CREATE TABLE users (id int PRIMARY KEY, mail varchar(20), city varchar(9), gone int); INSERT INTO users VALUES (1, 'a', 'Faro', 0)")
		j.tables = "users"
		j.options = "schema-changes.enabled = true, plugin_output = users"
		j.sink = "plugin_input = renamed"
		const renamed = `plugin_input = users, plugin_output = loud }, FieldRename { prefix = "u_", plugin_input = loud, plugin_output = renamed }`
		j.transforms = `Sql { query = "select *, upper(mail) as loud from users", ` + renamed
		j.start()
		j.has("SELECT u_loud FROM users", "A")
		j.source.run("ALTER TABLE users ADD level int NOT NULL DEFAULT 3; INSERT INTO users VALUES (2, 'b', 'Oslo', 0, 4)")
		j.has("SELECT u_id, u_level FROM users ORDER BY 1", "1 3, 2 4")
		j.source.run("ALTER TABLE users RENAME COLUMN city TO town; ALTER TABLE users DROP gone; INSERT INTO users VALUES (3, 'c', 'Lyon', 5)")
		j.has("SELECT * FROM users ORDER BY 1", "1 a Faro A 3, 2 b Oslo B 4, 3 c Lyon C 5")

		j.source.run("ALTER TABLE users RENAME COLUMN mail TO address; INSERT INTO users VALUES (4, 'd', 'Rome', 6)")
		j.logs("the Sql transform cannot follow a schema change")
		<-j.process.Ended
		j.transforms = `Sql { query = "select id, address as mail, town, level, upper(address) as loud from users", ` + renamed
		j.restart()
		j.has("SELECT * FROM users WHERE u_id > 2 ORDER BY 1", "3 c Lyon C 5, 4 d Rome D 6")
	})
}

func TestCheckNamesATransformThatCannotFollow(t *testing.T) {
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b LIKE a")
	j.tables = "a b"
	j.options = "schema-changes.enabled = true"
	j.transforms = "TableMerge { table = merged }"
	if out := j.seikan("check", j.file()); !strings.Contains(out, "schema changes cannot pass Transform[0]-TableMerge") {
		t.Error(out)
	}
}

func TestTheTargetFollowsKeysAndRewrites(t *testing.T) {
	eachWay(t, "mysql", func(j *job) {
		s := j.source
		s.run(`CREATE TABLE orders (id int PRIMARY KEY, tenant int NOT NULL, note varchar(3) NOT NULL, CONSTRAINT once UNIQUE (note));
INSERT INTO orders VALUES (1, 1, 'a'), (2, 1, 'b')`)
		const rows = "SELECT * FROM orders ORDER BY 1, 2"
		j.tables = "orders"
		j.env = "mirror = true"
		j.options = "schema-changes.enabled = true"
		j.start()
		j.equal(rows)
		for _, statements := range []string{
			s.either("ALTER TABLE orders ALTER note TYPE varchar(9), ALTER note DROP NOT NULL, DROP CONSTRAINT once", "ALTER TABLE orders MODIFY note varchar(9) NULL, DROP INDEX once") +
				"; INSERT INTO orders VALUES (3, 1, NULL), (4, 1, 'longer'), (5, 1, 'a')",
			s.either("ALTER TABLE orders DROP CONSTRAINT orders_pkey", "ALTER TABLE orders DROP PRIMARY KEY") + ", ADD PRIMARY KEY (tenant, id); INSERT INTO orders VALUES (1, 2, 'other')",
			s.either("ALTER TABLE orders DROP CONSTRAINT orders_pkey, ADD n serial PRIMARY KEY", "ALTER TABLE orders DROP PRIMARY KEY, ADD n int AUTO_INCREMENT PRIMARY KEY") +
				"; DELETE FROM orders WHERE id = 2",
		} {
			s.run(statements)
			j.equal(rows)
			j.state("orders", "following")
		}
		j.hasNoKeyTables()
	})
}

func TestColumnsThatTheTargetMissedAreCopied(t *testing.T) {
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run(users + "INSERT INTO users VALUES (1, 'a')")
	j.tables = "users"
	j.start()
	j.equal("SELECT * FROM users")
	j.source.run("ALTER TABLE users ADD level int; UPDATE users SET level = 7, mail = 'b'")
	j.has("SELECT * FROM users", "1 b")
	if line := j.state("users", "out of sync"); !strings.Contains(line, "level is new") {
		t.Error(line)
	}
	j.seikan("jobs", "savepoint", j.id())
	<-j.process.Ended
	j.options = "schema-changes.enabled = true"
	j.restart()
	j.has("SELECT * FROM users", "1 b 7")
	j.state("users", "following")
}

func TestTheTargetFollowsTypesThatTheEngineDoesNotTellApart(t *testing.T) {
	t.Parallel()
	for kind, statements := range map[string][2]string{
		"postgres": {"cid", "ALTER v TYPE text"},
		"mariadb":  {"char(4)", "MODIFY v varchar(4), ADD u uuid, ADD b bit(1) DEFAULT 1"},
	} {
		t.Run(kind, func(t *testing.T) {
			j := newJob(t, kind, strings.Replace(kind, "mariadb", "mysql", 1))
			j.source.run("CREATE TABLE t (id int PRIMARY KEY, v " + statements[0] + "); INSERT INTO t VALUES (1, '1')")
			j.tables, j.options = "t", "schema-changes.enabled = true"
			j.start()
			j.equal("SELECT * FROM t")
			j.source.run("ALTER TABLE t " + statements[1] + ", ADD n bigint DEFAULT 9007199254740993; INSERT INTO t (id, v) VALUES (2, 'a ')")
			j.equal("SELECT t.*, length(v) FROM t ORDER BY id")
		})
	}
}

func TestAShardKeepsItsValuesWhenAnotherOneIsAltered(t *testing.T) {
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run("CREATE TABLE a (id int PRIMARY KEY, v decimal(8,3)); CREATE TABLE b LIKE a; INSERT INTO a VALUES (1, 1.111); INSERT INTO b VALUES (2, 2.222)")
	j.tables = "a b"
	j.options = "schema-changes.enabled = true"
	j.sink = "table = merged"
	j.start()
	const rows = "SELECT * FROM merged ORDER BY id"
	j.has(rows, "1 1.111, 2 2.222")
	j.source.run("ALTER TABLE a MODIFY v decimal(8,1)")
	j.has(rows, "1 1.100, 2 2.222")
	j.source.run("ALTER TABLE a ADD site int DEFAULT 100; ALTER TABLE b ADD site int DEFAULT 200")
	j.has(rows, "1 1.100 100, 2 2.222 200")
	j.source.run("ALTER TABLE b MODIFY v decimal(8,1)")
	j.has(rows, "1 1.1 100, 2 2.2 200")
}

func TestAShardKeepsTheDigitsOfItsTimes(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run("CREATE TABLE a (id int PRIMARY KEY, v datetime(6)); CREATE TABLE b LIKE a; " +
		"INSERT INTO b VALUES (2, '2026-01-01 10:00:00.123456')")
	j.tables = "a b"
	j.options = "schema-changes.enabled = true"
	j.sink = "table = merged"
	j.start()
	const rows = "SELECT id, to_char(v, 'US') FROM merged ORDER BY id"
	j.has(rows, "2 123456")
	j.source.run("ALTER TABLE a MODIFY v datetime(3); INSERT INTO a VALUES (1, '2026-01-01 10:00:00.5')")
	j.has(rows, "1 500000, 2 123456")
}

func TestASharedColumnIsRestrictedWithTheLastShard(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	j.source.run("CREATE TABLE a (id int PRIMARY KEY, n bigint, v text); CREATE TABLE b (LIKE a INCLUDING ALL); " +
		"INSERT INTO b VALUES (2, 5000000000, '[1e2]')")
	j.tables = "a b"
	j.options = "schema-changes.enabled = true"
	j.sink = "table = merged"
	j.start()
	const rows = "SELECT *, pg_typeof(n), pg_typeof(v) FROM merged ORDER BY id"
	const restrict = " ALTER n TYPE int, ALTER v TYPE jsonb USING v::jsonb"
	j.has(rows, "2 5000000000 [1e2] bigint text")
	j.source.run("ALTER TABLE a" + restrict + "; INSERT INTO a VALUES (1, 1, '[1]')")
	j.has(rows, "1 1 [1] bigint text, 2 5000000000 [1e2] bigint text")
	j.source.run("UPDATE b SET n = 2")
	j.has("SELECT max(n) FROM merged", "2")
	j.source.run("ALTER TABLE b" + restrict + "; UPDATE b SET n = 3")
	j.has(rows, "1 1 [1] integer jsonb, 2 3 [100] integer jsonb")
}

// TestStagedRowsHaveTheNewDefinition has an array, with which changes reach PostgreSQL through temporary tables.
func TestStagedRowsHaveTheNewDefinition(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	j.source.run("CREATE TABLE t (id int PRIMARY KEY, v numeric(8,1), tags inet[]); INSERT INTO t SELECT generate_series(1, 200), 0")
	j.tables, j.options = "t", "schema-changes.enabled = true"
	j.start()
	j.state("t", "following")
	for _, clause := range []string{"SET (fillfactor = 90)", "ALTER v TYPE numeric(8,3)", "DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (v, id)"} {
		j.source.run("ALTER TABLE t " + clause + "; UPDATE t SET v = v + 1.111; DELETE FROM t WHERE id < (SELECT min(id) + 40 FROM t)")
		j.equal("SELECT count(*), sum(v) FROM t")
	}
}

func TestADefaultWithoutACastDoesNotBlockANewType(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	const table = "CREATE TABLE t (id int PRIMARY KEY, ref text DEFAULT md5('a'), note varchar(40) DEFAULT md5('b'))"
	j.source.run(table + "; INSERT INTO t VALUES (1)")
	j.target.run(table)
	j.tables = "t"
	j.env = "mirror = true"
	j.options = "schema-changes.enabled = true"
	j.start()
	j.equal("SELECT * FROM t")
	j.source.run("ALTER TABLE t ALTER ref DROP DEFAULT, ALTER ref TYPE uuid USING ref::uuid, ALTER note TYPE text; INSERT INTO t VALUES (2)")
	j.equal("SELECT * FROM t ORDER BY id")
	j.equal("SELECT data_type, column_default FROM information_schema.columns WHERE table_name = 't' ORDER BY column_name")
}

func TestAJSONColumnOfMariaDBBecomesText(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "mariadb")
	j.source.run("CREATE TABLE t (id int PRIMARY KEY, v int[]); INSERT INTO t VALUES (1, '{1,2}')")
	j.tables, j.options = "t", "schema-changes.enabled = true"
	j.start()
	j.has("SELECT * FROM t", "1 [1,2]")
	j.source.run("ALTER TABLE t ALTER v TYPE text; INSERT INTO t VALUES (2, 'plain')")
	j.equal("SELECT * FROM t ORDER BY id")
}
