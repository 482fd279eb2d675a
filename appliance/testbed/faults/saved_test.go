//go:build faults

package faults

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/savedjob"
)

// withoutNamespaces starts a cluster that can reach the servers of the test.
func withoutNamespaces(t *testing.T) (c *testbed.Cluster, ask func(method string, request, answer any)) {
	c = testbed.StartCluster(t, 3, testbed.Options{})
	return c, func(method string, request, answer any) {
		t.Helper()
		wait.NoError(t, method, func() error { return c.Client().Ask(t.Context(), method, request, answer) })
	}
}

func TestAnAlertSurvivesItsMaster(t *testing.T) {
	t.Parallel()
	c, ask := withoutNamespaces(t)
	messages := make(chan alert.Message, 10)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m alert.Message
		if json.NewDecoder(r.Body).Decode(&m) == nil {
			messages <- m
		}
	}))
	defer hook.Close()
	ask("channel.save", alert.Channel{Name: "team", Kind: "webhook", Settings: alert.Settings{URL: hook.URL}}, nil)
	ask("rule.remove", alert.NodeLost, nil)
	for i, point := range []string{"job.finish.after", "alert.record.before", "alert.send.before"} {
		master := c.WaitMaster()
		master.Arm(point)
		err := c.Others(master)[0].Submit(fmt.Sprint(i+1), fmt.Sprintf(`{"env": {"job.name": %q}, "sink": [{"plugin_name": "Console"}],
			"source": [{"plugin_name": "LocalFile", "path": "/missing", "file_format_type": "text"}]}`, point))
		t.Log("submitted:", err) // the job fails while it is planned
		master.WaitExit()
		wait.Arrived(t, "the alert", func() bool {
			var all alert.Overview
			ask("alert.list", api.Empty{}, &all)
			return len(messages) > 0 && all.Channels[0].Queued == 0
		})
		if m := <-messages; m.Alert.Subject != point || len(messages) > 0 {
			t.Fatalf("%s: %+v and %d more", point, m, len(messages))
		}
		master.Start()
		c.WaitHealthy()
	}
}

func TestAScheduledStartHappensOnceWhenItsMasterDies(t *testing.T) {
	t.Parallel()
	c, ask := withoutNamespaces(t)
	first := c.WaitMaster()
	first.Arm("saved.start.before")
	for _, n := range c.Others(first) {
		n.Arm("saved.start.after")
	}
	start := time.Now().UTC().Add(70 * time.Second)
	ask("saved.save", savedjob.Request{Name: "nightly", Settings: savedjob.Settings{Schedule: start.Format("4 15 * * *")},
		Text: "env {}\nsource { FakeSource { schema { fields { id = int } } } }\nsink { Console {} }"}, nil)
	time.Sleep(time.Until(start.Truncate(time.Minute)))
	first.WaitExit()
	wait.For(t, "the death of the second master", func() bool {
		return slices.ContainsFunc(c.Others(first), func(n *testbed.Node) bool { return !n.Running() })
	})
	first.Start()
	var job savedjob.Details
	wait.Arrived(t, "the run", func() bool {
		ask("saved.show", savedjob.Ref{Name: "nightly"}, &job)
		return job.Status == "FINISHED"
	})
	var runs []any
	wait.NoError(t, "the list of runs", func() error { return first.REST(http.MethodGet, "/finished-jobs", "", &runs) })
	if len(runs) != 1 || job.Skipped != 0 {
		t.Errorf("%d runs of %+v", len(runs), job.Job)
	}
}

// The masters die around the start of a backfill's second run, and around the start of a job after another.
func TestBackfillsAndFollowersStartOnceWhenTheirMasterDies(t *testing.T) {
	t.Parallel()
	for _, point := range seeds.Plus([]string{"saved.start.after"}, "saved.start.before") {
		t.Run(point, func(t *testing.T) {
			t.Parallel()
			c, ask := withoutNamespaces(t)
			var held sync.Mutex // keeps runs from finishing
			source := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				held.Lock()
				defer held.Unlock()
				fmt.Fprint(w, "a row")
			}))
			defer source.Close()
			text := fmt.Sprintf(`env {}
				source { Http { url = "%s/${run_date}" } }
				sink { Console {} }`, source.URL)
			ask("saved.save", savedjob.Request{Name: "load", Text: text}, nil)
			ask("saved.save", savedjob.Request{Name: "report", Text: text, Settings: savedjob.Settings{After: "load"}}, nil)
			// The master is armed only after the answer, because a client repeats a request whose answer is lost.
			armAfter := func(method string, request any) *testbed.Node {
				held.Lock()
				defer held.Unlock()
				ask(method, request, nil)
				master := c.WaitMaster()
				master.Arm(point)
				return master
			}
			killMasterAfter := func(method string, request any) {
				master := armAfter(method, request)
				master.WaitExit()
				master.Start()
				c.WaitHealthy()
			}
			var job savedjob.Details
			killMasterAfter("saved.backfill", savedjob.BackfillRequest{Name: "load", From: "2024-01-01", To: "2024-01-02"})
			wait.Arrived(t, "the backfill", func() bool {
				ask("saved.show", savedjob.Ref{Name: "load"}, &job)
				return job.Backfill.Status == "finished"
			})
			killMasterAfter("saved.act", savedjob.Action{Name: "load", Action: savedjob.Run})
			wait.Arrived(t, "the follower", func() bool {
				job = savedjob.Details{}
				ask("saved.show", savedjob.Ref{Name: "report"}, &job)
				return job.Status == "FINISHED" && job.Queued == 0
			})
			wait.NoError(t, "two runs of the backfill, one on request and one after it", func() error {
				var runs []struct{ JobName string }
				err := c.WaitMaster().REST(http.MethodGet, "/finished-jobs", "", &runs)
				count := map[string]int{}
				for _, run := range runs {
					count[run.JobName]++
				}
				if err == nil && fmt.Sprint(count) != "map[load:3 report:1]" {
					err = fmt.Errorf("the runs are %v", count)
				}
				return err
			})
		})
	}
}
