package runcmd

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"seikan/appliance/cli/clitest"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/report"
)

func TestEachKindOfProblemAppearsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		term, out, errs := clitest.Capture()
		var r Request
		r.ChooseOutput(term, "summary")
		log := r.Log(term)
		var stored report.Report
		for _, table := range []string{"a", "b", "c", "d"} {
			report.LogStep(log, "the table is copied", "table", table)
			log.Warn("triggers fire", "table", table, "help", "disable them")
			d := report.Difference{Code: report.ValuesRounded, Table: table, Count: 2, Cause: "digits are lost", Remedy: "widen it"}
			d.Log(log)
			stored.Differences = append(stored.Differences, d)
		}
		<-time.After(2 * terminal.GatherFor)
		const warning = "warning: triggers fire (4)\n  table: a\n  table: b\n  table: c\n  remedy: disable them\n"
		synctest.Wait()
		if errs.String() != warning {
			t.Errorf("while the job runs:\n%s", errs)
		}
		r.printProblems(term, terminal.ReportText{Whole: "COMMAND"}.Problems(stored), state.Finished)
		r.Digest.Flush(true)
		const want = "warning: values_rounded (8)\n  a (2), b (2), c (2) and 1 more: digits are lost\n  to see all: COMMAND\n  remedy: widen it\n"
		if out.String() != want || errs.String() != warning {
			t.Errorf("at the end:\n%s%s", errs, out)
		}
	})
}

func TestProgressAppearsBeforeTheJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		term, _, errs := clitest.Capture()
		status := &ScanStatus{t: term, subject: "a.csv"}
		status.Begin(t.Context(), "Examining")
		<-time.After(time.Second / 2)
		status.End()
		if text := errs.String(); !strings.Contains(text, "Examining a.csv") || !strings.HasSuffix(text, "\r\x1b[K") {
			t.Errorf("%q", text)
		}
	})
	if got := scanProgress(20<<20, 80<<20, 2*time.Second); got != "25% of 80.0 MiB  10.0 MiB/s  6s left" {
		t.Error(got)
	}
}

func TestTheTextOutputWarnsOfADifferenceOnce(t *testing.T) {
	term, _, errs := clitest.Capture()
	var r Request
	r.ChooseOutput(term, "text")
	for _, table := range []string{"a", "b"} {
		d := report.Difference{Code: report.ValuesChanged, Table: table, Cause: "triggers fire"}
		d.Log(r.Log(term))
		d.Log(r.Log(term).With("action", "Sink[0]-Jdbc"))
	}
	if strings.Count(errs.String(), "triggers fire") != 2 {
		t.Error(errs)
	}
}
