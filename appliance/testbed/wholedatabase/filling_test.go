//go:build cdc

package wholedatabase

import (
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// newApplication returns the databases of an application in two engines. Its installer has filled the second.
func newApplication(t *testing.T) (source, target database) {
	source = newDatabase(t, "mariadb", `
		CREATE TABLE users (id int AUTO_INCREMENT PRIMARY KEY, name varbinary(20) UNIQUE, active tinyint(1) DEFAULT 1, token binary(8),
			expires varbinary(14), seen char(19), device binary(16), admin char(1), KEY (token));
		CREATE TABLE posts (id char(32) PRIMARY KEY, user_id int);
		CREATE TABLE words (id int PRIMARY KEY, word text); CREATE TABLE plugin (id int PRIMARY KEY);
		INSERT INTO users VALUES (1, 'ann', 1, 'abc', '20260131103000', '2026-01-31 10:30:00', unhex(md5('a')), 'Y'),
			(2, 'admin', 0, '', 'infinity', NULL, NULL, '0');
		INSERT INTO posts VALUES (md5('a'), 1); ALTER TABLE users AUTO_INCREMENT = 8`)
	target = newDatabase(t, "postgres", `
		CREATE TABLE users (id int PRIMARY KEY, name text NOT NULL UNIQUE, active smallint, token text,
			expires timestamptz, seen timestamp, device uuid, admin boolean, own int DEFAULT 5);
		CREATE SEQUENCE user_ids OWNED BY users.id; CREATE SEQUENCE tickets;
		CREATE TABLE posts (id uuid PRIMARY KEY, user_id int REFERENCES users); CREATE TABLE words (word text); CREATE TABLE locks (n serial);
		INSERT INTO users (id, name) VALUES (1, 'admin'), (3, 'guest'); INSERT INTO posts VALUES (md5('b')::uuid, 3); INSERT INTO locks VALUES (7)`)
	return source, target
}

func expectFilled(target database) {
	target.t.Helper()
	target.expect("SELECT name, active, length(token), expires AT TIME ZONE 'UTC', admin FROM users ORDER BY id",
		"ann 1 3 2026-01-31 10:30:00 t, admin 0 0 infinity f")
	target.expect("SELECT user_id FROM posts; TABLE locks; SELECT nextval('user_ids')", "1, 7, 8")
}

func TestACopyFillsTheTablesOfAnApplication(t *testing.T) {
	t.Parallel()
	source, target := newApplication(t)
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "-o", "summary"}
	contains(t, seikan(t, state, 1, args...), "only the target has these tables: locks\n", "not advanced: tickets\n", "--exclude plugin\n",
		"their keys: posts, users\n", "add --replace", "words has no column id, and no primary key", "--exclude words;")
	target.expect("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'; SELECT name FROM users ORDER BY id", "4, admin, guest")

	args = append(args, "--exclude", "words,plugin", "--replace")
	out := seikan(t, state, 0, append(args, "--strict")...)
	contains(t, out, "Compared by key and value: 3 rows in 2 tables.")
	lacksAll(t, out, "translated", "already have rows", "words")
	expectFilled(target)

	target.run(`CREATE FUNCTION shift() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.expires := NEW.expires + ''1s''; RETURN NEW; END';
		CREATE TRIGGER shift BEFORE INSERT OR UPDATE ON users FOR EACH ROW EXECUTE FUNCTION shift()`)
	contains(t, seikan(t, state, 0, args...), "rows differ", "--verify=false")
	contains(t, seikan(t, state, 1, append(args, "--verify")...), "1 row with differences", "rows differ in 1 table")
	contains(t, seikan(t, t.TempDir(), 0, args...), "warning: after the copy, rows differ", "1 table with differing rows")

	source.run("UPDATE users SET expires = '1700000101' WHERE id = 1")
	contains(t, seikan(t, state, 1, args...), "column expires", "the number 1700000101 is not a value of type timestamp")
}

