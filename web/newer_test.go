package web_test

import (
	"fmt"
	"testing"

	"seikan/web"
	"seikan/web/rest"
	"seikan/web/rest/resttest"
)

// TestResponsesToNewerClients compares the calls of newer versions of SeaTunnel's web UI with golden files.
func TestResponsesToNewerClients(t *testing.T) {
	t.Parallel()
	s := newSite(t, func(_ *resttest.Backend, c *rest.Config, _ *web.Config) {
		c.ScheduleStrategy = "WAIT"
		c.Service = rest.HTTPService{Enabled: true, HTTPS: true, Port: 8079, Dynamic: true, Range: 100}
	})
	s.Fill(t)
	s.Keep(t, savedID)
	for name, path := range map[string]string{
		"running-jobs-page": "/running-jobs?page=1&rows=2", "running-jobs-wrong-page": "/running-jobs?page=0", "running-jobs-no-page": "/running-jobs?page=3",
		"running-jobs-summary": "/running-jobs/summary", "running-jobs-summary-page": "/running-jobs/summary?page=2&rows=3",
		"finished-jobs-page": "/finished-jobs?page=2&rows=3", "finished-jobs-finished": "/finished-jobs/finished", "finished-jobs-finished-page": "/finished-jobs/finished?page=1&rows=10",
		"finished-jobs-end": "/finished-jobs/failed?page=2&rows=1", "finished-jobs-wrong-rows": "/finished-jobs?page=1&rows=x",
		"realtime-vertices": "/metrics/realtime/jobs/" + runningID + "/vertices?windowMs=180000", "realtime-edges": "/metrics/realtime/jobs/" + runningID + "/edges",
		"realtime-ended": "/metrics/realtime/jobs/" + finishedID + "/vertices", "realtime-text": "/metrics/realtime/jobs/x/vertices", "realtime-other": "/metrics/realtime/jobs/1/x",
		"checkpoints": "/jobs/checkpoints/" + savedID, "checkpoints-unknown": "/jobs/checkpoints/1", "checkpoints-none": "/jobs/checkpoints/", "checkpoints-history": "/jobs/checkpoints/history/" + savedID + "?pipelineId=1&limit=1&status=completed",
		"pending-jobs": "/pending-jobs", "pending-jobs-pretty": "/pending-jobs?limit=1&pretty=true",
		"pending-jobs-running": "/pending-jobs?jobId=" + runningID, "pending-jobs-wrong-limit": "/pending-jobs?limit=x",
		"workers": "/resource/workers", "option-rules": "/option-rules?type=sink&plugin=console", "option-rules-source": "/option-rules?type=SOURCE&plugin=FakeSource",
		"option-rules-type": "/option-rules?type=format&plugin=csv", "option-rules-plugin": "/option-rules?type=sink&plugin=Nowhere", "http-service": "/http-service/status",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v1, v2 := s.both("GET", path, "")
			golden(t, "newer-"+name, fmt.Sprintf("GET %s\n\nV1 %s\n\nV2 %s\n", path, v1, v2))
		})
	}
}
