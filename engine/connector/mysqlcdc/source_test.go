//go:build cdc

package mysqlcdc

import (
	"testing"
)

func TestTablesAreCopiedAndFollowed(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, name varchar(20))", "INSERT INTO t VALUES (1, 'a'), (2, 'b')")
		r := s.follow(`table-names = ["`+s.name+`.t"]`, nil)
		same(t, "copied", r.Rows(2), "+I|1|a", "+I|2|b")
		s.exec("INSERT INTO t VALUES (3, 'c')", "UPDATE t SET name = 'B' WHERE id = 2", "UPDATE t SET id = 4 WHERE id = 1", "DELETE FROM t WHERE id = 3")
		same(t, "followed", r.Rows(6), "+I|3|c", "-U|2|b", "+U|2|B", "-D|1|a", "+I|4|a", "-D|3|c")
		saved := r.Checkpoint()
		r.Stop()
		s.exec("UPDATE t SET name = NULL WHERE id = 2")
		same(t, "after a restart", s.follow(`table-names = ["`+s.name+`.t"]`, saved).Rows(2), "-U|2|B", "+U|2|∅")
	})
}
