//go:build cdc

package postgrescdc

import (
	"fmt"
	"slices"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/record"
)

func shown(changes []*record.SchemaChange) (out []string) {
	for _, all := range changes {
		for _, c := range all.Changes {
			out = append(out, fmt.Sprintf("%s %s %s %s %v", c.Kind, c.OldName, c.Column.Name, c.Column.Source, c.Column.Default))
		}
	}
	return out
}

func TestColumnsChange(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, a text, b int)", "INSERT INTO t VALUES (1, 'x', 2)")
		r := s.follow(one+", schema-changes.enabled = true", nil)
		r.Rows(1)
		step := func(want string, row string, statements ...string) {
			t.Helper()
			r.Changes = nil
			s.exec(statements...)
			same(t, statements[0], r.Rows(1), row)
			same(t, statements[0], shown(r.Changes), want)
		}
		step("ADD_COLUMN  c numeric(5,1) 1.5", "+U|1|x|2|1.5", "ALTER TABLE t ADD c numeric(5,1) NOT NULL DEFAULT 1.5", "UPDATE t SET a = a")
		step("CHANGE_COLUMN c d numeric(5,1) 1.5", "+U|1|x|2|1.5", "ALTER TABLE t RENAME c TO d", "UPDATE t SET a = a")
		step("MODIFY_COLUMN b b bigint <nil>", "+U|1|x|2|1.5", "ALTER TABLE t ALTER b TYPE bigint", "UPDATE t SET a = a")
		step("CHANGE_COLUMN id key integer <nil>", "+I|2|y|3|1.5", "ALTER TABLE t RENAME id TO key", "INSERT INTO t VALUES (2, 'y', 3)")
		if k := r.Changes[0].After.PrimaryKey; k == nil || k.Columns[0] != "key" {
			t.Errorf("the key is %v", k)
		}
		saved := r.Checkpoint()
		r.Stop()
		s.exec("ALTER TABLE t DROP d", "ALTER TABLE t ADD e int DEFAULT 7", "UPDATE t SET e = 1 WHERE key = 1", "ALTER TABLE t RENAME e TO f")
		r = s.follow(one+", schema-changes.enabled = true", saved)
		same(t, "a column that has another name by now", r.Rows(1), "+U|1|x|2|1")
		if got := shown(r.Changes); !slices.Contains(got, "DROP_COLUMN d   <nil>") || !slices.Contains(got, "ADD_COLUMN  e integer 7") {
			t.Errorf("%q", got)
		}
	})
}

// TestColumnsThatHaveOtherNamesByNow: a job that is behind meets columns that the catalog has no more.
func TestColumnsThatHaveOtherNamesByNow(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (0)")
		r := s.follow(one+", schema-changes.enabled = true", nil)
		r.Rows(1)
		s.exec("INSERT INTO t VALUES (1)")
		same(t, "from the log", r.Rows(1), "+I|1")
		saved := r.Checkpoint()
		r.Stop()
		s.exec("ALTER TABLE t ADD weight int", "INSERT INTO t VALUES (2, 79)", "ALTER TABLE t ADD spare int", "INSERT INTO t VALUES (3, 80, 0)",
			"ALTER TABLE t RENAME weight TO mass", "INSERT INTO t VALUES (4, 81, 0)", "ALTER TABLE t DROP spare", "INSERT INTO t VALUES (5, 82)", "ALTER TABLE t ADD size int")
		r = s.follow(one+", schema-changes.enabled = true", saved)
		same(t, "rows", r.Rows(4), "+I|2|79", "+I|3|80|0", "+I|4|81|0", "+I|5|82")
		same(t, "changes", shown(r.Changes), "ADD_COLUMN  weight integer <nil>", "ADD_COLUMN  spare integer <nil>", "CHANGE_COLUMN weight mass integer <nil>", "DROP_COLUMN spare   <nil>")
	})
}

func TestColumnsChangeWithinATransaction(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, a text)")
		r := s.follow(one+", schema-changes.enabled = true", nil)
		s.exec("INSERT INTO t VALUES (1, 'x')")
		r.Rows(1)
		s.exec("BEGIN; INSERT INTO t VALUES (2, 'y'), (3, 'z'); ALTER TABLE t ADD b int; INSERT INTO t VALUES (4, 'w', 5); COMMIT; INSERT INTO t VALUES (5, 'v', 6)")
		same(t, "rows", r.Rows(4), "+I|2|y", "+I|3|z", "+I|4|w|5", "+I|5|v|6")
	})
}

func TestColumnsHaveTheirContent(t *testing.T) {
	s := newServer(t, "postgres")
	cdctest.Contents(t, "jsonb", s.exec, func(options string, from *cdctest.Saved) *cdctest.Run {
		return s.follow(one+", "+options, from)
	})
}
