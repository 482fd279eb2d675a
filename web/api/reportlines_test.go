package api

import (
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/verify"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
)

func TestRetryOutdatesCountsAndComparisons(t *testing.T) {
	t.Parallel()
	tables := []report.Table{{Table: "a", Target: "a", Written: 9, InTarget: new(int64(7)), Comparison: report.CountsMatch}}
	differs := verify.TargetRecord{Tables: []string{"a"}, SourceRows: 9, TargetRows: 7, Missing: 2}
	equal := verify.TargetRecord{Tables: []string{"a"}, SourceRows: 9, TargetRows: 9}
	compared := func(endedMS int64, r verify.TargetRecord) Comparison {
		return Comparison{EndedMS: endedMS, Record: verify.Record{Targets: []verify.TargetRecord{r}}}
	}
	retried := map[string]int64{"a": 2}
	for verdict, facts := range map[string]lineFacts{
		"counts_match": {},
		"rows_differ":  {comparison: compared(1, differs)},
		"not_compared": {comparison: compared(1, differs), retried: retried, retriedMS: 2},
		"rows_match":   {comparison: compared(3, equal), retried: retried, retriedMS: 2},
	} {
		lines := facts.lines(tables, nil)
		counted := sumOf(lines).InTarget != nil
		if lines[0].Verdict != verdict || counted == (verdict == "not_compared") {
			t.Errorf("expected %s: %+v", verdict, lines[0])
		}
	}
}

func TestDifferenceIsAcceptedUntilItChanges(t *testing.T) {
	t.Parallel()
	d := report.Difference{Code: report.ValuesRounded, Table: "a", Count: 3}
	accepted := []state.AcceptedDifference{{ID: differenceID(d), Count: 3}}
	if !findingsOf([]report.Difference{d}, accepted)[0].Accepted {
		t.Error("the difference is not accepted")
	}
	d.Count++
	if findingsOf([]report.Difference{d}, accepted)[0].Accepted {
		t.Error("the difference is accepted with another count")
	}
}

func TestRemediesInTheConsoleNameNoCommand(t *testing.T) {
	t.Parallel()
	for _, remedy := range []string{schemadrift.Remedy, plugin.StartAnew} {
		text := consoleWording("").finding(advice.Text(remedy), "")
		if strings.Contains(text, "seikan") || strings.Contains(text, "--") {
			t.Error(text)
		}
	}
}

func TestTheButtonFollowsTheActionOfARemedy(t *testing.T) {
	t.Parallel()
	for want, remedy := range map[string]*advice.Message{
		"copy_again":    advice.Do(advice.Resync, "do it"),
		"review_schema": advice.Text(schemadrift.Remedy),
		"change_key":    advice.Do(advice.ChooseKey, "do it"),
		"change_type":   advice.ChangeType("string"),
		"":              advice.New("drop %s", advice.Table("primary_keys")),
	} {
		d := report.Difference{Code: report.RowsExtra, Table: "t", Column: "c", Remedy: remedy.Error(), RemedyParts: advice.Pack(remedy)}
		if got := actionFor(d); got != want {
			t.Errorf("%s: got %q, want %q", remedy, got, want)
		}
	}
}
