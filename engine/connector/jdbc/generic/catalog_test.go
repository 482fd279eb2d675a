//go:build connectors

package generic_test

import (
	"fmt"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
)

// triggers has a row that a trigger accepts only after one which a refusal has rolled back.
func (s server) triggers(t *testing.T) {
	seeds.Variation(t)
	sh := contract.NewShell(t)
	sh.Must(s.exec("CREATE TABLE steps (id int CHECK (id > 0), name text)",
		"CREATE FUNCTION follows() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "+
			"IF NEW.id > 1 AND NOT EXISTS (SELECT FROM steps WHERE id = NEW.id - 1) THEN RAISE check_violation; END IF; RETURN NEW; END $$",
		"CREATE TRIGGER follows BEFORE INSERT ON steps FOR EACH ROW EXECUTE FUNCTION follows()"))
	source := contract.Changes("+I 1 a", "+I -1 b", "+I 2 c", "+I 4 d")
	sh.Must(sh.Run("run", sh.Job("dirty.max-count = 9", source, s.block("generate_sink_sql = true, table = steps, enable_upsert = false"))))
	sh.Must(s.holds("SELECT id FROM steps ORDER BY id", `{"id":1} {"id":2}`))
}

// repair deletes rows only if no view can have chosen those of the source.
func (s server) repair(t *testing.T) {
	seeds.Variation(t)
	sh := contract.NewShell(t)
	sh.Must(s.exec("CREATE TABLE EVENTS (ID INT PRIMARY KEY, DUE DATE)", "INSERT INTO EVENTS VALUES (2, '2999-01-01')",
		"CREATE VIEW COMING AS SELECT * FROM EVENTS WHERE DUE > CURRENT_DATE", "CREATE TABLE HISTORY (ID INT PRIMARY KEY, DUE DATE)"))
	for reading, deletes := range map[string]bool{
		`table_path = COMING`:                            false,
		`query = "SELECT * FROM COMING"`:                 false,
		`table_path = EVENTS`:                            true,
		`query = "SELECT * FROM events WHERE id IN (2)"`: true,
	} {
		sh.Must(s.exec("MERGE INTO HISTORY VALUES (1, '2020-01-01')"))
		job := sh.Job("", s.block(reading), s.block("generate_sink_sql = true, table = HISTORY, primary_keys = [ID]"))
		if err := sh.Run("verify", job, "--repair", "--yes"); (err == nil) != deletes {
			t.Errorf("%s: %v", reading, err)
		}
		sh.Must(s.holds("SELECT COUNT(*) N FROM HISTORY", fmt.Sprintf(`{"N":%d}`, map[bool]int{false: 2, true: 1}[deletes])))
	}
}
