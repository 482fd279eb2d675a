package web_test

import (
	"strings"
	"testing"
)

// TestAJobThatWaitsIsCountedAsPending: it has started, and nothing of it runs.
func TestAJobThatWaitsIsCountedAsPending(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.Fill(t)
	for i, want := range []struct{ overview, running, pending string }{
		{`"pendingJobs":"3"`, `type="running"} 1`, `type="pending"} 1`},
		{`"pendingJobs":"4"`, `type="running"} 0`, `type="pending"} 2`},
	} {
		s.Stalled = i
		overview := ask(s.v2, "GET", "/overview", "")
		metrics := ask(s.v2, "GET", "/metrics", "")
		if !strings.Contains(overview, want.overview) || !strings.Contains(metrics, want.running) || !strings.Contains(metrics, want.pending) {
			t.Errorf("with %d waiting jobs:\n%s\n%s", i, overview, metrics)
		}
	}
}
