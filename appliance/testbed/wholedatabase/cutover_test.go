//go:build cdc

package wholedatabase

import (
	"path/filepath"
	"regexp"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

// holdStatement makes the statements of a PostgreSQL database that match a pattern wait. It starts a command, and returns once
// such a statement waits. release lets the statements pass.
func (d database) holdStatement(pattern, state string, args []string) (c *testbed.Background, output string, release func()) {
	d.t.Helper()
	d.run(`CREATE SCHEMA gate; CREATE SCHEMA closed;
		CREATE FUNCTION gate.hold() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
			WHILE current_query() ~ '` + pattern + `' AND EXISTS (SELECT FROM pg_namespace WHERE nspname = 'closed') LOOP
				PERFORM pg_sleep(0.02);
			END LOOP;
		END $$;
		CREATE EVENT TRIGGER hold ON ddl_command_start EXECUTE FUNCTION gate.hold()`)
	output = filepath.Join(d.t.TempDir(), "output")
	c = testbed.StartBackground(d.t, state, output, args...)
	const waiting = "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'"
	d.arrives(waiting, "1")
	return c, output, func() { d.run("DROP SCHEMA closed; DROP EVENT TRIGGER hold; DROP SCHEMA gate CASCADE") }
}

// TestACutoverChecksFirstAndCanBeRepeated takes one copy through a changed row, a late write, and a kill in the last step.
func TestACutoverChecksFirstAndCanBeRepeated(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE users (id int PRIMARY KEY, name text);
		CREATE TABLE orders (id int PRIMARY KEY, buyer int REFERENCES users);
		INSERT INTO users VALUES (1, 'a'), (2, 'b'); INSERT INTO orders VALUES (1, 1), (2, 1)`)
	target := newDatabase(t, "postgres", "")
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "--tables", "users,orders", "--follow", "--cutover", "--verify"}
	const slots = "SELECT count(*) FROM pg_replication_slots WHERE database = current_database()"
	const foreignKeys = "SELECT count(*) FROM pg_constraint WHERE contype = 'f'"
	follow(t, state, args[:len(args)-2], syscall.SIGINT, func() { target.run("UPDATE users SET name = 'x' WHERE id = 2") })
	out := seikan(t, state, 1, args...)
	contains(t, out, "public.users: rows differ: missing 0, changed 1, extra 0")
	target.expect(foreignKeys, "0")
	remedy := regexp.MustCompile(`seikan jobs resync (\d+) (\S+)`).FindStringSubmatch(out)
	if remedy == nil {
		t.Fatalf("no remedy in:\n%s", out)
	}
	seikan(t, state, 0, "jobs", "resync", remedy[1], remedy[2], "--yes")

	c, output, release := target.holdStatement("FOREIGN KEY", state, args)
	source.run("INSERT INTO users VALUES (3, 'late')")
	release()
	<-c.Ended
	if code := c.ProcessState.ExitCode(); code != 1 {
		t.Errorf("exit code %d after a write", code)
	}
	contains(t, read(t, output), "public.users: the source was written to during the cutover")
	source.expect(slots, "1")

	c, _, release = source.holdStatement("DROP PUBLICATION", state, args)
	c.Kill()
	release()
	contains(t, seikan(t, state, 0, args...), "5 rows in 2 tables", "The cutover is complete")
	target.expect("SELECT * FROM users ORDER BY id; SELECT * FROM orders ORDER BY id", "1 a, 2 b, 3 late, 1 1, 2 1")
	target.expect(foreignKeys, "1")
	source.expect(slots+"; SELECT count(*) FROM pg_publication", "0, 0")
	target.expectNoLeftovers()

	target.run("INSERT INTO users VALUES (4, 'new')")
	contains(t, seikan(t, state, 0, args...), "was cut over", "--restart")
	contains(t, seikan(t, state, 1, args[:len(args)-2]...), "was cut over", "--restart")
	target.expect("SELECT name FROM users WHERE id = 4", "new")

	target.run("DROP TABLE orders, users") // as after a rehearsal
	seikan(t, state, 0, args...)
	target.expect("SELECT count(*) FROM users", "3")
}

// TestARefusedCutoverIsTakenBack also drops a table, and then its target as the report advises.
func TestARefusedCutoverIsTakenBack(t *testing.T) {
	t.Parallel()
	for engine, objects := range map[string]string{
		"postgres": `CREATE FUNCTION same() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
			CREATE TRIGGER bump BEFORE INSERT ON kept FOR EACH ROW EXECUTE FUNCTION same();
			ALTER TABLE kept ENABLE ROW LEVEL SECURITY; CREATE POLICY every ON kept USING (id > 0)`,
		"mariadb": "CREATE TRIGGER bump BEFORE INSERT ON kept FOR EACH ROW SET NEW.n = NEW.n + 1",
	} {
		t.Run(engine, func(t *testing.T) {
			if engine != "postgres" {
				seeds.Variation(t)
			}
			t.Parallel()
			source := newDatabase(t, engine, `CREATE TABLE parents (id int PRIMARY KEY, old int);
				CREATE TABLE kept (id int PRIMARY KEY, p int, n int); CREATE TABLE gone (id int PRIMARY KEY);
				ALTER TABLE kept ADD CONSTRAINT loose FOREIGN KEY (p) REFERENCES parents (id) ON DELETE SET NULL;
				ALTER TABLE kept ADD CONSTRAINT firm FOREIGN KEY (n) REFERENCES parents (id);
				CREATE TABLE notes (id int PRIMARY KEY, p int, FOREIGN KEY (p) REFERENCES parents (id) ON DELETE SET NULL);
				CREATE VIEW shown AS SELECT id, old FROM parents; CREATE VIEW counted AS SELECT count(*) AS n FROM shown;
				INSERT INTO parents VALUES (1, 0), (2, 0), (3, 0); INSERT INTO kept VALUES (1, 1, 2);
				INSERT INTO notes VALUES (1, 1);`+objects)
			target, state := newDatabase(t, engine, ""), t.TempDir()
			args := []string{"copy", source.url, target.url, "--follow"}
			follow(t, state, args, syscall.SIGINT, func() { target.run("CREATE UNIQUE INDEX own ON parents (old, id)") })
			args = append(args, "--cutover", "--strict", "--verify")
			contains(t, seikan(t, state, 1, args...), "only the target has index own")
			target.expect("SELECT n FROM counted", "3")

			source.run(`ALTER TABLE kept DROP CONSTRAINT loose; DELETE FROM parents WHERE id = 1; DROP TABLE gone;
				INSERT INTO kept VALUES (2, 9, 2); CREATE OR REPLACE VIEW shown AS SELECT id, old FROM parents WHERE id > 2`)
			target.run("DROP INDEX own" + map[string]string{"mariadb": " ON parents"}[engine])
			contains(t, seikan(t, state, 1, args...), "drop its target")
			target.run("DROP TABLE gone")
			seikan(t, state, 0, args...)
			const rows = "SELECT * FROM kept ORDER BY id; SELECT n FROM counted; INSERT INTO kept VALUES (3, 9, 2) RETURNING n"
			target.expect(rows, source.run(rows))
			target.expect("SELECT id FROM notes WHERE p IS NULL", "1")
			target.refuses("INSERT INTO kept VALUES (4, 9, 7)", "firm")
		})
	}
}

func TestACutoverComparesTheRowsThatAKeyOfTheTargetMayHaveChanged(t *testing.T) {
	t.Parallel()
	const tables = "CREATE TABLE parents (id int PRIMARY KEY); CREATE TABLE kept (id int PRIMARY KEY, p int);"
	source := newDatabase(t, "postgres", tables+"INSERT INTO parents VALUES (1); INSERT INTO kept VALUES (1, 1)")
	target := newDatabase(t, "postgres", tables+"ALTER TABLE kept ADD FOREIGN KEY (p) REFERENCES parents ON DELETE SET NULL")
	state, args := t.TempDir(), []string{"copy", source.url, target.url, "--follow"}
	follow(t, state, args, syscall.SIGINT, func() {})
	source.run("DELETE FROM parents")
	contains(t, seikan(t, state, 1, append(args, "--cutover")...), "changed 1", "a foreign key of the target changes the values")
	contains(t, seikan(t, state, 1, append(args, "--cutover", "--verify=false")...), "changed 1", "drop the foreign keys that only the target has")
}
