//go:build cdc

package resync

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

const users = "CREATE TABLE users (id int PRIMARY KEY, mail varchar(20), UNIQUE (mail)); "

func TestMirrorDeletesWhatTheSourceLacks(t *testing.T) {
	eachWay(t, "mysql", func(j *job) {
		j.source.run(users + "INSERT INTO users VALUES (1, 'a'), (2, 'b'); CREATE TABLE logins (id int PRIMARY KEY); INSERT INTO logins VALUES (1)")
		j.target.run(users + "INSERT INTO users VALUES (2, 'old'), (3, 'left over')")
		j.tables = "users logins"
		j.env = "mirror = true, parallelism = 2"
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
	eachWay(t, "postgres", func(j *job) {
		j.source.run(users + "INSERT INTO users VALUES (1, 'a')")
		j.target.run(users + "INSERT INTO users VALUES (9, 'kept')")
		j.tables = "users"
		j.start()
		j.has("SELECT id FROM users ORDER BY id", "1, 9")
		j.source.run("TRUNCATE users; INSERT INTO users VALUES (2, 'b')")
		j.logs("out of sync", "users", "TRUNCATE")
		j.source.run("INSERT INTO users VALUES (3, 'c')")
		j.has("SELECT id FROM users ORDER BY id", "1, 2, 3, 9")
		j.state("users", "out of sync")

		j.target.run("UPDATE users SET mail = 'wrong' WHERE id = 2")
		j.seikan("jobs", "resync", "resync", "users", "--keep-rows")
		j.has("SELECT * FROM users ORDER BY id", "1 a, 2 b, 3 c, 9 kept")
		j.logs("told to keep the rows")
		j.state("users", "out of sync")
		j.seikan("jobs", "resync", "resync", "users", "--yes")
		j.equal("SELECT * FROM users ORDER BY id")
		j.state("users", "following")
		j.hasNoKeyTables()

		for i, option := range []string{"bulk-changes = ignore", "debezium { skipped.operations = t }"} {
			j.options = option
			j.restart()
			j.source.run(fmt.Sprintf("TRUNCATE users; INSERT INTO users VALUES (1%d, 'x%[1]d')", i))
			j.has("SELECT count(*) FROM users", fmt.Sprint(3+i))
		}
		j.seikan("jobs", "savepoint", j.id())
		<-j.process.Ended
		if n := strings.Count(j.log(), "the table is out of sync"); n != 2 { // after the TRUNCATE and --keep-rows
			j.t.Errorf("%d warnings, want only those of the first TRUNCATE and of --keep-rows", n)
		}
	})
}

func TestAJobThatBecomesAMirrorIsOutOfSyncUntilAResync(t *testing.T) {
	eachWay(t, "postgres", func(j *job) {
		j.source.run(users + "INSERT INTO users VALUES (1, 'a')")
		j.tables = "users"
		j.options = "bulk-changes = ignore"
		j.start()
		j.equal("SELECT * FROM users")
		j.source.run("TRUNCATE users; INSERT INTO users VALUES (2, 'b')")
		j.has("SELECT id FROM users ORDER BY id", "1, 2")
		id := j.id()
		j.seikan("jobs", "stop", id, "--savepoint")
		<-j.process.Ended

		j.env = "mirror = true"
		j.options = ""
		j.start("--restore", id)
		j.state("users", "out of sync")
		j.source.run("INSERT INTO users VALUES (3, 'c')")
		j.has("SELECT id FROM users ORDER BY id", "1, 2, 3")

		j.seikan("jobs", "resync", "resync", "users", "--yes")
		j.equal("SELECT * FROM users ORDER BY id")
		j.state("users", "following")
	})
}

func TestAStrictJobCanResyncTheTableForWhichItFailed(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run(users + "INSERT INTO users VALUES (1, 'a')")
	j.target.run(users + "INSERT INTO users VALUES (9, 'kept')")
	j.tables = "users"
	j.start()
	j.has("SELECT id FROM users ORDER BY id", "1, 9")
	j.state("users", "following")

	j.env = "mirror = true, strict = true"
	j.restart()
	j.logs("the job is strict", "out_of_sync")
	<-j.process.Ended

	j.seikan("jobs", "resync", "resync", "users", "--keep-rows")
	j.start("--restore", "last")
	<-j.process.Ended
	j.has("SELECT id FROM users ORDER BY id", "1, 9")

	j.seikan("jobs", "resync", "resync", "users", "--yes")
	j.start("--restore", "last")
	j.source.run("INSERT INTO users VALUES (2, 'b')")
	j.equal("SELECT * FROM users ORDER BY id")
	j.state("users", "following")
}

func TestMirrorNeverDeletesFromASharedTarget(t *testing.T) {
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run("CREATE TABLE a (id int PRIMARY KEY, note varchar(9)); CREATE TABLE b LIKE a; INSERT INTO a VALUES (1, 'a'); INSERT INTO b VALUES (2, 'b')")
	j.tables = "a b"
	j.env = "mirror = true"
	j.options = "schema-changes.enabled = true"
	j.sink = "table = merged"
	j.start()
	j.has("SELECT id FROM merged ORDER BY id", "1, 2")
	j.source.run("TRUNCATE a; INSERT INTO a VALUES (3, 'c')")
	j.state("a", "out of sync")
	if out := j.seikan("jobs", "resync", "resync", "a"); !strings.Contains(out, "deletes nothing") {
		t.Error(out)
	}
	j.state("a", "following")

	j.source.run("ALTER TABLE a RENAME COLUMN note TO remark; INSERT INTO b VALUES (4, 'd')")
	j.has("SELECT id, remark FROM merged ORDER BY id", "1 a, 2 b, 3 c, 4 d")
	j.restart()
	j.source.run("INSERT INTO b VALUES (5, 'e'); ALTER TABLE b RENAME COLUMN note TO remark; ALTER TABLE b DROP remark; INSERT INTO a VALUES (6, 'f'); INSERT INTO b VALUES (7)")
	j.has("SELECT id, remark FROM merged WHERE id > 4 ORDER BY id", "5 e, 6 f, 7 NULL")
	j.source.run("ALTER TABLE a DROP remark")
	j.has("SELECT * FROM merged WHERE id = 6", "6")
}

func TestAFailedTableStopsAloneUntilAResync(t *testing.T) {
	eachWay(t, "postgres", func(j *job) {
		j.source.run(users + "INSERT INTO users VALUES (1, 'a'); CREATE TABLE sums (id int PRIMARY KEY, n int); INSERT INTO sums VALUES (1, 1), (2, 2)")
		j.target.run("CREATE TABLE sums (id int PRIMARY KEY, n int, CONSTRAINT small CHECK (n < 10))")
		j.tables = "users sums"
		j.env = "mirror = true, job.retry.times = 0"
		j.options = "schema-changes.enabled = true"
		j.start()
		j.equal("SELECT * FROM sums ORDER BY id")
		j.source.run("BEGIN; INSERT INTO users VALUES (2, 'b'); UPDATE sums SET n = 10 WHERE id = 1; INSERT INTO users VALUES (3, 'c'); COMMIT")
		if line := j.state("sums", "failed"); !strings.Contains(line, "small") {
			j.t.Errorf("the state does not name the cause: %s", line)
		}
		j.source.run("DELETE FROM sums WHERE id = 2; ALTER TABLE sums ADD note varchar(9) DEFAULT 'new'; INSERT INTO sums VALUES (3, 3, 'x'); INSERT INTO users VALUES (4, 'd')")
		j.equal("SELECT * FROM users ORDER BY id")

		j.seikan("jobs", "savepoint", j.id())
		<-j.process.Ended
		j.source.run("UPDATE sums SET n = n + 1; ALTER TABLE sums ADD late int") // the log has rows with older columns than the resync finds
		j.target.run("ALTER TABLE sums DROP CONSTRAINT small")
		j.seikan("jobs", "resync", j.id(), "sums", "--yes")
		j.restart()
		j.state("sums", "following")
		j.source.run("INSERT INTO sums VALUES (4, 4, 'y', 5)")
		j.equal("SELECT * FROM sums ORDER BY id")
	})
}

func TestAnAddedTableIsCopiedBesideTheLog(t *testing.T) {
	eachWay(t, "postgres", func(j *job) {
		j.source.run(users + `INSERT INTO users VALUES (1, 'a'); CREATE TABLE digits (d int); INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE large (name varchar(9) PRIMARY KEY, n int);
INSERT INTO large SELECT concat('k', a.d, b.d, c.d, d.d, e.d), e.d FROM digits a, digits b, digits c, digits d, digits e WHERE a.d < 4`)
		j.target.run("CREATE TABLE large (name varchar(9) PRIMARY KEY, n int); INSERT INTO large VALUES ('k00000', -1), ('left over', 1)")
		j.tables = "users"
		j.env = "mirror = true, read_limit.rows_per_second = 20000"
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

func TestATruncateIsRepeatedAfterAFailure(t *testing.T) {
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run(users + "INSERT INTO users VALUES (1, 'a')")
	j.tables = "users"
	j.env = "mirror = true, job.retry.interval.seconds = 1"
	j.start()
	j.state("users", "following")
	j.target.run(`CREATE SEQUENCE tries; CREATE FUNCTION once() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF nextval('tries') = 1 THEN RAISE query_canceled; END IF; RETURN NULL; END $$;
CREATE TRIGGER once BEFORE DELETE ON users EXECUTE FUNCTION once()`)
	j.source.run("TRUNCATE users; INSERT INTO users VALUES (2, 'b')")
	j.has("SELECT id, last_value FROM users, tries", "2 2")
}

func TestATruncateDoesNotCascadeInTheTarget(t *testing.T) {
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	const tables = users + "CREATE TABLE logins (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES users (id) ON DELETE CASCADE); "
	j.source.run(tables + "INSERT INTO users VALUES (1, 'a'); INSERT INTO logins VALUES (1)")
	j.target.run(tables)
	j.tables, j.env = "users logins", "mirror = true"
	j.start()
	j.equal("SELECT * FROM logins")
	j.source.run("SET foreign_key_checks = 0; TRUNCATE users; INSERT INTO users VALUES (1, 'b')")
	if line := j.state("users", "failed"); !strings.Contains(line, "logins") {
		t.Error(line)
	}
	j.seikan("jobs", "resync", "resync", "users", "--yes")
	j.equal("SELECT * FROM users, logins")
}

func TestAMirrorKeepsTheRowsThatAnOutsideTableRefersTo(t *testing.T) {
	eachWay(t, "mysql", func(j *job) {
		// With a key of integers, the job would know of the reference before it starts.
		const users = "CREATE TABLE users (id varchar(9) PRIMARY KEY, name varchar(9));"
		j.source.run(users + "INSERT INTO users VALUES (1, 'a')")
		j.target.run(users + `CREATE TABLE notes (id varchar(9), FOREIGN KEY (id) REFERENCES users (id) ON DELETE CASCADE);
INSERT INTO users VALUES (2, 'b'), (3, 'c'); INSERT INTO notes VALUES (2)`)
		j.tables, j.env = "users", "mirror = true"
		j.start()
		if line := j.state("users", "out of sync"); !strings.Contains(line, "notes") {
			j.t.Errorf("the state does not name the outside table: %s", line)
		}
		j.has("SELECT id FROM users ORDER BY id", "1, 2")
		j.source.run("TRUNCATE users; INSERT INTO users VALUES (4, 'd')")
		j.has("SELECT id FROM users ORDER BY id; SELECT id FROM notes", "2, 4, 2")
		j.await("the TRUNCATE marks the table again", func() string {
			if n := strings.Count(j.log(), "the table is out of sync"); n < 2 {
				return fmt.Sprint(n, " warnings")
			}
			return ""
		})
		j.target.run("DELETE FROM notes")
		j.seikan("jobs", "resync", "resync", "users", "--yes")
		j.equal("SELECT * FROM users")
		j.state("users", "following")
		j.hasNoKeyTables()
	})
}

func TestACanceledJobReportsTheResyncThatItInterrupts(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	j.source.run("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t SELECT generate_series(1, 5000)")
	j.tables = "t"
	j.env = "mirror = true"
	j.start()
	j.state("t", "following")
	id := j.id()
	j.seikan("jobs", "savepoint", id)
	<-j.process.Ended

	j.env += ", read_limit.rows_per_second = 5" // so that the resync does not end
	j.seikan("jobs", "resync", id, "t", "--yes")
	j.restart()
	j.state("t", "copying")
	j.seikan("jobs", "stop", id)
	<-j.process.Ended

	out, _ := testbed.Command(t, j.dir, "jobs", "report", id).CombinedOutput() // only the text matters
	if !strings.Contains(string(out), "the job stopped during a resync") {
		t.Errorf("the report does not name the resync:\n%s", out)
	}
}
