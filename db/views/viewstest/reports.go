package viewstest

import (
	"cmp"
	"slices"

	"seikan/db/views"
	"seikan/engine/foundation/report"
)

// reportOf derives the report of a run from its counters, which alternate between source and sink.
func reportOf(r *run) views.Report {
	out := views.Report{StartKey: r.StartKey, Change: 1}
	for sides := range slices.Chunk(r.Tables, 2) {
		source, sink := sides[0], sides[1]
		out.Tables = append(out.Tables, report.Table{
			Pipeline:   1,
			Sink:       "Sink[0]",
			Table:      sink.Table,
			Target:     sink.Table,
			Read:       source.Rows,
			Filtered:   max(0, source.Rows-sink.Rows-sink.Rejected),
			Written:    sink.Rows,
			Rejected:   sink.Rejected,
			Comparison: report.KeysChecked,
		})
		if sink.Rejected > 0 {
			out.Differences = append(out.Differences, report.Difference{
				Code:   report.RowsRejected,
				Table:  sink.Table,
				Count:  sink.Rejected,
				Cause:  "the target rejected rows",
				Remedy: "correct and retry the rejected rows",
			})
		}
	}
	return out
}

func (h *History) differences() Answer {
	type place struct{ job, table string }
	type sum struct{ runs, rows int64 }
	sums := map[place]sum{}
	for _, r := range h.runs {
		for _, t := range r.Tables {
			if t.Rejected > 0 && r.FinishMS >= h.since(7) {
				at := place{r.Name, t.Table}
				sums[at] = sum{sums[at].runs + 1, sums[at].rows + t.Rejected}
			}
		}
	}
	out := Answer{Columns: []string{"job_name", "table_path", "code", "runs", "affected"}}
	for at, s := range sums {
		out.Rows = append(out.Rows, []any{at.job, at.table, "rows_rejected", s.runs, s.rows})
	}
	slices.SortFunc(out.Rows, func(a, b []any) int {
		return cmp.Or(cmp.Compare(b[4].(int64), a[4].(int64)),
			cmp.Compare(a[0].(string), b[0].(string)), cmp.Compare(a[1].(string), b[1].(string)))
	})
	out.Rows = out.Rows[:min(50, len(out.Rows))]
	return out
}
