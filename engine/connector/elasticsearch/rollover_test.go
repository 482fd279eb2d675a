package elasticsearch

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/engine/foundation/release"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
)

// mockClient returns the client of a server that responds with the result of answer.
func mockClient(t *testing.T, answer func(path, body string) string) *client {
	t.Helper()
	mock := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil {
			_, err = io.WriteString(w, answer(r.URL.Path, string(body)))
		}
		if err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(mock.Close)
	host, err := url.Parse(mock.URL)
	if err != nil {
		t.Fatal(err)
	}
	return &client{hosts: []*url.URL{host}, header: http.Header{}, http: mock.Client()}
}

func TestAnOlderIndexIsRefreshedAgainOnlyAfterAChange(t *testing.T) {
	var refreshes atomic.Int64
	c := mockClient(t, func(path, body string) string {
		switch {
		case path == "/logs/_alias":
			return `{"logs-1":{"aliases":{"logs":{}}},"logs-2":{"aliases":{"logs":{"is_write_index":true}}}}`
		case path == "/_search/scroll":
			t.Error("a search with one page has opened a scroll")
		case path == "/logs-1/_refresh":
			refreshes.Add(1)
		case path == "/logs/_search" && strings.Contains(body, `"old"`):
			return `{"hits":{"total":{"value":1},"hits":[{"_index":"logs-1","_id":"old"}]}}`
		case path == "/logs/_search":
			return `{"hits":{"total":{"value":0}}}`
		case path == "/_bulk":
			return `{"items":[{"index":{"status":200}}]}`
		}
		return "{}"
	})
	var job plugin.Job
	lookups := 0
	job.RanWithout = func(context.Context, release.Feature) (bool, error) {
		lookups++
		return false, nil
	}
	to, err := c.opener(job)(t.Context(), plugin.Task{})
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		id        string
		refreshes int64
	}{{"a", 1}, {"b", 1}, {"old", 1}, {"c", 2}, {"d", 2}} {
		data := `{"index":{"_index":"logs","_id":"` + step.id + `"}}` + "\n{}\n"
		err := to.Send(t.Context(), []bulk.Change{{Key: keyOf("logs", step.id), Shard: newByID, Data: []byte(data)}})
		if err != nil || refreshes.Load() != step.refreshes || lookups != 1 {
			t.Fatalf("after %s: %d refreshes, %d lookups of the job's history; error %v", step.id, refreshes.Load(), lookups, err)
		}
	}
}
