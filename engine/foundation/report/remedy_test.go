package report_test

import (
	"strconv"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
)

func TestDividingTheTablesListsEveryDifference(t *testing.T) {
	const tables = report.MaxDifferences + 2
	run := func(from, to int) []report.Difference {
		var set report.Set
		for table := from; table < to; table++ {
			set.Add(report.Difference{Code: report.TypePoorer, Table: strconv.Itoa(table)})
		}
		return report.Join(report.Report{Differences: set.List()}).Differences
	}
	reporttest.Remedy(t, report.TooMany, run(0, tables), func(d report.Difference) []report.Difference {
		divided := append(run(0, tables/2), run(tables/2, tables)...)
		if d.Count != 2 || len(divided) != tables {
			t.Errorf("one job leaves out %d differences, and two jobs list %d", d.Count, len(divided))
		}
		return divided
	})
}