func TestACutoverComparesOnlyTheRowsOfAnApplication(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source, target := newApplication(t)
	source.run("INSERT INTO users (id, name) VALUES (4, 'gone'); INSERT INTO posts VALUES (md5('c'), 4)")
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "--follow", "--exclude", "words,plugin", "--replace"}
	target.run("CREATE TABLE outside (id int REFERENCES users ON DELETE CASCADE); INSERT INTO outside VALUES (3)")
	contains(t, seikan(t, state, 1, args...), "outside", "the job changes no other table")
	cutover := []string{"copy", source.url, target.url, "--follow", "--exclude", "words,plugin", "--cutover", "--strict"}
	contains(t, seikan(t, state, 3, cutover...), "outside to ", "nothing was copied or deleted")
	target.expect("SELECT count(*) FROM posts; DELETE FROM outside RETURNING id", "1, 3")
	follow(t, state, args, syscall.SIGINT, func() {
		source.run("DELETE FROM posts WHERE user_id = 4; DELETE FROM users WHERE id = 4; UPDATE users SET seen = '2026-02-01T08:00:00'")
		target.arrives("SELECT seen::date FROM users", "2026-02-01, 2026-02-01")
	})
	args = append(args, "--cutover", "--strict")
	target.run("UPDATE users SET token = 'abd' WHERE id = 1")
	contains(t, seikan(t, state, 1, args...), "changed 1", "seikan verify ", "--verify=false")
	target.run("UPDATE users SET token = 'abc' WHERE id = 1")
	contains(t, seikan(t, state, 0, cutover...), "Compared by key and value: 3 rows in 2 tables.")
	expectFilled(target)
	target.expectNoLeftovers()

	target.run("INSERT INTO users (id, name) VALUES (9, 'new')")
	contains(t, seikan(t, state, 0, cutover...), "was cut over")
	target.expect("SELECT name FROM users WHERE id = 9", "new")
}

func TestOrphansOutsideTheCopyAreADifference(t *testing.T) {
	t.Parallel()
	const users = "CREATE TABLE users (id integer PRIMARY KEY);"
	source := newDatabase(t, "sqlite", users+"INSERT INTO users VALUES (1)")
	target := newDatabase(t, "sqlite", users+`CREATE TABLE own (id int REFERENCES users);
		INSERT INTO users VALUES (3); INSERT INTO own VALUES (3)`)
	out := seikan(t, t.TempDir(), 0, "copy", source.url, strings.TrimSuffix(target.url, "?foreign_keys=on"), "--replace")
	contains(t, out, "table own", "outside the copy")
	lacksAll(t, out, "no known differences")
}

func TestTranslatedTypesAreNamedOnce(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", "CREATE TABLE a (id int, live tinyint(1), name varbinary(9), n decimal(5, 2)); CREATE TABLE b LIKE a")
	out := seikan(t, t.TempDir(), 0, "copy", source.url, newDatabase(t, "postgres", "").url, "-o", "summary")
	contains(t, out, "an application may expect", "translated: tinyint(1) to boolean, varbinary to bytea\n")
	if n := strings.Count(out, "tinyint"); n != 1 {
		t.Errorf("the type is named %d times:\n%s", n, out)
	}
}

func TestPartialIndexesPassBetweenSQLiteAndPostgreSQL(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "sqlite", `CREATE TABLE image (id integer PRIMARY KEY, url text, deleted int);
		CREATE UNIQUE INDEX live ON image (url) WHERE deleted IS NULL AND url <> ''; INSERT INTO image VALUES (1, 'u', NULL), (2, 'u', 1)`)
	for _, kind := range []string{"postgres", "sqlite"} {
		target := newDatabase(t, kind, "")
		seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--strict")
		seikan(t, t.TempDir(), 0, "verify", "--schema", source.url, target.url)
		target.run("INSERT INTO image (url, deleted) VALUES ('u', 2), ('', NULL), ('', NULL)")
		target.refuses("INSERT INTO image (url) VALUES ('u')", "unique")
		source = target
	}
}

func TestTheErrorValueOfAnEnumIsCopied(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const rows = "SELECT id, k + 0, blank + 0, note FROM p ORDER BY id"
	for _, kind := range []string{"mysql", "mariadb"} {
		source := newDatabase(t, kind, `CREATE TABLE p (id int PRIMARY KEY, k enum('a', 'b') NOT NULL, blank enum('x', ''), note varchar(9));
			SET sql_mode = ''; INSERT INTO p VALUES (1, 'a', '', 'n'), (2, 'zz', '', 'long'), (3, 'b', 'x', 'n'), (4, 'zz', NULL, 'n')`)
		target := newDatabase(t, kind, "")
		follow(t, t.TempDir(), []string{"copy", source.url, target.url, "--follow"}, syscall.SIGINT, func() {
			source.run("SET sql_mode = ''; UPDATE p SET k = 'zz' WHERE id = 1; UPDATE p SET note = 'm' WHERE id = 4")
			target.arrives(rows, source.run(rows))
		})
		target.run("DELETE FROM p; ALTER TABLE p MODIFY note varchar(2)") // no other value of such a row may be cut
		contains(t, seikan(t, t.TempDir(), 1, "copy", source.url, target.url), "'note'")
		target.expect("SELECT count(*) FROM p WHERE id = 2", "0")
	}
}
