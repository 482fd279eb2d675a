//go:build cdc

package resync

import "testing"

const users = "CREATE TABLE users (id int PRIMARY KEY, mail varchar(20), UNIQUE (mail)); "

func TestMirrorDeletesWhatTheSourceLacks(t *testing.T) {
	bothWays(t, func(j *job) {
		j.source.run(users + "INSERT INTO users VALUES (1, 'a'), (2, 'b'); CREATE TABLE logins (id int PRIMARY KEY); INSERT INTO logins VALUES (1)")
		j.target.run(users + "INSERT INTO users VALUES (2, 'old'), (3, 'left over')")
		j.tables, j.env = "users logins", "mirror = true, parallelism = 2"
		j.start()
		j.equal("SELECT * FROM users ORDER BY id")

		j.source.run("BEGIN; INSERT INTO users VALUES (4, 'c'); TRUNCATE users; INSERT INTO users VALUES (5, 'a'); TRUNCATE users; TRUNCATE logins; INSERT INTO users VALUES (6, 'b'); COMMIT")
		j.has("SELECT * FROM users ORDER BY id; SELECT count(*) FROM logins", "6 b, 0")

		j.kill() // the TRUNCATE is not applied again
		j.source.run("INSERT INTO users VALUES (7, 'd'); INSERT INTO logins VALUES (2); TRUNCATE logins")
		j.restart()
		j.has("SELECT * FROM users ORDER BY id; SELECT count(*) FROM logins", "6 b, 7 d, 0")
		j.hasNoKeyTables()
	})
}

func TestWithoutMirrorTruncatedRowsStay(t *testing.T) {
	bothWays(t, func(j *job) {
		j.source.run(users + "INSERT INTO users VALUES (1, 'a')")
		j.target.run(users + "INSERT INTO users VALUES (9, 'kept')")
		j.tables = "users"
		j.start()
		j.has("SELECT id FROM users ORDER BY id", "1, 9")
		j.source.run("TRUNCATE users; INSERT INTO users VALUES (2, 'b')")
		j.logs("out of sync", "users", "TRUNCATE")
		j.source.run("INSERT INTO users VALUES (3, 'c')")
		j.has("SELECT id FROM users ORDER BY id", "1, 2, 3, 9")
	})
}

func TestMirrorNeverDeletesFromASharedTarget(t *testing.T) {
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run("CREATE TABLE a (id int PRIMARY KEY, note varchar(9)); CREATE TABLE b LIKE a; INSERT INTO a VALUES (1, 'a'); INSERT INTO b VALUES (2, 'b')")
	j.tables, j.env, j.options, j.sink = "a b", "mirror = true", "schema-changes.enabled = true", "table = merged"
	j.start()
	j.has("SELECT id FROM merged ORDER BY id", "1, 2")
	j.source.run("TRUNCATE a; INSERT INTO a VALUES (3, 'c')")
	j.logs("out of sync", j.table("a"))

	j.source.run("ALTER TABLE a RENAME COLUMN note TO remark; INSERT INTO b VALUES (4, 'd')")
	j.has("SELECT id, remark FROM merged ORDER BY id", "1 a, 2 b, 3 c, 4 d")
	j.restart()
	j.source.run("INSERT INTO b VALUES (5, 'e'); ALTER TABLE b RENAME COLUMN note TO remark; ALTER TABLE b DROP remark; INSERT INTO a VALUES (6, 'f'); INSERT INTO b VALUES (7)")
	j.has("SELECT id, remark FROM merged WHERE id > 4 ORDER BY id", "5 e, 6 f, 7 NULL")
	j.source.run("ALTER TABLE a DROP remark")
	j.has("SELECT * FROM merged WHERE id = 6", "6")
}

func TestAnAddedTableIsCopiedBesideTheLog(t *testing.T) {
	bothWays(t, func(j *job) {
		j.source.run(users + `INSERT INTO users VALUES (1, 'a'); CREATE TABLE digits (d int); INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE large (name varchar(9) PRIMARY KEY, n int);
INSERT INTO large SELECT concat('k', a.d, b.d, c.d, d.d, e.d), e.d FROM digits a, digits b, digits c, digits d, digits e WHERE a.d < 4`)
		j.target.run("CREATE TABLE large (name varchar(9) PRIMARY KEY, n int); INSERT INTO large VALUES ('k00000', -1), ('left over', 1)")
		j.tables, j.env = "users", "mirror = true, read_limit.rows_per_second = 20000"
		j.start()
		j.equal("SELECT * FROM users")
		j.tables = "users large"
		j.restart()
		j.has("SELECT n FROM large WHERE name = 'k00000'", "0")
		j.source.run("DELETE FROM large WHERE n = 3; UPDATE large SET n = 77 WHERE n = 4; INSERT INTO large VALUES ('a', 1), ('z', 1); INSERT INTO users VALUES (2, 'b')")
		j.equal("SELECT * FROM users ORDER BY id")
		j.restart()
		j.equal("SELECT count(*), sum(n), max(name) FROM large")
		j.hasNoKeyTables()
	})
}
