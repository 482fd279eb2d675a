//go:build cdc

package postgrescdc

import (
	"maps"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
)

// slotReader returns the process that reads the slot, or "".
func (s *server) slotReader() string {
	s.t.Helper()
	return s.rows("SELECT active_pid FROM pg_replication_slots WHERE slot_name = '" + s.name + "'")[0]
}

func wantWrites(t *testing.T, r *cdctest.Run, when string, want map[string]int64) {
	t.Helper()
	if got := r.LaterWrites(); !maps.Equal(got, want) {
		t.Errorf("%s: writes %v, want %v", when, got, want)
	}
}

// TestTheLogIsDecodedOnce has a backlog after a snapshot, so that one section ends before its first transaction.
func TestTheLogIsDecodedOnce(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)")
		r := cdctest.StartCutover(t, "Postgres-CDC", s.block(one), nil)
		r.Rows(1)
		s.exec("INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)")
		same(t, "backlog", r.Rows(2), "+I|2", "+I|3")
		reader := s.slotReader()
		for range 2 {
			wantWrites(t, r, "without a write", nil)
			if now := s.slotReader(); now == "" || now != reader {
				t.Errorf("process %q reads the slot, and %q did before", now, reader)
			}
		}
		r.Stop()
		s.awaitIdleSlot()
	})
}

func TestAnOpenLogMissesNoLaterWrite(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		saved := s.interrupted()
		table := s.name + ".public.t"
		for _, c := range []struct {
			write string
			rows  int64
		}{
			{"INSERT INTO t VALUES (4), (5)", 2},
			{"SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE database = current_database(); DELETE FROM t WHERE id = 4", 1},
			{"ALTER TABLE t ADD name text", 0}, // only the catalog has it
		} {
			r := cdctest.StartCutover(t, "Postgres-CDC", s.block(one), saved)
			wantWrites(t, r, "before "+c.write, nil)
			s.exec(c.write)
			wantWrites(t, r, c.write, map[string]int64{table: c.rows})
			wantWrites(t, r, "again after "+c.write, map[string]int64{table: c.rows})
			r.Stop()
		}
	})
}

func TestAnOpenTransactionIsALaterWrite(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY) PARTITION BY RANGE (id)", "CREATE TABLE part PARTITION OF t FOR VALUES FROM (0) TO (100)",
			"CREATE TABLE other (id int)", "CREATE TABLE loose (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)")
		r := cdctest.StartCutover(t, "Postgres-CDC", s.block(one), nil)
		r.Rows(1)
		wantWrites(t, r, "without a write", nil)
		writer := s.connect(s.name)
		for write, want := range map[string]map[string]int64{
			"UPDATE t SET id = 2":         {s.name + ".public.t": 0},
			"INSERT INTO part VALUES (2)": {s.name + ".public.t": 0},
			"ALTER TABLE t ATTACH PARTITION loose FOR VALUES FROM (100) TO (200)": {s.name + ".public.t": 0},
			"TRUNCATE t":                               {s.name + ".public.t": 0},
			"ALTER TABLE t ADD n int DEFAULT 1":        {s.name + ".public.t": 0},
			"CREATE TABLE unlisted (id int)":           nil,
			"DELETE FROM t WHERE id = 2":               nil,
			"INSERT INTO other SELECT id FROM t":       nil,
			"SELECT id FROM t WHERE id = 1 FOR UPDATE": nil,
		} {
			run(t, writer, "BEGIN; "+write)
			wantWrites(t, r, write, want)
			run(t, writer, "ROLLBACK")
		}
		wantWrites(t, r, "after the rollbacks", nil)
		r.Stop()
	})
}

func TestATableThatIsBeingCreatedStopsTheCutoverOfAPattern(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)", "CREATE SCHEMA stage")
		r := cdctest.StartCutover(t, "Postgres-CDC", s.block(`table-pattern = ".*", table-exclude-pattern = ".*[.]stage[.].*"`), nil)
		r.Rows(1)
		wantWrites(t, r, "without a write", nil)
		s.exec("CREATE TEMP TABLE first (id int)")
		s.exec("BEGIN; CREATE TEMP TABLE second (id int PRIMARY KEY); CREATE TABLE stage.other (id int)")
		wantWrites(t, r, "with a temporary and an excluded table", nil)
		s.exec("CREATE TABLE late (id int PRIMARY KEY); INSERT INTO late VALUES (1)")
		_, err := r.TryLaterWrites()
		s.exec("COMMIT")
		cdctest.WantError(t, err, "is creating a table")
		wantWrites(t, r, "after the commit", map[string]int64{s.name + ".public.late": 0})
		s.exec("BEGIN; CREATE SCHEMA fresh; CREATE TABLE fresh.t (id int PRIMARY KEY)")
		_, err = r.TryLaterWrites()
		s.exec("ROLLBACK")
		cdctest.WantError(t, err, "is creating a table")
		r.Stop()
	})
}
