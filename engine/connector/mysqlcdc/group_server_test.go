//go:build cdc

package mysqlcdc

import (
	"fmt"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/foundation/report"
)

// groupMember starts a server that listens to its group on a port. The member with the port first founds the group.
func groupMember(t *testing.T, port, first int) *server {
	args := fmt.Sprintf("MYSQL_ARGS=--server-id=%[1]d --report-host=127.0.0.1 --plugin-load-add=group_replication.so "+
		"--group-replication-group-name=5e1ca000-0000-4000-8000-000000000001 --group-replication-start-on-boot=OFF "+
		"--group-replication-local-address=127.0.0.1:%[1]d --group-replication-group-seeds=127.0.0.1:%[2]d "+
		"--group-replication-recovery-get-public-key=ON --group-replication-bootstrap-group=%[3]t", port, first, port == first)
	env := parts.Own(t, "mysql", args).Env
	s := &server{t: t, part: "mysql", address: env["MYSQL_ADDR"], name: env["MYSQL_DB"], user: env["MYSQL_USER"], password: env["MYSQL_PASSWORD"]}
	s.db = s.open(s.name)
	t.Cleanup(func() { _ = s.db.Close() })
	s.exec("RESET BINARY LOGS AND GTIDS", fmt.Sprintf("START GROUP_REPLICATION USER = '%s', PASSWORD = '%s'", s.user, s.password))
	wait.NoError(t, "the member is online", func() error {
		const online = "SELECT 1 FROM performance_schema.replication_group_members WHERE member_id = @@server_uuid AND member_state = 'ONLINE'"
		return s.db.QueryRow(online).Scan(new(int))
	})
	return s
}

func TestACutoverWaitsForWhatItsGroupHasCommitted(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	free, err := ports.Free(2)
	if err != nil {
		t.Fatal(err)
	}
	primary := groupMember(t, free[0], free[0])
	secondary := groupMember(t, free[1], free[0])
	primary.exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)")
	primary.exec("CREATE USER reader IDENTIFIED BY 'x'", "GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO reader")
	reader := *primary
	reader.user, reader.password = "reader", "x"
	cutOver := func(s *server, differences int) *cdctest.Run {
		reader.address = s.address
		r := cdctest.StartCutover(t, "MySQL-CDC", reader.block("table-names = [t]"), nil)
		r.Rows(1)
		if writes, found := r.LaterWrites(), report.Warnings(r.Differences.List()); len(writes) > 0 || len(found) != differences {
			t.Errorf("writes %v and differences %v, want only %d differences", writes, found, differences)
		}
		return r
	}
	cutOver(primary, 0).Stop()
	secondary.exec("SET group_replication_consistency = 'BEFORE'", "TABLE t", "SET group_replication_consistency = DEFAULT")
	r := cutOver(secondary, 1)

	secondary.exec("FLUSH TABLES WITH READ LOCK") // the member applies nothing
	primary.exec("INSERT INTO t VALUES (2)")
	found := make(chan map[string]int64, 1)
	go func() {
		writes, _ := r.TryLaterWrites() // none after an error
		found <- writes
	}()
	wait.NoError(t, "the cutover waits or has ended", func() error {
		if len(found) > 0 {
			return nil
		}
		return secondary.db.QueryRow("SELECT 1 FROM information_schema.processlist WHERE info LIKE 'START TRANSACTION%'").Scan(new(int))
	})
	secondary.exec("UNLOCK TABLES")
	if writes := <-found; writes[primary.name+".t"] != 1 {
		t.Errorf("writes of a member that was behind: %v", writes)
	}

	secondary.exec("STOP GROUP_REPLICATION")
	_, err = r.TryLaterWrites()
	cdctest.WantError(t, err, "is not online")
}
