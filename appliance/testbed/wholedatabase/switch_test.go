//go:build cdc

package wholedatabase

import (
	"fmt"
	"net"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

// These tests check that an application can switch to the target once a cutover has exited with 0.

func TestACutoverNeedsAReplicaThatHasCaughtUp(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for kind, c := range map[string]struct{ attach, delay string }{
		"mysql": {
			attach: "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %s, SOURCE_USER = '%s', SOURCE_PASSWORD = '%s', " +
				"SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1, SOURCE_HEARTBEAT_PERIOD = 0.2",
			delay: "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = %d, SOURCE_HEARTBEAT_PERIOD = 0.2",
		},
		"mariadb": {
			attach: "RESET MASTER; CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %s, MASTER_USER = '%s', MASTER_PASSWORD = '%s', " +
				"MASTER_USE_GTID = slave_pos, MASTER_HEARTBEAT_PERIOD = 0.2",
			delay: "CHANGE MASTER TO MASTER_DELAY = %d, MASTER_HEARTBEAT_PERIOD = 0.2",
		},
	} {
		t.Run(kind, func(t *testing.T) {
			if kind == "mysql" {
				seeds.Variation(t)
			}
			t.Parallel()
			prefix := strings.ToUpper(kind)
			own := parts.Own(t, kind).Env
			user, password := own[prefix+"_USER"], own[prefix+"_PASSWORD"]
			primary := databaseAt(t, kind, own, own[prefix+"_DB"])
			replica := databaseAt(t, kind, parts.Own(t, kind).Env, own[prefix+"_DB"])
			_, port, _ := net.SplitHostPort(own[prefix+"_ADDR"])
			replica.run("SET GLOBAL server_id = 2; " + fmt.Sprintf(c.attach, port, user, password) + "; START REPLICA")
			primary.run(`CREATE USER reader@'127.0.0.1' IDENTIFIED BY 'reader-secret';
				GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO reader@'127.0.0.1';
				CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1)`)
			replica.arrives("SELECT id FROM orders", "1")
			asReader := strings.NewReplacer(user+":"+password, "reader:reader-secret").Replace
			target, state := newDatabase(t, "sqlite", ""), t.TempDir()
			args := []string{"copy", asReader(replica.url), target.url, "--follow", "--cutover"}

			replica.run("STOP REPLICA")
			primary.run("INSERT INTO orders VALUES (2)")
			if kind == "mariadb" {
				contains(t, seikan(t, state, 1, args...), "do not switch", "grant the user SLAVE MONITOR")
				replica.run("SET sql_log_bin = 0; GRANT SLAVE MONITOR ON *.* TO reader@'127.0.0.1'")
			}
			contains(t, seikan(t, state, 1, args...), "do not switch", "replication is not running")
			replica.run(fmt.Sprintf(c.delay, 3600) + "; START REPLICA")
			contains(t, seikan(t, state, 1, args...), "do not switch", "delayed replica")
			replica.run("STOP REPLICA; " + fmt.Sprintf(c.delay, 0) + "; START REPLICA")
			replica.arrives("SELECT count(*) FROM orders", "2")
			if seeds.ReleaseCheck() { // an idle primary takes half a minute
				seikan(t, t.TempDir(), 0, "copy", asReader(replica.url), newDatabase(t, "sqlite", "").url, "--follow", "--cutover")
			}

			// A primary that writes to another database sends no heartbeats.
			replica.run("STOP REPLICA; " + strings.Replace(fmt.Sprintf(c.delay, 0), "0.2", "3600", 1) + "; START REPLICA")
			primary.run(`CREATE DATABASE logs; CREATE TABLE logs.l (n int); SET GLOBAL event_scheduler = ON;
				CREATE EVENT logs.e ON SCHEDULE EVERY 1 SECOND DO INSERT INTO logs.l VALUES (1)`)
			contains(t, seikan(t, state, 0, append(args, "--strict")...), "the open transactions of its primary")
			target.expect("SELECT id FROM orders ORDER BY id", "1, 2")

			out := seikan(t, t.TempDir(), 0, "copy", asReader(primary.url), newDatabase(t, "sqlite", "").url, "--follow", "--cutover")
			lacksAll(t, out, "is a replica")
		})
	}
}

func TestACutoverAdvancesOrNamesEachSequence(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", `CREATE TABLE ab_user (id int AUTO_INCREMENT PRIMARY KEY); CREATE TABLE roles LIKE ab_user;
		CREATE TABLE plugin LIKE ab_user; INSERT INTO ab_user VALUES (1), (2), (3); DELETE FROM ab_user WHERE id = 3;
		INSERT INTO roles VALUES (5)`)
	target := newDatabase(t, "postgres", "")
	app := target.run("SELECT current_database()") + "_app"
	target.run(strings.ReplaceAll(`CREATE USER $ PASSWORD 'app-secret'; GRANT ALL ON SCHEMA public TO $; CREATE SEQUENCE ab_user_id_seq;
		SET ROLE $; CREATE TABLE ab_user (id int PRIMARY KEY); CREATE TABLE roles (id int PRIMARY KEY);
		CREATE SEQUENCE role_ids; CREATE SEQUENCE tickets`, "$", app))
	t.Cleanup(func() { target.run("DROP OWNED BY " + app + "; DROP USER " + app) })
	asApp := regexp.MustCompile(`//[^@]*@`).ReplaceAllLiteralString(target.url, "//"+app+":app-secret@")
	state, args := t.TempDir(), []string{"copy", source.url, asApp, "--follow"}
	contains(t, follow(t, state, args, syscall.SIGINT, func() {}), "not advanced: role_ids, tickets\n", "the copy creates them: plugin")

	args = append(args, "--cutover", "--strict")
	contains(t, seikan(t, state, 1, args...), "do not switch", "inserts may fail: ab_user_id_seq", "needs SELECT and UPDATE")
	target.run("GRANT SELECT, UPDATE ON ab_user_id_seq TO " + app + "; ALTER SEQUENCE role_ids OWNED BY roles.id")
	out := seikan(t, state, 0, args...)
	target.expect("SELECT nextval('ab_user_id_seq'), nextval('role_ids')", "4 6")
	job := onlyJob(t, state)
	for _, shown := range []string{out, seikan(t, state, 0, "jobs", "report", job)} {
		contains(t, shown, "not advanced: tickets", "the application has not created this table", "plugin")
		lacksAll(t, shown, "role_ids", "ab_user_id_seq", "no known differences")
	}
}

func TestACutoverNamesTheSequencesThatItDoesNotAdvance(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source := newDatabase(t, "mariadb", "CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY); INSERT INTO t VALUES (100)")
	for script, want := range map[string]string{
		"CREATE SEQUENCE hibernate_sequence": "hibernate_sequence",
		`CREATE SEQUENCE t_id_seq; CREATE TABLE t (id int PRIMARY KEY);
			CREATE TABLE draft (id int DEFAULT nextval('t_id_seq'), n serial)`: "t_id_seq",
		"CREATE SEQUENCE s; CREATE TABLE t (id int PRIMARY KEY DEFAULT nextval('s') * 10); ALTER SEQUENCE s OWNED BY t.id": "s",
	} {
		state := t.TempDir()
		seikan(t, state, 0, "copy", source.url, newDatabase(t, "postgres", script).url, "--follow", "--cutover")
		out := seikan(t, state, 0, "jobs", "report", onlyJob(t, state))
		contains(t, out, "match no copied column, so they are not advanced: "+want, "set it past the greatest key")
		lacksAll(t, out, "draft_n_seq")
	}
}

func TestASchemaChangeLeavesTheRestOfAnApplicationsColumnAlone(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const id = "c4ca4238-a0b9-2382-0dcc-509a6f75849b"
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		source := newDatabase(t, "mariadb", `CREATE TABLE t (id int PRIMARY KEY, u char(32), v char(32) NOT NULL, s varchar(5) DEFAULT 'a');
			INSERT INTO t VALUES (1, md5(1), md5(1), 's')`)
		target := newDatabase(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, u uuid NOT NULL, v uuid NOT NULL, s varchar(5) NOT NULL DEFAULT 'own')")
		follow(t, t.TempDir(), []string{"copy", source.url, target.url, "--follow"}, syscall.SIGINT, func() {
			source.run(`ALTER TABLE t RENAME COLUMN u TO w, MODIFY v char(32), MODIFY s varchar(9) DEFAULT 'a';
				INSERT INTO t VALUES (2, md5(1), NULL, 'longer')`)
			target.arrives("SELECT count(*) FROM t", "2")
		})
		target.expect("SELECT w, v FROM t WHERE id = 1", id+" "+id)
		target.expect("INSERT INTO t (id, w) VALUES (3, '"+id+"'); SELECT s FROM t WHERE id = 3", "own")
		target.refuses("UPDATE t SET w = NULL", "null")
		target.refuses("UPDATE t SET s = NULL", "null")
	})
	t.Run("mysql", func(t *testing.T) {
		t.Parallel()
		source := newDatabase(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, u uuid, n int); INSERT INTO t VALUES (1, md5('1')::uuid, 1)")
		target := newDatabase(t, "mysql", "CREATE TABLE t (id int PRIMARY KEY, u binary(16), n int NOT NULL DEFAULT (3 + 4))")
		follow(t, t.TempDir(), []string{"copy", source.url, target.url, "--follow"}, syscall.SIGINT, func() {
			source.run("ALTER TABLE t RENAME u TO w; ALTER TABLE t ALTER n TYPE bigint; INSERT INTO t VALUES (2, md5('1')::uuid, 5000000000)")
			target.arrives("SELECT count(*) FROM t WHERE w = unhex(md5('1'))", "2")
		})
		target.expect("INSERT INTO t (id) VALUES (3); SELECT n FROM t WHERE id = 3", "7")
		target.refuses("UPDATE t SET n = NULL", "null")
	})
	t.Run("mariadb", func(t *testing.T) {
		t.Parallel()
		source := newDatabase(t, "mariadb", "CREATE TABLE t (id int PRIMARY KEY, at datetime)")
		target := newDatabase(t, "mariadb", "CREATE TABLE t (id int PRIMARY KEY, at datetime DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP)")
		follow(t, t.TempDir(), []string{"copy", source.url, target.url, "--follow"}, syscall.SIGINT, func() {
			source.run("ALTER TABLE t MODIFY at datetime(6); INSERT INTO t VALUES (1, '2020-01-01 00:00:00.5')")
			target.arrives("SELECT microsecond(at) FROM t", "500000")
		})
		target.expect("UPDATE t SET id = 2; INSERT INTO t (id) VALUES (3); SELECT count(*) FROM t WHERE at > '2021-01-01'", "2")
	})
}

