package node

import (
	"encoding/json"
	"slices"
	"testing"

	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/web"
	consoleapi "seikan/web/api"
)

func TestEventsListChangesAndEachFailureOnce(t *testing.T) {
	c := newConsoleTest(t)
	token, err := c.nodes[0].http.accounts.SetupToken(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c.call(web.APIRoute{Method: "POST", Path: "/setup"}, "/setup", `{"token":"`+token+`","name":"ana","password":"correct horse"}`, 200)
	failed := c.submit(`env { job.name = prices, job.retry.times = 0 }
		source { FakeSource { row.num = 5, schema { fields { id = bigint } } } }
		sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 9 } ] } } }`, state.Failed)
	audit := func(action, client string) {
		if err := c.nodes[0].jobs.Audit(t.Context(), action, failed, state.AuditDetail{Actor: state.Actor{Name: "ben", Client: client}}); err != nil {
			t.Fatal(err)
		}
	}
	audit(state.JobRestored, "continuous")
	audit(state.JobSubmitted, "rest")
	audit(state.RejectedViewed, "console")
	audit(state.CursorsReset, "console")
	list := func(query string) (types []string, summary string) {
		var page consoleapi.Events
		if err := json.Unmarshal([]byte(c.call(web.APIRoute{Method: "GET", Path: "/events"}, "/events?q=prices&"+query, "", 200)), &page); err != nil {
			t.Fatal(err)
		}
		for _, e := range page.Events {
			types = append(types, e.Type)
			summary += e.ErrorSummary
		}
		return types, summary
	}
	wait.For(t, "the history has all events, and the failure has its summary", func() bool {
		types, summary := list("")
		return slices.Contains(types, state.CursorsReset) && slices.Contains(types, "task_failed") && summary != ""
	})
	if types, _ := list("failures=once&severity=warning"); !slices.Equal(types, []string{"job_failed"}) {
		t.Errorf("the problems are %v, want only job_failed", types)
	}
	if types, _ := list("type=changes"); !slices.Equal(types, []string{state.CursorsReset}) {
		t.Errorf("the changes are %v, want only cursors_reset", types)
	}
}
