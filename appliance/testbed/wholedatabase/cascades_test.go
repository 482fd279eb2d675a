//go:build cdc

package wholedatabase

import (
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
)

const cascadingTables = `
CREATE TABLE owners (id int PRIMARY KEY, note int);
CREATE TABLE orders (id int PRIMARY KEY, code varbinary(9) UNIQUE);
CREATE TABLE parts (o int, n int, PRIMARY KEY (o, n),
  FOREIGN KEY (o) REFERENCES orders (id) ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE marks (id int PRIMARY KEY, o int, n int,
  FOREIGN KEY (o, n) REFERENCES parts (o, n) ON DELETE SET NULL ON UPDATE CASCADE);
CREATE TABLE tags (id int PRIMARY KEY, code varbinary(9),
  FOREIGN KEY (code) REFERENCES orders (code) ON DELETE CASCADE ON UPDATE SET NULL);
CREATE TABLE tree (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES tree (id) ON DELETE CASCADE);
CREATE TABLE pets (id int PRIMARY KEY, owner int,
  FOREIGN KEY (owner) REFERENCES owners (id) ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE notes (id int PRIMARY KEY, o int);
CREATE TABLE steps (id int PRIMARY KEY);
INSERT INTO owners VALUES (1, 0), (2, 0);
INSERT INTO pets VALUES (1, 1), (2, 2);
INSERT INTO orders VALUES (1, 'a'), (2, 'b'), (3, 'c'), (4, 'd'), (5, 'e'), (6, 'f');
INSERT INTO parts SELECT id, 1 FROM orders;
INSERT INTO marks SELECT id, id, 1 FROM orders;
INSERT INTO tags SELECT id, code FROM orders;
INSERT INTO notes VALUES (5, 5), (6, 6);
INSERT INTO tree VALUES (1, NULL), (2, 1), (3, 2), (4, 3), (5, NULL);
UPDATE tree SET up = 3 WHERE id = 1`

// TestUnloggedCascadesReachTheTarget also checks that only a table whose parent is not copied is copied again.
func TestUnloggedCascadesReachTheTarget(t *testing.T) {
	t.Parallel()
	for _, pair := range [][2]string{{"mariadb", "postgres"}, {"mariadb", "mysql"}, {"mysql", "postgres"}, {"mysql", "sqlite"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			if pair != [2]string{"mariadb", "postgres"} {
				seeds.Variation(t)
			}
			t.Parallel()
			source := newDatabase(t, pair[0], cascadingTables)
			target := newDatabase(t, pair[1], "")
			target.url = strings.TrimSuffix(target.url, "?foreign_keys=on")
			state := t.TempDir()
			args := []string{"copy", source.url, target.url, "--follow", "--exclude", "owners"}
			queries := []string{
				"SELECT o, n FROM parts ORDER BY 1, 2",
				"SELECT id, coalesce(o, 0), coalesce(n, 0) FROM marks ORDER BY 1",
				"SELECT id, coalesce(length(code), 0) FROM tags ORDER BY 1",
				"SELECT id FROM tree ORDER BY 1",
				"SELECT id, o FROM notes ORDER BY 1",
			}
			step := func(number, script string) {
				t.Helper()
				source.run(script + "; INSERT INTO steps VALUES (" + number + ")")
				target.arrives("SELECT max(id) FROM steps", number)
				for _, query := range queries {
					target.arrives(query, source.run(query))
				}
			}
			out := follow(t, state, args, syscall.SIGTERM, func() {
				step("1", "INSERT INTO tree VALUES (6, 5)")
				target.run("INSERT INTO steps VALUES (0); INSERT INTO parts VALUES (6, 0)") // a new copy would delete it
				queries[0] = "SELECT o, n FROM parts WHERE n > 0 ORDER BY 1, 2"
				step("2", `DELETE FROM orders WHERE id = 1; INSERT INTO orders VALUES (1, 'a'); INSERT INTO parts VALUES (1, 2);
					UPDATE orders SET id = 7 WHERE id = 2; UPDATE orders SET id = 2, code = 'x' WHERE id = 3;
					DELETE FROM tree WHERE id = 2; UPDATE owners SET note = 1;
					SET foreign_key_checks = 0; DELETE FROM orders WHERE id = 4; INSERT INTO orders VALUES (4, 'd')`)
				step("3", `ALTER TABLE notes ADD FOREIGN KEY (o) REFERENCES orders (id) ON DELETE CASCADE;
					DELETE FROM orders WHERE id = 5;
					ALTER TABLE notes DROP FOREIGN KEY notes_ibfk_1; INSERT INTO notes VALUES (4, 4);
					DELETE FROM orders WHERE id = 4`)
				source.run("DELETE FROM owners WHERE id = 1")
				target.arrives("SELECT id FROM pets", "2")
			})
			for line := range strings.SplitSeq(out, "\n") {
				if strings.Contains(line, "its log does not") && !strings.Contains(line, "pets") {
					t.Errorf("a cascade that is applied is reported: %s", line)
				}
			}
			target.expect("SELECT n FROM parts WHERE o = 6 ORDER BY n", "0, 1")
			target.run("DELETE FROM parts WHERE n = 0; DELETE FROM steps WHERE id = 0")
			source.run("UPDATE owners SET id = 3; DELETE FROM tree WHERE id = 5; ALTER TABLE tree DROP FOREIGN KEY tree_ibfk_1")
			source.run("DELETE FROM orders WHERE id = 6; RENAME TABLE orders TO sales; UPDATE sales SET id = 8 WHERE id = 7")
			seikan(t, state, 0, append(args, "--cutover")...)
			for _, query := range append(queries, "SELECT id, owner FROM pets", "SELECT id FROM sales ORDER BY 1") {
				target.expect(query, source.run(query))
			}
		})
	}
}

// TestAFollowedCopySuppressesTheTriggersOfTheSource also has a trigger of a partition, and one that only the target has.
func TestAFollowedCopySuppressesTheTriggersOfTheSource(t *testing.T) {
	t.Parallel()
	const tables = `CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY HASH (id);
		CREATE TABLE t0 PARTITION OF t FOR VALUES WITH (MODULUS 1, REMAINDER 0);
		CREATE FUNCTION bump() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.n = NEW.n + TG_ARGV[0]::int; RETURN NEW; END $$;
		CREATE TRIGGER shared BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION bump(1);`
	source := newDatabase(t, "postgres", tables+"INSERT INTO t VALUES (1, 0)")
	target := newDatabase(t, "postgres", tables+"CREATE TRIGGER own BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION bump(10)")
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "--follow", "--tables", "t"}
	follow(t, state, args, syscall.SIGTERM, func() {
		source.run("INSERT INTO t VALUES (2, 0)")
		target.arrives("SELECT id, n FROM t ORDER BY id", "1 11, 2 11")
	})
	contains(t, seikan(t, state, 1, append(args, "--cutover")...), "changed 2", "--verify=false")
	contains(t, seikan(t, state, 0, append(args, "--cutover", "--verify=false")...), "other tables: trigger own\n")
	seikan(t, state, 0, "copy", source.url, target.url, "--tables", "t", "--no-triggers", "--replace", "--restart")
	target.expect("INSERT INTO t VALUES (3, 0); SELECT id, n FROM t ORDER BY id", "1 1, 2 1, 3 11")
}