func TestAWiderSourceColumnTakesNothingFromAnApplicationsColumn(t *testing.T) {
	t.Parallel()
	const id = "c4ca4238-a0b9-2382-0dcc-509a6f75849b"
	for kind, own := range map[string]string{
		"postgres": `s text, u uuid, c varchar(5) COLLATE "C"`,
		"mariadb":  "s text, u uuid, c varchar(5) CHARACTER SET latin1 COLLATE latin1_bin",
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, "mariadb", "CREATE TABLE t (id int PRIMARY KEY, n decimal(6,2), d decimal(6,2), s varchar(5), u varchar(36), c varchar(5))")
			target := newDatabase(t, kind, "CREATE TABLE t (id int PRIMARY KEY, n decimal(12,4), d decimal(6,2) DEFAULT 1.5, "+own+")")
			follow(t, t.TempDir(), []string{"copy", source.url, target.url, "--follow"}, syscall.SIGINT, func() {
				source.run(`ALTER TABLE t MODIFY n decimal(8,2), MODIFY d decimal(8,2), MODIFY s varchar(9), MODIFY u varchar(40), MODIFY c varchar(9);
					INSERT INTO t VALUES (1, 123456, 123456, 'longer', '` + id + `', 'longer')`)
				target.arrives("SELECT c FROM t", "longer")
			})
			target.run("INSERT INTO t (id, n, s) VALUES (2, 0.1234, 'longer than the source')")
			target.expect("SELECT n, d, length(s) FROM t WHERE id = 2", "0.1234 1.50 22")
			target.refuses("UPDATE t SET u = 'none'", "uuid")
			collation := map[string]string{"postgres": "pg_collation_for(c)", "mariadb": "collation(c)"}[kind]
			contains(t, own, target.run("SELECT "+collation+" FROM t WHERE id = 1"))
		})
	}
}

