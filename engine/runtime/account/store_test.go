package account

import (
	"context"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

// fixedTables is a coordinator whose tables keep their states, in a job that was never changed.
type fixedTables struct {
	Coordinator
	Leftovers
	states []plugin.TableStatus
}

func (f fixedTables) TableStates() []plugin.TableStatus { return f.states }

func (fixedTables) LeftDifferences() []report.Difference { return nil }

func TestAJobThatStopsDuringAResyncReportsTheTable(t *testing.T) {
	tables := fixedTables{states: []plugin.TableStatus{
		{Table: "first", State: plugin.TableCopying},
		{Table: "again", State: plugin.TableCopying, Reason: "a rollback"},
		{Table: "copied", State: plugin.TableFollowing},
	}}
	var stored []report.Difference
	pipeline, _ := pipelineInto(0)
	pipeline.Source.ChangeSource = struct{ plugin.ChangeSource }{}
	cfg := Config{Plan: &plan.Plan{}, Pipeline: pipeline, Manifest: &checkpoint.Manifest{}, Leftovers: tables}
	cfg.StoreReport = func(_ context.Context, r report.Report) error {
		stored = r.Differences
		return nil
	}
	a := New(cfg, tables)
	if running := a.Report().Differences; len(running) > 0 {
		t.Errorf("the running job reports %v", running)
	}
	a.ReportUnfinishedResyncs()
	a.StoreLastReport(t.Context())
	if len(stored) != 1 || stored[0].Table != "again" || stored[0].Code != report.OutOfSync {
		t.Errorf("the stopped job reports %v", stored)
	}
}
