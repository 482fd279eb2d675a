package web_test

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/web"
	"seikan/web/api"
	"seikan/web/auth"
	"seikan/web/rest"
	"seikan/web/rest/resttest"
)

func TestWithoutMasterReadsAreStale(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	ids := s.Fill(t)
	paths := []string{"/overview", "/running-jobs", "/finished-jobs", "/job-info/" + ids[state.Running], "/job-info/" + ids[state.Failed]}
	for _, path := range paths {
		s.Alone.Store(false)
		before, _ := s.both("GET", path, "")
		s.Alone.Store(true)
		w := httptest.NewRecorder()
		s.v2.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		if after, _ := s.both("GET", path, ""); after != before || w.Header().Get(rest.StaleHeader) != "true" {
			t.Errorf("%s, marked %q: %s", path, w.Header().Get(rest.StaleHeader), after)
		}
	}
	if got := ask(s.v2, "GET", "/job-info/5", ""); !strings.HasPrefix(got, "503 ") {
		t.Errorf("a job that this node may not have heard of: %s", got)
	}
}

func TestWithoutMasterWritesAreRejected(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	ids := s.Fill(t)
	s.Alone.Store(true)
	for path, body := range map[string]string{"/submit-job": oneJob, "/submit-job?jobId=5": oneJob, "/stop-job": `{"jobId":"` + ids[state.Running] + `"}`} {
		got := ask(s.v2, "POST", path, body)
		if !strings.HasPrefix(got, "503 ") || strings.Contains(got, "SELECT") || !strings.Contains(got, "has no leader") {
			t.Errorf("%s: %s", path, got)
		}
	}
}

func TestSubmitSucceedsIfTheMasterFailsAfterRecordingTheJob(t *testing.T) {
	t.Parallel()
	s := newSite(t, func(b *resttest.Backend, _ *rest.Config, _ *web.Config) {
		b.Plan = func(string) { b.Alone.Store(true) }
	})
	if got := ask(s.v2, "POST", "/submit-job?jobId=5", oneJob); !strings.HasPrefix(got, "200 ") || !strings.Contains(got, `"jobId":"5"`) {
		t.Errorf("answer is %s", got)
	}
}

// unsure is a backend whose master fails during a request.
type unsure struct{ *resttest.Backend }

func (unsure) Submit(context.Context, *submit.Job) (string, error) {
	return "", fmt.Errorf("create job 5: %w: connection lost", state.ErrUnknown)
}

func (unsure) Stop(context.Context, string, bool) error {
	return fmt.Errorf("stop job 5: %w: connection lost", state.ErrUnknown)
}

// Clients retry after status 503 automatically, which would start a second job.
func TestInDoubtRequestIsNotMarkedForRetry(t *testing.T) {
	t.Parallel()
	b := resttest.New(t)
	b.NotReady = errors.New("the cluster has no master")
	h := web.Handler(web.Config{Guard: &auth.Guard{AllowRemote: true}}, rest.New(unsure{b}, rest.Config{}), api.New(nil, api.Config{}))
	for path, body := range map[string]string{"/submit-job": oneJob, "/stop-job": `{"jobId":"5"}`, "/stop-jobs": `[{"jobId":5,"isStopWithSavePoint":true}]`} {
		if got := ask(h, "POST", path, body); !strings.HasPrefix(got, "500 ") || !strings.Contains(got, "It is not known whether this took effect") {
			t.Errorf("%s: %s", path, got)
		}
	}
}