func TestACutoverKeepsAnOnUpdateThatTheUserHasAdded(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", "CREATE TABLE t (id int PRIMARY KEY, own datetime, dropped datetime ON UPDATE CURRENT_TIMESTAMP)")
	target := newDatabase(t, "mariadb", "")
	state, args := t.TempDir(), []string{"copy", source.url, target.url, "--follow"}
	follow(t, state, args, syscall.SIGINT, func() {})
	target.run("ALTER TABLE t MODIFY own datetime ON UPDATE CURRENT_TIMESTAMP")
	source.run("ALTER TABLE t MODIFY dropped datetime")
	contains(t, seikan(t, state, 0, append(args, "--cutover")...), "only the target has ON UPDATE clause of column own")
	target.expect("INSERT INTO t (id) VALUES (1); UPDATE t SET id = 2; SELECT count(own), count(dropped) FROM t", "1 0")
}

func TestACutoverReportsTheRowsThatAnInstallerHasLeft(t *testing.T) {
	t.Parallel()
	const users = "CREATE TABLE users (id int PRIMARY KEY); INSERT INTO users VALUES "
	source, target := newDatabase(t, "mariadb", users+"(1)"), newDatabase(t, "sqlite", users+"(7)")
	state, args := t.TempDir(), []string{"copy", source.url, target.url, "--follow", "--set", "mirror=false"}
	contains(t, follow(t, state, args, syscall.SIGINT, func() {}), "if they are an installer's")
	contains(t, seikan(t, state, 0, append(args, "--cutover", "--strict")...), "rows_extra", "such as an installer's")
	target.expect("SELECT id FROM users ORDER BY id", "1, 7")
}

