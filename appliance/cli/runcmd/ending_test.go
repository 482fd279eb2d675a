package runcmd

import (
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/report"
)

func TestTheRedirectedLastLineKeepsItsWords(t *testing.T) {
	matching := report.Table{Target: "a", Written: 1_003_376, Comparison: report.CountsMatch}
	uncounted := report.Table{Target: "b", Written: 1, Comparison: report.KeysChecked}
	differing := report.Table{Target: "c", Written: 2, Comparison: report.CountsDiffer}
	of := func(tables ...report.Table) *report.Report { return &report.Report{Tables: tables} }
	rejections := of(uncounted, differing)
	rejections.Differences = []report.Difference{{Code: report.RowsRejected, Count: 2}, {Code: report.RowsMissing, Count: 9}}
	for want, e := range map[string]Ending{
		"Copied 1,003,376 rows to db/a in 0.2 s. No differences.":                         {report: of(matching), target: "db/a"},
		"Copied 1,003,376 rows to db/a; the resumed run took 0.2 s. No differences.":      {report: of(matching), target: "db/a", resumed: true},
		"Wrote 1 row to b in 0.2 s. No known differences; the target was not counted.":    {report: of(uncounted)},
		"Wrote 1,003,376 rows to a in 0.2 s. 1 table failed.":                             {report: of(matching), failedTables: 1},
		"Wrote 0 rows to 0 tables in 0.2 s. No known differences; no target was counted.": {report: of()},
		"Finished in 0.2 s. The run has no report.":                                       {},
		"Canceled after 0.2 s. Committed rows stay in the target.":                        {report: of(matching), status: state.Canceled},

		"Copied 1,003,377 rows to 2 tables of db in 0.2 s. No known differences; 1 of 2 tables not counted.": {
			report: of(matching, uncounted), target: "db"},
		"Wrote at least 1,003,376 rows to 3 tables in 0.2 s. No known differences; 2 of 3 tables not counted.": {
			report: &report.Report{Tables: []report.Table{matching}, TablesOmitted: 2}},
		"Wrote 3 rows to b and c in 0.2 s. 2 rows rejected, 1 table with another row count, 2 differences.": {report: rejections},
	} {
		e.redirected = true
		e.took = 200 * time.Millisecond
		if got := e.String(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestShownPlacesHaveNoPasswords(t *testing.T) {
	for argument, want := range map[string]string{
		"sqlite:shop.db/orders":                        "shop.db/orders",
		"logs/day?.csv":                                "logs/day?.csv",
		"postgresql://app:secret@db/shop?sslmode=none": "postgresql://app@db/shop",
		"mysql://db/shop?password=secret":              "mysql://db/shop",
	} {
		if got := ShownPlace(argument); got != want {
			t.Errorf("%s: got %s, want %s", argument, got, want)
		}
	}
}

func TestTheLastLineClaimsOnlyWhatWasChecked(t *testing.T) {
	matching := report.Table{Written: 2, Comparison: report.CountsMatch}
	uncounted := report.Table{Written: 1, Comparison: report.KeysChecked}
	files := report.Table{Sink: "files", Written: 3, Comparison: report.NotCompared}
	for want, tables := range map[string][]report.Table{
		"Copied 4 rows in 2 tables to new/shop in 0.1 s. Row counts match.":                            {matching, matching},
		"Copied 1 row to new/shop in 0.1 s. Row counts were not compared.":                             {uncounted},
		"Copied 0 rows to new/shop in 0.1 s. Row counts were not compared: it had rows.":               {{Note: "it had rows"}},
		"Copied 3 rows to new/shop in 0.1 s.":                                                          {files},
		"Copied 5 rows in 2 tables to new/shop in 0.1 s. Row counts match in 1 table.":                 {matching, files},
		"Copied 3 rows in 2 tables to new/shop in 0.1 s. Row counts match in 1 table; 1 not compared.": {matching, uncounted},
	} {
		e := Ending{report: &report.Report{Tables: tables}, target: WithoutLogin("postgresql://app@new/shop"), fileSinks: []string{"files"}}
		if got := e.String(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
