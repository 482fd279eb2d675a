//go:build cdc

package mysqlcdc

import (
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// TestOnlyItsEndCommitsATransaction reads transactions with statements inside. No position may be reported between their rows, because a
// job that is restored there would skip the rest.
func TestOnlyItsEndCommitsATransaction(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		const savepoints = "INSERT INTO t VALUES (1); SAVEPOINT a; INSERT INTO t VALUES (2); SAVEPOINT b; RELEASE SAVEPOINT a; INSERT INTO t VALUES (3);"
		xa := " '" + s.name + "';"
		transactions := map[string]string{
			"savepoints":  "BEGIN;" + savepoints + "COMMIT",
			"XA":          "XA START" + xa + savepoints + "XA END" + xa + "XA PREPARE" + xa + "XA COMMIT" + xa,
			"rollback to": "BEGIN; INSERT INTO t VALUES (1); SAVEPOINT a; INSERT INTO plain VALUES (1); ROLLBACK TO a; INSERT INTO t VALUES (2), (3); COMMIT",
		}
		if s.part == "mysql" {
			delete(transactions, "rollback to") // with GTIDs, a transaction cannot change MyISAM tables
			transactions["compressed"] = "SET binlog_transaction_compression = ON; BEGIN;" + savepoints + "COMMIT; SET binlog_transaction_compression = OFF"
		}
		s.exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE TABLE plain (id int) ENGINE = MyISAM")
		db := s.database()
		schema, err := db.conn.Describe(t.Context(), record.TablePath{Database: s.name, Table: "t"})
		if err != nil {
			t.Fatal(err)
		}
		for name, statements := range transactions {
			s.exec("DELETE FROM t")
			from, err := db.End(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			s.exec(statements)
			l, err := db.Open(t.Context(), from, []*record.Schema{schema})
			if err != nil {
				t.Fatal(err)
			}
			rows := 0
			wait.For(t, "a position behind a row", func() bool {
				for {
					e, err := l.Next(t.Context(), 100*time.Millisecond)
					switch {
					case err != nil:
						t.Fatal(err)
					case e == nil:
						return false
					case e.Kind == cdc.Insert:
						rows++
					case e.Offset != "" && rows > 0:
						return true
					}
				}
			})
			_ = l.Close()
			if rows != 3 {
				t.Errorf("%s: the position moves after %d of 3 rows", name, rows)
			}
		}
	})
}