// TestACutoverKeepsWhatTheUserHasAddedToColumns lets the source drop the same parts from other columns, which the target must follow.
func TestACutoverKeepsWhatTheUserHasAddedToColumns(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	statements := map[string]struct{ add, drop string }{
		"postgres": {
			add: "ALTER TABLE t ALTER own SET NOT NULL, ALTER own SET DEFAULT 7, ALTER changed SET DEFAULT 8",
			drop: `ALTER TABLE t ALTER dropped DROP NOT NULL, ALTER dropped DROP DEFAULT, ALTER renamed DROP NOT NULL,
				ALTER renamed DROP DEFAULT, ALTER added DROP DEFAULT, ALTER followed SET DEFAULT 9; COMMENT ON COLUMN t.own IS 'new'`,
		},
		"mariadb": {
			add: "ALTER TABLE t MODIFY own int NOT NULL DEFAULT 7, ALTER changed SET DEFAULT 8",
			drop: `ALTER TABLE t MODIFY dropped int, MODIFY renamed int, MODIFY added int, ALTER followed SET DEFAULT 9;
				ALTER TABLE t MODIFY own int COMMENT 'new'`,
		},
	}
	for _, c := range [][2]string{{"postgres", "postgres"}, {"postgres", "mariadb"}, {"mariadb", "postgres"}, {"mariadb", "mariadb"}} {
		from, to := c[0], c[1]
		t.Run(from+"_to_"+to, func(t *testing.T) {
			if from != to {
				seeds.Variation(t)
			}
			t.Parallel()
			source := newDatabase(t, from, `CREATE TABLE t (id int PRIMARY KEY, own int, changed int DEFAULT 1, dropped int NOT NULL DEFAULT 2,
				old int NOT NULL DEFAULT 3, followed int DEFAULT 4); INSERT INTO t (id, own) VALUES (1, 1)`)
			target := newDatabase(t, to, "")
			state, args := t.TempDir(), []string{"copy", source.url, target.url, "--follow"}
			follow(t, state, args, syscall.SIGINT, func() {
				source.run("ALTER TABLE t RENAME COLUMN old TO renamed; ALTER TABLE t ADD added int DEFAULT 5; INSERT INTO t (id, own) VALUES (2, 1)")
				target.arrives("SELECT renamed, added FROM t", "3 5, 3 5")
			})
			target.run(statements[to].add)
			source.run(statements[from].drop)
			contains(t, seikan(t, state, 0, append(args, "--cutover")...), "only the target has NOT NULL of column own")
			target.expect(`INSERT INTO t (id) VALUES (3);
				SELECT own, changed, followed, coalesce(dropped, renamed, added, 0) FROM t WHERE id = 3`, "7 8 9 0")
			target.refuses("INSERT INTO t (id, own) VALUES (4, NULL)", "null")
			target.expectNoLeftovers()
		})
	}
}

// TestAResyncThatIsInterruptedStillDeletes stops a copy between the pages of two tables. The pages do not move the position in the
// log, and the next start must not take that for a target which has lost rows.
func TestAResyncThatIsInterruptedStillDeletes(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int PRIMARY KEY);
		INSERT INTO a VALUES (1); INSERT INTO b VALUES (1)`)
	target := newDatabase(t, "postgres", "")
	state, args := t.TempDir(), []string{"copy", source.url, target.url, "--follow"}
	follow(t, state, args, syscall.SIGINT, func() {})
	target.run("UPDATE a SET id = 2; INSERT INTO b VALUES (2)")
	job := onlyJob(t, state)
	for _, table := range []string{"a", "b"} {
		seikan(t, state, 0, "jobs", "resync", job, table, "--yes")
	}

	c, _, release := target.holdStatement("seikan_keys", state, args)
	locker := exec.Command(source.client[0], append(source.client[1:], "-c", "BEGIN; LOCK b; SELECT pg_sleep(600)")...)
	if err := locker.Start(); err != nil {
		t.Fatal(err)
	}
	const sleeping = " FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'"
	source.arrives("SELECT count(*)"+sleeping, "1")
	release()
	target.arrives("SELECT id FROM a ORDER BY id", "1, 2")
	if err := c.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	<-c.Ended
	source.run("SELECT pg_terminate_backend(pid)" + sleeping)
	_ = locker.Wait() // it has lost its session

	lacksAll(t, seikan(t, state, 0, append(args, "--cutover")...), "restored or reinstalled")
	target.expect("TABLE a; TABLE b", "1, 1")
}

// onlyJob returns the ID of the job that has run with a state directory.
func onlyJob(t *testing.T, state string) string {
	t.Helper()
	return regexp.MustCompile(`\d{15,}`).FindString(seikan(t, state, 0, "jobs", "-o", "json"))
}
