//go:build cdc

package mysqlcdc

import (
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
)

func TestColumnsFollowStatements(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, name varchar(20))", "CREATE TABLE other (id int PRIMARY KEY)", "INSERT INTO t VALUES (1, 'a')")
		r := s.follow(`schema-changes.enabled = true, table-names = ["`+s.name+`.t"]`, nil)
		same(t, "copied", r.Rows(1), "+I|1|a")
		s.exec("INSERT INTO t VALUES (2, 'b')",
			"/* a comment */ ALTER TABLE t ADD COLUMN price decimal(10,2) NOT NULL DEFAULT 5 AFTER id, ADD (n bigint unsigned, INDEX (n)), DROP COLUMN name",
			"ALTER TABLE other ADD x int",
			"INSERT INTO t VALUES (3, 1.5, 7)",
			"ALTER TABLE "+s.name+".t CHANGE price cost decimal(12,3) FIRST, MODIFY `n` int",
			"INSERT INTO t VALUES (9.125, 4, 8)")
		same(t, "followed", r.Rows(3), "+I|2|b", "+I|3|1.5|7", "+I|9.125|4|8")
		saved := r.Checkpoint()
		r.Stop()
		s.exec("INSERT INTO t VALUES (1, 5, 5)", "CREATE TABLE t_new LIKE t", "ALTER TABLE t_new ADD extra text", "INSERT INTO t_new (cost, id, n) SELECT * FROM t",
			"RENAME TABLE t TO t_old, t_new TO t", "UPDATE t SET extra = 'x' WHERE id = 5")
		r = s.follow(`schema-changes.enabled = true, table-names = ["`+s.name+`.t"]`, saved)
		same(t, "after a restart", r.Rows(3), "+I|1|5|5", "-U|1|5|5|∅", "+U|1|5|5|x")
	})
}

func TestColumnsHaveTheirContent(t *testing.T) {
	cdctest.Everywhere(t, []string{"mariadb", "mysql"}, newServer, func(t *testing.T, s *server) {
		cdctest.Contents(t, "json", s.exec, func(options string, from *cdctest.Saved) *cdctest.Run {
			return s.follow(options+`, table-names = ["`+s.name+`.t"]`, from)
		})
	})
}
