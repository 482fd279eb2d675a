package runcmd

import (
	"strings"
	"testing"

	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
)

func TestTheRowsOfAHostedSinkAreOnlyHandedOver(t *testing.T) {
	r := report.Report{
		Tables: []report.Table{{Sink: "Sink[0]-Paimon", Read: 2, Written: 2}},
		Hosted: []report.HostedPlugin{{Kind: "sink", Name: "Paimon", Jar: "p.jar", SHA256: "abc"}},
	}
	format := terminal.ReportText{Limit: 5, AllTables: true}
	for _, text := range []string{format.Of(r), format.Brief(r), Ending{report: &r}.String()} {
		if text = strings.ToLower(text); !strings.Contains(text, "handed over") || strings.Contains(text, "written") {
			t.Error(text)
		}
	}
	if got := jobview.GuaranteeText(plan.Delivery{Unverified: true, Reason: plan.NotVerified}); got != plan.NotVerified {
		t.Error(got)
	}
}
