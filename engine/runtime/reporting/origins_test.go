package reporting

import (
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

func TestAnOlderNodeGetsOnlyWhatFailsAStrictJob(t *testing.T) {
	chosen := report.Difference{Code: report.ObjectOmitted, Origin: report.Chosen, Cause: "asked for"}
	for oldest, want := range map[string]int{"0.5.0": 1, release.Current: 2} {
		a := New(Config{Plan: &plan.Plan{OldestRelease: oldest}, Pipeline: &plan.Pipeline{ID: 1}, Manifest: &checkpoint.Manifest{}}, nil)
		a.add(checkpoint.Ack{Account: checkpoint.Account{Differences: []report.Difference{chosen, rounded}}})
		var m checkpoint.Manifest
		a.SaveIn(&m)
		if len(m.Account.Differences) != want {
			t.Errorf("with a node of %s, the manifest has %v", oldest, m.Account.Differences)
		}
	}
}

// untroubled is a coordinator without table states, and a job without leftovers.
type untroubled struct {
	Coordinator
	Leftovers
}

func (untroubled) TableStates() []plugin.TableStatus    { return nil }
func (untroubled) LeftDifferences() []report.Difference { return nil }

func TestACutoverWarnsOfAnAnnouncedPredictionAgain(t *testing.T) {
	weaker := report.Difference{Code: report.TypePoorer, Origin: report.Predicted, Cause: "the key is weaker"}
	p := &plan.Plan{Differences: []report.Difference{weaker}, Announced: func(report.Difference) bool { return true }}
	pipeline, _ := pipelineInto(0)
	var logged strings.Builder
	log := slog.New(slog.NewTextHandler(&logged, nil))
	a := New(Config{Plan: p, Pipeline: pipeline, Manifest: &checkpoint.Manifest{}, Log: log, Leftovers: untroubled{}}, untroubled{})
	warnings := func() int { return len(report.Warnings(a.markAnnounced(a.reportedDifferences(nil)))) }
	if warnings() != 0 {
		t.Error("a later run warns")
	}
	a.BeginCutover()
	if warnings() != 1 || !strings.Contains(logged.String(), weaker.Cause) {
		t.Errorf("the cutover has %d warnings, and the log %q", warnings(), &logged)
	}
}
