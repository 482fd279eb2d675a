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

func TestASourceHasTheRowsThatItsReportHasRead(t *testing.T) {
	t.Parallel()
	sources := map[string][]string{"a": {"a"}, "renamed": {"a"}, "b": {"b"}, "merged": {"a", "b"}}
	r := &report.Report{Tables: []report.Table{
		{Pipeline: 1, Sink: "x", Table: "a", Read: 300},
		{Pipeline: 1, Sink: "y", Table: "renamed", Read: 300},
		{Pipeline: 1, Sink: "y", Table: "b", Read: 5},
		{Pipeline: 2, Sink: "x", Table: "merged"},
		{Pipeline: 3, Sink: "x", Table: "merged", Read: 305},
		{Pipeline: 3, Sink: "y", Table: "b", Read: 5},
	}}
	got := map[int]int64{}
	for pipeline := range 4 {
		if rows, known := rowsRead(r, pipeline, sources); known {
			got[pipeline] = rows
		}
	}
	if want := map[int]int64{1: 305, 2: 0}; !maps.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
