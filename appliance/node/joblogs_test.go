package node

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/appliance/joblog"
	"seikan/web/rest"
)

func get(t *testing.T, url string) string {
	t.Helper()
	answer, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A job's log is spread over the nodes that ran it. Any node collects the parts, and skips nodes that are
// offline. Links lead to the port of the node that has the file, in both versions of the API.
func TestLogsOfAJobAreCollectedFromAllNodes(t *testing.T) {
	c := startCluster(t, 3, func(cfg *config.Config) {
		cfg.HTTP = config.HTTP{Enabled: true, BindAddress: "127.0.0.1", MaxBodyBytes: 1 << 20}
		cfg.RESTV1 = config.RESTV1{Enabled: true, Groups: map[string]bool{"DATA": true}}
	})
	for i, s := range c.nodes {
		cfg := config.Logs{Dir: t.TempDir(), FileName: "seatunnel-engine-server", PerJob: true}
		logs, err := joblog.Open(cfg, nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = logs.Close() })
		s.logs, s.Config.Logs = logs, cfg
		if err := os.WriteFile(filepath.Join(cfg.Dir, "job-77.log"), fmt.Appendf(nil, "line of node %d\n", i), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for i, s := range c.nodes {
		a, err := s.logAPI.jobLogs(t.Context(), api.LogRequest{ID: "77"})
		if err != nil || len(a.Lines) != 3 || a.More {
			t.Fatalf("node %d collects %+v (%v)", i, a, err)
		}
		for k, other := range c.nodes {
			if got := a.Lines[other.Addr()]; len(got) != 1 || got[0] != fmt.Sprintf("line of node %d", k) {
				t.Errorf("node %d has %q of node %d", i, got, k)
			}
		}
		if again, err := s.logAPI.jobLogs(t.Context(), api.LogRequest{ID: "77", From: a.Next}); err != nil || len(again.Lines) != 0 {
			t.Errorf("what was read comes again: %+v (%v)", again, err)
		}
		wait.For(c.t, "all nodes have heard of each other", func() bool { return len(s.gossip.Members()) == 3 })
		v2 := get(t, "http://"+s.HTTPAddr+"/logs/77?format=json")
		v1 := get(t, "http://"+s.Addr()+rest.V1Prefix+"/logs/77?format=json")
		if n := strings.Count(v2, `"logName":"job-77.log"`); n != 3 {
			t.Errorf("node %d lists %s", i, v2)
		}
		for k, other := range c.nodes {
			if link := "http://" + other.HTTPAddr + "/logs/job-77.log"; !strings.Contains(v2, `"logLink":"`+link+`"`) {
				t.Errorf("node %d does not list %s: %s", i, link, v2)
			} else if got, want := get(t, link), fmt.Sprintf("line of node %d\n", k); got != want {
				t.Errorf("node %d leads to %q, not %q", i, got, want)
			}
			if link := "http://" + other.Addr() + rest.V1Prefix + "/logs/job-77.log"; !strings.Contains(v1, `"logLink":"`+link+`"`) {
				t.Errorf("node %d does not list %s: %s", i, link, v1)
			}
		}
	}
	gone := c.nodes[2]
	c.nodes[2] = nil
	gone.Stop(t.Context())
	for _, s := range c.nodes[:2] {
		a, err := s.logAPI.jobLogs(t.Context(), api.LogRequest{ID: "77", From: map[string]int64{gone.Raft.ID(): 5}})
		if err != nil || len(a.Lines) != 2 || a.Next[gone.Raft.ID()] != 5 || !slices.Equal(a.Silent, []string{gone.Addr()}) {
			t.Errorf("without one node: %+v (%v)", a, err)
		}
	}
}
