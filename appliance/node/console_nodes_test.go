package node

import (
	"context"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/web"
	consoleapi "seikan/web/api"
)

// TestAnAdminChangesNodesInTheConsole changes tags, drains, transfers leadership and removes, on a real cluster.
func TestAnAdminChangesNodesInTheConsole(t *testing.T) {
	seeds.Variation(t)
	c := newConsoleCluster(t, 3)
	token, err := c.nodes[0].http.accounts.SetupToken(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c.call(web.APIRoute{Method: "POST", Path: "/setup", Do: &consoleapi.CreateAdmin}, "/setup", `{"token":"`+token+`","name":"ana","password":"correct horse"}`, 200)
	next, other := 1, 2 // the next master, and the node to remove
	if c.nodes[next].Raft.IsLeader() {
		next, other = other, next
	}
	path := "/nodes/" + c.nodes[next].Addr()
	act := func(path, action string, status int) string {
		t.Helper()
		return c.call(web.APIRoute{Method: "POST", Path: "/nodes/{node}/actions"}, path+"/actions", `{"action":"`+action+`"}`, status)
	}
	shows := func(path, text string) {
		t.Helper()
		wait.For(c.t, "the node is shown with "+text, func() bool {
			return strings.Contains(c.call(web.APIRoute{Method: "GET", Path: "/nodes/{node}"}, path, "", 200), text)
		})
	}
	tags := web.APIRoute{Method: "PUT", Path: "/nodes/{node}/tags"}
	c.call(tags, path+"/tags", `{"tags":{"zone":"a"},"before":{}}`, 204)
	shows(path, `"tags":{"zone":"a"}`)
	if text := c.call(tags, path+"/tags", `{"tags":{},"before":{}}`, 409); !strings.Contains(text, "changed_meanwhile") {
		t.Error(text)
	}

	act(path, "drain", 204)
	shows(path, `"state":"draining"`)
	if text := act(path, "make_master", 409); !strings.Contains(text, "is draining") {
		t.Error(text)
	}
	act(path, "resume", 204)
	shows(path, `"state":"online"`)
	wait.For(c.t, "the node can lead", func() bool {
		effect := c.call(web.APIRoute{Method: "GET", Path: "/nodes/{node}/effect"}, path+"/effect?action=make_master", "", 200)
		return strings.Contains(effect, `"allowed":true`)
	})
	act(path, "make_master", 204)
	shows(path, `"is_master":true`)

	last := "/nodes/" + c.nodes[other].Addr()
	act(last, "remove", 409)
	c.nodes[other].Stop(context.Background())
	c.nodes[other] = nil
	shows(last, `"state":"offline"`)
	act(last, "remove", 204)
	wait.For(c.t, "the events name who did it", func() bool {
		events := c.call(web.APIRoute{Method: "GET", Path: "/events"}, "/events?limit=100", "", 200)
		for _, action := range []string{"tags_changed", "node_drained", "node_resumed", "leadership_transferred", "node_removed"} {
			if !strings.Contains(events, `"event_type":"`+action+`"`) {
				return false
			}
		}
		return strings.Count(events, `"actor":"ana"`) >= 5
	})
}
