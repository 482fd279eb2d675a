//go:build releases

package releases

import (
	"net/http"
	"syscall"
	"testing"
)

// accessSample is a stopped node with the group finance, which has the user ana, the connection api and the saved job orders. The
// user bo is in another group.
//
// The cluster key was rotated once, and a second rotation has begun. So the key file has two keys, neither of which is the
// original one, and the older one seals the connection's secret.
const accessSample = "access.tar.zst"

func TestGroupsAndRotatedKeysAreKept(t *testing.T) {
	t.Parallel()
	eachSite(t, accessSample, func(t *testing.T, s *site) {
		newWebServices(s, 5)
		s = s.onNode()
		s.startNode()
		checkListings(s)

		reserved := map[string]string{
			"/connections/api/test":                 "{}",
			"/jobs/" + s.jobs()[0].ID + "/rejected": `{"action": "list"}`,
		}
		for user, want := range map[string]int{"ana": http.StatusOK, "bo": http.StatusForbidden} {
			session := signIn(s, user)
			for path, body := range reserved {
				if status, answer := s.call(session, "", address(s.http, "/api/v1"+path), body); status != want {
					t.Errorf("%s by %s: status %d, expected %d: %s", path, user, status, want, answer)
				}
			}
		}

		endRotation(s)
		runSaved(s, "orders", "FINISHED")
		sameRows(t, "the files of orders", s.csvRows("orders"), numbered("%d", 1, 5))
	})
}

func endRotation(s *site) {
	s.t.Helper()
	s.run("cluster", "key", "reseal")
	s.run("cluster", "key", "retire")
}

func recordAccess(s *site, file string) {
	newWebServices(s, 3)
	s = s.onNode()
	node := s.startNode()
	for user, group := range map[string]string{"ana": "finance", "bo": "sales"} {
		addOperator(s, user)
		s.run("user", "groups", user, group)
	}
	setConnection(s, "cluster")
	s.run("connection", "group", "finance", "api", "-m", "cluster")
	s.run("job", "save", writeAPIJob(s, "orders", "job.mode = BATCH"))
	runSaved(s, "orders", "FINISHED")

	s.run("cluster", "key", "add")
	endRotation(s)
	s.run("cluster", "key", "add")
	recordListings(s, "user", "job saved", "connection list -m cluster")
	node.stop(syscall.SIGTERM)
	s.pack(file, homeDir)
}
