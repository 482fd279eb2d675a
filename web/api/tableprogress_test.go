package api

import (
	"fmt"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/plan"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
)

func TestProgressOfACopy(t *testing.T) {
	t.Parallel()
	var flow plan.Flow
	for _, name := range []string{"a", "b", "c", "empty"} {
		flow.Routes = append(flow.Routes, plan.Route{Source: name, Target: "new_" + name, Read: name, Wrote: name})
	}
	live := &master.JobProgress{RowsPerS: 10}
	live.AddTable("b", rpc.TableProgress{Pending: true, Estimate: 400, Copied: 60, Copying: 40_000})
	live.AddTable("b", rpc.TableProgress{Copied: 40})
	want := func(status state.Status, text string) {
		t.Helper()
		tables := withRoutes(tablesOf(map[string]int64{"SourceReceivedCount#a": 500, "SourceReceivedCount#b": 100}, nil), []plan.Flow{flow})
		got := fmt.Sprint(addProgress(tables, state.Job{Status: status, Mode: "BATCH"}, live).CopyProgress)
		for _, table := range tables {
			got += fmt.Sprint(" ", table.Targets, table.State, table.CopyProgress)
		}
		got = strings.ReplaceAll(got, "{0 0 0}", "")
		if got != text {
			t.Errorf("got  %s\nwant %s", got, text)
		}
	}
	live.AddTable("c", rpc.TableProgress{Pending: true})
	want(state.Running, "{600 0 0} [new_a]done [new_b]copying{100 400 120000} [new_c]waiting [new_empty]done")
	live.AddTable("c", rpc.TableProgress{Estimate: 100})
	want(state.Running, "{600 1000 40000} [new_a]done [new_b]copying{100 400 120000} [new_c]waiting{0 100 0} [new_empty]done")
	live.Stalled = true
	want(state.Running, "{600 1000 0} [new_a]done [new_b]copying{100 400 0} [new_c]waiting{0 100 0} [new_empty]done")
	live = nil
	want(state.Failed, " [new_a] [new_b] [new_c] [new_empty]")
}
