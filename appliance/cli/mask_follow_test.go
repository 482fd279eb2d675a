//go:build cdc

package cli_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestMasksApplyToTheSnapshotAndTheLog(t *testing.T) {
	h := newHunt(t)
	db := newPostgres(t, "masked", `CREATE TABLE t (id numeric PRIMARY KEY, email text NOT NULL, born date);
		ALTER TABLE t REPLICA IDENTITY FULL;
		INSERT INTO t VALUES (1, 'MARKER-1', NULL), (2, 'MARKER-2', NULL), (3, 'MARKER-3', 'infinity')`)
	h.file("follow.conf", fmt.Sprintf(`env { job.name = follow, job.mode = STREAMING, checkpoint.interval = 100
			dirty.max-count = 9 }
		source { Postgres-CDC { %s, table-names = ["%[2]s.public.t"], slot.name = %[2]s, schema-changes.enabled = true } }
		transform { Mask { columns { id = hash, email = "keep_last:1" }, hash_key = %[3]q } }
		sink { Jdbc { url = "jdbc:sqlite:out.db", database = main, table = t, generate_sink_sql = true } }`,
		db.options, db.name, ownHashKey))
	const rows = `SELECT group_concat(row, ' ') FROM (SELECT id || email AS row FROM t ORDER BY email)`
	p := h.begin(h.command("run", "follow.conf"))
	p.waitFor("the snapshot", func() bool {
		return h.query("out.db", rows) == hashOf(ownHashKey, "1")+"****1 "+hashOf(ownHashKey, "2")+"****2"
	})
	db.exec(`INSERT INTO t VALUES (4, 'MARKER-4', 'infinity');
		UPDATE t SET email = 'MARKER-5' WHERE id = 1; DELETE FROM t WHERE id = 2`)
	changed := hashOf(ownHashKey, "1") + "****5"
	p.waitFor("the changes", func() bool { return h.query("out.db", rows) == changed })

	db.exec(`ALTER TABLE t RENAME email TO mail; ALTER TABLE t ADD email text; UPDATE t SET mail = 'MARKER-6' WHERE id = 1`)
	r := p.wait()
	if out := h.search("the run", r.out+r.err); r.code != 1 || !strings.Contains(out, "has taken the name of another one") {
		t.Errorf("exit code %d\n%s", r.code, out)
	}
	h.expect("out.db", rows, changed)
	h.says(0, `"id = \[withheld\], email = \[withheld\], born = [^[]`, "job", "rejected", "-m", "local", "follow", "-o", "json")
	h.searchFiles("local", "out.db")
}

func TestMaskedColumnsFitTheDefinitionsThatAreCopied(t *testing.T) {
	h := newHunt(t)
	from := newPostgres(t, "unmasked", `CREATE DOMAIN day AS date NOT NULL;
		CREATE TABLE people (id serial PRIMARY KEY, email text NOT NULL UNIQUE CHECK (email LIKE '%@%'), born day,
			phone bigint DEFAULT 0 UNIQUE CHECK (phone >= 0), tags int[]);
		CREATE TABLE orders (id int PRIMARY KEY, person bigint REFERENCES people);
		INSERT INTO people VALUES (1, 'MARKER@1', '1980-01-01', 15550143, '{1}'), (2, 'MARKER@2', '1990-01-01', 25550143, NULL);
		INSERT INTO orders VALUES (1, 2)`)
	to := newPostgres(t, "hidden", "SELECT 1")
	h.file("job.conf", fmt.Sprintf(`env { }
		source { Jdbc { %[1]s, table_list = [{ table_path = %[2]s.public.people }, { table_path = %[2]s.public.orders }] } }
		transform { Mask { table_transform = [
			{ table_path = %[2]s.public.people, columns { id = hash, email = hash, born = null, phone = "keep_last:4" } }
			{ table_path = %[2]s.public.orders, columns { person = hash } } ] } }
		sink { Jdbc { %[3]s, database = %[4]s, table = "public.${table_name}", generate_sink_sql = true, create_constraints = true } }`,
		strings.TrimPrefix(from.options, "base-"), from.name, strings.TrimPrefix(to.options, "base-"), to.name))
	h.output(0, "run", "job.conf")
	const joined = "SELECT concat_ws(' ', length(email), born, phone) FROM orders JOIN people ON people.id = person"
	if got := to.value(joined); got != "64 ****0143" {
		t.Errorf("the target has %q", got)
	}
	h.output(0, "verify", "job.conf")
}
