package mysqlcdc

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/report"
)

// recordWithKeys is record for a job that follows cascades.
func (s *server) recordWithKeys(tables ...string) *recording {
	r := s.record(tables...)
	r.db.followsCascades = true
	keys, err := r.db.ReadForeignKeys(s.t.Context(), r.tables)
	check(s.t, err)
	for i, table := range r.tables {
		table.Options = keys[i].Options(table)
	}
	return r
}

func TestChangesOfAncestorsOutsideTheJobAreReported(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec(`CREATE TABLE top (id int PRIMARY KEY); CREATE TABLE aside (id int PRIMARY KEY); CREATE TABLE codes (id int PRIMARY KEY);
CREATE TABLE p (id int PRIMARY KEY, top int, aside int, code int UNIQUE, FOREIGN KEY (top) REFERENCES top (id) ON DELETE CASCADE ON UPDATE CASCADE,
FOREIGN KEY (aside) REFERENCES aside (id) ON DELETE SET NULL, FOREIGN KEY (code) REFERENCES codes (id) ON DELETE SET NULL ON UPDATE CASCADE);
CREATE TABLE c (id int PRIMARY KEY, code int, FOREIGN KEY (code) REFERENCES p (code) ON DELETE SET NULL ON UPDATE CASCADE)`)
		r := s.recordWithKeys("c")
		const cascaded = "{ c cascaded }"
		r.yields("INSERT INTO top VALUES (1); INSERT INTO aside VALUES (1); INSERT INTO codes VALUES (1), (2); INSERT INTO p (id) VALUES (1), (2), (3)", "")
		r.yields("UPDATE p SET code = 1 WHERE id = 2; UPDATE p SET aside = 1; DELETE FROM aside; UPDATE top SET id = 2", "")
		r.yields("UPDATE p SET id = id + 10, code = code + 1", cascaded)
		r.yields("DELETE FROM top; UPDATE codes SET id = 5 WHERE id = 1; DELETE FROM codes WHERE id = 5", cascaded+" "+cascaded+" "+cascaded)
		s.compress()
		r.yields("UPDATE p SET id = id + 10", "")
		r.yields("UPDATE p SET code = NULL", cascaded)
		r.yields("SET binlog_row_image = MINIMAL; UPDATE p SET id = id + 10", cascaded)
		r.yields("SET foreign_key_checks = 0; DELETE FROM p LIMIT 1; SET foreign_key_checks = 1", "")
		r.yields("BEGIN; DELETE FROM p LIMIT 1; DELETE FROM p; COMMIT", cascaded)
		r.yields("ALTER TABLE c DROP FOREIGN KEY c_ibfk_1; DELETE FROM codes", "{ c columns }")
	})
}

const parentAndChild = "CREATE TABLE p (id int PRIMARY KEY, v int); " +
	"CREATE TABLE c (id int PRIMARY KEY, p int, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE)"

func TestOnlyLostChangesOfAParentInTheJobAreCascades(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec(parentAndChild, "INSERT INTO p VALUES (1, 1), (2, 2), (3, 3)")
		r := s.recordWithKeys("p", "c")
		r.db.differences = new(report.Set)
		r.db.cascadesFrom.Store("shop.p", true)
		r.yields("DELETE FROM p WHERE id = 1", "{ p delete(1,1) }")
		equal(t, "differences after a checked delete", len(r.db.differences.List()), 0)
		r.yields("SET foreign_key_checks = 0; DELETE FROM p WHERE id = 2; SET foreign_key_checks = 1", "{ p delete(2,2) unchecked }")
		equal(t, "differences after an unchecked delete", len(r.db.differences.List()), 1)
		r.yields("XA START 'x'; DELETE FROM p; XA END 'x'; XA PREPARE 'x'; XA ROLLBACK 'x'", "{ p delete(3,3) } { p altered adds removes c cascaded }")
		r.yields("SET binlog_row_image = MINIMAL; DELETE FROM p", "{ p broken c cascaded }")
		r.db.followsCascades = false
		r.yields("ALTER TABLE c ADD FOREIGN KEY (id) REFERENCES p (id) ON UPDATE CASCADE", "")
		equal(t, "differences after a key that is not followed", len(r.db.differences.List()), 2)
	})
}

func TestForeignKeysAreThoseOfTheCatalog(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec(parentAndChild)
		r := s.recordWithKeys("c")
		for _, statements := range []string{
			"ALTER TABLE c ADD q int, ADD FOREIGN KEY (q) REFERENCES shop.p (id) ON UPDATE SET NULL ON DELETE RESTRICT",
			"ALTER TABLE c ADD r int REFERENCES p (id) ON DELETE SET NULL",
			"ALTER TABLE c ADD s int, ADD FOREIGN KEY named (s) REFERENCES p (id)",
			"ALTER TABLE c RENAME COLUMN q TO renamed; ALTER TABLE p CHANGE id n int; RENAME TABLE p TO parent",
			"ALTER TABLE c DROP FOREIGN KEY c_ibfk_1; CREATE TABLE IF NOT EXISTS c (id int)",
			"CREATE TABLE next (p int, FOREIGN KEY (p) REFERENCES parent (n) ON UPDATE CASCADE); RENAME TABLE c TO old, next TO c",
			"RENAME TABLE c TO next, old TO c; ALTER TABLE c DROP FOREIGN KEY c_ibfk_2",
			"ALTER TABLE c FORCE /*M! , ADD FOREIGN KEY IF NOT EXISTS named (s) REFERENCES parent (n) */",
			"DROP TABLE IF EXISTS nothing /*!80000 , c */; CREATE /*M! OR REPLACE */ TABLE c (p int, FOREIGN KEY (p) REFERENCES parent (n) ON DELETE SET NULL)",
			"DROP TABLE c",
			"CREATE TABLE c (p int, FOREIGN KEY (p) REFERENCES parent (n) ON DELETE CASCADE) ENGINE = MyISAM",
		} {
			s.exec(statements)
			doubted := false
			check(t, r.catchUp(func(_ *log, e *cdc.Event) {
				if e.Kind == cdc.Columns {
					known, _ := cdc.ForeignKeysOf(e.Schema)
					doubted = doubted || (len(known.Keys) > 0 && known.Keys[0].Doubtful)
				}
			}))
			got, _ := cdc.ForeignKeysOf(r.tables[0])
			want, err := r.db.ReadForeignKeys(t.Context(), r.tables)
			check(t, err)
			equal(t, "the keys after "+statements, fmt.Sprint(got.Keys), fmt.Sprint(want[0].Keys))
			equal(t, "the keys were doubtful during "+statements, doubted, strings.HasPrefix(statements, "RENAME"))
		}
	})
}
