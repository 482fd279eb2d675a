package cli

import (
	"strings"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
)

func TestTheRowsOfAHostedSinkAreOnlyHandedOver(t *testing.T) {
	r := report.Report{
		Tables: []report.Table{{Sink: "Sink[0]-Paimon", Read: 2, Written: 2}},
		Hosted: []report.HostedPlugin{{Kind: "sink", Name: "Paimon", Jar: "p.jar", SHA256: "abc"}},
	}
	format := reportText{limit: 5, allTables: true}
	for _, text := range []string{format.of(r), format.brief(r), ending{report: &r}.String()} {
		if text = strings.ToLower(text); !strings.Contains(text, "handed over") || strings.Contains(text, "written") {
			t.Error(text)
		}
	}
	if got := guaranteeText(plan.Delivery{Unverified: true, Reason: plan.NotVerified}); got != plan.NotVerified {
		t.Error(got)
	}
}
