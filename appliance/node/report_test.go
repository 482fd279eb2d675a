package node

import (
	"encoding/json"
	"net/http"
	"reflect"
	"testing"

	"seikan/appliance/testbed/wait"
	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/web"
	"seikan/web/api"
)

// bearer sends requests with an API token.
type bearer string

func (token bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r.Header.Set("Authorization", "Bearer "+string(token))
	return http.DefaultTransport.RoundTrip(r)
}

func TestOnlyOperatorsGetTheExamplesOfAReport(t *testing.T) {
	t.Parallel()
	c := newConsoleTest(t)
	c.signIn()
	ctx, jobs := t.Context(), c.nodes[0].jobs
	id := c.submit(`env { job.name = five }
		source { FakeSource { row.num = 5, schema { fields { id = bigint } } } }, sink { Console {} }`, state.Finished)
	get := func() (out api.RunReport) {
		t.Helper()
		text := c.call(web.APIRoute{Method: "GET", Path: "/jobs/{job}/report"}, "/jobs/"+id+"/report?run=1", "", 200)
		if err := json.Unmarshal([]byte(text), &out); err != nil || out.Report == nil {
			t.Fatalf("%s: %v", text, err)
		}
		return out
	}
	wait.For(t, "the API knows the job", func() bool {
		answer, err := c.client.Get(c.base + "/jobs/" + id)
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
	})
	first := get()
	if first.Total != (api.ReportTotal{Read: 5, Written: 5}) || len(first.Report.Differences) > 0 {
		t.Errorf("the totals are %+v, and the report is %+v", first.Total, first.Report)
	}

	stored := *first.Report
	stored.Differences = []report.Difference{{Code: report.ValuesRounded, Count: 1, Cause: "c", Remedy: "r", Example: "PRIVATE"}}
	pipelines, err := jobs.Pipelines(ctx, id)
	if err == nil {
		err = jobs.SaveReport(ctx, id, 1, pipelines[len(pipelines)-1].Attempt, stored)
	}
	if err != nil {
		t.Fatal(err)
	}
	check := func(who string) {
		t.Helper()
		if got := *get().Report; !reflect.DeepEqual(got, stored) {
			t.Errorf("%s gets %+v, want %+v", who, got, stored)
		}
	}
	check("an admin")

	var token api.CreatedToken
	created := c.call(web.APIRoute{Method: "POST", Path: "/tokens"}, "/tokens", `{"name":"bi","role":"analyst","days":1}`, 200)
	if err := json.Unmarshal([]byte(created), &token); err != nil {
		t.Fatal(err)
	}
	c.client = &http.Client{Transport: bearer(token.Secret)}
	stored.Differences[0].Example = ""
	check("an analyst")

	wait.For(t, "the history has the difference", func() bool {
		var n int
		err := consoleBackend{c.nodes[0]}.History().QueryRowContext(ctx, "SELECT count(*) FROM report_differences").Scan(&n)
		return err == nil && n == 1
	})
	if _, err := c.nodes[0].Raft.Forwarding().Write(ctx, db.S("DELETE FROM run_report")); err != nil {
		t.Fatal(err)
	}
	check("after it has left the state, an analyst")
}
