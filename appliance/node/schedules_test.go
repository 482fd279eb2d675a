package node

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/appliance/schedules"
	"seikan/db/state"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/submit"
)

// TestTheMasterStartsScheduledJobs with the date of the start, once, and reports a failure.
func TestTheMasterStartsScheduledJobs(t *testing.T) {
	t.Parallel()
	c, ctx := startCluster(t, 3), t.Context()
	alerts := make(chan alert.HookMessage, 10)
	chat := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m alert.HookMessage
		text, _ := io.ReadAll(r.Body)
		if err := json.Unmarshal(text, &m); err != nil {
			t.Error(err)
		}
		alerts <- m
	}))
	defer chat.Close()
	a := c.nodes[1].jobAPI
	save := func(name, path string) schedules.View {
		t.Helper()
		text := `{"env": {"job.name": "` + name + `", "job.retry.times": 0}, "source": [{"plugin_name": "FakeSource", "row.num": 1, "schema": {"fields": {"id": "bigint"}}}],
			"sink": [{"plugin_name": "LocalFile", "path": "` + path + `", "file_format_type": "csv"}]}`
		v, err := a.saveSchedule(ctx, api.ScheduleRequest{Job: &submit.Request{Text: text, Format: "json", Filled: true}, Times: "0 2 * * *", Zone: "UTC", Alert: chat.URL})
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	out := t.TempDir()
	if v := save("nightly", out+"/${run_date}"); v.Job != "nightly" || v.Next == nil {
		t.Errorf("%+v", v)
	}
	save("broken", "/dev/null/x")
	if row, err := a.jobs.SavedJob(ctx, "nightly"); err != nil || strings.Contains(row.Alert, chat.URL) {
		t.Errorf("the URL is stored in clear text: %q, %v", row.Alert, err)
	}
	planned := time.Now().UTC().Add(-2 * time.Hour).Format(time.DateOnly)
	for _, name := range []string{"nightly", "broken"} { // two nights pass
		if _, err := a.jobs.ChangeSavedJob(ctx, name, func(s *state.SavedJob) error {
			s.Done = s.Done.AddDate(0, 0, -2)
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	outcome := func(name string) string {
		all, err := schedules.List(ctx, a.jobs)
		if err != nil {
			return err.Error()
		}
		for _, v := range all {
			if v.Job == name {
				return v.Status
			}
		}
		return ""
	}
	wait.For(c.t, "both jobs have run", func() bool { return outcome("nightly") == "FINISHED" && outcome("broken") == "FAILED" })
	if files, err := filepath.Glob(out + "/" + planned + "/*"); err != nil || len(files) != 1 {
		t.Errorf("%d files of %s, %v", len(files), planned, err)
	}
	select {
	case m := <-alerts:
		if m.Job != "broken" || m.Status != "FAILED" || !strings.Contains(m.Text, "on cluster test failed") {
			t.Errorf("%+v", m)
		}
	case <-time.After(40 * time.Second):
		t.Error("no alert")
	}
	jobs, _, err := a.jobs.Jobs(ctx, state.Filter{}, "", 10)
	if err != nil || len(jobs) != 2 {
		t.Errorf("%d jobs, %v", len(jobs), err)
	}
	if _, err := a.saveSchedule(ctx, api.ScheduleRequest{Job: &submit.Request{}, Times: "0 2 * * *", Alert: "rm -r /"}); err == nil || !strings.Contains(err.Error(), "run no commands") {
		t.Errorf("a command as alert: %v", err)
	}
}
