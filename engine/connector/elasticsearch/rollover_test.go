package elasticsearch

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
)

// forbidden is an answer with the status 403.
const forbidden = `{"error":{"type":"security_exception"}}`

// mockClient returns the client of a server that responds with the result of answer.
func mockClient(t *testing.T, answer func(path, body string) string) *client {
	t.Helper()
	mock := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		response := answer(r.URL.Path, string(body))
		if response == forbidden {
			w.WriteHeader(http.StatusForbidden)
		}
		if _, unsent := io.WriteString(w, response); err != nil || unsent != nil {
			t.Error(err, unsent)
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

func TestOlderIndexesAreReportedWithoutThePrivilegeToListThem(t *testing.T) {
	const hits = `{"hits":{"total":{"value":3},"hits":[{"_index":"logs-1","_id":"old"},{"_index":"logs-2","_id":"old"},{"_index":"logs-2","_id":"new"}]}}`
	for _, c := range []struct {
		name, writeIndex, search string
		status                   int
		old, recent              *report.Difference
	}{
		{"an index", "logs", "unexpected", http.StatusCreated, nil, nil},
		{"an alias", "logs-2", hits, http.StatusCreated, unlisted[oldByID], nil},
		{"no search, and absent documents", "logs-2", forbidden, http.StatusCreated, &unsearched, &unsearched},
		{"no search, and present documents", "logs-2", forbidden, http.StatusOK, nil, nil},
	} {
		server := mockClient(t, func(path, _ string) string {
			item := fmt.Sprintf(`{"index":{"_index":%q,"status":%d}}`, c.writeIndex, c.status)
			return map[string]string{"/logs/_alias": forbidden, "/logs/_search": c.search, "/_bulk": `{"items":[` + item + "," + item + "]}"}[path]
		})
		to, err := server.opener(plugin.Job{})(t.Context(), plugin.Task{})
		if err != nil {
			t.Fatal(err)
		}
		changes := []bulk.Change{{Key: keyOf("logs", "old"), Shard: oldByID}, {Key: keyOf("logs", "new"), Shard: oldByID}}
		err = to.Send(t.Context(), changes)
		if err != nil || changes[0].Differs != c.old || changes[1].Differs != c.recent {
			t.Errorf("%s: got %v and %v; error %v", c.name, changes[0].Differs, changes[1].Differs, err)
		}
	}
}
