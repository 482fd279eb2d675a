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
