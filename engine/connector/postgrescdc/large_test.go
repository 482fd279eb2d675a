//go:build cdc

package postgrescdc

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
)

// large is a value that the server stores outside its row, and leaves out of the log if it has not changed.
func large(s *server, seed string) string {
	return s.rows(fmt.Sprintf("SELECT string_agg(md5(i::text || '%s'), '') FROM generate_series(1, 500) i", seed))[0]
}

func TestLargeValuesThatAnUpdateKeepsAreThere(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int, part text, n int, body text, address inet, PRIMARY KEY (part, id))")
		one, two := large(s, "one"), large(s, "two")
		insert := "INSERT INTO t VALUES (%d, 'p', 0, '%s', '10.0.0.1')"
		s.exec(fmt.Sprintf(insert, 1, one), fmt.Sprintf(insert, 2, one), fmt.Sprintf(insert, 3, one))
		r := s.follow(`table-names = ["public.t"]`, nil)
		r.Rows(3)
		s.exec("BEGIN; UPDATE t SET n = 1; UPDATE t SET body = '"+two+"' WHERE id = 2; DELETE FROM t WHERE id = 3; COMMIT", "UPDATE t SET id = 4 WHERE id = 1")
		var got []string
		for len(got) == 0 || !strings.HasPrefix(got[len(got)-1], "+I|4") {
			got = append(got, r.Rows(1)...)
		}
		for i, row := range got {
			got[i] = strings.NewReplacer(one, "one", two, "two").Replace(row)
		}
		// By the time of the first update, the rows 1 and 3 may be gone: then it is left out.
		got = slices.DeleteFunc(got, func(row string) bool { return row == "+U|1|p|1|one|10.0.0.1" || row == "+U|3|p|1|one|10.0.0.1" })
		same(t, "the others", got, "+U|2|p|1|two|10.0.0.1", "+U|2|p|1|two|10.0.0.1", "-D|3|p|∅|∅|∅", "-D|1|p|∅|∅|∅", "+I|4|p|1|one|10.0.0.1")
		s.exec("ALTER TABLE t REPLICA IDENTITY FULL", "UPDATE t SET n = 5 WHERE id = 4")
		got = r.Rows(2)
		same(t, "with old rows", []string{strings.ReplaceAll(got[1], one, "one")}, "+U|4|p|5|one|10.0.0.1")
	})
}

func TestPartitionsAndSchemas(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE p (id int, day date, PRIMARY KEY (id, day)) PARTITION BY RANGE (day)",
			"CREATE TABLE p1 PARTITION OF p FOR VALUES FROM ('2024-01-01') TO ('2025-01-01')", "CREATE TABLE p2 PARTITION OF p FOR VALUES FROM ('2025-01-01') TO ('2026-01-01')",
			"CREATE SCHEMA other", "CREATE TABLE other.p (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED, \"a \"\"b\" text)",
			"INSERT INTO p VALUES (1, '2024-05-05')", "INSERT INTO other.p (id) VALUES (7)")
		r := s.follow(`table-pattern = "cdc.*\\.(public|other)\\.p"`, nil)
		same(t, "copied", r.Rows(2), "+I|7|∅", "+I|1|2024-05-05")
		s.exec("INSERT INTO other.p VALUES (8, DEFAULT, 'x')")
		same(t, "without the generated column", r.Rows(1), "+I|8|x")
		s.exec("UPDATE p SET day = '2025-05-05'")
		same(t, "to another partition", r.Rows(2), "-D|1|2024-05-05", "+I|1|2025-05-05")
	})
}

func TestACheckMentionsLargeValues(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, body text)")
	s.exec("INSERT INTO t VALUES (1, '" + large(s, "one") + "')")
	cdctest.WantError(t, s.warnings(one), "omits unchanged TOAST values", `ALTER TABLE "public"."t" REPLICA IDENTITY FULL`, "max_slot_wal_keep_size")
}

func TestOnlyTheWholeTableHasFullRows(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE p (id int PRIMARY KEY, body text) PARTITION BY RANGE (id)", "CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (9)", "ALTER TABLE p REPLICA IDENTITY FULL")
		body := large(s, "one")
		s.exec("INSERT INTO p VALUES (1, '" + body + "')")
		r := s.follow("table-names = [p]", nil)
		r.Rows(1)
		s.exec("UPDATE p SET id = 2")
		if got := r.Rows(2)[1]; got != "+I|2|"+body {
			t.Errorf("%.80s", got)
		}
	})
}
