//go:build databases

package wholedatabase

import (
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// newRole returns the name of a role, which is also its password. Call it before newDatabase, which must clean up first.
func newRole(t *testing.T, server database) string {
	t.Helper()
	name := fmt.Sprintf("objects_%d_%d", os.Getpid(), databases.Add(1))
	server.run(fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD '%[1]s'", name))
	t.Cleanup(func() { server.run("DROP ROLE " + name) })
	return name
}

// ownedBy gives the database to a role of newRole, and returns its URL for that role.
func (d database) ownedBy(role string) string {
	d.t.Helper()
	address, err := url.Parse(d.url)
	if err != nil {
		d.t.Fatal(err)
	}
	d.run("ALTER DATABASE " + address.Path[1:] + " OWNER TO " + role)
	address.User = url.UserPassword(role, role)
	return address.String()
}

// TestACopyWithinPostgreSQLHasAllObjects copies as a user without special privileges, to whom forced policies apply.
func TestACopyWithinPostgreSQLHasAllObjects(t *testing.T) {
	t.Parallel()
	role := newRole(t, newDatabase(t, "postgres", ""))
	source := films(newDatabase(t, "postgres", ""))
	target := newDatabase(t, "postgres", "")
	state := t.TempDir()
	args := []string{"copy", source.url, target.ownedBy(role), "--strict"}
	seikan(t, state, 0, args...)
	target.expectDefinitionsOf(source)
	target.expect(filmRows, source.run(filmRows))
	target.expect("SELECT has_function_privilege('public', 'revenue()', 'EXECUTE')", "f")

	source.run(`CREATE TABLE payment_2025 PARTITION OF payment FOR VALUES FROM ('2025-01-01 00:00+00') TO (MAXVALUE);
INSERT INTO payment (film, paid, amount) VALUES (2, '2025-02-01', 5); UPDATE film SET title = 'Ran' WHERE id = 2;
REFRESH MATERIALIZED VIEW sales; SELECT lo_from_bytea(4004, 'new')`)
	for _, flags := range [][]string{nil, {"--replace"}} {
		seikan(t, state, 0, append(args, flags...)...)
		target.expect(filmRows, source.run(filmRows))
	}
	target.expectDefinitionsOf(source)
	target.expect("INSERT INTO film (title) VALUES ('New One') RETURNING id, edits, url", "3 1 new-one")
}

func TestObjectsThatCannotBeCopiedAreListed(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	server := newDatabase(t, "postgres", "")
	app, reader := newRole(t, server), newRole(t, server)
	source := newDatabase(t, "postgres", "")
	name := source.run("SELECT current_database()")
	source.run(strings.NewReplacer("$app", app, "$reader", reader, "$source", name).Replace(`
CREATE TABLE users (id int PRIMARY KEY, email text, team text); INSERT INTO users VALUES (1, 'a@b', 'x'), (2, 'c@d', 'y');
CREATE TABLE admins (level int, PRIMARY KEY (id)) INHERITS (users); INSERT INTO admins VALUES (3, 'e@f', 'x', 1);
ALTER TABLE users OWNER TO $app, ENABLE ROW LEVEL SECURITY; GRANT SELECT ON users TO $reader;
CREATE POLICY everybody ON users USING (true); CREATE POLICY by_mail ON users AS RESTRICTIVE USING (email = 'a@b');
CREATE VIEW teams AS SELECT team FROM users; ALTER VIEW teams OWNER TO $app;
CREATE VIEW mails AS SELECT email FROM users; CREATE VIEW more_mails AS SELECT * FROM mails;
CREATE VIEW visible AS SELECT id FROM users; ALTER VIEW visible OWNER TO $reader; GRANT SELECT ON visible TO $app;
CREATE FUNCTION whoami() RETURNS name LANGUAGE sql SECURITY DEFINER AS 'SELECT current_user'; ALTER FUNCTION whoami OWNER TO $app;
CREATE FUNCTION here() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM $source.public.users';
CREATE FUNCTION there() RETURNS void LANGUAGE plpgsql AS $$ BEGIN PERFORM dblink_exec('password=hunter2', 'x'); END $$;
CREATE FUNCTION mine() RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE TABLE notes (id int PRIMARY KEY, n int); INSERT INTO notes VALUES (1, 0); ALTER TABLE notes ADD CHECK (n > 0) NOT VALID;
ALTER TABLE notes OWNER TO $reader; REVOKE UPDATE, DELETE ON notes FROM $reader; GRANT UPDATE (n) ON notes TO $reader;
CREATE RULE copied AS ON DELETE TO notes DO ALSO DELETE FROM admins;
CREATE OPERATOR === (LEFTARG = int, RIGHTARG = int, FUNCTION = int4eq); CREATE PUBLICATION feed`))
	const objects = `SELECT viewname FROM pg_views WHERE schemaname = 'public' UNION ALL SELECT polname FROM pg_policy
UNION ALL SELECT proname FROM pg_proc WHERE pronamespace = 'public'::regnamespace ORDER BY 1`

	t.Run("masked", func(t *testing.T) {
		target := newDatabase(t, "postgres", "")
		out := seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--mask", "email=null", "-o", "json")
		contains(t, out, "view mails: a transform changes", "view more_mails: it needs view mails",
			"policy everybody: it needs policy by_mail",
			"view visible: it would run with the privileges", "function whoami(): it would run with the privileges",
			"function here(): it names the source database", "function there(): it names another database or server",
			"operator public.===", "publication feed", "the owners and grants of the source")
		if strings.Contains(out, "hunter2") {
			t.Errorf("the report has a password:\n%s", out)
		}
		target.expect(objects, "mine, teams")
		target.expect("SELECT count(*) FROM teams; SELECT relrowsecurity FROM pg_class WHERE relname = 'users'", "3, t")
	})

	t.Run("not empty", func(t *testing.T) {
		target := newDatabase(t, "postgres",
			"CREATE TABLE other (id int); CREATE FUNCTION mine() RETURNS int LANGUAGE sql AS 'SELECT 2'")
		args := []string{"copy", source.url, target.url}
		contains(t, seikan(t, t.TempDir(), 0, args...), "the target lacks view teams")
		target.expect(objects, "mine")

		out := seikan(t, t.TempDir(), 0, append(args, "--privileges")...)
		contains(t, out, "view teams: the target was not empty")

		out = seikan(t, t.TempDir(), 0, append(args, "--all-objects", "--privileges")...)
		contains(t, out, "function mine(): it has one of that name with another definition")
		if strings.Contains(out, "owners and grants") {
			t.Errorf("owners or grants are missing:\n%s", out)
		}
		target.expect(objects, "by_mail, everybody, mails, mine, more_mails, teams, visible, whoami")
		target.expect("SELECT mine(), whoami(); SET ROLE "+app+"; SELECT * FROM visible", "2 "+app+", 1")
		notes := `SELECT has_table_privilege(relowner, oid, 'DELETE'), has_column_privilege(relowner, oid, 'id', 'UPDATE'),
has_column_privilege(relowner, oid, 'n', 'UPDATE'), (SELECT rulename FROM pg_rules WHERE tablename = relname)
FROM pg_class WHERE relname = 'notes'`
		target.expect(notes, "f f t copied")
		target.refuses("INSERT INTO notes VALUES (2, 0)", "notes_n_check")
	})
}

func TestARepeatedCopyDoesNotFireTheTriggersOfMySQL(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", `CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1);
CREATE VIEW v AS SELECT * FROM t;
CREATE TRIGGER z BEFORE INSERT ON t FOR EACH ROW SET NEW.n = NEW.n + 1;
CREATE TRIGGER a BEFORE INSERT ON t FOR EACH ROW SET NEW.n = NEW.n * 10`)
	target := newDatabase(t, "mariadb", "")
	state := t.TempDir()
	for _, flags := range [][]string{nil, nil, {"--replace"}} {
		seikan(t, state, 0, append([]string{"copy", source.url, target.url, "--strict"}, flags...)...)
		target.expect("INSERT INTO t VALUES (2, 1); SELECT * FROM v ORDER BY id; DELETE FROM t WHERE id = 2", "1 1, 2 20")
	}

	target.run("CREATE TRIGGER own BEFORE DELETE ON t FOR EACH ROW SET @deleted = 1")
	out := seikan(t, state, 1, "copy", source.url, target.url, "--no-triggers")
	contains(t, out, "trigger z of table t", "trigger own", "the object is restored")
	target.expect("INSERT INTO t VALUES (2, 1); SELECT n FROM t WHERE id = 2", "20")
}

func TestARepeatedCopyKeepsTheDefinerOfATrigger(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", `CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1);
CREATE TABLE other (id int PRIMARY KEY);
CREATE DEFINER = absent@localhost TRIGGER a BEFORE INSERT ON t FOR EACH ROW SET NEW.n = NEW.n + 1`)
	target := newDatabase(t, "mariadb", "")
	state := t.TempDir()
	args := []string{"copy", source.url, target.url}
	const copied = "SELECT n, definer FROM t, information_schema.triggers WHERE trigger_schema = DATABASE()"
	seikan(t, state, 0, append(args, "--privileges")...)

	target.run("ALTER TABLE t ADD CONSTRAINT small CHECK (n < 5)")
	source.run("UPDATE t SET n = 7")
	seikan(t, state, 1, args...)
	contains(t, seikan(t, state, 0, append(args, "--tables", "other")...), "an unfinished copy has removed it")

	target.run("ALTER TABLE t DROP CONSTRAINT small")
	seikan(t, state, 0, args...)
	target.expect(copied, "7 absent@localhost")
}
