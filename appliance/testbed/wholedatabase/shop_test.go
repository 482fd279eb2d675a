//go:build databases || cdc

package wholedatabase

import (
	"strings"
	"testing"
)

func family(kind string) string { return strings.Replace(kind, "mariadb", "mysql", 1) }

func newShop(t *testing.T, kind string) database {
	t.Helper()
	return newDatabase(t, kind, read(t, "testdata/"+family(kind)+".sql"))
}

// checkShop uses a copy of the shop. remembers says that it does not reuse the keys of deleted rows.
func checkShop(d database, remembers bool) {
	d.t.Helper()
	d.expectNoLeftovers()
	d.expect("SELECT id, name, coalesce(boss, 0) FROM staff ORDER BY id; SELECT id, manager FROM stores ORDER BY id; SELECT count(*) FROM visits", "1 a 2, 2 b 0, 1 1, 2 2, 2")
	next := "3"
	if remembers {
		next = "4"
	}
	d.expect(`INSERT INTO staff (name) VALUES ('new'); INSERT INTO stores (code) VALUES ('west'); INSERT INTO visits (store) VALUES (1);
SELECT id, store, grade FROM staff WHERE name = 'new' AND hired > '2020-01-01' AND pay * 2 = 25; SELECT id FROM stores WHERE code = 'west' AND open;
SELECT length(note) FROM visits WHERE store = 1`, next+" north junior, "+next+", 3")
	d.refuses("INSERT INTO staff (name, store) VALUES ('x', 'nowhere')", "foreign key")
	d.refuses("UPDATE stores SET manager = 99", "foreign key")
	d.refuses("INSERT INTO staff (name, pay) VALUES ('x', 100.01)", "constraint")
	d.refuses("INSERT INTO staff (name, age) VALUES ('x', 13)", "constraint")
	d.refuses("INSERT INTO staff (name, grade) VALUES ('x', 'boss')", "error")
	violation := "duplicate"
	if d.client[0] == "sqlite3" {
		violation = "unique"
	}
	d.refuses("INSERT INTO stores (code) VALUES ('west')", violation)
	d.expect(`INSERT INTO staff (name, grade) VALUES ('x', 'it''s senior'); DELETE FROM stores WHERE id = 2; DELETE FROM staff WHERE id = 2;
SELECT count(*) FROM visits; SELECT count(boss) FROM staff`, "1, 0")
}
