//go:build connectors

package mongodbcdc_test

import (
	"fmt"
	"slices"
	"sync"

	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/foundation/report"
)

// anOpenTransactionStopsACutover must not run beside other cutovers from its server.
func (s *site) anOpenTransactionStopsACutover() {
	s.py.Run(`fill("a"); client.admin.command("createUser", "only_reads", pwd="x", roles=[{"role": "read", "db": db.name}])`)
	s.py.Run(`client.admin.command("createRole", "follows", roles=[], privileges=[{"resource": {"db": db.name, "collection": ""}, ` +
		`"actions": ["find", "changeStream", "listCollections", "listIndexes", "collStats"]}])`)
	s.py.Run(`client.admin.command("createUser", "only_follows", pwd="x", roles=["follows"])`)
	cutOver := func(uri string, differences int) *cdctest.Run {
		r := cdctest.StartCutover(s.t, "MongoDB-CDC", fmt.Sprintf("uri = %q, collection = [a]", uri), nil)
		r.LaterWrites()
		isOther := func(d report.Difference) bool { return d.Code != report.ReadIncomplete }
		if found := slices.DeleteFunc(r.Differences.List(), isOther); len(found) != differences {
			s.t.Errorf("%s: got %v, want %d differences", uri, found, differences)
		}
		return r
	}
	address := ":x@" + s.env["MONGODB_ADDR"] + "/uncommitted?authSource=admin"
	cutOver("mongodb://only_follows"+address, 1).Stop()
	runs := []*cdctest.Run{cutOver(s.from, 0), cutOver("mongodb://only_reads"+address, 0)}

	s.py.Run(`session = client.start_session(); session.start_transaction(); db.a.delete_one({}, session=session)`)
	errs := make([]error, len(runs))
	var trying sync.WaitGroup
	for i, r := range runs {
		trying.Go(func() { _, errs[i] = r.TryLaterWrites() })
	}
	trying.Wait()
	s.py.Run("session.commit_transaction()")
	for i, r := range runs {
		cdctest.WantError(s.t, errs[i], "has an open transaction")
		if writes := r.LaterWrites(); writes["uncommitted.a"] != 1 {
			s.t.Errorf("writes after the commit: %v", writes)
		}
	}
}
