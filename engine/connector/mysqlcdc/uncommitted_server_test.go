//go:build cdc

package mysqlcdc

import (
	"maps"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/cdc/cdctest"
)

// asReader returns the database as a user sees it who has only the privileges that the manual lists.
func (s *server) asReader() *server {
	s.t.Helper()
	r := *s
	r.user, r.password = s.name, "x"
	if len(r.user) > 16 { // the limit of MySQL 5.6
		r.user = r.user[len(r.user)-16:]
	}
	account := "'" + r.user + "'@'%'"
	s.exec("CREATE USER "+account+" IDENTIFIED BY 'x'", "GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO "+account)
	s.t.Cleanup(func() { s.exec("DROP USER " + account) })
	return &r
}

func TestAnOpenTransactionIsALaterWrite(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, indexed int, plain int, KEY (indexed))", "INSERT INTO t VALUES (1, 1, 1)",
			"CREATE TABLE other (id int, FOREIGN KEY (id) REFERENCES t (id))")
		written := map[string]int64{s.name + ".t": 0}
		for _, user := range []*server{s, s.asReader()} {
			r := cdctest.StartCutover(t, "MySQL-CDC", user.block("table-names = [t]"), nil)
			r.Rows(1)
			for write, want := range map[string]map[string]int64{
				"DO 0":                           nil,
				"UPDATE t SET plain = 2":         written,
				"INSERT INTO t VALUES (2, 2, 2)": written,
				"DELETE FROM t":                  written,
				"INSERT INTO other VALUES (1)":   nil,
			} {
				s.exec("BEGIN", write)
				got := r.LaterWrites()
				s.exec("ROLLBACK")
				if !maps.Equal(got, want) {
					t.Errorf("%s, seen by %s: writes %v, want %v", write, user.user, got, want)
				}
			}
			r.Stop()
		}
	})
}

// A cutover checks twice in quick succession. If the second check took InnoDB's cached list for a refusal, it would scan all tables.
func TestRepeatedChecksForOpenTransactionsNeedNoScan(t *testing.T) {
	t.Parallel()
	s := databaseOn(t, "MARIADB", parts.Own(t, "mariadb").Env) // a shared server has the transactions of other tests
	conn, err := s.db.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for check := range 3 {
		if !hasNoOpenWrites(t.Context(), conn) {
			t.Errorf("check %d cannot rule out open transactions on an idle server", check+1)
		}
	}
}
