//go:build cdc

package wholedatabase

import (
	"syscall"
	"testing"
)

// TestACopyFollowsRenamedTables renames a table with indexes while the copy runs and while it is stopped. Another table returns to its
// name with other columns.
func TestACopyFollowsRenamedTables(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ from, to string }{{"postgres", "postgres"}, {"mysql", "postgres"}, {"mariadb", "mariadb"}, {"postgres", "sqlite"}} {
		t.Run(c.from+"_to_"+c.to, func(t *testing.T) {
			t.Parallel()
			key := "int AUTO_INCREMENT"
			if c.from == "postgres" {
				key = "serial"
			}
			source := newDatabase(t, c.from, `CREATE TABLE orders (id int PRIMARY KEY, old int);
CREATE TABLE parts (id `+key+` PRIMARY KEY, code int, price int, CONSTRAINT parts_code UNIQUE (code));
CREATE INDEX parts_price ON parts (price);
INSERT INTO orders VALUES (1, 0); INSERT INTO parts (code, price) VALUES (1, 10)`)
			target, state := newDatabase(t, c.to, ""), t.TempDir()
			args := []string{"copy", source.url, target.url, "--follow"}
			follow(t, state, args, syscall.SIGINT, func() {
				source.run("ALTER TABLE parts RENAME TO items; INSERT INTO items (code, price) VALUES (2, 20); INSERT INTO orders VALUES (2, 0)")
				target.arrives("SELECT id FROM orders ORDER BY id", "1, 2")
			})

			source.run("ALTER TABLE orders DROP old; ALTER TABLE orders RENAME TO away")
			out := follow(t, state, args, syscall.SIGINT, func() {
				source.run("INSERT INTO items (code, price) VALUES (3, 30)")
				target.arrives("SELECT code FROM items ORDER BY id; SELECT id FROM away ORDER BY id", "1, 2, 3, 1, 2")
			})
			contains(t, out, "its target keeps its rows and gets no more changes")

			source.run("ALTER TABLE away ADD total int; UPDATE away SET total = 5; DELETE FROM away WHERE id = 1; ALTER TABLE away RENAME TO orders")
			out = seikan(t, state, 0, append(args, "--cutover")...)
			target.expect("SELECT * FROM orders", "2 5")
			target.expect("SELECT code FROM parts", "1")
			target.expect("INSERT INTO items (code, price) VALUES (4, 40); SELECT id FROM items ORDER BY id", "1, 2, 3, 4")
			target.refuses("INSERT INTO items (code, price) VALUES (1, 0)", map[string]string{"postgres": "duplicate", "mariadb": "duplicate", "sqlite": "unique"}[c.to])
			switch c.to {
			case "postgres":
				contains(t, out, "the index is called items_parts_price")
				target.expect("SELECT count(*) FROM pg_indexes WHERE tablename = 'items'", "3")
			case "sqlite":
				contains(t, out, "the index is called items_parts_price")
				target.expect("SELECT count(*) FROM pragma_index_list('items') WHERE origin = 'c'", "2")
			}
		})
	}
}
