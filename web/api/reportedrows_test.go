package api

import (
	"maps"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
)

func TestTheCountersOfAReportCountEachReadAndEachRetryOnce(t *testing.T) {
	t.Parallel()
	e := &entry{flows: []plan.Flow{{Routes: []plan.Route{{Read: "a", Wrote: "b"}}}}, parts: []pipelineShape{{id: 1}, {id: 2}}}
	r := report.Report{
		Tables:      []report.Table{{Pipeline: 1, Table: "b", Read: 53, Written: 53}, {Pipeline: 1, Table: "b", Read: 53, Written: 52}},
		Differences: []report.Difference{{Code: report.RowsRejected, Table: "b", Count: 1}},
	}
	want := map[string]int64{"SourceReceivedCount#a": 53, "SinkWriteCount#b": 103, "DirtyCount#b": 3}
	if got := e.countersOfReport(r, map[string]int64{"b": 2}); !maps.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	if e.isCoveredBy(r) {
		t.Error("a report without the second pipeline counts as complete")
	}
}
