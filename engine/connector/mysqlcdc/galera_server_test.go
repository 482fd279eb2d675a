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
)

// galeraNode starts a node with three free ports for its cluster. It joins the node at an address, or founds the cluster if that is "".
func galeraNode(t *testing.T, free []int, other string) map[string]string {
	args := fmt.Sprintf("MARIADB_ARGS=--wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so --wsrep-node-address=127.0.0.1:%[1]d "+
		"--wsrep-sst-receive-address=127.0.0.1:%[2]d --wsrep-cluster-address=gcomm://%[4]s "+
		"--wsrep-provider-options=gmcast.listen_addr=tcp://127.0.0.1:%[1]d;ist.recv_addr=127.0.0.1:%[3]d;gcache.size=4M;repl.causal_read_timeout=PT5S",
		free[0], free[1], free[2], other)
	if other != "" { // it gets its users from the other node
		args += " --init-file=/dev/null"
	}
	return parts.Own(t, "mariadb", args).Env
}

func TestACutoverWaitsForWhatOtherGaleraNodesHaveCommitted(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	free, err := ports.Free(6)
	if err != nil {
		t.Fatal(err)
	}
	first := galeraNode(t, free[:3], "")
	second := galeraNode(t, free[3:], fmt.Sprint("127.0.0.1:", free[0]))
	written := databaseOn(t, "MARIADB", first, "CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)")
	followed := *written
	followed.address = second["MARIADB_ADDR"]
	followed.db = followed.open("")
	t.Cleanup(func() { _ = followed.db.Close() })
	wait.NoError(t, "the second node has the row", func() error {
		return followed.db.QueryRow("SELECT id FROM " + written.name + ".t").Scan(new(int))
	})
	r := cdctest.StartCutover(t, "MySQL-CDC", followed.asReader().block("table-names = [t]"), nil)
	r.Rows(1)
	if writes := r.LaterWrites(); len(writes) > 0 {
		t.Errorf("writes without a write: %v", writes)
	}

	followed.exec("FLUSH TABLES WITH READ LOCK") // the node applies nothing
	written.exec("INSERT INTO t VALUES (2)")
	_, err = r.TryLaterWrites()
	followed.exec("UNLOCK TABLES")
	cdctest.WantError(t, err, "Galera node that is behind")
	if writes := r.LaterWrites(); writes[written.name+".t"] != 1 {
		t.Errorf("writes after the node has caught up: %v", writes)
	}
}
