package terminal

import (
	"fmt"
	"testing"

	"seikan/engine/foundation/report"
)

func TestAReportIsAsShortAsItsFindings(t *testing.T) {
	t.Parallel()
	var r report.Report
	for i := range 1000 {
		name := fmt.Sprint("t", i)
		r.Tables = append(r.Tables,
			report.Table{Table: name, Target: name, Read: 2, Written: 2, InTarget: new(int64(2)), Comparison: report.CountsMatch})
	}
	text := ReportText{Title: "Report", Limit: 2, Whole: "seikan job report 7"}
	if got := text.Of(r); got != "Report: 2000 rows written to 1000 tables, no known differences; row counts match\n" {
		t.Errorf("without differences: %s", got)
	}

	r.Tables[0] = report.Table{Table: "t0", Sink: "Sink[0]-Kafka", Read: 9, Filtered: 1, Written: 5, Rejected: 3,
		Comparison: report.NotCompared, Note: "a topic cannot be counted"}
	r.Differences = []report.Difference{{Code: report.ObjectOmitted, Cause: "view a", Remedy: "create it"},
		{Code: report.ObjectOmitted, Cause: "view \x1bb", Remedy: "create it"}, {Code: report.ObjectOmitted, Cause: "view c", Remedy: "create it"}}
	for _, table := range []string{"t0", "t1", "t2"} {
		r.Differences = append(r.Differences, report.Difference{
			Code: report.ValuesRounded, Table: table, Column: "price", Count: 4, Cause: "rounded", Remedy: "widen it", Example: "1.005"})
	}
	const want = `Report: 2003 rows written to 1000 tables, 6 differences; row counts match in 999 tables; ` +
		`not compared in 1 table (a topic cannot be counted)

TABLE  TARGET         READ  FILTERED  WRITTEN  REJECTED  REPLACED  DELETED  IN TARGET  COMPARISON
t0     Sink[0]-Kafka  9     1         5        3         0         0        -          not compared
t1     t1             2     0         2        0         0         0        2          counts match
and 1 more; see seikan job report 7

values_rounded
  rounded
    in: t0.price (4), t1.price (4) and 1 more
    example: 1.005
  remedy: widen it

object_omitted
  view a
  view ·b
  and 1 more; see seikan job report 7
  remedy: create it
`
	if got := text.Of(r); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestATableWithoutANameIsShownAsItsTarget(t *testing.T) {
	t.Parallel()
	r := report.Report{
		Tables:      []report.Table{{Target: "k", Read: 3, Written: 3, Replaced: 1, Comparison: report.KeysChecked}},
		Differences: []report.Difference{{Code: report.RowsReplaced, Count: 1, Cause: "same key"}},
	}
	const want = `Report: 3 rows written to 1 table, 1 difference; only checked for repeated keys

TABLE  TARGET  READ  FILTERED  WRITTEN  REJECTED  REPLACED  DELETED  IN TARGET  COMPARISON
k      k       3     0         3        0         1         0        -          keys checked

rows_replaced
  same key
    in: k (1)
`
	if got := (ReportText{Title: "Report", Limit: 2}).Of(r); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
