//go:build connectors

package mongodbcdc_test

import (
	"fmt"

	"seikan/engine/connector/framework/cdc/cdctest"
)

// anOpenTransactionStopsACutover must not run beside other cutovers from its server.
func (s *site) anOpenTransactionStopsACutover() {
	s.py.Run(`fill("a"); client.admin.command("createUser", "only_reads", pwd="x", roles=[{"role": "read", "db": db.name}])`)
	admin := cdctest.StartCutover(s.t, "MongoDB-CDC", fmt.Sprintf("uri = %q, collection = [a]", s.from), nil)
	admin.LaterWrites()
	s.py.Run(`session = client.start_session(); session.start_transaction(); db.a.delete_one({}, session=session)`)
	_, err := admin.TryLaterWrites()

	uri := "mongodb://only_reads:x@" + s.env["MONGODB_ADDR"] + "/uncommitted?authSource=admin"
	cdctest.StartCutover(s.t, "MongoDB-CDC", fmt.Sprintf("uri = %q, collection = [a]", uri), nil).LaterWrites()

	s.py.Run("session.commit_transaction()")
	cdctest.WantError(s.t, err, "has an open transaction")
	if writes := admin.LaterWrites(); writes["uncommitted.a"] != 1 {
		s.t.Errorf("writes after the commit: %v", writes)
	}
}
