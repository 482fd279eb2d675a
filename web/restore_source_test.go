package web_test

import (
	"strings"
	"testing"
)

func TestParametersOfLaterSeaTunnelReleasesStartNoNewJob(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.Keep(t, savedID)
	for query, want := range map[string]string{
		"restoreMode=SAVEPOINT&restoreSourceJobId=5": "job 5 not found",
		"restoreSourceJobId=5":                       "job 5 not found",
		"restoreMode=CHECKPOINT":                     "requires restoreSourceJobId",
		"restoreMode=newest&jobId=5":                 "expected SAVEPOINT",
		"jobId=5&restoreSourceJobId=" + savedID:      "keeps its ID",
		"dryRun=static":                              "dryRun is not supported",
	} {
		if got := ask(s.v2, "POST", "/submit-job?"+query, oneJob); !strings.HasPrefix(got, "400 ") || !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want 400 with %q", query, got, want)
		}
	}
	if len(s.Submitted) > 0 {
		t.Fatalf("refused requests have submitted %+v", s.Submitted)
	}
	got := ask(s.v2, "POST", "/submit-job?restoreMode=savepoint&restoreSourceJobId="+savedID, oneJob)
	if len(s.Submitted) != 1 || !s.Submitted[0].Restore || s.Submitted[0].ID != savedID {
		t.Errorf("job %s was not restored: %s, %+v", savedID, got, s.Submitted)
	}
	if got := ask(s.v2, "POST", "/submit-job?restoreMode=NONE&dryRun=false&traceId=1", oneJob); !strings.HasPrefix(got, "200 ") {
		t.Errorf("harmless parameters are refused: %s", got)
	}
}
